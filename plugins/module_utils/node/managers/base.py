# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface through which the services on a node use its cluster manager.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import signal
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Protocol

from ...common.errors import PghaError
from ...common.runner import Runner, output_of, run
from ...common.wait import poll_until
from ...postgres import pgdata
from ...postgres.pooler import Poolers
from ...postgres.shutdown import send_signal
from ..config import NodeConfig
from ..rejoin.plan import Situation
from ..state.snapshot import ManagerView

STOP_SECONDS, PROMOTE_SECONDS = 600.0, 300.0


@dataclass(frozen=True)
class Switchover:
    """A switchover whose preconditions hold.

    :ivar vips: the ``resource``, ``ip`` and ``prefix`` of each VIP that runs on the primary.
    :ivar report: shows a line to the operator.
    """

    primary: str
    target: str
    poolers: Poolers
    vips: Sequence[Mapping[str, Any]]
    password_file: str
    report: Callable[[str], None]


class Manager(Protocol):
    """Pacemaker, pgha-agent or Patroni. Every method raises PghaError if it does not answer in time.

    :ivar idle_seconds: the polling interval while nothing changes.
    :ivar directories: where a new file shows that :meth:`hint` may have changed.
    """

    idle_seconds: float
    directories: Sequence[Path] = ()

    def is_quiet(self) -> bool:
        """Return whether a costly :meth:`read` may be left out, because nothing has happened since the last."""
        return False

    def hint(self) -> object:
        """Return a value that costs next to nothing, and differs after most changes."""

    def read(self, *, resuming: bool = False) -> tuple[ManagerView, Situation]:
        """Query the state.

        :param resuming: an automatic rejoin has taken this node out of the cluster and has not finished.
        """

    def is_paused(self) -> bool:
        """Return whether the pause that :meth:`set_paused` controls is on."""

    def set_paused(self, paused: bool) -> str:
        """Suspend or resume failover, and return a sentence about the effect."""

    def leave(self) -> None:
        """Keep PostgreSQL stopped on this former primary while its data is changed."""

    def join(self) -> None:
        """Declare this node's data a copy of the primary's, which starts PostgreSQL as a standby."""

    def hand_over(self, switchover: Switchover) -> None:
        """Run the primary's side of a switchover."""

    def take_over(self, switchover: Switchover) -> None:
        """Run the target's side at the same time, unless the cluster manager does that."""

    def restart_primary(self) -> None:
        """Restart PostgreSQL on this primary without a failover, which is the only way to lower a hot standby limit."""

    def let_go(self) -> None:
        """For a standby cluster: record durably that PostgreSQL must not run here, and begin a clean shutdown."""

    def stopped(self, unit: str) -> None:
        """Wait until nothing acts on that shutdown any more, not even PostgreSQL's systemd unit."""

    def begin(self) -> None:
        """Start the stopped primary in a new term. The stack's operation ``halt`` has run on all nodes."""


def systemctl(*words: str) -> None:
    """Start or stop a unit."""
    output_of(["systemctl", *words], f"systemctl {words[0]} failed.", timeout=STOP_SECONDS)


def wait_until_redundant(manager: Manager, primary: str, role: str = "") -> None:
    """Wait until a node is the primary, and another could take over.

    :param role: that of this node, if it matters.
    """

    def redundant() -> bool:
        with contextlib.suppress(PghaError):
            view = manager.read()[0]
            return view.primary == primary and bool(view.candidates) and role in ("", view.role)
        return False

    def late() -> PghaError:
        text = f"After {PROMOTE_SECONDS:g} s, {primary} is not a primary with a standby that could take over."
        return PghaError(text, next_step="pgha why")

    poll_until(redundant, time.monotonic() + PROMOTE_SECONDS, late, 0.3, clock=time.monotonic, pause=time.sleep)


def shut_down(data: Path) -> None:
    """Begin a fast shutdown."""
    if pid := pgdata.postmaster_pid(data):
        send_signal(pid, signal.SIGINT)


def manager_of(config: NodeConfig, runner: Runner = run) -> Manager:
    """Return the cluster manager of this node. The others are not imported, to save memory."""
    if config.agent:
        from .agent import AgentManager  # noqa: PLC0415

        return AgentManager(config)
    if config.patroni:
        from .patroni import PatroniManager  # noqa: PLC0415

        return PatroniManager(config)
    from .pacemaker import PacemakerManager  # noqa: PLC0415

    return PacemakerManager(config, runner)
