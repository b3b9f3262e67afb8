# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha-agent as the cluster manager of a node."""

from __future__ import annotations

import contextlib
import functools
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from ...agent.control import client, facts
from ...agent.control.gateway import STATE
from ...agent.control.nagios import STALE_SECONDS
from ...agent.control.operation import DONE, OperationTracker
from ...agent.monitor.sessions import START_OPTIONS
from ...common.errors import PghaError
from ...common.wait import wait_until
from ...model.config import Mode
from ...postgres.pooler import checkpoints
from ...runtime import records
from ..config import NodeConfig
from ..rejoin.plan import Situation
from ..state.snapshot import PRIMARY, ManagerView
from .agent_view import situation_of, view_of
from .base import Manager, Report, Switchover, shut_down, systemctl, wait_for, wait_while_replaying

UNIT = "pgha-agent.service"
PAUSED_SECONDS, SWITCHOVER_SECONDS, FAILOVER_SECONDS = 100.0, 900.0, 60.0
JOIN_SECONDS = 10.0
"""An agent that has just started has no heartbeat from the primary yet."""


@contextlib.contextmanager
def _agent_errors() -> Iterator[None]:
    try:
        yield
    except client.NoResponseError as error:
        raise PghaError(str(error), next_step="unless it runs: systemctl start pgha-agent; then try again") from error
    except (client.RefusedError, client.DeniedError) as error:
        raise PghaError(str(error)) from error


class AgentManager(Manager):
    """Implements :class:`.base.Manager` over the agent's control socket."""

    idle_seconds, wait_seconds = 1.0, 180.0

    def __init__(self, config: NodeConfig, run_directory: str = client.RUN_DIRECTORY) -> None:
        self._config, self._run_directory = config, run_directory

    def _ask(self, verb: str, **more: object) -> dict[str, Any]:
        with _agent_errors():
            return client.ask(self._run_directory, verb, **more)

    def _wait_until_it_responds(self) -> None:
        step = "journalctl -u pgha-agent"
        wait_for(lambda: bool(self._ask("status")), self.wait_seconds, "pgha-agent does not respond", step)

    def _track(self, verb: str, seconds: float, report: Report, **more: object) -> bool:
        tracker = OperationTracker(functools.partial(client.ask, self._run_directory), report)
        with _agent_errors():
            return tracker.track(verb, seconds, **more) == DONE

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
        others = "the other nodes" if self._config.election else "the other node"
        return f"pgha-agent on this node is {verb}d. Each node has its own: run 'pgha {verb}' on {others} too."

    def leave(self, *, automatic: bool) -> None:
        """A former primary is already out, and the request would discard the proof that it may rejoin."""
        if not automatic:
            self._wait_until_it_responds()
            self._ask("leave")
            systemctl("stop", self._config.instance.unit)
        elif self._config.election:
            # Its WAL must not count in an election while it is being rewound.
            self._ask("leave", automatic=True)

    def join(self) -> None:
        """Make this node a standby in the primary's term."""
        with contextlib.suppress(PghaError):
            wait_for(lambda: bool(self.read()[0].primary), JOIN_SECONDS, "there is no primary")
        self._ask("join")

    def wait_until_admitted(self, standby: str) -> None:
        """Wait until it is synchronous."""

        def admitted() -> bool:
            members = facts.view_of(self._ask("status")).members
            streaming = (member for member in members if member.name == standby and member.streaming)
            return any(member.has_caught_up(Mode.SYNC, election=True) for member in streaming)

        wait_for(admitted, self.wait_seconds, f"{standby} is not the synchronous standby")

    def wait_for_primary(self) -> str:
        """The agent sees the role of its PostgreSQL only once its database role exists."""

        def promoted() -> str:
            return next((member.name for member in facts.view_of(self._ask("status")).members if member.promoted), "")

        wait_for(lambda: bool(promoted()), self.wait_seconds, "pgha-agent has promoted no node")
        return promoted()

    def hand_over(self, switchover: Switchover) -> None:
        """The agent begins with a checkpoint, which may take minutes. Paused clients must not wait for that."""
        poolers = switchover.poolers.checked()
        if poolers.logins:
            checkpoints(self._config.instance.login())
        seconds = PAUSED_SECONDS if poolers.logins else SWITCHOVER_SECONDS
        with poolers.paused():
            if not self._track("switchover", seconds, switchover.report, target=switchover.target):
                raise PghaError("pgha-agent has aborted the switchover.", next_step="pgha why")

    def take_over(self, switchover: Switchover) -> None:
        """The two agents arrange that."""

    def force_promote(self, report: Report, *, peer_is_off: bool = False) -> None:
        """If there is a fence device, the agent still uses it to confirm that the peer is off."""
        term = self._ask("status")["reign"]
        if self._track("failover", FAILOVER_SECONDS, report, seen_off=peer_is_off):
            return
        status = self._ask("status")
        if status["role"] != PRIMARY or status["reign"] == term:
            if status["fenced"] in ("failed", "under way"):
                peer = status["peer"]
                raise PghaError(
                    f"The failover was aborted, because the fence device has not confirmed that {peer} is off.",
                    next_step=f"repair that device and run this again. Or, only after you have verified yourself that "
                    f"{peer} is off, on {self._config.name}: pgha failover --peer-is-off; "
                    f"if you have accepted a loss, with --accept-loss {self._config.name}",
                )
            raise PghaError("pgha-agent has aborted the failover.", next_step="pgha why")
        report("The promotion has begun, and ends when the received WAL is replayed.")
        wait_while_replaying(self._config, patience=10)
        wait_for(lambda: bool(self._ask("status")["write"]), self.wait_seconds, "this node accepts no writes")

    def begin_first_term(self) -> None:
        """Make this node the primary of a new cluster."""
        self._wait_until_it_responds()
        self._ask("init")

    def forget_term(self, *, stop: bool) -> None:
        """Give up this node's term and role, so that the peer can be the primary.

        :param stop: also on a running primary.
        """
        self._ask("forget", stop=stop)

    def stop_standby(self, *, whole_node: bool) -> None:
        """The pause outlasts a reboot, and the status reports it."""
        self._ask("pause", standby=True)
        systemctl("stop", self._config.instance.unit)

    def start_standby(self) -> None:
        """The agent then starts PostgreSQL."""
        self._wait_until_it_responds()
        self._ask("resume")

    def suspend(self) -> None:
        """Pause the agent, which an interrupted :meth:`halt` may have left stopped."""
        systemctl("start", UNIT)
        self._wait_until_it_responds()
        self._ask("pause")

    def halt(self) -> None:
        """Restart the agent without its term and role."""
        systemctl("stop", self._config.instance.unit)
        systemctl("stop", UNIT)
        records.remove(STATE / "record.json")
        systemctl("start", UNIT)

    def resume(self, *, restored: bool) -> None:
        """The first term makes this node the primary."""
        self._wait_until_it_responds()
        if restored and not self._ask("status")["reign"]:
            self._ask("init")
        self._ask("resume")

    def forget(self, node: str) -> None:
        """The agents know only the nodes in their configuration."""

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
            systemctl("stop", UNIT)
            records.remove(STATE / "record.json")
        shut_down(self._config.instance.data)

    def stopped(self, unit: str) -> None:
        """The unit's stop command would hit the next postmaster. The restarted agent removes the VIPs."""
        systemctl("start", "--no-block", UNIT)
        systemctl("stop", unit)

    def begin(self) -> None:
        """Begin the first term."""
        self.resume(restored=True)
