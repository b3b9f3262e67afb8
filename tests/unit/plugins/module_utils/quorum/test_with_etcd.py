# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules for etcd whose absence the explorer would not notice."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.quorum import decide, election, ledger
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.model import (
    ALONE,
    Configuration,
    Data,
    Ledger,
    Observation,
    Policy,
    Postgres,
    Quorum,
    Record,
    Report,
)


def seen_by(name, nodes, voters, *, zones="", away=""):
    """A cluster whose primary is a, in term 1."""
    quorum = Quorum(tuple(voters), waits=bool(voters))
    config = Configuration(1, 9, "a", (quorum,), {one: f"{one}1" for one in nodes[1:]}, start=1)
    record = Record(1, config=config, data=Data.COMPLETE, follows=1, wal_term=1, enforced=quorum)
    reports = {
        one: Report(one, record, Postgres.PRIMARY if one == "a" else Postgres.STANDBY, f"{one}1", end=5, detached=True)
        for one in nodes
        if one not in away
    }
    policy = Policy(tuple(nodes), mode="strict", etcd=True, zones=tuple(zones))
    return Observation(policy, reports.pop(name), reports, ledger=Ledger(1, "a", config))


def with_record(report, **changes):
    return replace(report, record=replace(report.record, **changes))


def advanced(o):
    return replace(o, own=replace(o.own, record=decide.advance(o)))


def test_a_winner_stores_its_term_and_is_promoted_only_when_etcd_has_it():
    o = seen_by("c", "abc", "c", away="a")
    o = advanced(advanced(replace(o, own=replace(o.own, candidate=True), ledger=ledger.claim(o))))
    assert (o.record.promised, o.config.term, election.may_promote(o)) == (2, 1, False)
    o = advanced(replace(o, ledger=ledger.registration(o)))
    assert (o.config.term, o.config.primary, election.may_promote(o)) == (2, "c", True)


def test_a_claim_ends_the_registrations_of_the_primary():
    o = seen_by("a", "abc", "bc")
    o = replace(o, own=with_record(o.own, config=replace(o.config, serial=10)))
    assert ledger.registration(o) == Ledger(1, "a", o.config)
    assert ledger.registration(replace(o, ledger=ledger.claim(seen_by("b", "abc", "bc")))) is None


def test_a_claim_needs_the_key_and_exceeds_every_known_term():
    o = seen_by("b", "abc", "bc")
    assert ledger.claim(replace(o, others={"c": with_record(o.others["c"], term=7)})) == Ledger(8, "b", o.config)
    assert ledger.claim(replace(o, ledger=None)) is None


def test_a_primary_without_etcd_learns_from_a_vote_that_its_term_has_ended():
    o = replace(seen_by("a", "abc", "bc"), ledger=None)
    assert not ledger.term_has_ended(o)
    assert ledger.term_has_ended(replace(o, others={"c": with_record(o.others["c"], promises={"b": 2})}))


def test_a_standby_outside_the_quorum_is_elected_by_those_in_it():
    o = seen_by("b", "abc", "c", away="a")
    assert not election.is_elected(o)
    assert election.is_elected(o, {"c"}, {"c"})


def test_the_successor_of_a_lone_primary_waits_from_its_first_commit():
    o = seen_by("b", "abc", "")
    assert o.config.quorums == (ALONE,)
    assert decide.quorum(o).setting == '"a"'


@pytest.mark.parametrize(("away", "setting"), [("a", '"b"'), ("ab", 'ANY 1 ("a", "d")')])
def test_a_successor_waits_for_another_zone_from_its_first_commit_if_a_standby_runs_there(away, setting):
    assert decide.quorum(seen_by("c", "abcd", "cd", zones="xxyy", away=away)).setting == setting


@pytest.mark.parametrize(
    ("away", "data", "runs"),
    [("", Data.COMPLETE, False), ("a", Data.COMPLETE, True), ("ac", Data.COMPLETE, False), ("a", Data.REBUILT, False)],
)
def test_a_locked_out_node_runs_only_without_a_primary_and_follows_none(away, data, runs):
    o = seen_by("b", "abc", "bc", away=away)
    o = replace(o, own=with_record(o.own, data=data), locked=True)
    assert decide.may_run(o) is runs
    assert not decide.may_run(replace(o, policy=Policy(tuple("abc"))))
    assert decide.upstream(o).name == ""
