# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a proxy host leaves the VIP to another."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.proxy.probe import Answer, Outcome
from ansible_collections.pgha.cluster.plugins.module_utils.proxy.vip_check import (
    BARRED_SECONDS,
    Attribute,
    Decision,
    failing,
)
from ansible_collections.pgha.cluster.tests.support.fakes.server import FakeRunner

PROGRAMS = {5000: "haproxy", 6432: "pgbouncer", 9999: "pgpool"}
SERVED, FULL, REJECTED, FAILED = (Answer(outcome) for outcome in Outcome if outcome is not Outcome.SLOW)


def leaving(at=0):
    decision = Decision(5)
    for began in (at, at + 5):
        decision.worse(began, began + 5, stopped=False, holds=True)
    return decision


def test_a_failure_must_outlast_the_tolerance_and_be_this_hosts_alone_throughout():
    decision = Decision(30)
    for began in range(0, 30, 5):
        decision.worse(began, began + 5, stopped=False, holds=True)
    decision.shared(35)
    for began in range(35, 65, 5):
        decision.worse(began, began + 5, stopped=False, holds=True)
    assert not decision.leave
    decision.worse(65, 70, stopped=False, holds=True)
    assert decision.leave


def test_a_closed_port_needs_only_a_second_look():
    decision = Decision(30)
    decision.worse(0, 0, stopped=True, holds=True)
    assert not decision.leave
    decision.worse(0.5, 0.5, stopped=True, holds=True)
    assert decision.leave


@pytest.mark.parametrize("taken", [True, False])
def test_a_vip_that_no_better_host_has_is_taken_back_and_not_offered_again_in_vain(taken):
    decision = leaving()
    decision.shared(13)
    assert decision.leave, "the other host needs a moment"
    decision.worse(14, 15, stopped=False, holds=not taken)
    decision.shared(25)
    assert not decision.leave
    for began in (30, 35):
        decision.worse(began, began + 5, stopped=False, holds=True)
    assert decision.leave == taken
    decision.worse(25 + BARRED_SECONDS, 30 + BARRED_SECONDS, stopped=False, holds=True)
    assert decision.leave


@pytest.mark.parametrize(
    ("answers", "full", "expected"),
    [
        ((SERVED, FAILED, SERVED), [], {6432}),
        ((SERVED, FAILED, FULL), [], {6432}),
        ((SERVED, FAILED, FAILED), ["pgpool"], {6432}),
        ((FULL, FAILED, FAILED), [], set()),
        ((FAILED, FAILED, FAILED), ["haproxy"], set()),
        ((REJECTED, REJECTED, FAILED), [], {9999}),
    ],
)
def test_what_clients_have_exhausted_is_no_failure(answers, full, expected):
    assert failing(dict(zip(PROGRAMS, answers, strict=True)), PROGRAMS, full) == expected


def test_pacemaker_is_told_each_change_at_once_and_again_after_a_failure_or_a_while():
    runner = FakeRunner({"--update=leave": Completed(102, "", "not connected")})
    attribute, told = Attribute(runner), []
    for now, leave in {0: False, 10: False, 11: True, 12: True, 16: True, 17: False, 46: False, 47: False}.items():
        attribute.tell(leave=leave, now=now)
        told += [(now, runner.ran.pop().split()[-1])] if runner.ran else []
    assert told == [(0, "--delete"), (11, "--update=leave"), (16, "--update=leave"), (17, "--delete"), (47, "--delete")]
