# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha-agent as the cluster manager of a node.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import functools
import time
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ...agent.control import client, facts
from ...agent.control.gateway import STATE
from ...agent.control.nagios import STALE_SECONDS
from ...agent.control.operation import DONE, OperationTracker
from ...agent.monitor.sessions import START_OPTIONS
from ...common.errors import PghaError
from ...common.wait import wait_until
from ...postgres.pooler import checkpoints
from ...runtime import records
from ..config import NodeConfig
from ..rejoin.plan import Situation
from ..state.snapshot import PRIMARY, STANDBY, ManagerView
from .base import Manager, Switchover, shut_down, systemctl

PAUSED_SECONDS, SWITCHOVER_SECONDS = 100.0, 900.0
_FENCING = {"off": "fenced", "failed": "failed"}


def _heard(status: Mapping[str, Any]) -> Mapping[str, Any]:
    return (status["peer_state"]["heard"] or {}) if status["peer_state"]["fresh"] else {}


def view_of(status: Mapping[str, Any]) -> ManagerView:
    """Convert the agent's status."""
    name, peer, heard = status["name"], status["peer"], _heard(status)
    peer_is_primary = heard.get("role") == heard.get("postgres") == PRIMARY and not heard.get("offered")
    standby = status["role"] == STANDBY
    sickness = (status["peer_state"]["heard"] or {}).get("sickness")
    absent = "offline" if facts.cannot_commit(status) else "lost"
    return ManagerView(
        running=True,
        quorum=bool(heard) or status["arbiter"] != "silent",
        paused=bool(status["paused"] or heard.get("paused")),
        switchover=status["wanted"] == "switchover" or bool(heard.get("switchover")),
        planned=bool(status.get("switched_over")),
        primary=name if status["write"] else peer if peer_is_primary else "",
        role=PRIMARY if status["write"] else STANDBY if standby else "",
        synchronous=standby and bool(status["eligible"]),
        candidates=[name if standby else peer] if status["redundant"] else [],
        members={name: "online", peer: "online" if heard else absent},
        fencing={peer: _FENCING[status["fenced"]]} if status["fenced"] in _FENCING else {},
        etcd=(status.get("etcd") or {}).get("members", {}),
        sick={peer: sickness} if sickness and not heard else {},
    )


def situation_of(status: Mapping[str, Any]) -> Situation:
    """Return whether this node is a former primary that may rejoin. The agent has stored the proof."""
    if status["role"] != "out" or not status.get("was_primary"):
        return Situation()
    view, obstacle = view_of(status), ""
    if view.paused:
        obstacle = "pgha-agent is paused"
    elif not view.primary or _heard(status).get("reign") != status["reign"]:
        obstacle = "there is no primary to stream from"
    doubt = "the primary was promoted by the operator, so only this node may have some acknowledged commits"
    return Situation(needed=True, doubt="" if status.get("may_rejoin") else doubt, obstacle=obstacle)


@contextlib.contextmanager
def _agent_errors() -> Iterator[None]:
    try:
        yield
    except (client.NoResponseError, client.RefusedError, client.DeniedError) as error:
        raise PghaError(str(error)) from error


class AgentManager(Manager):
    """Implements :class:`.base.Manager` over the agent's control socket."""

    idle_seconds = 1.0

    def __init__(self, config: NodeConfig, run_directory: str = client.RUN_DIRECTORY) -> None:
        self._config, self._run_directory = config, run_directory

    def _ask(self, verb: str) -> dict[str, Any]:
        with _agent_errors():
            return client.ask(self._run_directory, verb)

    def hint(self) -> object:
        """A query is cheap enough."""
        return None

    def read(self, *, resuming: bool = False) -> tuple[ManagerView, Situation]:
        """Query the state. The agent keeps a former primary out until it joins, so there is nothing to resume."""
        status = self._ask("status")
        if status["looked_ago"] > STALE_SECONDS:
            raise PghaError(f"pgha-agent has been hanging for {status['looked_ago']:.0f} s.")
        return view_of(status), situation_of(status)

    def is_paused(self) -> bool:
        """Return whether the agent of this node is paused."""
        return bool(self._ask("status")["paused"])

    def set_paused(self, paused: bool) -> str:
        """Pause or resume the agent of this node only."""
        verb = "pause" if paused else "resume"
        self._ask(verb)
        return f"pgha-agent on this node is {verb}d. Each node has its own: run 'pgha {verb}' on the other node too."

    def leave(self) -> None:
        """The agent does not start a node that is out. Its verb ``leave`` would discard the proof."""

    def join(self) -> None:
        """Make this node a standby in the primary's term."""
        self._ask("join")

    def hand_over(self, switchover: Switchover) -> None:
        """The agent begins with a checkpoint, which may take minutes. Paused clients must not wait for that."""
        poolers = switchover.poolers.checked()
        if poolers.logins:
            checkpoints(self._config.instance.login())
        tracker = OperationTracker(functools.partial(client.ask, self._run_directory), switchover.report)
        with poolers.paused(), _agent_errors():
            if tracker.track("switchover", PAUSED_SECONDS if poolers.logins else SWITCHOVER_SECONDS) != DONE:
                raise PghaError("pgha-agent has aborted the switchover.", next_step="pgha why")

    def take_over(self, switchover: Switchover) -> None:
        """The two agents arrange that."""

    def restart_primary(self) -> None:
        """The agent is paused meanwhile, because it would hand over."""
        unit, request = self._config.instance.unit, Path(self._run_directory, "start-request")
        self._ask("pause")
        try:
            if self.read()[0].role != PRIMARY:
                raise PghaError("This node is no longer the primary.", next_step="run the status playbook")
            systemctl("stop", unit)
            START_OPTIONS.unlink(missing_ok=True)
            request.touch()
            systemctl("start", unit)
            wait_until(lambda: self._ask("status")["postgres"] == PRIMARY, time.monotonic() + 60, "it has started", 0.1)
        finally:
            request.unlink(missing_ok=True)
            self._ask("resume")

    def let_go(self) -> None:
        """A standby leaves, which tells its primary at once. A primary cannot, and loses its state file."""
        try:
            self._ask("leave")
        except PghaError:
            systemctl("stop", "pgha-agent.service")
            records.remove(STATE / "record.json")
        shut_down(self._config.instance.data)

    def stopped(self, unit: str) -> None:
        """The unit's stop command would hit the next postmaster. The restarted agent removes the VIPs."""
        systemctl("start", "--no-block", "pgha-agent.service")
        systemctl("stop", unit)

    def begin(self) -> None:
        """Begin the first term."""

        def begun() -> bool:
            with contextlib.suppress(PghaError):
                if not self._ask("status")["reign"]:
                    self._ask("init")
                return not self._ask("resume")["paused"]
            return False

        wait_until(begun, time.monotonic() + 30, "pgha-agent has begun its first term", 0.1)
