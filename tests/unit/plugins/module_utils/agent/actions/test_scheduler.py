# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The action scheduler: one action at a time, preemption by a stop, and fencing in parallel."""

import threading
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.actions.scheduler import (
    EXECUTED_ACTIONS,
    RETRY_SECONDS,
    SETTLE_SECONDS,
    ActionResult,
    Scheduler,
)
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    Action,
    Decision,
    FenceStatus,
    Observation,
    Postgres,
    Role,
    Snapshot,
    StateRecord,
)
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.runtime.records import Flag
from ansible_collections.pgha.cluster.tests.support.fakes.agents import wait_until

OBSERVATION = Observation(strict=False, fencing=True, boot="b", record=StateRecord(), postgres=Postgres.STOPPED)


def to(action: Action) -> Decision:
    return Decision(action, "reason", "text")


class GatedExecutor:
    """Each action blocks until the test releases it."""

    def __init__(self) -> None:
        self.begun: list[Action] = []
        self.gates = {action: threading.Event() for action in EXECUTED_ACTIONS}
        self.preempted: dict[Action, threading.Event] = {}
        self.error: Exception | None = None
        self.unable: Exception | None = None
        self.slowly: threading.Event | None = None
        self.powered = threading.Event()
        self.written = threading.Event()
        self.power = FenceStatus.ON

    def execute(self, decision: Decision, observation: Observation, preempted: threading.Event) -> None:
        self.begun.append(decision.action)
        self.preempted[decision.action] = preempted
        assert self.gates[decision.action].wait(10)
        if self.error is not None:
            raise self.error

    def checkpoint(self) -> None:
        assert self.written.wait(10)
        if self.error is not None:
            raise self.error

    def fence(self, observation: Observation) -> FenceStatus:
        self.begun.append(Action.FENCE)
        assert self.gates[Action.FENCE].wait(10)
        if self.error is not None:
            raise self.error
        return FenceStatus.OFF

    def check_power(self) -> FenceStatus:
        self.begun.append(Action.CHECK_POWER)
        assert self.gates[Action.CHECK_POWER].wait(10)
        return self.power

    def power_on(self) -> None:
        if self.slowly is not None:
            assert self.slowly.wait(10)
        self.powered.set()
        if self.unable is not None:
            raise self.unable


class Bench:
    """A scheduler with a gated executor and a manual clock."""

    def __init__(self, directory: Path = Path("/nowhere")) -> None:
        self.executor, self.now, self.woken = GatedExecutor(), 100.0, threading.Event()
        self.scheduler = Scheduler(self.executor, self.woken.set, lambda: self.now, Flag(directory, "owed"))

    def fenced(self) -> str:
        return self.scheduler.fenced.value

    def begin(self, action: Action) -> bool:
        return self.scheduler.begin(to(action), OBSERVATION)

    def release(self, action: Action) -> list[ActionResult]:
        self.woken.clear()
        self.executor.gates[action].set()
        assert self.woken.wait(10), f"{action} did not wake the loop"
        return self.scheduler.ended()


def test_only_one_action_runs_at_a_time() -> None:
    bench = Bench()
    assert bench.begin(Action.PROMOTE)
    assert not bench.begin(Action.PROMOTE)
    assert not bench.begin(Action.ENABLE_SYNC)
    assert bench.scheduler.running == ["promote"]
    assert [end.action for end in bench.release(Action.PROMOTE)] == [Action.PROMOTE]
    assert bench.begin(Action.ENABLE_SYNC)
    bench.release(Action.ENABLE_SYNC)
    assert bench.executor.begun == [Action.PROMOTE, Action.ENABLE_SYNC]


@pytest.mark.parametrize(
    ("slow", "urgent"),
    [
        (Action.START_PRIMARY, Action.STOP),
        (Action.START_PRIMARY, Action.OFFER),
        (Action.ENABLE_SYNC, Action.DISABLE_SYNC),
    ],
)
def test_an_urgent_action_preempts_a_slow_one(slow: Action, urgent: Action) -> None:
    bench = Bench()
    assert bench.begin(slow)
    wait_until(lambda: slow in bench.executor.preempted, "it has started")
    assert bench.begin(urgent)
    assert bench.executor.preempted[slow].is_set()
    # The preempted action ends later, which must not be mistaken for the end of the other one.
    assert bench.release(slow) == []
    assert bench.scheduler.running == [urgent.value]
    assert not bench.begin(slow)
    assert [end.action for end in bench.release(urgent)] == [urgent]


def test_a_stop_does_not_preempt_a_stop_and_disabling_sync_does_not_preempt_a_promotion() -> None:
    bench = Bench()
    assert bench.begin(Action.PROMOTE)
    assert not bench.begin(Action.DISABLE_SYNC)
    bench.release(Action.PROMOTE)
    assert bench.begin(Action.OFFER)
    assert not bench.begin(Action.STOP)
    assert [end.error for end in bench.release(Action.OFFER)] == [""]


def test_fencing_runs_in_parallel_with_other_actions() -> None:
    bench = Bench()
    assert bench.begin(Action.FENCE)
    assert not bench.begin(Action.FENCE)
    assert bench.begin(Action.STOP)
    assert bench.fenced() == FenceStatus.IN_PROGRESS.value
    bench.release(Action.STOP)
    assert bench.scheduler.running == ["fence"]
    bench.now += 1
    bench.release(Action.FENCE)
    assert bench.fenced() == FenceStatus.OFF.value


def test_a_checkpoint_runs_in_parallel_and_wakes_the_loop_when_it_ends() -> None:
    bench = Bench()
    bench.scheduler.prepare()
    assert bench.scheduler.preparing
    assert bench.begin(Action.DISABLE_SYNC)
    bench.release(Action.DISABLE_SYNC)
    bench.woken.clear()
    bench.executor.written.set()
    assert bench.woken.wait(10)
    assert not bench.scheduler.preparing


def test_a_fenced_peer_is_powered_on_and_a_failure_is_reported() -> None:
    bench = Bench()
    bench.begin(Action.FENCE)
    bench.release(Action.FENCE)
    assert bench.executor.powered.wait(10)
    bench = Bench()
    bench.executor.unable = OSError("no device")
    bench.begin(Action.FENCE)
    found = bench.release(Action.FENCE)

    def reported() -> bool:
        found.extend(bench.scheduler.ended())
        return len(found) == 2

    wait_until(reported, "the failure is reported")
    assert found[-1].error == "power on: OSError: no device"
    assert bench.fenced() == FenceStatus.OFF.value


def test_an_agent_restarted_during_fencing_powers_the_peer_on(tmp_path: Path) -> None:
    ended = Bench(tmp_path)
    ended.begin(Action.FENCE)
    wait_until(lambda: Action.FENCE in ended.executor.begun, "it is being powered off")
    again = Bench(tmp_path)
    again.scheduler.restore_peer_power()
    assert again.executor.powered.wait(10)
    wait_until(lambda: not Flag(tmp_path, "owed").on, "the flag is cleared")
    ended.release(Action.FENCE)


@pytest.mark.parametrize("end", ["powered on", "heartbeat"])
def test_a_peer_that_has_power_is_not_powered_on_again(tmp_path: Path, end: str) -> None:
    bench = Bench(tmp_path)
    bench.executor.error = None if end == "powered on" else OSError("no device")
    bench.begin(Action.FENCE)
    bench.release(Action.FENCE)
    if end == "heartbeat":
        assert Flag(tmp_path, "owed").on
        bench.scheduler.peer_responded()
    wait_until(lambda: not Flag(tmp_path, "owed").on, "the flag is cleared")
    again = Bench(tmp_path)
    again.scheduler.restore_peer_power()
    assert not again.executor.powered.is_set()


def test_the_peer_is_powered_on_after_failed_fencing_is_abandoned(tmp_path: Path) -> None:
    """The device may have switched it off anyway, and nothing else would power it on."""
    bench = Bench(tmp_path)
    bench.executor.error = OSError("no device")
    bench.begin(Action.FENCE)
    bench.release(Action.FENCE)
    assert not bench.executor.powered.is_set()
    bench.scheduler.restore_peer_power()
    assert bench.executor.powered.wait(10)
    wait_until(lambda: not Flag(tmp_path, "owed").on, "the flag is cleared")


def test_fencing_waits_for_a_running_power_on(tmp_path: Path) -> None:
    """Otherwise the peer would have power after it was confirmed to be off."""
    Flag(tmp_path, "owed").set(True)
    bench = Bench(tmp_path)
    bench.executor.slowly = threading.Event()
    bench.scheduler.restore_peer_power()
    assert not bench.begin(Action.FENCE)
    bench.executor.slowly.set()
    wait_until(lambda: bench.begin(Action.FENCE), "it may be powered off again")
    bench.release(Action.FENCE)


def test_a_snapshot_is_adjusted_for_the_running_action() -> None:
    bench = Bench()
    admits, down = Snapshot(Postgres.PRIMARY, sync_active=True, caught_up=True), Snapshot(Postgres.STOPPED)
    assert bench.scheduler.correct(admits) is admits
    bench.begin(Action.DISABLE_SYNC)
    snapshot = bench.scheduler.correct(admits)
    assert (snapshot.sync_active, snapshot.caught_up) == (False, False), (
        "it would get a grant without synchronous replication"
    )
    bench.release(Action.DISABLE_SYNC)
    bench.begin(Action.START_PRIMARY)
    assert bench.scheduler.correct(down).postgres is Postgres.STARTING, "it would hand over while it starts"
    bench.release(Action.START_PRIMARY)


@pytest.mark.parametrize("answers", ["never", "after the confirmation"])
def test_a_peer_that_the_operator_powered_off_is_not_powered_on(tmp_path: Path, answers: str) -> None:
    """The device hangs, the operator pulls the plug, and may be working on the machine when the device recovers."""
    bench = Bench(tmp_path)
    bench.executor.error = OSError("no device") if answers == "never" else None
    bench.begin(Action.FENCE)
    wait_until(lambda: Action.FENCE in bench.executor.begun, "the device is called")
    assert Flag(tmp_path, "owed").on
    bench.scheduler.confirm_peer_off()
    assert not Flag(tmp_path, "owed").on
    thread = [one for one in threading.enumerate() if one.name == Action.FENCE.value][-1]
    bench.release(Action.FENCE)
    thread.join(10)
    Bench(tmp_path).scheduler.restore_peer_power()
    assert not bench.executor.powered.is_set()
    assert not Flag(tmp_path, "owed").on


def test_an_action_is_not_repeated_before_its_result_can_be_polled() -> None:
    bench = Bench()
    bench.begin(Action.PROMOTE)
    bench.release(Action.PROMOTE)
    assert not bench.begin(Action.PROMOTE)
    bench.now += SETTLE_SECONDS
    assert bench.begin(Action.PROMOTE)


def test_a_heartbeat_invalidates_the_fence_result() -> None:
    bench = Bench()
    bench.begin(Action.FENCE)
    bench.now += 1
    bench.release(Action.FENCE)
    bench.scheduler.peer_responded()
    assert bench.fenced() == FenceStatus.NOT_REQUESTED.value


def test_only_a_heartbeat_after_the_power_off_invalidates_it() -> None:
    bench = Bench()
    bench.begin(Action.FENCE)
    bench.scheduler.peer_responded()
    assert bench.fenced() == FenceStatus.IN_PROGRESS.value
    bench.now += 1
    bench.release(Action.FENCE)
    assert bench.fenced() == FenceStatus.OFF.value
    bench = Bench()
    bench.begin(Action.FENCE)
    bench.now += 1
    bench.executor.gates[Action.FENCE].set()
    assert bench.woken.wait(10)
    # The peer sends a heartbeat after the proof, but before the loop has collected the result.
    bench.now += 1
    bench.scheduler.peer_responded()
    bench.scheduler.ended()
    assert bench.fenced() == FenceStatus.NOT_REQUESTED.value


def test_a_failure_quotes_the_fence_device() -> None:
    bench = Bench()
    bench.executor.error = PghaError("The fencing failed.", said="fence-n1: Unable to\nlog in")
    bench.begin(Action.FENCE)
    assert bench.release(Action.FENCE)[0].error == "The fencing failed. fence-n1: Unable to log in"


def test_a_failure_is_reported_and_retried_after_a_delay() -> None:
    bench = Bench()
    bench.executor.error = OSError("no device")
    bench.begin(Action.FENCE)
    end = bench.release(Action.FENCE)[0]
    assert (end.error, end.fenced) == ("OSError: no device", FenceStatus.FAILED)
    assert bench.fenced() == FenceStatus.FAILED.value
    assert not bench.begin(Action.FENCE)
    bench.now += RETRY_SECONDS
    assert bench.begin(Action.FENCE)


def test_decisions_without_an_effect_start_nothing() -> None:
    bench = Bench()
    assert not any(bench.begin(action) for action in Action if action not in EXECUTED_ACTIONS)
    assert not bench.scheduler.begin(to(Action.NOTHING), replace(OBSERVATION, strict=True))
    assert bench.scheduler.running == []


def test_a_stopping_agent_does_not_start_postgresql() -> None:
    """The operator has stopped both, for example to copy the files."""
    bench = Bench()
    bench.scheduler.ending = True
    assert not bench.begin(Action.START_PRIMARY)
    assert not bench.begin(Action.START_STANDBY)
    assert bench.begin(Action.OFFER)
    bench.release(Action.OFFER)


def test_fencing_does_not_wait_for_a_slow_power_query() -> None:
    """With a high off_seconds, or several unresponsive devices, a query outlasts the failure tolerance."""
    bench = Bench()
    bench.executor.power = FenceStatus.OFF
    assert bench.begin(Action.CHECK_POWER)
    query = [one for one in threading.enumerate() if one.name == Action.CHECK_POWER.value][-1]
    assert bench.begin(Action.FENCE)
    # The late result is dropped, and does not power the peer on while it is being fenced.
    assert bench.release(Action.CHECK_POWER) == []
    query.join(10)
    assert (bench.scheduler.fenced, bench.executor.powered.is_set()) == (FenceStatus.IN_PROGRESS, False)
    assert not bench.begin(Action.CHECK_POWER)
    assert [end.fenced for end in bench.release(Action.FENCE)] == [FenceStatus.OFF]


def test_a_second_query_during_the_fence_delay_waits_for_the_first() -> None:
    bench = Bench()
    assert bench.begin(Action.CHECK_POWER)
    delayed = replace(OBSERVATION, record=StateRecord(3, Role.STANDBY, "b"), silent_for=7.0)
    assert not bench.scheduler.begin(to(Action.FENCE), delayed)
    bench.release(Action.CHECK_POWER)


@pytest.mark.parametrize(
    ("power", "fenced"), [(FenceStatus.ON, FenceStatus.NOT_REQUESTED), (FenceStatus.OFF, FenceStatus.OFF)]
)
def test_a_power_query_counts_only_if_the_peer_is_off(power: FenceStatus, fenced: FenceStatus) -> None:
    bench = Bench()
    bench.executor.power = power
    assert bench.begin(Action.CHECK_POWER)
    assert bench.scheduler.fenced is FenceStatus.NOT_REQUESTED
    bench.release(Action.CHECK_POWER)
    assert (bench.scheduler.fenced, bench.executor.begun) == (fenced, [Action.CHECK_POWER])
