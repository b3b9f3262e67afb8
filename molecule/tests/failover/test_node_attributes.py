# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster's configuration loses what it knows of a server that runs on, or knows one that has left."""

from __future__ import annotations

import contextlib
import re
import time

import pytest
from ansible_collections.pgha.cluster.tests.support import faults
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.lab import Server, wait_until
from ansible_collections.pgha.cluster.tests.support.trial import Book

pytestmark = [pytest.mark.scenarios("pacemaker"), pytest.mark.usefixtures("healed")]
TOO_EARLY = r"[Service]\nExecStartPre=/usr/bin/test -e /run/network-is-there\n"


def members(server: Server) -> int:
    """Return how many database servers a server's side of the cluster has."""
    return int(re.findall(r"^Nodes: +(\d+)$", server.ssh("corosync-quorumtool -s").stdout, re.MULTILINE)[0])


def test_a_standby_that_is_silent_for_a_moment_does_not_cost_the_primary(clients: Cluster, book: Book) -> None:
    """As a virtual machine that is moved. Missed, and back at once, it makes the cluster forget the primary."""
    with book.trial(clients, "standby silent for a moment") as trial:
        trial.strike()
        with faults.frozen(trial.standby):
            wait_until(lambda: members(trial.primary) == 1, 10, "it is missed")
        trial.writes_return(30)
        trial.must_stay(15)


def test_a_cluster_that_forgets_its_servers_goes_on(clients: Cluster, book: Book) -> None:
    """As one server's controller does to the other one's attributes, here in the middle of nothing."""
    with book.trial(clients, "attributes erased") as trial:
        trial.strike()
        for server in (trial.standby, trial.primary):
            forgotten = f"//node_state[@uname='{server.name}']/transient_attributes"
            trial.standby.must(f'cibadmin --delete --force --xpath "{forgotten}"')
        # Long enough for the cluster to draw its conclusions: then writes go on here, or on the other server.
        trial.watch(10)
        trial.traffic.wait_writes(time.monotonic(), 30, "clients commit on a cluster that has forgotten its servers")


def test_a_server_that_was_removed_holds_nobody_up_after_a_power_loss(clients: Cluster, book: Book) -> None:
    """Pacemaker's controllers remember it, and the next one that leads writes it into the configuration again.

    Everything would wait for a proof that it is off, and there is nobody to ask.
    """
    with book.trial(clients, "both lost, one remembered") as trial:
        for server in clients.servers():
            server.must("systemctl stop pgha-recall")
        # As the controller writes it.
        trial.primary.must("""cibadmin --create --scope nodes --xml-text '<node id="9" uname="n9"/>'""")
        trial.strike()
        with faults.power_cut(trial.primary, trial.standby):
            assert not any(server.is_on() for server in clients.servers())
        trial.writes_return(180)
    assert "n9" not in clients.primary().must("cibadmin --query --scope nodes")


def test_a_server_that_boots_before_its_network_joins_all_the_same(clients: Cluster, book: Book) -> None:
    """systemd starts corosync once, and does not try pacemaker again that needs it."""
    drop_in = "/etc/systemd/system/corosync.service.d/late.conf"
    with book.trial(clients, "standby boots too early") as trial, contextlib.ExitStack() as undo:
        standby = trial.standby
        undo.callback(standby.ssh, f"rm -f {drop_in}; systemctl daemon-reload")
        standby.must(f"mkdir -p $(dirname {drop_in}) && printf '{TOO_EARLY}' > {drop_in}")
        trial.strike()
        with faults.power_cut(standby):
            trial.writes_return(60)
        failed = "systemctl show --property Result --value corosync"
        wait_until(lambda: standby.ssh(failed).stdout.strip() == "exit-code", 60, "corosync has failed to start")
        standby.must("touch /run/network-is-there")
        wait_until(lambda: standby.ssh("systemctl is-active pacemaker").rc == 0, 60, "pacemaker runs")
