# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Effects: one at a time, a stop overtakes, fencing runs beside, and what was proven does not outlive a word."""

from __future__ import annotations

import threading
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.actions.effects import (
    AGAIN_SECONDS,
    EFFECTS,
    SEEN_SECONDS,
)
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import Action, Fenced, Postgres
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.observation import View
from ansible_collections.pgha.cluster.plugins.module_utils.agent.runtime.state_files import Note
from ansible_collections.pgha.cluster.tests.support.agents import wait_until
from ansible_collections.pgha.cluster.tests.support.slow_hands import SEEN, Bench, to


def test_one_that_runs_is_not_started_again_and_no_other_beside_it() -> None:
    bench = Bench()
    assert bench.begin(Action.PROMOTE)
    assert not bench.begin(Action.PROMOTE)
    assert not bench.begin(Action.WAIT_FOR_PEER)
    assert bench.effects.running == ["promote"]
    assert [end.action for end in bench.let_go(Action.PROMOTE)] == [Action.PROMOTE]
    assert bench.begin(Action.WAIT_FOR_PEER)
    bench.let_go(Action.WAIT_FOR_PEER)
    assert bench.hands.begun == [Action.PROMOTE, Action.WAIT_FOR_PEER]


@pytest.mark.parametrize(
    ("slow", "urgent"),
    [
        (Action.START_PRIMARY, Action.STOP),
        (Action.START_PRIMARY, Action.OFFER),
        (Action.WAIT_FOR_PEER, Action.GO_ON_ALONE),
    ],
)
def test_what_cannot_wait_overtakes_and_tells_the_other_to_leave_off(slow: Action, urgent: Action) -> None:
    bench = Bench()
    assert bench.begin(slow)
    wait_until(lambda: slow in bench.hands.overtaken, "it has begun")
    assert bench.begin(urgent)
    assert bench.hands.overtaken[slow].is_set()
    # What was overtaken ends later, and its end is not taken for that of the other one.
    assert bench.let_go(slow) == []
    assert bench.effects.running == [urgent.value]
    assert not bench.begin(slow)
    assert [end.action for end in bench.let_go(urgent)] == [urgent]


def test_one_stop_does_not_overtake_another_and_to_go_on_alone_no_start() -> None:
    bench = Bench()
    assert bench.begin(Action.PROMOTE)
    assert not bench.begin(Action.GO_ON_ALONE)
    bench.let_go(Action.PROMOTE)
    assert bench.begin(Action.OFFER)
    assert not bench.begin(Action.STOP)
    assert [end.error for end in bench.let_go(Action.OFFER)] == [""]


def test_to_fence_runs_beside_everything() -> None:
    bench = Bench()
    assert bench.begin(Action.FENCE)
    assert not bench.begin(Action.FENCE)
    assert bench.begin(Action.STOP)
    assert bench.fenced() == Fenced.UNDER_WAY.value
    bench.let_go(Action.STOP)
    assert bench.effects.running == ["fence"]
    bench.now += 1
    bench.let_go(Action.FENCE)
    assert bench.fenced() == Fenced.OFF.value


def test_a_checkpoint_is_made_beside_everything_and_wakes_the_loop_at_its_end() -> None:
    bench = Bench()
    bench.effects.prepare()
    assert bench.effects.preparing
    assert bench.begin(Action.GO_ON_ALONE)
    bench.let_go(Action.GO_ON_ALONE)
    bench.woken.clear()
    bench.hands.written.set()
    assert bench.woken.wait(10)
    assert not bench.effects.preparing


def test_who_was_proven_off_gets_its_power_back_and_that_it_does_not_is_told() -> None:
    bench = Bench()
    bench.begin(Action.FENCE)
    bench.let_go(Action.FENCE)
    assert bench.hands.powered.wait(10)
    bench = Bench()
    bench.hands.unable = OSError("no device")
    bench.begin(Action.FENCE)
    found = bench.let_go(Action.FENCE)

    def told() -> bool:
        found.extend(bench.effects.ended())
        return len(found) == 2

    wait_until(told, "its end is told")
    assert found[-1].error == "power on: OSError: no device"
    assert bench.fenced() == Fenced.OFF.value


def test_who_ends_while_it_powers_the_other_server_off_switches_it_on_at_its_next_start(tmp_path: Path) -> None:
    ended = Bench(tmp_path)
    ended.begin(Action.FENCE)
    wait_until(lambda: Action.FENCE in ended.hands.begun, "it is being powered off")
    again = Bench(tmp_path)
    again.effects.settle()
    assert again.hands.powered.wait(10)
    wait_until(lambda: not Note(tmp_path, "owed").on, "nothing is owed any more")
    ended.let_go(Action.FENCE)


@pytest.mark.parametrize("end", ["it has its power back", "it speaks"])
def test_nothing_is_owed_to_a_server_that_has_power(tmp_path: Path, end: str) -> None:
    bench = Bench(tmp_path)
    bench.hands.error = None if end == "it has its power back" else OSError("no device")
    bench.begin(Action.FENCE)
    bench.let_go(Action.FENCE)
    if end == "it speaks":
        assert Note(tmp_path, "owed").on
        bench.effects.heard()
    wait_until(lambda: not Note(tmp_path, "owed").on, "nothing is owed")
    again = Bench(tmp_path)
    again.effects.settle()
    assert not again.hands.powered.is_set()


def test_what_failed_to_prove_it_off_switches_it_on_when_nobody_tries_any_more(tmp_path: Path) -> None:
    """The device may have done it all the same, and nobody else gives that server its power back."""
    bench = Bench(tmp_path)
    bench.hands.error = OSError("no device")
    bench.begin(Action.FENCE)
    bench.let_go(Action.FENCE)
    assert not bench.hands.powered.is_set()
    bench.effects.settle()
    assert bench.hands.powered.wait(10)
    wait_until(lambda: not Note(tmp_path, "owed").on, "nothing is owed any more")


def test_nobody_is_powered_off_while_it_gets_its_power_back(tmp_path: Path) -> None:
    """It would have power after the proof that it has none."""
    Note(tmp_path, "owed").set(True)
    bench = Bench(tmp_path)
    bench.hands.slowly = threading.Event()
    bench.effects.settle()
    assert not bench.begin(Action.FENCE)
    bench.hands.slowly.set()
    wait_until(lambda: bench.begin(Action.FENCE), "it may be powered off again")
    bench.let_go(Action.FENCE)


def test_a_look_from_before_an_effect_does_not_count_against_it() -> None:
    bench = Bench()
    admits, down = View(Postgres.PRIMARY, waiting=True, caught_up=True), View(Postgres.STOPPED)
    assert bench.effects.correct(admits) is admits
    bench.begin(Action.GO_ON_ALONE)
    seen = bench.effects.correct(admits)
    assert (seen.waiting, seen.caught_up) == (False, False), "it would be admitted, and commits wait for nobody"
    bench.let_go(Action.GO_ON_ALONE)
    bench.begin(Action.START_PRIMARY)
    assert bench.effects.correct(down).postgres is Postgres.STARTING, "its reign would be given away while it opens"
    bench.let_go(Action.START_PRIMARY)


@pytest.mark.parametrize("answers", ["never", "after the word"])
def test_who_was_switched_off_by_a_person_is_not_switched_on_by_the_agent(tmp_path: Path, answers: str) -> None:
    """The device is silent, somebody pulls the cords, and may work on the server when the device comes back."""
    bench = Bench(tmp_path)
    bench.hands.error = OSError("no device") if answers == "never" else None
    bench.begin(Action.FENCE)
    wait_until(lambda: Action.FENCE in bench.hands.begun, "the device is asked")
    assert Note(tmp_path, "owed").on
    bench.effects.seen_off()
    assert not Note(tmp_path, "owed").on
    thread = [one for one in threading.enumerate() if one.name == Action.FENCE.value][-1]
    bench.let_go(Action.FENCE)
    thread.join(10)
    Bench(tmp_path).effects.settle()
    assert not bench.hands.powered.is_set()
    assert not Note(tmp_path, "owed").on


def test_what_is_done_is_not_done_again_before_it_can_be_seen() -> None:
    bench = Bench()
    bench.begin(Action.PROMOTE)
    bench.let_go(Action.PROMOTE)
    assert not bench.begin(Action.PROMOTE)
    bench.now += SEEN_SECONDS
    assert bench.begin(Action.PROMOTE)


def test_a_word_of_the_other_server_ends_what_was_proven_of_its_power() -> None:
    bench = Bench()
    bench.begin(Action.FENCE)
    bench.now += 1
    bench.let_go(Action.FENCE)
    bench.effects.heard()
    assert bench.fenced() == Fenced.NOT_ASKED.value


def test_a_word_before_the_proof_does_not_end_it_and_one_after_it_does() -> None:
    bench = Bench()
    bench.begin(Action.FENCE)
    bench.effects.heard()
    assert bench.fenced() == Fenced.UNDER_WAY.value
    bench.now += 1
    bench.let_go(Action.FENCE)
    assert bench.fenced() == Fenced.OFF.value
    bench = Bench()
    bench.begin(Action.FENCE)
    bench.now += 1
    bench.hands.gates[Action.FENCE].set()
    assert bench.woken.wait(10)
    # Proven, and before the loop has taken the result the server speaks: it lives.
    bench.now += 1
    bench.effects.heard()
    bench.effects.ended()
    assert bench.fenced() == Fenced.NOT_ASKED.value


def test_a_failure_is_told_and_not_tried_again_at_once() -> None:
    bench = Bench()
    bench.hands.error = OSError("no device")
    bench.begin(Action.FENCE)
    end = bench.let_go(Action.FENCE)[0]
    assert (end.error, end.fenced) == ("OSError: no device", Fenced.FAILED)
    assert bench.fenced() == Fenced.FAILED.value
    assert not bench.begin(Action.FENCE)
    bench.now += AGAIN_SECONDS
    assert bench.begin(Action.FENCE)


def test_decisions_without_an_effect_start_nothing() -> None:
    bench = Bench()
    assert not any(bench.begin(action) for action in Action if action not in EFFECTS)
    assert not bench.effects.begin(to(Action.NOTHING), replace(SEEN, strict=True))
    assert bench.effects.running == []


def test_an_agent_that_ends_starts_nothing() -> None:
    """Somebody has stopped PostgreSQL together with it, to copy its files for example."""
    bench = Bench()
    bench.effects.ending = True
    assert not bench.begin(Action.START_PRIMARY)
    assert not bench.begin(Action.START_STANDBY)
    assert bench.begin(Action.OFFER)
    bench.let_go(Action.OFFER)


@pytest.mark.parametrize(("power", "fenced"), [(Fenced.ON, Fenced.NOT_ASKED), (Fenced.OFF, Fenced.OFF)])
def test_a_check_of_the_power_is_no_fencing_and_counts_only_when_it_is_off(power: Fenced, fenced: Fenced) -> None:
    bench = Bench()
    bench.hands.power = power
    assert bench.begin(Action.CHECK_POWER)
    assert bench.effects.fenced is Fenced.NOT_ASKED
    bench.let_go(Action.CHECK_POWER)
    assert (bench.effects.fenced, bench.hands.begun) == (fenced, [Action.CHECK_POWER])
