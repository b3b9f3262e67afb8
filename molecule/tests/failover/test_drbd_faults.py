# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults under load on servers with one disk; they have slow kernels, so that the deadlines are long."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support import faults
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.disks import is_barred
from ansible_collections.pgha.cluster.tests.support.drbd import disk_state
from ansible_collections.pgha.cluster.tests.support.lab import Server, wait_until
from ansible_collections.pgha.cluster.tests.support.strikes import (
    Fault,
    boot_and_vouch,
    each,
    full_only,
    must_survive,
    must_survive_both_power_cuts,
)
from ansible_collections.pgha.cluster.tests.support.trial import Book, Trial

pytestmark = [pytest.mark.scenarios("drbd"), pytest.mark.usefixtures("healed")]


def bars(server: Server) -> int:
    """Return how often this server has barred the other one's disk since it booted."""
    said = "placed constraint 'drbd-fence-by-handler"
    return server.ssh("journalctl --boot --no-pager --identifier crm-fence-peer.sh").stdout.count(said)


def copied(server: Server) -> list[tuple[int, int]]:
    """Return what each resync since the boot was to copy, and the whole disk, in kilobytes."""
    said = server.must("journalctl --boot --dmesg --no-pager")
    size = int(re.findall(r"drbd\d+: size = .*\((\d+) KB\)", said)[-1])
    return [(int(one), size) for one in re.findall(r"\(will sync (\d+) KB", said)]


@contextlib.contextmanager
def loses_power_and_is_barred(trial: Trial) -> Iterator[None]:
    """Cut the primary's power; the disk that takes over bars the one that it does not reach.

    Fencing gives the old primary its power back, and on a fast machine the bar is gone before anybody can look for it.
    """
    before = bars(trial.standby)
    with faults.power_cut(trial.primary):
        yield
        assert bars(trial.standby) > before


FAULTS = [
    # In place: a recovery there is shorter than one after the disk and the address have moved.
    Fault("postgres killed", lambda trial: faults.killed(trial.primary, "postgres"), False, 90, alone=False),
    Fault("primary's power cut", loses_power_and_is_barred, True, 180, short=True, core=("drbd",)),
    Fault("all the primary's cables cut", lambda trial: faults.cables_cut(trial.primary), True, 180),
    Fault(
        "primary's replication cable cut",
        lambda trial: faults.cables_cut(trial.primary, "replication"),
        False,
        120,
        short=True,
    ),
    Fault("standby's power cut", lambda trial: faults.power_cut(trial.standby), False, 120),
]


@each(FAULTS)
def test_fault(clients: Cluster, book: Book, fault: Fault) -> None:
    must_survive(clients, book, fault)
    primary = clients.primary()
    wait_until(lambda: not is_barred(primary), 60, "the bar goes by itself when the disks are the same")
    for part, whole in copied(clients.other(primary)):
        assert part < whole, "all of the disk was copied, for hours on a large one"


def test_a_disk_that_comes_back_alone_is_not_promoted(clients: Cluster, book: Book) -> None:
    """Both servers lose power, the standby first: what the primary acknowledged in between only that one has.

    A person vouches that the primary is off, which it is. Pacemaker would promote the standby then, and its disk was up
    to date when it lost its power: it must know by itself that it cannot know what has happened since.
    """
    with book.trial(clients, "both lost, the standby back alone") as trial:
        primary, standby = trial.primary, trial.standby
        trial.strike()
        with faults.power_cut(standby):
            trial.writes_return(120)
            with faults.bmc_blind(primary), faults.power_cut(primary):
                trial.strike()
                boot_and_vouch(clients, standby, primary, 180)
                wait_until(lambda: disk_state(standby).startswith("Consistent/"), 240, "the standby's disk is there")
                clients.stack.settle([standby])
                assert disk_state(standby).startswith("Consistent/")
                trial.nobody_takes_writes()
                assert clients.status()["primary"] is None
        trial.writes_return(240)


@full_only
def test_the_disk_that_has_every_commit_comes_back_alone_and_goes_on(clients: Cluster, book: Book) -> None:
    """The other order: what it knows of the standby, which it barred, tells it that nobody can have more."""
    with book.trial(clients, "both lost, the primary back alone") as trial:
        primary, standby = trial.primary, trial.standby
        trial.strike()
        with faults.power_cut(standby):
            trial.writes_return(120)
            # It is about to come back: its power was cut and given for the proof that it is down.
            with faults.bmc_blind(standby), faults.power_cut(standby, primary):
                trial.strike()
                boot_and_vouch(clients, primary, standby, 180)
                trial.writes_return(240)
                trial.primary_is(primary)


@full_only
def test_both_servers_lose_power_and_come_back(clients: Cluster, book: Book) -> None:
    must_survive_both_power_cuts(clients, book, 240)
