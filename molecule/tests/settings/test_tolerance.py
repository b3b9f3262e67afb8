# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A deploy changes the failure tolerance of a running cluster, under load and without a restart."""

from __future__ import annotations

import time

import pytest
from ansible_collections.pgha.cluster.tests.support import faults
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.stalls import continuity, processes
from ansible_collections.pgha.cluster.tests.support.trial import Book

pytestmark = [
    pytest.mark.scenarios("pacemaker", "keepalived", "vote", "drbd_operations", "shared_disk"),
    pytest.mark.usefixtures("healed"),
]


def test_a_higher_tolerance_is_in_effect_at_once_and_can_be_taken_back(clients: Cluster, book: Book) -> None:
    with book.trial(clients, "tolerance changed") as trial:
        started = processes(clients)
        trial.strike()
        with clients.deployed(pgha_failure_tolerance_seconds="20"):
            before = continuity(clients, trial.primary)
            for server in (trial.primary, trial.standby):
                faults.stall(server, 18)
                trial.traffic.wait_writes(time.monotonic(), 30, "clients commit")
                assert continuity(clients, trial.primary) == before, clients.shown()
        trial.must_stay(2)
        assert processes(clients) == started
        if clients.stack.reads_on_standbys:
            assert "-cwal_sender_timeout=9000" in clients.sql(trial.standby, "SHOW primary_conninfo")
