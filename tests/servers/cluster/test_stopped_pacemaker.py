# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pacemaker is stopped by hand: the other node takes over, and a deploy does not mistake the cluster for a new one."""

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [pytest.mark.on("drbd_changes"), pytest.mark.usefixtures("healed")]


def test_stopping_pacemaker_on_the_primary_moves_the_service(clients: Cluster, fault_log: FaultLog) -> None:
    """Corosync keeps running there. The node has left cleanly, so it need not be fenced first."""
    with fault_log.run(clients, "pacemaker stopped on the primary") as run:
        run.mark_fault()
        run.primary.must("systemctl stop pacemaker", timeout=240)
        try:
            assert run.primary.must("systemctl is-active corosync").strip() == "active"
            run.writes_return(180)
            run.primary_is(run.standby)
        finally:
            run.primary.must("systemctl start pacemaker", timeout=240)


def test_a_deploy_starts_a_stopped_cluster_and_keeps_its_data(clients: Cluster) -> None:
    clients.wait_healthy()
    primary = clients.primary()
    before = clients.must_sql(primary, "SELECT system_identifier FROM pg_control_system()")
    for server in (clients.other(primary), primary):
        server.must("systemctl stop pacemaker", timeout=240)
    result = clients.playbooks.must("deploy")
    assert "initialise" not in result.output
    clients.wait_healthy(240)
    assert clients.must_sql(clients.primary(), "SELECT system_identifier FROM pg_control_system()") == before
