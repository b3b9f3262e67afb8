# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a node of three gives its primary up, stands for election, and holds a VIP. Node a is the primary."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.voting import conduct
from ansible_collections.pgha.cluster.plugins.module_utils.agent.voting.conduct import Contact, View
from ansible_collections.pgha.cluster.plugins.module_utils.agent.voting.heartbeats import Beat
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.model import (
    Configuration,
    Data,
    Ledger,
    Observation,
    Policy,
    Postgres,
    Quorum,
    Record,
    Report,
    Sender,
)

QUORUM = Quorum(("b", "c"), waits=True)
CONFIG = Configuration(5, 3, "a", (QUORUM,), {"b": "b1", "c": "c1"}, start=1)
RECORD = Record(5, config=CONFIG, data=Data.COMPLETE, follows=5, wal_term=5, enforced=QUORUM)
GONE = Contact(without_wal_for=6, answers=False, unrouted_for=5, connected=False)


def beat(name, postgres=None, **more):
    postgres = postgres or (Postgres.PRIMARY if name == "a" else Postgres.STANDBY)
    report = Report(name, RECORD, postgres, f"{name}1")
    return Beat(report, **{"fit": True, "state": postgres.value, "write": postgres is Postgres.PRIMARY, **more})


def view(own, *others, silent=None, **observed):
    """Return what a node sees. The others are well, unless they are given; ``silent`` has the seconds by name."""
    name, silent = own.report.name, silent or {}
    last = {one: beat(one) for one in "abc" if one != name} | {one.report.name: one for one in others}
    fresh = {one: heard for one, heard in last.items() if one not in silent}
    reports = {one: heard.report for one, heard in fresh.items()}
    observed = {"ledger": Ledger(5, "a", CONFIG), "streaming": True, **observed}
    o = Observation(Policy(("a", "b", "c"), mode="strict", etcd=True), own.report, reports, **observed)
    return View(o, own, last, fresh, {one: silent.get(one, 0.0) for one in last})


@pytest.mark.parametrize(
    ("primary", "silent", "contact", "lost"),
    [
        (beat("a"), {"a": 6}, GONE, True),
        (beat("a"), {"a": 5}, GONE, False),
        (beat("a"), {"a": 60}, replace(GONE, answers=True), False),
        (beat("a"), {"a": 60}, replace(GONE, without_wal_for=1), False),
        (beat("a"), {}, GONE, False),
        (beat("a"), {}, replace(GONE, without_wal_for=9, unrouted_for=8), True),
        (beat("a"), {}, Contact(hangs_for=16), False),
        (beat("a"), {"a": 60}, Contact(hangs_for=18), True),
        (beat("a", Postgres.STOPPED), {}, Contact(), True),
        (beat("a", Postgres.STOPPED), {"a": 2}, Contact(), True),
        (beat("a", Postgres.STOPPED, paused=True), {}, GONE, False),
        (beat("a", Postgres.STOPPED, paused=True), {"a": 6}, GONE, True),
        (beat("a", Postgres.STOPPED, restarting=True), {}, Contact(), False),
        (beat("a", failure="its disk hangs"), {}, Contact(), True),
        (beat("a", yielding=True), {}, Contact(), False),
        (beat("a", yielding=True), {}, Contact(connected=False), True),
    ],
)
def test_a_primary_is_given_up_only_on_its_word_or_after_the_tolerance(primary, silent, contact, lost):
    assert bool(conduct.why_primary_is_lost(view(beat("b"), primary, silent=silent), contact)) is lost


def test_a_standby_that_alone_has_lost_the_primary_starts_no_election():
    own = beat("b", misses="a does not respond")

    assert not conduct.could_win(view(own, silent={"a": 6}))
    assert not conduct.could_win(view(own, silent={"a": 6, "c": 6}))
    assert conduct.could_win(view(own, beat("c", misses="a does not respond"), silent={"a": 6}))


@pytest.mark.parametrize(
    ("primary", "other", "rival"),
    [
        ({}, {}, ""),
        ({}, {"received": 11}, "c"),
        ({}, {"priority": 2, "received": 1}, "c"),
        ({}, {"priority": 2, "fit": False}, ""),
        ({}, {"priority": 2, "reach": False}, ""),
        ({"successor": "b"}, {"priority": 2}, ""),
        ({"successor": "c"}, {"received": 1}, "c"),
    ],
)
def test_the_named_node_goes_first_and_then_priority_and_wal(primary, other, rival):
    seen = view(beat("b", received=10), beat("a", Postgres.STOPPED, **primary), beat("c", **{"received": 10, **other}))

    assert conduct.rival(seen, able_for=0, claimed_for=60) == rival
    assert conduct.rival(seen, able_for=conduct.DEFER_SECONDS, claimed_for=60) == ""


def test_after_a_restart_of_all_nodes_the_last_primary_gets_a_moment_to_start():
    starting = beat("a", Postgres.STOPPED, state="starting", fit=False)

    assert conduct.rival(view(beat("b"), starting), able_for=0, claimed_for=60) == "a"
    assert conduct.rival(view(beat("b"), starting), able_for=conduct.DEFER_SECONDS, claimed_for=60) == ""


def test_a_claim_is_respected_for_as_long_as_its_candidate_stands():
    standing, claimed = beat("c"), Ledger(6, "c", CONFIG)
    standing = replace(standing, report=replace(standing.report, candidate=True))

    def rival(other, **more):
        return conduct.rival(view(beat("b"), other, ledger=claimed, **more), able_for=60, claimed_for=60)

    assert (rival(standing), rival(standing, silent={"c": 4})) == ("c", "c")
    assert (rival(beat("c")), rival(standing, silent={"c": 6})) == ("", "")


def test_a_primary_stops_only_when_nothing_answers_or_its_term_has_ended():
    stalled, silent = {name: Sender(stalled_for=6) for name in "bc"}, {"b": 6, "c": 6}

    assert conduct.why_primary_must_stop(view(beat("a"), silent=silent, senders=stalled), without_etcd_for=6)
    assert conduct.why_primary_must_stop(view(beat("a"), ledger=Ledger(6, "b", CONFIG)), without_etcd_for=0)
    assert not conduct.why_primary_must_stop(view(beat("a"), silent=silent, senders=stalled), without_etcd_for=1)
    assert not conduct.why_primary_must_stop(view(beat("a"), silent={"b": 6, "c": 5}, senders=stalled), 6)
    assert not conduct.why_primary_must_stop(view(beat("a"), silent=silent, senders={"b": Sender(7)}), 6)


def test_the_primary_of_a_pair_ignores_the_key_of_an_earlier_election():
    of_pair = Beat(Report("a", Record(data=Data.REBUILT), Postgres.PRIMARY, "a1"))
    assert not conduct.why_primary_must_stop(view(of_pair), without_etcd_for=0)


def test_one_standby_has_the_read_vip_and_keeps_it():
    assert (conduct.serves_reads(view(beat("b"))), conduct.serves_reads(view(beat("c")))) == (True, False)
    assert not conduct.serves_reads(view(beat("b"), beat("c", reads=True), silent={"c": 3}))
    assert conduct.serves_reads(view(beat("c", reads=True)))
    assert not conduct.serves_reads(view(beat("c", reads=True), beat("b", reads=True)))
    assert not conduct.serves_reads(view(beat("b", reads=True), silent={"a": 6, "c": 6}))


def test_a_stopped_primary_keeps_the_write_vip_until_it_has_a_successor():
    stopped = beat("a", Postgres.STOPPED)

    assert conduct.vips(view(beat("a"))) == ({"write"}, set())
    assert conduct.vips(view(stopped)) == (set(), {"write"})
    won = replace(RECORD, term=6, config=replace(CONFIG, term=6, primary="b"))
    assert conduct.vips(view(stopped, Beat(Report("b", won, Postgres.PRIMARY), write=True))) == (set(), set())
    # The winner is not promoted yet. It would add the VIP while this node removes it.
    assert conduct.vips(view(stopped, Beat(Report("b", won, Postgres.STANDBY)))) == (set(), set())
    assert conduct.vips(view(Beat(Report("a", won, Postgres.STOPPED)))) == (set(), set())
    assert conduct.vips(view(stopped, silent={"b": 2, "c": 2})) == (set(), set())


def test_the_heartbeat_of_seven_long_names_fits_into_one_packet():
    names = [f"postgresql-production-{number}.frankfurt.example.com" for number in range(7)]
    quorums = tuple(Quorum(tuple(names[first:]), waits=True) for first in (1, 2, 3))
    config = Configuration(1800000000, 99, names[0], quorums, {name: f"{hash(name) % 2**32:08x}" for name in names})
    sent = Beat(Report(names[1], replace(RECORD, config=config), Postgres.STANDBY, "0badcafe"), misses="x" * 160)

    assert Beat.unpacked(sent.packed()) == sent
    assert len(sent.packed()) < 1100
