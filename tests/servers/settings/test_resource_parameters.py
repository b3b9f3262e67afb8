# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes for which Pacemaker would stop PostgreSQL on every node, and changes for which it must not."""

import time

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = [pytest.mark.on("pacemaker_changes"), pytest.mark.usefixtures("healed")]

FOURTH = "corosync-cfgtool -s | sed -n '/LINK ID 3/,$p' | grep -w connected"


def moved(cluster: Cluster) -> dict[str, str]:
    """Return the VIPs with another replication VIP, which is a parameter of the resource."""
    return {"write": cluster.write, "read": cluster.read, "replication": f"{cluster.prefix}.1.99"}


def test_a_restart_deferred_by_maintenance_mode_is_refused(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "restart refused in a maintenance") as run:
        run.mark_fault()
        run.primary.must("crm_attribute --name maintenance-mode --update true")
        try:
            refused = clients.playbooks.run("deploy", pgha_virtual_addresses=moved(clients))
        finally:
            run.primary.must("crm_attribute --name maintenance-mode --delete")
        assert refused.rc != 0
        assert "when maintenance mode ends" in refused.output, refused.output[-3000:]
        run.must_stay()


def test_a_restart_of_all_nodes_is_refused_and_an_accepted_one_loses_nothing(
    clients: Cluster, fault_log: FaultLog
) -> None:
    usual, addresses = clients.playbooks.variables, moved(clients)
    with fault_log.run(clients, "restart refused") as run:
        run.mark_fault()
        predicted = clients.playbooks.must("deploy", "--check", pgha_virtual_addresses=addresses).output
        assert "Show the actions that Pacemaker would take" in predicted
        assert "restart postgresql" in predicted.split("Show the actions that Pacemaker would take")[1], predicted[
            -3000:
        ]
        refused = clients.playbooks.run("deploy", pgha_virtual_addresses=addresses)
        assert refused.rc != 0
        for message in ("would restart postgresql on db1 and postgresql on db2", "-e pgha_accept=restart"):
            assert message in refused.output, refused.output[-3000:]
        run.must_stay()
    with fault_log.run(clients, "restart accepted, back and forth") as run:
        try:
            for given in ({"pgha_virtual_addresses": addresses}, {}):
                clients.playbooks.variables = {**usual, **given}
                run.mark_fault()
                clients.playbooks.must("deploy", pgha_accept="restart")
                run.writes_return(120)
                clients.recover()
        finally:
            clients.playbooks.variables = usual
        run.traffic.wait_writes(time.monotonic(), 10, "clients commit")


def test_an_additional_network_becomes_a_corosync_link_at_once(clients: Cluster, fault_log: FaultLog) -> None:
    """A second address on the replication interface serves as the network; the deploy only reads the inventory."""
    last = {server.name: server.address.rpartition(".")[2] for server in clients.lab}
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
        with fault_log.run(clients, "one more link") as run:
            run.mark_fault()
            with clients.deployed(**given):
                wait_until(lambda: all(one.ssh(FOURTH).rc == 0 for one in clients.servers()), 30, FOURTH)
                run.must_stay()
    finally:
        for server in clients.servers():
            server.must(f"ip address del {places[server.name]}")
