# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the explorer does not check: the modes, the scores and attributes, and the stored formats."""

import json
from dataclasses import asdict, replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.unknown import Unknown
from ansible_collections.pgha.cluster.plugins.module_utils.migrations.resource_agent import seeded
from ansible_collections.pgha.cluster.plugins.module_utils.ocf import attributes
from ansible_collections.pgha.cluster.plugins.module_utils.quorum import (
    decide,
    election,
    primary,
    serialization,
)
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.model import (
    ALONE,
    Configuration,
    Data,
    Membership,
    Observation,
    Policy,
    Postgres,
    Quorum,
    Record,
    Report,
    Sender,
)


def report(name, nodes, *, end=None):
    """A node of a healthy cluster whose primary is a."""
    quorum = Quorum(tuple(nodes[1:]), waits=True)
    config = Configuration(1, 9, "a", (quorum,), {one: f"{one}1" for one in nodes[1:]}, start=1)
    record = Record(1, config=config, data=Data.COMPLETE, follows=1, wal_term=1, enforced=quorum)
    return Report(name, record, Postgres.PRIMARY if name == "a" else Postgres.STANDBY, f"{name}1", end=end)


def seen_by(name, nodes, *, away="", mode="sync", priority=1, **more):
    others = {one: report(one, nodes) for one in nodes if one not in name + away}
    return Observation(
        Policy(tuple(nodes), priority, mode), report(name, nodes), others, streaming=True, leased=True, **more
    )


@pytest.mark.parametrize(
    ("voters", "setting"), [("B", '"b"'), ("bc", 'ANY 1 ("b", "c")'), ("bcd", 'ANY 2 ("b", "c", "d")')]
)
def test_the_primary_and_the_quorum_are_a_majority(voters, setting):
    assert Quorum(tuple(voters), waits=True).setting == setting


@pytest.mark.parametrize(("mode", "setting"), [("sync", ""), ("strict", '"b"')])
def test_only_strict_mode_keeps_a_lost_standby_and_waits_after_a_failover(mode, setting):
    lost = seen_by("a", "ab", away="b", mode=mode, membership=Membership(frozenset("a"), frozenset("b")))
    assert primary.wanted(lost).setting == setting
    assert decide.quorum(seen_by("b", "ab", mode=mode)).setting == setting.replace("b", "a")


@pytest.mark.parametrize(("keeps_place", "setting"), [(False, '"c"'), (True, 'ANY 1 ("b", "c")')])
def test_a_stalled_standby_stays_listed_while_postgresql_would_wait_for_it_alone(keeps_place, setting):
    senders = {"b": Sender(1, stalled_for=9, keeps_place=keeps_place), "c": Sender(9, close=True)}
    assert primary.wanted(seen_by("a", "abc", senders=senders)).setting == setting


def test_with_three_nodes_a_new_primary_waits_from_its_first_commit():
    assert decide.quorum(seen_by("b", "abc")).setting == 'ANY 1 ("a", "c")'


@pytest.mark.parametrize(("seconds", "voters"), [(5.0, ("b",)), (6.0, ())])
def test_a_standby_may_stall_for_the_tolerance(seconds, voters):
    assert primary.wanted(seen_by("a", "ab", senders={"b": Sender(stalled_for=seconds)})).voters == voters


@pytest.mark.parametrize(
    ("nodes", "mode", "needs_fencing", "retired"),
    [
        ("ab", "sync", False, True),
        ("ab", "sync", True, False),
        ("ab", "strict", False, False),
        ("abc", "sync", False, False),
    ],
)
def test_quorum_alone_drops_a_standby_only_with_two_nodes_and_a_witness(nodes, mode, needs_fencing, retired):
    o = seen_by("a", "ab", away="b", membership=Membership(frozenset("ac"), needs_fencing=needs_fencing, alone_for=9))
    assert primary.old_quorum_is_retired(replace(o, policy=Policy(tuple(nodes), mode=mode))) is retired


def test_an_overridden_setting_withdraws_the_admission():
    config = decide.advance(seen_by("a", "ab", setting="")).config
    assert (config.quorums[-1], config.admitted) == (ALONE, {})


def test_a_primary_that_does_not_answer_changes_nothing():
    o = seen_by("a", "ab", senders={"b": Sender(stalled_for=99)})
    assert decide.advance(o) == o.record


@pytest.mark.parametrize(
    ("name", "nodes", "status", "data_status"),
    [
        ("a", "ab", "PRI", "LATEST"),
        ("b", "ab", "HS:sync", "STREAMING|SYNC"),
        ("b", "abc", "HS:sync", "STREAMING|QUORUM"),
    ],
)
def test_only_a_node_with_every_commit_has_such_a_data_status(name, nodes, status, data_status):
    found = attributes.of_node(seen_by(name, nodes))
    assert (found["postgresql-status"], found["postgresql-data-status"], found["pgha-current"]) == (
        status,
        data_status,
        "yes",
    )


def test_a_standby_that_returns_alone_has_no_score_and_is_not_current():
    o = seen_by("b", "ab", away="a")
    found = attributes.of_node(replace(o, own=replace(o.own, token="b2")))
    assert (found["master-postgresql"], found["pgha-current"]) == ("-INFINITY", None)
    assert found["postgresql-data-status"] != "STREAMING|SYNC"


def test_priority_counts_before_the_newest_wal():
    def score(priority, end):
        o = seen_by("b", "abc", away="a", priority=priority)
        return attributes.score(replace(o, own=report("b", "abc", end=end), others={"c": report("c", "abc", end=5)}))

    assert int(score(1, 4)) < int(score(1, 5)) < int(score(2, 4)) < int(score(100, 5)) < 1000
    assert score(0, 9) == attributes.score(seen_by("b", "abc", away="ac")) == "-INFINITY"


def test_a_rewind_is_automatic_only_after_a_lossless_promotion():
    old = report("a", "ab").record
    o = seen_by("b", "ab", away="a")
    won = election.campaign(replace(o, own=replace(o.own, candidate=True))).config
    assert won.primary == "b"
    assert not decide.doubt(replace(old, config=won))
    assert decide.doubt(replace(old, config=election.forced(o.record, "b", 0).config))
    lagging = replace(o.record, config=replace(o.config, quorums=(Quorum(("b",)),)))
    assert decide.doubt(replace(old, config=election.campaign(replace(o, own=replace(o.own, record=lagging))).config))


@pytest.mark.parametrize("setting", ['"db2"', 'ANY 1 ("db2", "db3")', ""])
def test_a_migration_keeps_the_standby_that_commits_wait_for(setting):
    record = seeded("DB1", ["DB2", "DB3"], setting, 1)
    assert record.enforced.setting == record.config.quorums[0].setting == setting
    assert not record.config.admitted


def test_records_and_reports_survive_as_text_and_with_unknown_keys():
    one = report("b", "abc", end=7)
    assert serialization.read_report(serialization.report_text(one)) == one
    assert serialization.read_record(serialization.record_text(one.record)) == one.record
    assert serialization.read_record(json.dumps(asdict(one.record) | {"later": 1})) == one.record


@pytest.mark.parametrize("text", ["", "{}", "[]", '{"config": 1}', "\0"])
def test_damaged_text_is_unknown(text):
    assert isinstance(serialization.read_record(text), Unknown)
    assert isinstance(serialization.read_report(text), Unknown)


@pytest.mark.parametrize(("setting", "start"), [(None, 1), ("*", 1), ('"b"', 0), ('"b"', 7)])
def test_a_primary_recovers_its_record_only_from_a_known_setting_and_its_own_term(setting, start):
    o = seen_by("a", "ab", setting=setting, start=start)
    record = decide.advance(replace(o, own=replace(o.own, record=Record())))
    assert isinstance(decide.quorum(replace(o, own=replace(o.own, record=record))), Unknown)


@pytest.mark.parametrize(("system", "covered"), [("1", True), ("2", False), ("", True)])
def test_wal_of_another_cluster_covers_no_voter(system, covered):
    o = replace(seen_by("b", "abc"), own=replace(report("b", "abc", end=9), system="1"))
    assert election.is_covered(o, replace(report("c", "abc", end=5), detached=True, system=system)) is covered
