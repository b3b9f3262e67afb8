# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""S7: a network that is away for less than the failure tolerance moves nothing."""

from __future__ import annotations

import time

import pytest
from ansible_collections.pgha.cluster.tests.support import faults
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.stalls import processes
from ansible_collections.pgha.cluster.tests.support.strikes import full_only
from ansible_collections.pgha.cluster.tests.support.trial import Book

pytestmark = [
    pytest.mark.scenarios("pacemaker", "keepalived", "vote", "drbd"),
    pytest.mark.usefixtures("healed"),
    full_only,
]


def test_four_seconds_without_a_network_cause_no_fencing(clients: Cluster, book: Book) -> None:
    with book.trial(clients, "network stalls") as trial:
        before = processes(clients)
        trial.strike()
        for server in (trial.primary, trial.standby) * 2:
            faults.network_stall(server, 4)
            trial.traffic.wait_writes(time.monotonic(), 30, "clients commit")
            # Or two stalls would be one of eight seconds.
            clients.wait_whole()
        trial.must_stay()
        assert processes(clients) == before


def test_a_lost_round_of_pings_and_a_reboot_of_the_gateway_move_nothing(clients: Cluster, book: Book) -> None:
    with book.trial(clients, "pings lost") as trial:
        trial.strike()
        with faults.pings_lost(trial.primary):
            trial.watch(4.5)
        trial.must_stay(15)
        # The primary misses the gateway first, and finds it again last.
        with faults.pings_lost(trial.primary):
            trial.watch(2)
            with faults.pings_lost(trial.standby):
                trial.watch(20)
            trial.watch(2)
        trial.must_stay(15)
