# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults under load on DRBD. The nodes run slow User-mode Linux kernels, hence the long timeouts."""

import contextlib
import re
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.disks import is_banned
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import (
    Fault,
    boot_and_confirm,
    each,
    must_survive,
    must_survive_both_power_cuts,
)
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog, FaultRun
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.drbd import disk_state
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until

pytestmark = [pytest.mark.on("drbd_faults"), pytest.mark.usefixtures("healed")]


def bans(server: Server) -> int:
    """Return how often this node's fence handler has banned the peer since boot."""
    text = "placed constraint 'drbd-fence-by-handler"
    return server.ssh("journalctl --boot --no-pager --identifier crm-fence-peer.sh").stdout.count(text)


def copied(server: Server) -> list[tuple[int, int]]:
    """Return the size of each resync since boot, with the size of the disk, in kilobytes."""
    text = server.must("journalctl --boot --dmesg --no-pager")
    size = int(re.findall(r"drbd\d+: size = .*\((\d+) KB\)", text)[-1])
    return [(int(one), size) for one in re.findall(r"\(will sync (\d+) KB", text)]


@contextlib.contextmanager
def loses_power_and_is_banned(run: FaultRun) -> Iterator[None]:
    """Cut the primary's power; the node that takes over bans its unreachable peer.

    Fencing powers the old primary on again, and on a fast machine the constraint is gone before a test can see it.
    """
    before = bans(run.standby)
    with faults.power_cut(run.primary):
        yield
        assert bans(run.standby) > before


FAULTS = [
    # Restarted in place, which is faster than moving the disk and the VIP first.
    Fault("postgres killed", lambda run: faults.killed(run.primary, "postgres"), False, 90, alone=False),
    Fault("primary's power cut", loses_power_and_is_banned, True, 180),
    Fault("all the primary's cables cut", lambda run: faults.cables_cut(run.primary), True, 180),
    Fault(
        "primary's replication cable cut",
        lambda run: faults.cables_cut(run.primary, "replication"),
        False,
        120,
    ),
    Fault("standby's power cut", lambda run: faults.power_cut(run.standby), False, 120),
]


@each(FAULTS)
def test_fault(clients: Cluster, fault_log: FaultLog, fault: Fault) -> None:
    must_survive(clients, fault_log, fault)
    primary = clients.primary()
    wait_until(lambda: not is_banned(primary), 60, "the ban is removed after the resync")
    for resynced, size in copied(clients.other(primary)):
        assert resynced < size, "a full resync, which takes hours on a large disk"


def test_a_standby_that_returns_alone_is_not_promoted(clients: Cluster, fault_log: FaultLog) -> None:
    """Both nodes lose power, the standby first, so only the primary has the commits made in between.

    The operator confirms that the primary is off. Pacemaker would then promote the standby, whose disk was UpToDate
    when it lost power. The standby itself must recognize that it may have missed writes.
    """
    with fault_log.run(clients, "both lost, the standby back alone") as run:
        primary, standby = run.primary, run.standby
        run.mark_fault()
        with faults.power_cut(standby):
            run.writes_return(120)
            with faults.bmc_blind(primary), faults.power_cut(primary):
                run.mark_fault()
                boot_and_confirm(clients, standby, primary, 180)
                wait_until(lambda: disk_state(standby).startswith("Consistent/"), 240, "the standby's disk is there")
                clients.stack.settle([standby])
                assert disk_state(standby).startswith("Consistent/")
                run.assert_no_writes()
                assert clients.status()["primary"] is None
        run.writes_return(240)


def test_a_primary_that_returns_alone_resumes(clients: Cluster, fault_log: FaultLog) -> None:
    """The reverse order: the primary has banned the standby, so it knows that it has every commit."""
    with fault_log.run(clients, "both lost, the primary back alone") as run:
        primary, standby = run.primary, run.standby
        run.mark_fault()
        with faults.power_cut(standby):
            run.writes_return(120)
            # The standby is about to return, because fencing has power-cycled it.
            with faults.bmc_blind(standby), faults.power_cut(standby, primary):
                run.mark_fault()
                boot_and_confirm(clients, primary, standby, 180)
                run.writes_return(240)
                run.primary_is(primary)


def test_both_nodes_lose_power_and_recover(clients: Cluster, fault_log: FaultLog) -> None:
    must_survive_both_power_cuts(clients, fault_log, 240)
