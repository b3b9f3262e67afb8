# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""S7: at the default failure tolerance, a node that stalls for 4 s is neither fenced nor replaced."""

from __future__ import annotations

import time

import pytest
from ansible_collections.pgha.cluster.tests.support import faults
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.stalls import continuity
from ansible_collections.pgha.cluster.tests.support.trial import Book

pytestmark = [pytest.mark.scenarios("pacemaker", "keepalived", "vote", "drbd"), pytest.mark.usefixtures("healed")]
STALLS, SECONDS = 10, 4.0


@pytest.mark.parametrize("role", [pytest.param("primary", marks=pytest.mark.core("pacemaker")), "standby"])
def test_ten_stalls_cause_no_fencing_and_no_promotion(clients: Cluster, book: Book, role: str) -> None:
    with book.trial(clients, f"{role} stalls {STALLS} times") as trial:
        before = continuity(clients, trial.primary)
        trial.strike()
        for number in range(1, STALLS + 1):
            faults.stall(getattr(trial, role), SECONDS)
            trial.traffic.wait_writes(time.monotonic(), 30, f"clients commit after stall {number}")
            assert continuity(clients, trial.primary) == before, f"after stall {number}:\n{clients.shown()}"
        trial.must_stay(2)
    assert not trial.measured.commands
