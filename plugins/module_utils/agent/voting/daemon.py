# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The main thread of an agent that takes part in elections: the verbs of the control socket, and systemd."""

from __future__ import annotations

import signal
import threading
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

from ...common.errors import PghaError
from ...quorum.model import Postgres
from ...runtime.journal import JournalWriter, configure_logging
from ...runtime.loop import Loop
from ...runtime.sd_notify import SystemdNotifier
from ..config import Config
from ..core.model import FenceStatus, Witness
from ..runtime import report as of_pair
from ..runtime.control_socket import Answer, ControlService, ControlSocket, Verb
from ..runtime.daemon import STACK_BYTES
from ..runtime.events import EventLog
from ..runtime.handlers import REQUEST_SECONDS
from ..runtime.loop import ALIVE_SECONDS, STOP_DETECTION_SECONDS
from . import conduct, report
from .agent import Agent
from .conduct import View

LONGEST_STEP_SECONDS = 300.0
"""Longer than all commands of one step may take, one of which reads WAL. systemd then restarts the agent."""


class Verbs:
    """Handles the requests of operators and programs."""

    def __init__(self, agent: Agent) -> None:
        self._agent = agent
        standing = agent.standing
        self.reading: dict[str, Verb] = {"status": self._status, "events": self._events, "write": self._write}
        self.changing: dict[str, Verb] = {
            "pause": self._pause,
            "resume": lambda _request: self._set_pause(on=False),
            "switchover": self._switch_over,
            "failover": self._fail_over,
            "cancel": self._cancel,
            "init": lambda _request: self._command("init_primary", standing.init),
            "join": lambda _request: self._command("join", standing.join),
            "leave": lambda request: self._command("leave", standing.leave, automatic=request.get("automatic") is True),
            "forget": lambda request: self._command("forget", standing.forget, stop=request.get("stop") is True),
        }

    def _view(self) -> View:
        if (view := self._agent.view) is None:
            raise PghaError("pgha-agent has just started and has not polled PostgreSQL yet.")
        standing = self._agent.standing.seen_with(view.o)
        return replace(view, own=replace(view.own, role=standing.role, term=standing.term, paused=self._agent.pause.on))

    def _status(self, _request: dict[str, Any]) -> Answer:
        agent, view = self._agent, self._view()
        now, key, own = agent.clock(), agent.key, view.own
        found = report.status(view, agent.standing.seen_with(view.o))
        held = agent.decision.text if agent.decision.reason in ("no_majority", "no_etcd") else ""
        return {
            **of_pair.of_cluster(agent.config),
            **found,
            "redundant": found["redundant"] and not key.problem,
            "members": [member.as_data() for member in report.members(view, held)],
            "arbiter": Witness.SILENT if not any(key.reader.serving.values()) else Witness.ALIVE,
            "fenced": FenceStatus.NOT_REQUESTED,
            "fence_device": "unknown",
            "etcd": {"members": dict(key.reader.serving), "problem": key.problem},
            "decision": of_pair.of_decision(agent.decision, now - agent.events.decided_at),
            "wanted": "switchover" if agent.duties.switchover else "",
            "switched_over": own.write and agent.candidacy.planned == view.o.config.term,
            "running": [job.action.value] if (job := agent.duties.running) else [],
            "error": agent.error,
            "missing_addresses": agent.heartbeats.transport.missing(),
            "looked_ago": round(now - agent.stepped_at, 3),
            "up_seconds": round(now - agent.started_at, 1),
            "at": now,
            "event": agent.events.number,
        }

    def _events(self, request: dict[str, Any]) -> Answer:
        return {"events": self._agent.events.since(request.get("since")), "status": self._status(request)}

    def _write(self, _request: dict[str, Any]) -> Answer:
        return {"write": self._agent.view is not None and self._agent.view.own.write}

    def _pause(self, request: dict[str, Any]) -> Answer:
        own = self._view().o.own if request.get("standby") is True else None
        if own and (own.postgres is Postgres.PRIMARY or own.candidate):
            raise PghaError("This node has become the primary.", next_step="run the playbook again")
        return self._set_pause(on=True)

    def _set_pause(self, *, on: bool) -> Answer:
        agent = self._agent
        if agent.pause.on != on:
            agent.pause.set(on)
            agent.events.paused(on=on)
            agent.announce()
        return {"paused": on}

    def _asked(self, wanted: str) -> Answer:
        agent, number = self._agent, self._agent.events.number
        if agent.pause.on:
            raise PghaError("pgha-agent is paused.", next_step="pgha resume")
        agent.events.log("asked", f"the operator requested a {wanted}", alert=True, wanted=wanted)
        return {"since": number, "at": agent.clock(), "reign": self._status({})["reign"]}

    def _switch_over(self, request: dict[str, Any]) -> Answer:
        agent, view, seconds = self._agent, self._view(), request.get("seconds")
        if not view.own.write:
            raise PghaError("This node is not the primary.", next_step="run the command on the primary")
        target = request.get("target") or next((beat.report.name for beat in conduct.successors(view)), "")
        if agent.duties.switchover and agent.duties.switchover[0] != target:
            raise PghaError("A switchover is in progress.", next_step="pgha-agent status")
        answer = self._asked("switchover")
        agent.duties.switchover = (
            str(target),
            agent.clock() + (seconds if isinstance(seconds, int | float) else REQUEST_SECONDS),
        )
        agent.wake()
        return answer

    def _fail_over(self, _request: dict[str, Any]) -> Answer:
        answer = self._asked("failover")
        self._command("failover", self._agent.standing.fail_over)
        return answer

    def _cancel(self, _request: dict[str, Any]) -> Answer:
        self._agent.duties.switchover = None
        return {"done": True}

    def _command(self, name: str, command: Callable[..., None], **options: bool) -> Answer:
        agent = self._agent
        command(self._view(), agent.server, **options)
        agent.events.log("commanded", f"executed the command {name}", command=name)
        agent.wake()
        return {"role": agent.standing.record.role.value, "reign": agent.standing.record.term}


def serve(agent: Agent, notifier: SystemdNotifier, stopped: threading.Event) -> None:
    """Run the agent. Stopping it changes nothing: PostgreSQL and the VIPs stay as they are."""
    verbs, loop = Verbs(agent), Loop()
    control = ControlSocket(Path(agent.config.run_directory), verbs.reading, verbs.changing)
    clients = ControlService(control, loop, agent.clock)
    agent.events.log("started", "pgha-agent started", role=agent.standing.record.role.value)
    for worker in agent.workers:
        worker.start()
    notifier.ready()
    while not stopped.is_set():
        loop.sleep(ALIVE_SECONDS)
        clients.drop_late()
        if agent.clock() - agent.stepped_at < LONGEST_STEP_SECONDS:
            notifier.alive()
        notifier.status(agent.error or agent.decision.text)
    # At system shutdown PostgreSQL has just stopped, which the others must hear.
    agent.duties.ending, ends = True, agent.clock() + STOP_DETECTION_SECONDS
    notifier.stopping()
    while agent.clock() < ends:
        loop.sleep(ends - agent.clock())
    for worker in agent.workers:
        worker.stop()
    agent.events.log("stopped", "pgha-agent stopped; PostgreSQL and the VIPs are unchanged")
    agent.heartbeats.worker.thread.join()
    agent.heartbeats.transport.close()
    control.close()


def run(config: Config) -> None:
    """Run the agent until a signal stops it. It runs as root, so the alert hooks are left to pgha-observer."""
    configure_logging()
    threading.stack_size(STACK_BYTES)
    stopped = threading.Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_signal: stopped.set())
    serve(Agent(config, EventLog(JournalWriter(), lambda _event: None)), SystemdNotifier(), stopped)
