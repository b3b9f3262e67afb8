# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real engine of pgha-agent as a function of an immutable value, so that a search can compare and cache its states.

Time advances in periods. One period of silence makes a heartbeat stale, two pass the primary's timeout for its standby,
and three pass the standby's timeout and its fence delay. The timeouts are the shipped ones.
"""

import contextlib
import functools
from dataclasses import dataclass, replace
from typing import Any, NamedTuple

from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.claims import CONTRADICTED_TICKS
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.engine import Engine
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    Decision,
    PeerState,
    Snapshot,
    StateRecord,
    Timing,
)
from ansible_collections.pgha.cluster.plugins.module_utils.agent.runtime import report
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.node.managers import agent as agent_manager
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin import plan

PERIOD = 3.2
BOOT = "this boot"
LONGEST = {"cut off": 1, "unreached": 3, "orphaned": 5}
"""The periods after which a duration has passed every timeout that applies to it; 2 for the others."""
NOT_STATE = {
    "_settings",
    "_store",
    "_session",
    "_durations",
    "claims",
    "observation",
    "decision",
    "_isolated_for",
    "switchover_term",
}
"""Every other attribute of the engine is part of the state, including one that is added later."""


@dataclass(frozen=True)
class Settings:
    """The agent's configuration."""

    name: str
    peer: str
    strict: bool
    fencing: bool
    uses_etcd: bool = False
    off_means_no_power: bool = True
    timing: Timing = Timing()  # noqa: RUF009


class Session:
    """Replaces the peer session, whose sequence numbers never repeat. The model tracks what they would prove."""

    revoked = False

    def mark_revoked(self) -> None:
        self.revoked = True

    def encode(self, state: PeerState, _now: float) -> PeerState:
        return state

    decode = encode


class Tick(NamedTuple):
    """The result of one iteration of the main loop. A failed write leaves no heartbeat, and perhaps no decision."""

    process: Process
    decision: Decision | None
    heartbeat: PeerState | None
    stored: StateRecord | None
    revoked: bool
    in_fence_delay: bool
    rejoin_due: bool


class Process:
    """An agent's memory at the time 0. Equal ones are the same object, and each input is computed once."""

    def __init__(self, known: dict[Any, Process], settings: Settings, engine: Any) -> None:
        self._known, self.settings, self._engine = known, settings, engine
        self.record: StateRecord = engine.record
        self.request, self.in_contact = engine.claims.request, engine.claims.in_contact
        self.stalled = engine._durations.began.get("unfollowed", 0) < 0
        self.tick, self.receive, self.wait = map(functools.cache, (self._tick, self._receive, self._wait))

    @classmethod
    def start(cls, known: dict[Any, Process], settings: Settings, record: StateRecord, session: int) -> Process:
        """Return a process that has just started. ``known`` holds the processes of one search."""
        engine = Engine(settings, record, boot=BOOT, session=session, secret=b"", store=print, now=0.0)
        return cls(known, settings, engine)._freeze(engine)

    def _freeze(self, engine: Any) -> Process:
        if engine.claims._contradicted:
            engine.claims._contradicted = 1 if engine.claims._contradicted < CONTRADICTED_TICKS else CONTRADICTED_TICKS
        own = tuple(value for name, value in vars(engine).items() if name not in NOT_STATE)
        key = (self.settings, own, tuple(vars(engine.claims).values()), frozenset(engine._durations.began.items()))
        return self._known.get(key) or self._known.setdefault(key, Process(self._known, self.settings, engine))

    def _thaw(self, writable: bool = True) -> tuple[Any, list[StateRecord | None]]:
        stored: list[StateRecord | None] = [None]

        def store(record: StateRecord) -> None:
            if not writable:
                raise OSError("No space left on device")
            stored.append(record)

        old = self._engine
        durations = _copy(old._durations, began=dict(old._durations.began))
        return _copy(old, claims=_copy(old.claims), _durations=durations, _session=Session(), _store=store), stored

    def _tick(self, writable: bool, **snapshot: Any) -> Tick:
        (engine, stored), decision, heartbeat = self._thaw(writable), None, None
        with contextlib.suppress(OSError):
            decision = engine.tick(Snapshot(**snapshot), 0.0)
            heartbeat = engine.message(0.0)
        effects = engine._session.revoked, engine.observation.in_fence_delay, _rejoin_due(engine)
        return Tick(self._freeze(engine), decision, heartbeat, stored[-1], *effects)

    def _receive(self, heartbeat: PeerState, acked: bool, writable: bool) -> tuple[Process, StateRecord | None]:
        engine, stored = self._thaw(writable)
        with contextlib.suppress(OSError):
            engine.receive(replace(heartbeat, revocation_acked=acked), 0.0)
        return self._freeze(engine), stored[-1]

    def _wait(self, hears: bool, suspended: bool) -> Process:
        engine, _stored = self._thaw()
        began = engine._durations.began
        began.update({what: max(at - PERIOD, -PERIOD * LONGEST.get(what, 2)) for what, at in began.items()})
        if not hears:
            engine._last_heartbeat_at = max(engine._last_heartbeat_at - PERIOD, -3 * PERIOD)
        if suspended:
            engine._ticked_at = -PERIOD
        elif engine.claims._contradicted and hears:
            engine.claims._contradicted = CONTRADICTED_TICKS
        return self._freeze(engine)

    def join(self) -> Process:
        """Run ``pgha-agent join``. Nothing changes if it is refused."""
        engine, _stored = self._thaw()
        with contextlib.suppress(PghaError):
            engine.command("join", 0.0)
        return self._freeze(engine)


def _copy(original: Any, **changes: Any) -> Any:
    made = object.__new__(type(original))
    made.__dict__ = vars(original) | changes
    return made


def _rejoin_due(engine: Any) -> bool:
    """Ask the real plan, through the status that the agent would report."""
    if engine.record.role != "out":
        return False
    status = {"name": "own", "peer": "peer", "paused": False, "wanted": ""}
    status |= report.of_server(engine.record, engine.observation)
    status["peer_state"] = report.of_peer(engine.peer_state, engine.observation, engine.silent_for(0.0))
    return plan.decide(agent_manager.situation_of(status), "rewind", plan.Ledger(), 0.0)[1]
