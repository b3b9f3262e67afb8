# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A deploy changes the path of a disk, which then fails under a primary without a standby."""

from collections.abc import Callable, Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.disks import FaultyDisk, has_score
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.drbd import disk_state
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = [pytest.mark.on("drbd_changes"), pytest.mark.usefixtures("healed")]


def change_path(faulty: FaultyDisk, names: dict[str, str], meanwhile: Callable[[], object]) -> None:
    """Change the path of a node's disk exactly as the runbook describes it."""
    clients, server = faulty.clients, faulty.server
    server.must(f"crm node standby {server.name} && crm_resource --wait", timeout=120)
    meanwhile()
    clients.playbooks.must("deploy", pgha_disk=f"{{{{ {names}.get(inventory_hostname) }}}}")
    server.must(f"crm node online {server.name}")
    clients.wait_healthy(240)
    assert server.must("drbdadm sh-ll-dev pgha") == names[server.name]


@pytest.fixture(name="faulty", scope="module")
def _faulty(clients: Cluster) -> Iterator[FaultyDisk]:
    """The standby's disk under its second path, which DRBD treats as another disk."""
    clients.wait_healthy()
    standby = clients.other(clients.primary())
    faulty = FaultyDisk(clients, standby)
    refused = clients.playbooks.run("deploy", pgha_disk=standby.must(f"realpath {faulty.usual[standby.name]}"))
    assert refused.rc != 0 and "DRBD would detach the disk" in refused.output, refused.output[-3000:]
    assert disk_state(standby) == "UpToDate/UpToDate"
    try:
        change_path(faulty, {**faulty.usual, standby.name: faulty.name}, faulty.create)
        yield faulty
    finally:
        # Even after a failure, later tests need both disks under their usual paths.
        faulty.set_state(working=True)
        clients.wait_healthy(240)
        if clients.primary().name == standby.name:
            clients.playbooks.must("switchover")
        change_path(faulty, faulty.usual, lambda: standby.must("dmsetup remove worn"))


def test_a_standby_that_left_earlier_does_not_take_over_from_a_failed_disk(
    clients: Cluster, fault_log: FaultLog, faulty: FaultyDisk
) -> None:
    """It left cleanly and so was not banned. DRBD marks its disk UpToDate when it connects to a diskless peer."""
    faulty.host_the_service()
    with fault_log.run(clients, "standby left, primary's disk died") as run:
        primary, standby = run.primary, run.standby
        run.mark_fault()
        standby.must(f"crm node standby {standby.name} && crm_resource --wait", timeout=120)
        run.writes_return(60)
        faulty.set_state(working=False)
        wait_until(lambda: disk_state(primary).startswith("Diskless"), 120, "the disk is detached")
        # As Primary it would reject the peer permanently. A failed demotion takes the device down.
        wait_until(lambda: "ro:Primary" not in primary.must("cat /proc/drbd"), 120, "it is demoted")
        # From here on no node has the current data.
        run.mark_fault()
        standby.must(f"crm node online {standby.name}")
        wait_until(lambda: "UpToDate" in disk_state(standby), 240, "DRBD reports the disk as UpToDate")
        wait_until(lambda: has_score(standby), 120, "the disk has a promotion score")
        clients.stack.settle([standby])
        run.assert_no_writes()
        refused = clients.playbooks.run("failover", pgha_target=standby.name)
        assert refused.rc != 0, refused.output[-3000:]
        assert f"its data is recorded as older than that of {primary.name}" in refused.output, refused.output[-3000:]
        faulty.set_state(working=True)
        run.writes_return(240)
