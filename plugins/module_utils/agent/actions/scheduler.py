# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Schedules the actions that have an effect outside the engine: one at a time, each in its own thread.

A running action is not started again; the engine repeats its decision until it observes the result. Stopping PostgreSQL
cannot wait for an action that hangs, so it preempts that action, which must then change nothing more. Fencing does not
touch this node and runs in parallel with the rest.
"""

from __future__ import annotations

import contextlib
import queue
import threading
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from typing import Protocol

from ...common.errors import PghaError, one_line
from ...runtime.records import Flag
from ..core.model import Action, Decision, FenceStatus, Observation, Postgres, Snapshot

EXECUTED_ACTIONS = {
    Action.START_PRIMARY,
    Action.START_STANDBY,
    Action.STOP,
    Action.ENABLE_SYNC,
    Action.DISABLE_SYNC,
    Action.OFFER,
    Action.CHECK_POWER,
    Action.FENCE,
    Action.PROMOTE,
}
"""The other actions only change the engine's state."""
FENCING = {Action.CHECK_POWER, Action.FENCE}
STARTS = {Action.START_PRIMARY, Action.START_STANDBY}
PREEMPTING = {Action.STOP, Action.OFFER}
"""These preempt every action except each other."""
RETRY_SECONDS = 1.0
"""The minimum delay before a failed action is retried."""
POWER_ON_RETRY_SECONDS = 10.0
"""The minimum interval between attempts to power the peer on, which may be unable to boot."""
SETTLE_SECONDS = 0.4
"""The time for the monitor to see an action's result. A poll that started earlier would trigger it again."""


def _described(error: Exception) -> str:
    """The type tells something only about an error that we did not raise ourselves."""
    return one_line(error, 400) if isinstance(error, PghaError) else f"{type(error).__name__}: {error}"


class Executor(Protocol):
    """Executes actions on a node. Every method blocks until it is done and raises on failure."""

    def execute(self, decision: Decision, observation: Observation, preempted: threading.Event) -> None:
        """Execute an action. Once ``preempted`` is set, nothing more may be started or changed."""

    def checkpoint(self) -> None:
        """Flush what a shutdown would otherwise have to write."""

    def fence(self, observation: Observation) -> FenceStatus:
        """Power the peer off and verify it."""

    def check_power(self) -> FenceStatus:
        """Prove that the peer is off, without switching anything."""

    def power_on(self) -> None:
        """Power a fenced peer on again."""


@dataclass(frozen=True)
class ActionResult:
    """The result of a finished action.

    :ivar error: what went wrong; empty on success.
    """

    action: Action
    seconds: float
    error: str = ""
    fenced: FenceStatus = FenceStatus.NOT_REQUESTED


@dataclass
class _Running:
    action: Action
    begun: float
    preempted: threading.Event = field(default_factory=threading.Event)


class Scheduler:
    """Starts actions and tracks the running ones.

    :param power_on_pending: set while this agent may have left the peer powered off.
    :param wake: called from a worker thread when an action has finished.
    :ivar ending: the agent is shutting down. PostgreSQL may have been stopped with it on purpose, and is not restarted.
    :ivar preparing: a checkpoint is running, after which PostgreSQL can shut down quickly.
    """

    def __init__(
        self, executor: Executor, wake: Callable[[], None], clock: Callable[[], float], power_on_pending: Flag
    ) -> None:
        self._executor, self._wake, self._clock, self._power_on_pending = executor, wake, clock, power_on_pending
        self._ended: queue.SimpleQueue[tuple[_Running, ActionResult]] = queue.SimpleQueue()
        self._running: _Running | None = None
        self._fencing: _Running | None = None
        self._not_before: dict[Action, float] = {}
        self._last_heartbeat_at = float("-inf")
        self._power_on_at = float("-inf")
        self._powering_on = False
        self._power_lock = threading.Lock()
        self.fenced = FenceStatus.NOT_REQUESTED
        self.preparing = self.ending = False

    @property
    def running(self) -> list[str]:
        """The names of the running actions."""
        return [one.action.value for one in (self._running, self._fencing) if one is not None]

    def correct(self, snapshot: Snapshot) -> Snapshot:
        """Adjust a snapshot for the running action, which may have started after the last poll."""
        if self._running is not None and self._running.action is Action.DISABLE_SYNC:
            return replace(snapshot, sync_active=False, caught_up=False)
        if self._running is not None and self._running.action is Action.START_PRIMARY:
            # systemd has the start request. A primary that is about to accept connections must not hand over.
            starting = snapshot.postgres is Postgres.STOPPED
            return replace(snapshot, postgres=Postgres.STARTING) if starting else snapshot
        return snapshot

    def begin(self, decision: Decision, observation: Observation) -> bool:
        """Start the action, unless it is already running or must wait for another one.

        :returns: whether something was started.
        """
        action, now = decision.action, self._clock()
        if (
            action not in EXECUTED_ACTIONS
            or now < self._not_before.get(action, now)
            or (self.ending and action in STARTS)
        ):
            return False
        one = _Running(action, now)
        if action in FENCING:
            with self._power_lock:
                # Not during a power-on, which would invalidate the proof that the peer is off.
                if self._powering_on or not self._free_fence_slot(action, observation):
                    return False
                self._fencing, self.fenced = (
                    one,
                    FenceStatus.IN_PROGRESS if action is Action.FENCE else FenceStatus.NOT_REQUESTED,
                )
        else:
            if self._running is not None and not self._may_preempt(action):
                return False
            self._running = one
        threading.Thread(target=self._work, args=(one, decision, observation), name=action.value, daemon=True).start()
        return True

    def _free_fence_slot(self, action: Action, observation: Observation) -> bool:
        """Return whether a fence device may be called now. A power-off preempts a status query.

        A query of slow or unresponsive devices can outlast the failure tolerance. Waiting for it would delay the
        failover, or cost the primary its lead in a fence race.
        """
        running = self._fencing
        if running is None:
            return True
        if running.action is Action.CHECK_POWER and action is Action.FENCE and not observation.in_fence_delay:
            running.preempted.set()
            return True
        return False

    def _may_preempt(self, action: Action) -> bool:
        running = self._running
        if running is None:
            return True
        # Verifying synchronous replication can take minutes, and commits would wait for a standby that is gone again.
        released = (running.action, action) == (Action.ENABLE_SYNC, Action.DISABLE_SYNC)
        if released or (action in PREEMPTING and running.action not in PREEMPTING):
            running.preempted.set()
            return True
        return False

    def _work(self, one: _Running, decision: Decision, observation: Observation) -> None:
        error, fenced = "", FenceStatus.NOT_REQUESTED
        try:
            if one.action is Action.FENCE:
                fenced = FenceStatus.FAILED
                # During the fence delay this is only a status query.
                self._set_power_on_pending(self._power_on_pending.on or not observation.in_fence_delay)
                fenced = self._executor.fence(observation)
            elif one.action is Action.CHECK_POWER:
                # "On" proves nothing about later, and must not count as a fencing attempt.
                fenced = (
                    FenceStatus.OFF if self._executor.check_power() is FenceStatus.OFF else FenceStatus.NOT_REQUESTED
                )
            else:
                self._executor.execute(decision, observation, one.preempted)
        except Exception as wrong:
            # The loop must learn that the action has finished, whatever the error.
            error = _described(wrong)
        with self._power_lock:
            powers_on = fenced is FenceStatus.OFF and not one.preempted.is_set()
            self._powering_on = self._powering_on or powers_on
        self._ended.put((one, ActionResult(one.action, self._clock() - one.begun, error, fenced)))
        self._wake()
        if powers_on:
            self._power_on()

    def prepare(self) -> None:
        """Start a checkpoint in the background. It changes no state and can take minutes."""
        if not self.preparing:
            self.preparing = True
            threading.Thread(target=self._checkpoint, name="checkpoint", daemon=True).start()

    def _checkpoint(self) -> None:
        try:
            # The first one can take minutes; the second flushes what was written meanwhile.
            for _time in range(2):
                self._executor.checkpoint()
        finally:
            self.preparing = False
            self._wake()

    def restore_peer_power(self) -> None:
        """Power the peer on again if this agent may have powered it off and is no longer fencing it.

        The agent may have been restarted during fencing, or verification failed and this node was then isolated.
        """
        now = self._clock()
        if self._power_on_pending.on and self._fencing is None and not self._powering_on and now >= self._power_on_at:
            self._powering_on, self._power_on_at = True, now + POWER_ON_RETRY_SECONDS
            threading.Thread(target=self._power_on, name="power on", daemon=True).start()

    def confirm_peer_off(self) -> None:
        """The operator has verified that the peer is off and may be working on it, so never power it on."""
        if self._fencing is not None:
            self._fencing.preempted.set()
        self._set_power_on_pending(False)

    def _set_power_on_pending(self, power_on_pending: bool) -> None:
        # A full disk must not block fencing.
        with contextlib.suppress(OSError):
            if self._power_on_pending.on != power_on_pending:
                self._power_on_pending.set(power_on_pending)

    def _power_on(self) -> None:
        """Power the peer on, whatever the result of fencing was: while it is off the cluster is not redundant."""
        after, begun = "power on", self._clock()
        try:
            self._executor.power_on()
            self._set_power_on_pending(False)
        except Exception as wrong:
            message = f"{after}: {_described(wrong)}"
            self._ended.put((_Running(Action.FENCE, begun), ActionResult(Action.FENCE, self._clock() - begun, message)))
            self._wake()
        finally:
            self._powering_on = False

    def ended(self) -> list[ActionResult]:
        """Return the actions that have finished since the last call."""
        found = []
        while not self._ended.empty():
            one, end = self._ended.get_nowait()
            if one is self._running:
                self._running = None
            if one is self._fencing:
                responded = self._last_heartbeat_at >= one.begun + end.seconds
                self._fencing, self.fenced = None, FenceStatus.NOT_REQUESTED if responded else end.fenced
            failed = end.error or end.fenced is FenceStatus.FAILED
            self._not_before[one.action] = self._clock() + (RETRY_SECONDS if failed else SETTLE_SECONDS)
            if not one.preempted.is_set():
                found.append(end)
        return found

    def peer_responded(self) -> None:
        """Discard what was proven about the peer's power, because it has sent a heartbeat since."""
        self._last_heartbeat_at = self._clock()
        if self._fencing is None:
            self.fenced = FenceStatus.NOT_REQUESTED
            self._set_power_on_pending(False)
