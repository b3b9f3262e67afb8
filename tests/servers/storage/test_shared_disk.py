# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What prevents a shared disk from being mounted twice: fencing first, then multi-mount protection."""

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until
from ansible_collections.pgha.cluster.tests.support.servers.stacks import Shared

pytestmark = [pytest.mark.on("shared_disk"), pytest.mark.usefixtures("healed")]
DISK = Shared.disk


def has_mounted(server: Server) -> bool:
    """Return whether a node has the disk mounted."""
    return server.ssh(f"findmnt --source $(readlink -f {DISK})", timeout=15).rc == 0


def test_both_nodes_report_which_one_has_the_disk_mounted(clients: Cluster) -> None:
    clients.wait_healthy()
    primary = clients.primary()
    report = clients.status()
    assert report["redundant"], report
    assert len(report["disks"]) == 2
    assert all(line.endswith(f"MMP owner {primary.name}") for line in report["disks"]), report["disks"]


def test_a_fence_test_of_the_active_node_is_refused(clients: Cluster) -> None:
    clients.wait_healthy()
    primary = clients.primary()
    refused = clients.playbooks.run("fence_check", pgha_fence_test=primary.name)
    assert refused.rc != 0
    assert f"{primary.name} is the primary and is not fenced for a test" in refused.output, refused.output[-3000:]
    assert clients.primary().name == primary.name


def test_a_second_mount_is_refused_by_the_disk(clients: Cluster, fault_log: FaultLog) -> None:
    """Mounted by hand as root, bypassing the cluster, so only multi-mount protection can refuse it."""
    with fault_log.run(clients, "a second mount") as run:
        run.mark_fault()
        try:
            refused = run.standby.ssh(f"mount {DISK} /mnt", timeout=120)
            assert refused.rc != 0
            assert not has_mounted(run.standby)
            assert "Device is already active on another node" in run.standby.must("dmesg")
            run.must_stay()
        finally:
            run.standby.ssh("mountpoint --quiet /mnt && umount /mnt")


def test_nothing_is_mounted_before_the_lost_node_is_proven_off(clients: Cluster, fault_log: FaultLog) -> None:
    """The node and its BMC have no power, so fencing fails and the cluster waits for the operator."""
    with fault_log.run(clients, "power cut, and no proof of it") as run:
        primary, standby = run.primary, run.standby
        with faults.bmc_blind(primary), faults.power_cut(primary):
            run.mark_fault()
            wait_until(lambda: clients.stack.fencing_failed(standby, primary), 240, "fencing has failed")
            clients.stack.settle([standby])
            assert not has_mounted(standby)
            run.assert_no_writes()
            report = clients.status()
            assert report["primary"] is None
            assert f"{primary.name} is lost and not confirmed to be off" in str(report["problems"]), report
            standby.must(f"stonith_admin --confirm {primary.name}")
            run.primary_is(standby, 240)
            assert has_mounted(standby)
