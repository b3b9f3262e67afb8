# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A DRBD node is permanently lost and replaced by a new machine."""

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.provision import run_lab

pytestmark = [pytest.mark.on("drbd_changes"), pytest.mark.usefixtures("healed")]


def test_a_replaced_standby_can_take_over(clients: Cluster, fault_log: FaultLog) -> None:
    """It has the old node's name and an empty disk. Only a failover proves that it has the data."""
    with fault_log.run(clients, "standby replaced, then the primary's power cut") as run:
        primary, standby = run.primary, run.standby
        run.mark_fault()
        # Stop cleanly, so that the new machine is not fenced while it boots.
        standby.must("systemctl stop pacemaker corosync-qdevice corosync", timeout=240)
        # The lab removes the node with its disks and then recreates it.
        run_lab(clients, drop=[standby.name])
        standby.wait_booted()
        assert standby.ssh("test -e /etc/drbd.d/pgha.res").rc == 1, "it is the old machine"
        assert any(step.endswith("deploy.yml") for step in clients.status()["next"])
        refused = clients.playbooks.run("add_standby", pgha_target=standby.name)
        assert refused.rc != 0 and "new machine, run deploy.yml" in refused.output, refused.output[-3000:]
        clients.playbooks.must("deploy")
        clients.wait_healthy(240)
        run.primary_is(primary)
        run.mark_fault()
        with faults.power_cut(primary):
            run.writes_return(180)
            run.primary_is(standby)
