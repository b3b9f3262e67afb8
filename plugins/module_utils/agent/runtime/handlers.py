# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The handlers of the control socket's verbs, and the operator's pending request."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import Any, Protocol

from ...common.errors import PghaError
from ...runtime import site_state
from ...runtime.journal import ERROR
from ...runtime.records import Flag
from ..actions.scheduler import ActionResult, Scheduler
from ..config import Config
from ..core.decide import FAILOVER, FAILOVER_PEER_OFF, SWITCHOVER
from ..core.engine import Engine
from ..core.model import Action, FenceStatus, Role
from ..core.state import serves_writes
from ..peer.transport import Transport
from . import report
from .control_socket import Answer, Verb
from .events import EventLog

REQUEST_SECONDS = 60.0
COMMANDS = {"init": "init_primary", "join": "join", "leave": "leave"}


class FactSource(Protocol):
    """The part of the state collector and the etcd client that the handlers need."""

    def facts(self) -> dict[str, Any]: ...


class Handlers:
    """Handles the requests of operators and programs.

    :ivar requested: the operator's pending request; empty if there is none.
    :ivar changed: incremented by each request that needs an immediate tick.
    :ivar error: why the agent cannot work; empty if it can.
    """

    def __init__(
        self,
        config: Config,
        engine: Engine,
        *,
        pause: Flag,
        scheduler: Scheduler,
        event_log: EventLog,
        collector: FactSource,
        transport: Transport,
        clock: Callable[[], float],
        etcd: FactSource | None = None,
    ) -> None:
        self._etcd = etcd
        self._config, self._engine, self._pause, self._scheduler = config, engine, pause, scheduler
        self._event_log, self._collector, self._transport, self._clock = event_log, collector, transport, clock
        self.requested = self.error = ""
        self.changed = 0
        self._until = 0.0
        self._requested_in: tuple[int, Role] = (0, Role.OUT)
        self._ticked_at = self._started_at = clock()
        self._failures: dict[Action, str] = {}

    def read_verbs(self) -> dict[str, Verb]:
        """Return the read-only verbs."""
        return {"status": self._status, "events": self._events, "write": self._write}

    def write_verbs(self) -> dict[str, Verb]:
        """Return the verbs that change state."""
        return {
            "pause": self._pause_now,
            "resume": lambda _request: self._set_pause(False),
            "switchover": lambda request: self._request(SWITCHOVER, request),
            "failover": lambda request: self._request(
                FAILOVER_PEER_OFF if request.get("seen_off") is True else FAILOVER, request
            ),
            "forget": self._forget,
            "cancel": lambda _request: self._clear_request("it was cancelled"),
            **{verb: partial(self._command, name) for verb, name in COMMANDS.items()},
        }

    @property
    def due_request(self) -> str:
        """The request to act on now. A switchover waits for its checkpoint, so clients keep the VIP until then."""
        return "" if self.requested == SWITCHOVER and self._scheduler.preparing else self.requested

    def ticked(self, now: float) -> None:
        """Note that the main loop has completed a tick."""
        self._ticked_at = now

    def expire_request(self, now: float) -> None:
        """Clear the pending request if the term has changed, the offer was cancelled, or it has timed out."""
        if not self.requested:
            return
        record = self._engine.record
        if (record.term, record.role) != self._requested_in:
            self._clear_request("")
        elif self._engine.decision.action is Action.CANCEL_OFFER:
            self._clear_request("the peer did not take over")
        elif now > self._until:
            self._clear_request("it timed out")

    def _clear_request(self, why: str) -> Answer:
        if self.requested and why:
            self._event_log.log("given_up", f"{self.requested} aborted: {why}", alert=True, wanted=self.requested)
        self.requested = ""
        self.changed += 1
        return {"done": True}

    def action_finished(self, end: ActionResult) -> None:
        """Log the result of an action. A repeated identical failure is logged once."""
        more: dict[str, Any] = {"action": end.action.value, "milliseconds": round(end.seconds * 1000)}
        failure = end.error or (
            "the fence device did not confirm the power-off" if end.fenced is FenceStatus.FAILED else ""
        )
        if not failure:
            self._failures.pop(end.action, None)
            message = (
                "the peer is not confirmed to be powered off" if end.fenced is FenceStatus.ON else end.action.value
            )
            self._event_log.log("done", message, **more)
        elif self._failures.get(end.action) != failure:
            self._failures[end.action] = failure
            self._event_log.log("failed", f"{end.action.value} failed: {failure}", level=ERROR, alert=True, **more)

    def headline(self) -> str:
        """Return the one line for ``systemctl status``."""
        record, decision = self._engine.record, self._engine.decision
        state = "paused, " if self._pause.on else ""
        return f"{state}{record.role.value} in term {record.term}: {self.error or decision.text}"

    def _status(self, _request: dict[str, Any]) -> Answer:
        now, engine = self._clock(), self._engine
        o = engine.observation
        if o is None:
            raise PghaError("pgha-agent has just started and has not polled PostgreSQL yet.")
        return {
            **report.of_cluster(self._config),
            **report.of_server(engine.record, o),
            **(report.of_etcd(self._etcd.facts(), o) if self._etcd else {}),
            "peer_state": report.of_peer(engine.peer_state, o, engine.silent_for(now)),
            "decision": report.of_decision(engine.decision, now - self._event_log.decided_at),
            "paused": self._pause.on,
            "wanted": self.requested,
            "switched_over": engine.record.role is Role.PRIMARY and engine.record.term == engine.switchover_term,
            "running": self._scheduler.running,
            "error": self.error,
            "missing_addresses": self._transport.missing(),
            "looked_ago": round(now - self._ticked_at, 3),
            "up_seconds": round(now - self._started_at, 1),
            **self._collector.facts(),
            "at": now,
            "event": self._event_log.number,
        }

    def _events(self, request: dict[str, Any]) -> Answer:
        return {"events": self._event_log.since(request.get("since")), "status": self._status(request)}

    def _write(self, _request: dict[str, Any]) -> Answer:
        """Return whether this node may hold the write VIP. keepalived calls this often, so it is minimal."""
        o = self._engine.observation
        write = o is not None and serves_writes(replace(o, record=self._engine.record))
        # Fail the check: keepalived's beacon for a live agent would keep the peer from taking over.
        if self._engine.stuck:
            raise PghaError("PostgreSQL on this node cannot be stopped.", next_step="power this node off")
        if self._engine.write_failed and not write:
            raise PghaError("pgha-agent cannot write its state file.", next_step="free space in its state directory")
        return {"write": write}

    def _pause_now(self, request: dict[str, Any]) -> Answer:
        if request.get("standby") is True and self._engine.record.role is Role.PRIMARY:
            # The caller is about to stop PostgreSQL, and the peer does not take over from a paused primary.
            raise PghaError("This node has become the primary.", next_step="run the playbook again")
        return self._set_pause(True)

    def _set_pause(self, on: bool) -> Answer:
        if self._pause.on != on:
            self._pause.set(on)
            self._event_log.paused(on=on)
            self.changed += 1
        return {"paused": on}

    def _request(self, requested: str, request: dict[str, Any]) -> Answer:
        site_state.refuse_start()
        role = self._engine.record.role
        if self._pause.on:
            raise PghaError("pgha-agent is paused.", next_step="pgha resume")
        # A switchover that is only being prepared can be replaced: the standby may be lost during its checkpoint.
        if self.due_request and self.due_request != requested:
            raise PghaError(f"A {self.requested} is in progress.", next_step="pgha-agent status")
        if requested == SWITCHOVER and role is not Role.PRIMARY:
            raise PghaError("This node is not the primary.", next_step=f"run the command on {self._config.peer}")
        if requested == SWITCHOVER and not self.requested:
            self._scheduler.prepare()
        if requested == FAILOVER_PEER_OFF:
            self._scheduler.confirm_peer_off()
        seconds = request.get("seconds", REQUEST_SECONDS)
        self.requested, self._requested_in = requested, (self._engine.record.term, role)
        self._until = self._clock() + (float(seconds) if isinstance(seconds, int | float) else REQUEST_SECONDS)
        self.changed += 1
        number = self._event_log.number
        what = "failover, and has confirmed that the peer is off" if requested == FAILOVER_PEER_OFF else requested
        self._event_log.log("asked", f"the operator requested a {what}", alert=True, wanted=requested)
        return {"since": number, "at": self._clock(), "reign": self._engine.record.term}

    def _forget(self, request: dict[str, Any]) -> Answer:
        before = self._engine.record
        self._engine.forget(stop=request.get("stop") is True)
        text = f"the operator discarded the role {before.role.value} in term {before.term}"
        return self._commanded("forget", text, alert=True)

    def _command(self, name: str, _request: dict[str, Any]) -> Answer:
        if name != "leave":
            site_state.refuse_start()
        self._engine.command(name, self._clock())
        return self._commanded(name, f"executed the command {name}")

    def _commanded(self, name: str, text: str, *, alert: bool = False) -> Answer:
        self._event_log.log("commanded", text, alert=alert, command=name)
        self.changed += 1
        return {"role": self._engine.record.role.value, "reign": self._engine.record.term}
