# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derives events from the successive states of a node. One node reports each event, so that an alert comes once.

Pure.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field

from ...common.durations import Durations
from ..rejoin import plan
from ..state.snapshot import PRIMARY, RejoinView, Snapshot
from . import backup_watch
from .events import Event, Kind

HOLD_SECONDS = 2.0
"""Redundancy or quorum must be lost for this long, so that one late heartbeat raises no alert."""
NO_PRIMARY_SECONDS = 30.0
SWITCHOVER_SECONDS = 10.0
"""A promotion is planned if a switchover was in progress this recently."""


@dataclass
class Memory:
    """What has been reported. It is stored, so that a restart neither repeats an event nor loses one.

    :ivar primary: the last primary that this node has seen.
    :ivar redundant: None until this node has been the primary of a redundant cluster, as during the first deploy.
    :ivar fencing: the last result of fencing each node that has not come back since.
    :ivar counts: the number of events of each kind.
    :ivar backup: the codes of the current problems with the backups; ``vitals`` and ``ailments`` those of the others.
    """

    primary: str = ""
    redundant: bool | None = None
    paused: bool = False
    fencing: dict[str, str] = field(default_factory=dict)
    counts: dict[str, int] = field(default_factory=dict)
    backup: list[str] = field(default_factory=list)
    vitals: list[str] = field(default_factory=list)
    ailments: list[str] = field(default_factory=list)


class Detector:
    """Compares each state with what has been reported."""

    def __init__(self, memory: Memory) -> None:
        self.memory = memory
        self._durations = Durations()
        self._planned_at = float("-inf")
        # None until the first quorum: a node that boots has none, and has lost nothing.
        self._quorum: bool | None = None
        self._absence: Kind | None = None
        self._members: dict[str, str] = {}
        self._rejoin: RejoinView | None = None

    def _holds(self, what: str, condition: bool, seconds: float, now: float) -> bool:
        return self._durations.track(what, condition, now) >= seconds

    def events(self, state: Snapshot, now: float) -> list[Event]:
        """Return the events up to this state.

        :param now: the time on the monotonic clock.
        """
        if not state.manager.running:
            self._durations = Durations()
            return []
        return [
            *self._quorum_changes(state, now),
            *self._absences(state, now),
            *self._fencing(state),
            *self._promotions(state, now),
            *self._maintenance(state),
            *self._redundancy(state, now),
            *self._rejoins(state),
            *self._backups(state),
        ]

    def _backups(self, state: Snapshot) -> Iterator[Event]:
        if state.backup is not None:
            yield from backup_watch.events(state.backup, self.memory.backup, state.name, primary=state.role == PRIMARY)

    def fencing_result(self, node: str, result: str, detail: str = "") -> list[Event]:
        """Return the event for a fencing result, unless it repeats the last one: a failed fencing is retried."""
        if self.memory.fencing.get(node) == result:
            return []
        self.memory.fencing[node] = result
        said = f" ({detail})" if detail else ""
        if result == "fenced":
            return [Event(Kind.FENCED, node, f"{node} is fenced{said}")]
        return [Event(Kind.FENCING_FAILED, node, f"fencing of {node} failed{said}: check its fence device")]

    def _fencing(self, state: Snapshot) -> Iterator[Event]:
        members = state.manager.members
        for node, membership in members.items():
            if membership == "online" and self._members.get(node) != "online":
                self.memory.fencing.pop(node, None)
        self._members = members
        for node, result in state.manager.fencing.items():
            yield from self.fencing_result(node, result)

    def _quorum_changes(self, state: Snapshot, now: float) -> Iterator[Event]:
        if self._holds("no quorum", not state.manager.quorum, HOLD_SECONDS, now) and self._quorum:
            self._quorum = False
            yield Event(Kind.QUORUM_LOST, state.name, f"{state.name} has lost quorum")
        elif state.manager.quorum:
            if self._quorum is False:
                yield Event(Kind.QUORUM_RESTORED, state.name, f"{state.name} has quorum again")
            self._quorum = True

    def _absences(self, state: Snapshot, now: float) -> Iterator[Event]:
        manager, last = state.manager, self.memory.primary
        # A primary knows of its own crash before the cluster manager does.
        missing = not manager.primary or (manager.primary == last == state.name and state.role != PRIMARY)
        absent = bool(last) and missing and not (manager.switchover or manager.paused)
        long = self._holds("no primary", absent, NO_PRIMARY_SECONDS, now)
        kind = Kind.NO_PRIMARY if long else Kind.PRIMARY_UNAVAILABLE if absent else None
        if kind is Kind.PRIMARY_UNAVAILABLE and self._absence is None:
            yield Event(kind, last, f"{state.name} no longer sees {last} as primary")
        elif kind is Kind.NO_PRIMARY and self._absence is not kind:
            text = f"{state.name} has seen no primary for {NO_PRIMARY_SECONDS:g} s: run 'pgha why' on it"
            yield Event(kind, last, text)
        self._absence = kind

    def _promotions(self, state: Snapshot, now: float) -> Iterator[Event]:
        memory = self.memory
        if state.manager.planned:
            self._planned_at = now
        if state.role == PRIMARY:
            if memory.primary not in ("", state.name):
                kind = Kind.SWITCHOVER if now - self._planned_at <= SWITCHOVER_SECONDS else Kind.FAILOVER
                yield Event(kind, state.name, f"{state.name} has taken over from {memory.primary} ({kind.code})")
                memory.redundant = True
            memory.primary = state.name
        elif state.manager.primary not in ("", state.name):
            memory.primary = state.manager.primary

    def _maintenance(self, state: Snapshot) -> Iterator[Event]:
        paused, before = state.manager.paused, self.memory.paused
        self.memory.paused = paused
        if paused and not before and self.memory.primary == state.name:
            yield Event(Kind.MAINTENANCE_STARTED, state.name, "maintenance mode is on: there is no automatic failover")
        elif before and not paused and self.memory.primary == state.name:
            yield Event(Kind.MAINTENANCE_ENDED, state.name, "maintenance mode is off")

    def _redundancy(self, state: Snapshot, now: float) -> Iterator[Event]:
        memory, manager = self.memory, state.manager
        reports = state.role == PRIMARY and not (manager.paused or manager.switchover)
        if self._holds("not redundant", reports and not state.redundant, HOLD_SECONDS, now) and memory.redundant:
            memory.redundant = False
            yield Event(Kind.REDUNDANCY_LOST, state.name, f"no node could take over from {state.name}")
        elif reports and state.redundant:
            if memory.redundant is False:
                text = f"{' or '.join(manager.candidates)} could take over from {state.name}"
                yield Event(Kind.REDUNDANCY_RESTORED, state.name, text)
            memory.redundant = True

    def _rejoins(self, state: Snapshot) -> Iterator[Event]:
        now, before, name = state.rejoin, self._rejoin or RejoinView(attempts=state.rejoin.attempts), state.name
        if now.state == plan.PENDING and before.state == plan.WAITING:
            # A recheck, or a moment without a primary, is no reason to repeat the alert.
            return
        self._rejoin = now
        if now.attempts > before.attempts:
            yield Event(Kind.REJOIN_STARTED, name, f"{name} is rejoining as a standby (attempt {now.attempts})")
        if now.state == plan.WAITING and before.state != plan.WAITING:
            yield Event(Kind.REJOIN_WAITING, name, f"{name} does not rejoin by itself: {now.reason}")
        elif now.state == plan.FAILED and (before.state, before.attempts) != (now.state, now.attempts):
            yield Event(Kind.REJOIN_FAILED, name, f"the rejoin of {name} failed and will be retried: {now.reason}")
        elif now.state == plan.DONE and before.state != plan.DONE:
            yield Event(Kind.REJOINED, name, f"{name} is a standby again: {now.reason}")
