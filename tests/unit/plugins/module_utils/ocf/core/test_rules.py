# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""For each rule of the protocol, a history that loses a commit without it and none with it. Node a is the primary."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.core import decide, election, primary
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.core.model import Quorum, Record
from ansible_collections.pgha.cluster.tests.support.election_simulation import STEPS, Simulation, ViolationError


class Script(Simulation):
    def __init__(self, count, *, fenced=True):
        super().__init__(0, count, "sync", fenced=fenced)
        self.calm = True

    def do(self, kind, names):
        for name in names:
            self.fault(self.nodes[name], kind)

    def boot(self, names):
        for node in map(self.nodes.get, names):
            node.on, node.frozen = True, False
            self.start(node)

    def part(self, name, others):
        self.cut |= {frozenset((name, other)) for other in others}

    def poll(self, names):
        for name in names:
            self.run_guard(self.nodes[name])

    def work(self, names):
        for name in names:
            self.run_postgres(self.nodes[name])

    def steps(self, name, count):
        for _step in range(count):
            self.step(self.nodes[name])

    def elect(self, name):
        self.choose(self.nodes[name])
        self.run(10, slow="a")


def the_successor_lags_and_the_other_standby_is_away():
    script = Script(3)
    script.run(3, lagging="b")
    script.do("power cut", "ac")
    script.elect("b")


def the_successor_lags():
    script = Script(3)
    script.run(3, lagging="b")
    script.do("power cut", "a")
    script.do("stop", "c")
    script.elect("b")


def a_voter_confirms_a_commit_while_it_votes():
    script = Script(3, fenced=False)
    script.work("bc")
    script.part("a", "b")
    script.choose(script.nodes["b"])
    script.poll("b")
    script.steps("c", 1)
    script.work("aca")
    script.steps("c", STEPS - 1)
    script.poll("bcbcb")
    script.run(10, slow="a")


def a_voter_restarts_beside_the_old_primary():
    script = Script(3, fenced=False)
    script.work("bc")
    script.part("a", "b")
    script.do("stop", "c")
    script.choose(script.nodes["b"])
    script.poll("bc")
    script.steps("b", 1)
    script.boot("c")
    script.poll("c")
    script.work("aca")
    script.steps("b", STEPS - 1)
    script.run(10, slow="a")


def a_fenced_standby_returns_alone():
    script = Script(2)
    script.do("power cut", "b")
    script.run(10)
    script.do("power cut", "a")
    script.boot("b")
    script.elect("b")


def a_frozen_standby_resumes(count):
    script = Script(count)
    script.do("freeze", "bc"[: count - 1])
    script.run(12)
    script.do("power cut", "a")
    script.boot("bc"[: count - 1])
    script.elect("b")


def the_standbys_return_far_behind():
    script = Script(3)
    script.do("stop", "bc")
    script.run(10)
    script.boot("bc")
    script.run(12, lagging="bc")
    script.do("power cut", "a")
    script.elect("b")


def the_standby_with_the_commits_is_rebuilt():
    script = Script(3)
    script.run(3, lagging="b")
    script.do("rebuild", "c")
    script.nodes["c"].wal = [0]
    script.do("power cut", "a")
    script.boot("c")
    script.elect("b")


def a_standby_has_more_wal_of_an_old_term(*, sees_the_primary):
    script = Script(5)
    script.part("a", "bcd")
    script.run(40, slow="a")
    script.do("freeze", "e")
    script.do("power cut", "a")
    script.choose(script.nodes["b"])
    script.poll("bcd" * 2)
    script.work("bcd")
    script.poll("bcd" * 3)
    script.run(4, slow="b")
    if sees_the_primary:
        script.boot("e")
        script.poll("eee")
    script.do("power cut", "b")
    script.nodes["e"].frozen = False
    script.elect("e")


def an_election_overlaps_a_change_of_the_quorum():
    """Only a knows that its change is complete. Commits of b then wait for c, and d is elected without either."""
    script = Script(5)
    script.work("bcde")
    old, new = Quorum(("b", "c"), waits=True), Quorum(("b", "d", "e"), waits=True)
    for node in script.nodes.values():
        quorums, serial = ((new,), 101) if node.name == "a" else ((old, new), 100)
        node.record = replace(node.record, config=replace(node.record.config, quorums=quorums, serial=serial))
    script.do("power cut", "a")
    script.choose(script.nodes["b"])
    script.poll("bcdecdeb")
    script.do("freeze", "de")
    script.run(5)
    script.do("power cut", "bc")
    script.boot("ade")
    script.poll("a")
    script.elect("d")


def always(*_given):
    return True


def never(*_given):
    return False


def covered_while_it_streams(o, voter):
    return None not in (o.own.position, voter.position) and voter.position <= o.own.position


RULES = {
    "an election needs a quorum": (the_successor_lags_and_the_other_standby_is_away, election, "_elects", always),
    "a candidate has its voters' WAL": (the_successor_lags, election, "is_covered", always),
    "a voter has stopped streaming": (
        a_voter_confirms_a_commit_while_it_votes,
        election,
        "is_covered",
        covered_while_it_streams,
    ),
    "a vote is binding": (a_voter_restarts_beside_the_old_primary, decide, "is_bound_by_vote", never),
    "an admission ends with a restart": (a_fenced_standby_returns_alone, election, "may_have_been_dropped", never),
    "only a fenced standby is dropped unasked": (
        lambda: a_frozen_standby_resumes(2),
        primary,
        "_cannot_take_over",
        always,
    ),
    "the old quorum is retired first": (lambda: a_frozen_standby_resumes(3), primary, "old_quorum_is_retired", always),
    "the new quorum catches up first": (the_standbys_return_far_behind, primary, "new_quorum_is_complete", always),
    "a rebuilt node has no vote": (the_standby_with_the_commits_is_rebuilt, decide, "rebuilt", lambda record: record),
    "a diverged standby does not follow": (
        lambda: a_standby_has_more_wal_of_an_old_term(sees_the_primary=True),
        decide,
        "fits",
        always,
    ),
    "WAL is compared by term first": (
        lambda: a_standby_has_more_wal_of_an_old_term(sees_the_primary=False),
        Record,
        "position",
        lambda _record, end: (0, end),
    ),
    "the electors learn the result first": (
        an_election_overlaps_a_change_of_the_quorum,
        election,
        "_knows_result",
        always,
    ),
}


@pytest.mark.parametrize("rule", RULES)
def test_a_commit_is_lost_only_without_the_rule(rule, monkeypatch):
    history, *without = RULES[rule]
    history()
    monkeypatch.setattr(*without)
    with pytest.raises(ViolationError):
        history()
