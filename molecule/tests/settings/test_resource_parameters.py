# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes for which pacemaker would stop PostgreSQL on every server, and one for which it must not."""

from __future__ import annotations

import time

import pytest
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.lab import wait_until
from ansible_collections.pgha.cluster.tests.support.strikes import full_only
from ansible_collections.pgha.cluster.tests.support.trial import Book

pytestmark = [pytest.mark.scenarios("pacemaker"), pytest.mark.usefixtures("healed"), full_only]

FOURTH = "corosync-cfgtool -s | sed -n '/LINK ID 3/,$p' | grep -w connected"
NEXT = "/usr/local/sbin/pgha-pg-ctl-next"


def test_a_newer_release_may_call_another_program_without_a_restart(clients: Cluster, book: Book) -> None:
    with book.trial(clients, "another pg_ctl") as trial:
        trial.strike()
        # A deploy would see a release by its files; a role's private variable is none of what it compares.
        with clients.deployed(__stack_pacemaker_pg_ctl=NEXT, pgha_thorough=True):
            trial.must_stay()
            assert NEXT in trial.primary.must("crm configure show postgresql")
            clients.playbooks.must("switchover")
            trial.primary_is(trial.standby)
        clients.playbooks.must("deploy", pgha_thorough=True)
        assert NEXT not in trial.primary.must("crm configure show postgresql")
        for server in clients.servers():
            server.must(f"rm {NEXT}")


def moved(cluster: Cluster) -> dict[str, str]:
    """Return the moving addresses with another one for replication: every standby has to connect elsewhere."""
    return {"write": cluster.write, "read": cluster.read, "replication": f"{cluster.prefix}.1.99"}


def test_a_restart_that_waits_for_the_end_of_a_maintenance_is_refused(clients: Cluster, book: Book) -> None:
    with book.trial(clients, "restart refused in a maintenance") as trial:
        trial.strike()
        trial.primary.must("crm_attribute --name maintenance-mode --update true")
        try:
            refused = clients.playbooks.run("deploy", pgha_virtual_addresses=moved(clients))
        finally:
            trial.primary.must("crm_attribute --name maintenance-mode --delete")
        assert refused.rc != 0
        assert "when the maintenance ends" in refused.output, refused.output[-3000:]
        trial.must_stay()


def test_a_restart_of_all_servers_is_refused_and_an_accepted_one_loses_nothing(clients: Cluster, book: Book) -> None:
    usual, addresses = clients.playbooks.variables, moved(clients)
    with book.trial(clients, "restart refused") as trial:
        trial.strike()
        foretold = clients.playbooks.must("deploy", "--check", pgha_virtual_addresses=addresses).output
        assert "Show the actions that Pacemaker would take" in foretold
        assert "restart postgresql" in foretold.split("Show the actions that Pacemaker would take")[1], foretold[-3000:]
        refused = clients.playbooks.run("deploy", pgha_virtual_addresses=addresses)
        assert refused.rc != 0
        for said in ("would restart postgresql on n1 and postgresql on n2", "-e pgha_accept=restart"):
            assert said in refused.output, refused.output[-3000:]
        trial.must_stay()
    with book.trial(clients, "restart accepted, back and forth") as trial:
        try:
            for given in ({"pgha_virtual_addresses": addresses}, {}):
                clients.playbooks.variables = {**usual, **given}
                trial.strike()
                clients.playbooks.must("deploy", pgha_accept="restart")
                trial.writes_return(120)
                clients.make_whole()
        finally:
            clients.playbooks.variables = usual
        trial.traffic.wait_writes(time.monotonic(), 10, "clients commit")


def test_a_further_network_is_a_further_link_at_once(clients: Cluster, book: Book) -> None:
    """A second address on the replication cable does for one; the deploy finds it in the inventory only."""
    last = {server.name: server.addresses["replication"].rpartition(".")[2] for server in clients.lab}
    third = {"public": 0, "replication": 1, "management": 2, "further": 9}
    given = {
        "pgha_networks": {name: f"{clients.prefix}.{number}.0/24" for name, number in third.items()},
        "pgha_addresses": {
            name: f"{clients.prefix}.{number}.{{{{ {last}[inventory_hostname] }}}}" for name, number in third.items()
        },
    }
    places = {}
    for server in clients.servers():
        interface = server.must(f"ip -o -4 address show to {server.addresses['replication']}").split()[1]
        places[server.name] = f"{clients.prefix}.9.{last[server.name]}/24 dev {interface}"
    try:
        for server in clients.servers():
            server.must(f"ip address add {places[server.name]}")
        with book.trial(clients, "one more link") as trial:
            trial.strike()
            with clients.deployed(**given):
                wait_until(lambda: all(one.ssh(FOURTH).rc == 0 for one in clients.servers()), 30, FOURTH)
                trial.must_stay()
    finally:
        for server in clients.servers():
            server.must(f"ip address del {places[server.name]}")
