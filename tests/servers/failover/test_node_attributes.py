# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The CIB loses the attributes of a running node, or still lists a removed node."""

import contextlib
import re
import time

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until

pytestmark = [pytest.mark.on("pacemaker_faults"), pytest.mark.usefixtures("healed")]
TOO_EARLY = r"[Service]\nExecStartPre=/usr/bin/test -e /run/network-is-there\n"


def members(server: Server) -> int:
    """Return the number of database nodes in this node's partition."""
    return int(re.findall(r"^Nodes: +(\d+)$", server.ssh("corosync-quorumtool -s").stdout, re.MULTILINE)[0])


def test_a_briefly_frozen_standby_does_not_stop_the_primary(clients: Cluster, fault_log: FaultLog) -> None:
    """As in a live migration. A node that leaves and rejoins at once erases the primary's attributes from the CIB."""
    with fault_log.run(clients, "standby silent for a moment") as run:
        run.mark_fault()
        with faults.frozen(run.standby):
            wait_until(lambda: members(run.primary) == 1, 30, "the standby has left the membership")
        run.writes_return(30)
        run.must_stay(15)


def test_writes_continue_after_the_transient_attributes_are_erased(clients: Cluster, fault_log: FaultLog) -> None:
    """A node's controller can erase its peer's attributes; here that is done on an idle cluster."""
    with fault_log.run(clients, "attributes erased") as run:
        run.mark_fault()
        for server in (run.standby, run.primary):
            forgotten = f"//node_state[@uname='{server.name}']/transient_attributes"
            run.standby.must(f'cibadmin --delete --force --xpath "{forgotten}"')
        # Long enough for Pacemaker to react; writes then continue on either node.
        run.watch(10)
        run.traffic.wait_writes(time.monotonic(), 30, "clients commit after the attributes were erased")


def test_a_removed_node_does_not_block_recovery_after_a_power_loss(clients: Cluster, fault_log: FaultLog) -> None:
    """Pacemaker's controllers cache a removed node, and the next DC writes it back into the CIB.

    The cluster would then wait to fence it, and there is no fence device for it.
    """
    with fault_log.run(clients, "both lost, one remembered") as run:
        for server in clients.servers():
            server.must("systemctl stop pgha-guard")
        # As the controller writes it.
        run.primary.must("""cibadmin --create --scope nodes --xml-text '<node id="9" uname="n9"/>'""")
        run.mark_fault()
        with faults.power_cut(run.primary, run.standby):
            assert not any(server.is_on() for server in clients.servers())
        run.writes_return(180)
    assert "n9" not in clients.primary().must("cibadmin --query --scope nodes")


def test_a_node_that_boots_before_its_network_still_joins(clients: Cluster, fault_log: FaultLog) -> None:
    """systemd starts Corosync once, and does not retry Pacemaker, which depends on it."""
    drop_in = "/etc/systemd/system/corosync.service.d/late.conf"
    with fault_log.run(clients, "standby boots too early") as run, contextlib.ExitStack() as undo:
        standby = run.standby
        undo.callback(standby.ssh, f"rm -f {drop_in}; systemctl daemon-reload")
        standby.must(f"mkdir -p $(dirname {drop_in}) && printf '{TOO_EARLY}' > {drop_in}")
        run.mark_fault()
        with faults.power_cut(standby):
            run.writes_return(60)
        failed = "systemctl show --property Result --value corosync"
        wait_until(lambda: standby.ssh(failed).stdout.strip() == "exit-code", 60, "corosync has failed to start")
        standby.must("touch /run/network-is-there")
        wait_until(lambda: standby.ssh("systemctl is-active pacemaker").rc == 0, 60, "pacemaker runs")
