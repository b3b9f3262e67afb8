# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Random histories lose no acknowledged commit and end redundant."""

import os

import pytest
from ansible_collections.pgha.cluster.tests.support.election_simulation import Simulation

HISTORIES = int(os.environ.get("PGHA_HISTORIES", "50")) // 2
EPISODES, PHASES = 3, 8
CLUSTERS = [
    (2, "sync", True),
    (2, "sync", False),
    (2, "strict", True),
    (3, "sync", True),
    (3, "sync", False),
    (3, "strict", False),
    (3, "async", True),
    (4, "sync", False),
    (5, "sync", True),
]


def play(seed, count, mode, fenced):
    simulation = Simulation(seed, count, mode, fenced=fenced)
    for _episode in range(EPISODES):
        simulation.play(PHASES)
        if not simulation.settle():
            return simulation, False
    return simulation, True


@pytest.mark.parametrize(("count", "mode", "fenced"), CLUSTERS)
def test_no_history_loses_a_commit_and_each_ends_redundant(count, mode, fenced):
    promotions = 0
    for seed in range(HISTORIES):
        simulation, redundant = play(seed, count, mode, fenced)
        assert redundant, (seed, simulation.history[-20:])
        promotions += simulation.promotions - 1
    assert promotions >= HISTORIES, "the histories have too few failovers to prove anything"
