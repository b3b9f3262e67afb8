# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Operator actions on a DRBD disk: detach, verify and full resync."""

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import (
    must_refuse_switchover,
    unchanged,
)
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until

pytestmark = [pytest.mark.on("drbd_changes"), pytest.mark.usefixtures("healed")]


def test_detaching_the_disk_of_the_primary_moves_the_service(clients: Cluster, fault_log: FaultLog) -> None:
    """DRBD does the same after an I/O error."""
    with fault_log.run(clients, "primary's disk taken off") as run:
        primary = run.primary
        run.mark_fault()
        # No --force: it aborts writes in flight, and DRBD panics the kernel when a working disk then completes one.
        primary.must("drbdadm detach pgha")
        run.primary_is(run.standby, 180)
        report = clients.status()
        assert not report["redundant"]
        assert f"{primary.name} runs without its backing device" in str(report["problems"]), report
        primary.must("drbdadm attach pgha")


VERIFY = "pgha-drbd-verify"


def test_the_timer_verifies_on_the_primary_and_both_nodes_report_it(clients: Cluster) -> None:
    clients.wait_healthy()
    primary, standby = clients.primary(), clients.other(clients.primary())
    for server in (primary, standby):
        assert server.must(f"systemctl is-enabled {VERIFY}.timer; systemctl is-active {VERIFY}.timer").split() == [
            "enabled",
            "active",
        ]
    standby.ssh(f"systemctl start {VERIFY}.service")
    # Skipped on the standby, which is not a failure.
    assert standby.must(f"systemctl show --property ActiveState --value {VERIFY}.service") == "inactive"
    assert standby.must("drbdadm cstate pgha") == "Connected"
    primary.must(f"systemctl start {VERIFY}.service")
    assert primary.must("drbdadm cstate pgha") == "VerifyS"
    wait_until(lambda: primary.must("drbdadm cstate pgha") == "Connected", 240, "every block is compared")
    report = clients.status()
    assert report["redundant"], report
    assert len(report["disks"]) == 2 and all("verified 20" in line for line in report["disks"]), report["disks"]


def corrupt(cluster: Cluster, standby: Server) -> None:
    """Corrupt blocks of the standby's backing device without DRBD noticing, as a faulty disk does."""
    size = int(cluster.primary().must("blockdev --getsize64 /dev/drbd0"))
    standby.must(f"crm node standby {standby.name} && crm_resource --wait", timeout=120)
    try:
        wait_until(lambda: "ro:" not in standby.must("cat /proc/drbd"), 120, "its disk is down")
        # One mebibyte before the end of the data; DRBD's metadata follows it.
        place = f"of=$(drbdadm sh-ll-dev pgha) bs=4096 count=16 seek={size // 4096 - 256}"
        standby.must(f"dd if=/dev/urandom {place} oflag=direct conv=notrunc,fsync")
    finally:
        standby.must(f"crm node online {standby.name}")
    cluster.wait_healthy(240)


def test_differing_blocks_are_found_and_resynced_from_the_primary(clients: Cluster) -> None:
    clients.wait_healthy()
    primary, standby = clients.primary(), clients.other(clients.primary())
    corrupt(clients, standby)
    assert clients.status()["redundant"], "the corruption is unknown until the disks are verified"
    found = clients.playbooks.run("drbd_verify")
    assert found.rc != 0 and "bytes of the disks differ" in found.output, found.output[-3000:]
    report = clients.status()
    assert "of the two disks differ" in str(report["problems"]) and not report["redundant"], report
    assert f"rebuild_standby.yml -e pgha_target={standby.name}" in str(report["next"]), report
    must_refuse_switchover(clients, unchanged, "", [f"bytes of the disk of {standby.name} differ"])
    clients.playbooks.must("rebuild_standby", pgha_target=standby.name)
    clients.wait_healthy()
    assert clients.primary().name == primary.name
    again = clients.playbooks.must("drbd_verify")
    assert "The disks are identical" in again.output, again.output[-3000:]
    report = clients.status()
    assert report["redundant"] and not report["problems"], report


def test_a_full_resync_does_not_disturb_the_service(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "whole disk copied") as run:
        run.mark_fault()
        clients.playbooks.must("rebuild_standby", pgha_target=run.standby.name, pgha_rebuild="clone")
        run.must_stay()
