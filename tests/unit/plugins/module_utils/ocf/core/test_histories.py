# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Random histories lose no acknowledged commit and end redundant. Without any one rule, a history loses a commit."""

import os
from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.core import decide, election, primary
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.core.model import ALONE, Record
from ansible_collections.pgha.cluster.tests.support.election_simulation import Simulation, ViolationError

HISTORIES = int(os.environ.get("PGHA_HISTORIES", "50")) // 2
EVENTS = 3000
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
    simulation.play(EVENTS)
    return simulation, simulation.settle()


@pytest.mark.parametrize(("count", "mode", "fenced"), CLUSTERS)
def test_no_history_loses_a_commit_and_each_ends_redundant(count, mode, fenced):
    promotions = 0
    for seed in range(HISTORIES):
        simulation, redundant = play(seed, count, mode, fenced)
        assert redundant, (seed, simulation.history[-20:])
        promotions += simulation.promotions - 1
    assert promotions >= HISTORIES, "the histories have too few failovers to prove anything"


def always(*_given):
    return True


def never(*_given):
    return False


def voter_is_covered_while_it_streams(o, voter):
    return None not in (o.own.position, voter.position) and voter.position <= o.own.position


def keeps_its_vote(record):
    return replace(record, follows=0, follows_from=0, wal_term=record.last_followed)


RULES = {
    "an election needs a quorum": (election, "_elects", always),
    "a candidate has its voters' WAL": (election, "is_covered", always),
    "a voter has stopped streaming": (election, "is_covered", voter_is_covered_while_it_streams),
    "an admission ends with a restart": (election, "may_have_been_dropped", never),
    "a new primary waits for the standbys": (election, "first_quorums", lambda _o: (ALONE,)),
    "the old quorum is retired first": (primary, "old_quorum_is_retired", always),
    "the new quorum catches up first": (primary, "new_quorum_is_complete", always),
    "only a fenced standby is dropped unasked": (primary, "_cannot_take_over", always),
    "a vote is binding": (decide, "is_bound_by_vote", never),
    "a rebuilt node has no vote": (decide, "rebuilt", keeps_its_vote),
    "a diverged standby does not follow": (decide, "fits", always),
    "WAL is compared by term first": (Record, "position", lambda _record, end: (0, end)),
    "the electors learn the result first": (election, "_knows_result", always),
}
FOUND = {}
"""A history that needs each rule, so that the search for it does not run every time."""


@pytest.mark.parametrize("rule", RULES)
def test_without_a_rule_a_commit_is_lost(rule, monkeypatch):
    monkeypatch.setattr(*RULES[rule])
    known = [FOUND[rule]]
    others = ((seed, *cluster) for seed in range(2000) for cluster in CLUSTERS)
    with pytest.raises(ViolationError):  # noqa: PT012  # any of the histories
        for history in (*known, *others):
            play(*history)
