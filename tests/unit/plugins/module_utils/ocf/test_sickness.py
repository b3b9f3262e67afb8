# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a member has failed or is fenced, and when it is left alone."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.sickness import Condition, Signs, Triage
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.write_probe import WriteResult
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.model import ALONE, Sender
from ansible_collections.pgha.cluster.tests.unit.plugins.module_utils.quorum.test_decisions import seen_by

PRIMARY, STANDBY = (seen_by(name, "ab", setting="") for name in "ab")
STALL, ERROR = WriteResult(False, "stall", stalled_for=3), WriteResult(False, "error")
FIT = {"b": Condition("b", fit=True)}


def first(o, signs, what, triage=None, step=1):
    triage = triage or Triage(15, 30)
    return next((now for now in range(0, 200, step) if getattr(triage.judge(o, signs, now), what)), None)


@pytest.mark.parametrize(
    ("signs", "seconds"),
    [
        (Signs(commits=STALL, others=FIT), 13),
        (Signs(disks=STALL, sound=False, others=FIT), 13),
        (Signs(disks=ERROR, sound=False, others=FIT), 6),
        (Signs(commits=STALL), 31),
        (Signs(silent=True, others=FIT), None),
        (Signs(disks=STALL, commits=STALL, sound=False, others={"b": Condition("b")}), None),
        (Signs(disks=ERROR, sound=False, others={"b": Condition("b")}), None),
    ],
)
def test_a_primary_fails_only_if_that_helps(signs, seconds):
    assert first(PRIMARY, signs, "failure") == seconds


def test_a_stall_of_the_guard_itself_does_not_count():
    assert first(PRIMARY, Signs(commits=STALL, others=FIT), "failure", step=20) is None


def test_a_sickness_that_came_with_the_promotion_is_not_handed_back():
    (triage := Triage(15, 30)).judge(STANDBY, Signs(), 0)
    assert first(PRIMARY, Signs(commits=ERROR, others=FIT), "failure", triage) is None


@pytest.mark.parametrize(
    ("o", "signs", "fences"),
    [
        (STANDBY, Signs(upstream_hangs_for=16), True),
        (STANDBY, Signs(others={"a": Condition("a", hung="disk")}), True),
        (STANDBY, Signs(upstream_hangs_for=16, others={"a": Condition("a", stalled=True)}), False),
        (STANDBY, Signs(upstream_hangs_for=60, sound=False), False),
        (STANDBY, Signs(upstream_hangs_for=60, current=False), False),
        (replace(STANDBY, own=replace(STANDBY.own, token="restarted")), Signs(upstream_hangs_for=60), False),
        (seen_by("b", "ab", setting="", priority=0), Signs(upstream_hangs_for=60), False),
    ],
)
def test_only_a_standby_that_can_take_over_fences_the_primary(o, signs, fences):
    assert list(Triage(15, 30).judge(o, signs, 0).fence) == ["a"] * fences


def test_a_standby_that_blocks_commits_is_fenced_unless_it_consents():
    config = replace(PRIMARY.config, serial=10, quorums=(*PRIMARY.config.quorums, ALONE))
    record = replace(PRIMARY.record, config=config)
    o = replace(PRIMARY, own=replace(PRIMARY.own, record=record), senders={"b": Sender(stalled_for=9)})
    assert first(o, Signs(), "fence") == 6
    assert first(o, Signs(commits=STALL), "fence") is None
    assert first(replace(o, others={"b": replace(o.others["b"], record=record)}), Signs(), "fence") is None
