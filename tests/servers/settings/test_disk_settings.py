# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings on the drbd stack, including changes that restart the service."""

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [pytest.mark.on("drbd_changes"), pytest.mark.usefixtures("healed")]


def test_a_restart_of_the_service_is_refused(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "restart refused") as run:
        run.mark_fault()
        refused = clients.playbooks.run("deploy", stack_drbd_mount_options="noatime,nodiratime")
        assert refused.rc != 0
        for message in (f"would restart postgresql on {run.primary.name}", "-e pgha_accept=restart"):
            assert message in refused.output, refused.output[-3000:]
        run.must_stay()


def test_max_connections_can_be_lowered(clients: Cluster, fault_log: FaultLog) -> None:
    """A streaming standby would not start with it, but here PostgreSQL starts on the other node as the primary."""
    with clients.deployed(pgha_postgresql_settings={"max_connections": "50"}):
        with fault_log.run(clients, "fewer connections") as run:
            run.mark_fault()
            clients.playbooks.must("rolling_restart")
            run.primary_is(run.standby)
        assert clients.sql(clients.primary(), "SHOW max_connections") == "50"
    clients.playbooks.must("rolling_restart")
    assert clients.status()["restart_pending"] == {}


def test_nodes_with_their_own_clock_run_chrony(clients: Cluster) -> None:
    for server in clients.servers():
        assert server.must("systemctl is-enabled chrony; systemctl is-active chrony").split() == ["enabled", "active"]
        # chrony controls the clock although no time server is reachable.
        assert "Leap status" in server.must("chronyc -n tracking")
