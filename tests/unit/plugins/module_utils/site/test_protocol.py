# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a source counts as released, and which WAL a candidate must have."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import History, Lsn, Position, TimelineSwitch
from ansible_collections.pgha.cluster.plugins.module_utils.site import protocol
from ansible_collections.pgha.cluster.plugins.module_utils.site.follower import Lag
from ansible_collections.pgha.cluster.plugins.module_utils.site.protocol import Announcement, Answer


def node(number, state="following", end=None, count=2, cluster="a", **more):
    return Answer(f"a{number}", announcement=Announcement(cluster, number, count, state, end), **more)


def test_an_announcement_survives_both_of_its_carriers():
    for own in (Announcement("a-1", 2, 3, "ready"), Announcement("a", 1, 2, "following", Position(3, Lsn(1 << 40)))):
        assert Announcement.parse(str(own)) == Announcement.parse(f"{protocol.APPLICATION}{own}") == own
    assert Announcement.parse("pgha-site by someone else") is Announcement.parse(None) is None
    assert len(protocol.APPLICATION + str(Announcement("a" * 32, 10, 10, "ready"))) < 64


def test_all_nodes_as_released_standbys_are_proof():
    assert protocol.not_released([node(2), node(1)], "a") == ""


@pytest.mark.parametrize(
    ("answers", "why"),
    [
        ([], "not the address of each"),
        ([node(1)], "a has 2 nodes"),
        ([node(1), node(1)], "not the address of each, once"),
        ([node(1), node(2, count=3)], "a has 3 nodes"),
        ([node(1), Answer("a2", "timeout")], "a2 does not answer"),
        ([node(1), Answer("a2")], "pgha-site does not run on a2"),
        ([node(1), node(2, cluster="c")], "belongs to the cluster c"),
        ([node(1), node(2, "ready")], "a2 has not been retired"),
        ([node(1), node(2, "promoting")], "a2 has not been retired"),
        ([node(1, primary=True), node(2)], "a1 has not been retired"),
    ],
)
def test_what_is_no_proof(answers, why):
    assert why in protocol.not_released(answers, "a")


def test_a_handover_begins_or_continues_only_with_nodes_that_are_ready_or_released():
    assert protocol.not_ready([node(1, "ready", primary=True), node(2)], "a") == ""
    assert "maintenance" in protocol.not_ready([node(1, "ready", primary=True), node(2, "busy")], "a")
    assert "a2 is promoting" in protocol.not_ready([node(1), node(2, "promoting")], "a")


@pytest.mark.parametrize(
    ("answer", "complete"),
    [
        (node(1, end=Position(2, Lsn(500))), True),
        (node(1, end=Position(1, Lsn(100))), True),
        (node(1, end=Position(2, Lsn(501))), False),
        (node(1, end=Position(1, Lsn(101))), False),
        (node(1, end=Position(3, Lsn(400))), False),
        (node(1, position=501), False),
    ],
)
def test_the_candidate_needs_the_same_history_and_not_just_a_higher_position(answer, complete):
    assert (protocol.lacking([answer], History(2, (TimelineSwitch(1, Lsn(100)),)), Lsn(500)) == "") is complete


def test_only_a_later_primary_with_the_same_data_supersedes():
    rival = Answer("b1", primary=True, system_identifier="7", term=5)
    assert protocol.supersedes([rival], "7", 4)
    for other in (replace(rival, term=4), replace(rival, primary=False), replace(rival, system_identifier="8")):
        assert not protocol.supersedes([other], "7", 4)
    assert (protocol.term_of(protocol.term_comment(5)), protocol.term_of("for replication")) == (5, 0)


@pytest.mark.parametrize(
    ("names", "waits"),
    [
        ("", False),
        ('"db2"', False),
        ("ANY 1 (a, *)", True),
        ('"*"', True),
        ("FIRST 1 (PGHA_site_b_1)", True),
        ("pgha_site_b_10", False),
    ],
)
def test_whether_the_source_would_wait_for_a_follower(names, waits):
    assert Answer("a1", synchronous_names=names).would_wait_for("pgha_site_b_1") is waits


def test_the_lag_is_measured_from_when_the_source_moved_on():
    lag = Lag()
    for now in range(3600):
        lag.note(now, 100)
    lag.note(3600, 200)
    assert lag.seconds(3602, 100) == 3
    assert lag.seconds(3602, 99) is None
    # The source has failed over, and lost its last WAL.
    lag.note(3603, 90)
    assert lag.seconds(3604, 100) == 1
