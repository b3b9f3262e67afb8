# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carrying out what was decided, beside the loop: one effect at a time, each in a thread.

An effect that runs is not started again; the engine repeats its decision until it sees the effect. To stop
PostgreSQL cannot wait for another effect that hangs: it overtakes that one, which is told so and has to leave off. To
fence touches nothing of this server and runs beside everything.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import queue
import threading
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from typing import Protocol

from ..core.model import Action, Decision, Fenced, Observation, Postgres
from ..core.observation import View
from ..runtime.state_files import Note

EFFECTS = {
    Action.START_PRIMARY,
    Action.START_STANDBY,
    Action.STOP,
    Action.WAIT_FOR_PEER,
    Action.GO_ON_ALONE,
    Action.OFFER,
    Action.CHECK_POWER,
    Action.FENCE,
    Action.PROMOTE,
}
"""The other decisions change nothing outside of the engine."""
FENCING = {Action.CHECK_POWER, Action.FENCE}
STARTS = {Action.START_PRIMARY, Action.START_STANDBY}
OVERTAKING = {Action.STOP, Action.OFFER}
"""They wait for none but each other."""
AGAIN_SECONDS = 1.0
"""An effect that has failed is not tried again sooner."""
GIVE_SECONDS = 10.0
"""The other server's power is not given back more often: it may not be able to boot."""
SEEN_SECONDS = 0.4
"""Until the eyes have seen what an effect has done: a look that began before would ask for it again."""


class Hands(Protocol):
    """What changes a server. Both block for as long as it takes and raise what went wrong."""

    def carry_out(self, decision: Decision, observation: Observation, overtaken: threading.Event) -> None:
        """Bring an effect about. Once ``overtaken`` is set, nothing more may be started or changed."""

    def checkpoint(self) -> None:
        """Write to disk what a stop would have to write."""

    def fence(self, observation: Observation) -> Fenced:
        """Power the other server off and prove it."""

    def check_power(self) -> Fenced:
        """Prove that the peer is off, without switching anything."""

    def power_on(self) -> None:
        """Give a server that was proven off its power back."""


@dataclass(frozen=True)
class Ended:
    """An effect that has come to its end.

    :ivar error: what went wrong; empty when all is well.
    """

    action: Action
    seconds: float
    error: str = ""
    fenced: Fenced = Fenced.NOT_ASKED


@dataclass
class _Running:
    action: Action
    begun: float
    overtaken: threading.Event = field(default_factory=threading.Event)


class Effects:
    """The effects that run now.

    :param owed: kept while the other server may be without power by this agent's doing.
    :ivar ending: the agent ends. Who has stopped PostgreSQL together with it does not want that back.
    :ivar preparing: a checkpoint is under way, after which PostgreSQL stops quickly.
    :param wake: called in a thread when one has ended.
    """

    def __init__(self, hands: Hands, wake: Callable[[], None], clock: Callable[[], float], owed: Note) -> None:
        self._hands, self._wake, self._clock, self._owed = hands, wake, clock, owed
        self._ended: queue.SimpleQueue[tuple[_Running, Ended]] = queue.SimpleQueue()
        self._running: _Running | None = None
        self._fencing: _Running | None = None
        self._not_before: dict[Action, float] = {}
        self._heard_at = float("-inf")
        self._give_at = float("-inf")
        self._giving = False
        self.fenced = Fenced.NOT_ASKED
        self.preparing = self.ending = False

    @property
    def running(self) -> list[str]:
        """What runs now, for people."""
        return [one.action.value for one in (self._running, self._fencing) if one is not None]

    def correct(self, seen: View) -> View:
        """Return what was seen with what is under way: a look may be older than that."""
        if self._running is not None and self._running.action is Action.GO_ON_ALONE:
            return replace(seen, waiting=False, caught_up=False)
        if self._running is not None and self._running.action is Action.START_PRIMARY:
            # Systemd has the order. The other server must not get the reign of one that is about to open.
            starting = seen.postgres is Postgres.STOPPED
            return replace(seen, postgres=Postgres.STARTING) if starting else seen
        return seen

    def begin(self, decision: Decision, observation: Observation) -> bool:
        """Start what was decided, unless it runs already or has to wait for another effect.

        :returns: whether something was started.
        """
        action, now = decision.action, self._clock()
        if action not in EFFECTS or now < self._not_before.get(action, now) or (self.ending and action in STARTS):
            return False
        one = _Running(action, now)
        if action in FENCING:
            # Nor while it is given its power back: it would have some again after the proof that it has none.
            if self._fencing is not None or self._giving:
                return False
            self._fencing, self.fenced = one, Fenced.UNDER_WAY if action is Action.FENCE else Fenced.NOT_ASKED
        else:
            if self._running is not None and not self._may_overtake(action):
                return False
            self._running = one
        threading.Thread(target=self._work, args=(one, decision, observation), name=action.value, daemon=True).start()
        return True

    def _may_overtake(self, action: Action) -> bool:
        running = self._running
        if running is None:
            return True
        # To prove that commits wait may take minutes, in which they would wait for a standby that has gone again.
        released = (running.action, action) == (Action.WAIT_FOR_PEER, Action.GO_ON_ALONE)
        if released or (action in OVERTAKING and running.action not in OVERTAKING):
            running.overtaken.set()
            return True
        return False

    def _work(self, one: _Running, decision: Decision, observation: Observation) -> None:
        error, fenced = "", Fenced.NOT_ASKED
        try:
            if one.action is Action.FENCE:
                fenced = Fenced.FAILED
                # While it gives way it only asks whether there is power.
                self._owe(self._owed.on or not observation.gives_way)
                fenced = self._hands.fence(observation)
            elif one.action is Action.CHECK_POWER:
                # That it is on proves nothing about later, and must not stand for an attempt to fence.
                fenced = Fenced.OFF if self._hands.check_power() is Fenced.OFF else Fenced.NOT_ASKED
            else:
                self._hands.carry_out(decision, observation, one.overtaken)
        except Exception as wrong:
            # Whatever it was, the loop has to hear that this effect has ended.
            error = f"{type(wrong).__name__}: {wrong}"
        gives_back = fenced is Fenced.OFF and not one.overtaken.is_set()
        self._giving = self._giving or gives_back
        self._ended.put((one, Ended(one.action, self._clock() - one.begun, error, fenced)))
        self._wake()
        if gives_back:
            self._give_back()

    def prepare(self) -> None:
        """Begin a checkpoint beside everything: it changes nothing, and may take minutes."""
        if not self.preparing:
            self.preparing = True
            threading.Thread(target=self._checkpoint, name="checkpoint", daemon=True).start()

    def _checkpoint(self) -> None:
        try:
            # The first time may take minutes, and leaves to the second one what is written meanwhile.
            for _time in range(2):
                self._hands.checkpoint()
        finally:
            self.preparing = False
            self._wake()

    def settle(self) -> None:
        """Give the other server its power back, where nobody tries any more to prove that it has none.

        The agent may have ended while it took it; or the proof has failed, and then this server was cut off itself.
        """
        now = self._clock()
        if self._owed.on and self._fencing is None and not self._giving and now >= self._give_at:
            self._giving, self._give_at = True, now + GIVE_SECONDS
            threading.Thread(target=self._give_back, name="power on", daemon=True).start()

    def seen_off(self) -> None:
        """A person has seen the other server without power, and may be working on it: only they switch it on again."""
        if self._fencing is not None:
            self._fencing.overtaken.set()
        self._owe(False)

    def _owe(self, owed: bool) -> None:
        # A full disk hinders no fencing.
        with contextlib.suppress(OSError):
            if self._owed.on != owed:
                self._owed.set(owed)

    def _give_back(self) -> None:
        """Whatever comes of the proof: a server that stays off for nothing is one that is missing."""
        after, begun = "power on", self._clock()
        try:
            self._hands.power_on()
            self._owe(False)
        except Exception as wrong:
            said = f"{after}: {type(wrong).__name__}: {wrong}"
            self._ended.put((_Running(Action.FENCE, begun), Ended(Action.FENCE, self._clock() - begun, said)))
            self._wake()
        finally:
            self._giving = False

    def ended(self) -> list[Ended]:
        """Return what has come to its end since the last call."""
        found = []
        while not self._ended.empty():
            one, end = self._ended.get_nowait()
            if one is self._running:
                self._running = None
            if one is self._fencing:
                spoke = self._heard_at >= one.begun + end.seconds
                self._fencing, self.fenced = None, Fenced.NOT_ASKED if spoke else end.fenced
            failed = end.error or end.fenced is Fenced.FAILED
            self._not_before[one.action] = self._clock() + (AGAIN_SECONDS if failed else SEEN_SECONDS)
            if not one.overtaken.is_set():
                found.append(end)
        return found

    def heard(self) -> None:
        """The other server has spoken: what was proven of its power in the silence before counts no more."""
        self._heard_at = self._clock()
        if self._fencing is None:
            self.fenced = Fenced.NOT_ASKED
            self._owe(False)
