# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface through which the services on a node use its cluster manager."""

from __future__ import annotations

import signal
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Protocol

from ...common.errors import PghaError, one_line
from ...common.runner import Runner, output_of, run
from ...common.system.proc import send_signal
from ...common.wait import poll_until
from ...postgres import pgdata
from ...postgres.pooler import Poolers
from ..config import NodeConfig
from ..rejoin.plan import Situation
from ..state.snapshot import ManagerView

STOP_SECONDS, PROMOTE_SECONDS = 600.0, 300.0


Report = Callable[[str], None]
"""Shows a line to the operator."""


@dataclass(frozen=True)
class Limits:
    """How long an operation waits. Zero selects the default of the cluster manager.

    :ivar wait_seconds: for each step.
    :ivar sync_seconds: for a resynchronization of DRBD.
    """

    wait_seconds: float = 0
    sync_seconds: float = 0


@dataclass(frozen=True)
class Switchover:
    """A switchover whose preconditions hold.

    :ivar vips: the ``resource``, ``ip`` and ``prefix`` of each VIP that runs on the primary.
    """

    primary: str
    target: str
    poolers: Poolers
    vips: Sequence[Mapping[str, Any]]
    report: Report


class Manager(Protocol):
    """Pacemaker, pgha-agent or Patroni. Every method raises PghaError if it does not answer in time.

    :ivar idle_seconds: the polling interval while nothing changes.
    :ivar directories: where a new file shows that :meth:`hint` may have changed.
    :ivar wait_seconds: how long a step of an operation may take.
    """

    idle_seconds: float
    wait_seconds: float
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

    def leave(self, *, automatic: bool) -> None:
        """Keep PostgreSQL stopped on this node until :meth:`join`, also after a reboot. Refused on the primary.

        :param automatic: for the rejoin of a former primary, which is already stopped.
        """

    def join(self) -> None:
        """Declare this node's data a copy of the primary's, which starts PostgreSQL as a standby."""

    def wait_until_admitted(self, standby: str) -> None:
        """Wait until the primary counts on a standby as the replication mode requires."""

    def wait_for_primary(self) -> str:
        """Wait until there is a primary, and return it."""

    def hand_over(self, switchover: Switchover) -> None:
        """Run the primary's side of a switchover."""

    def take_over(self, switchover: Switchover) -> None:
        """Run the target's side at the same time, unless the cluster manager does that."""

    def force_promote(self, report: Report, *, peer_is_off: bool = False) -> None:
        """Make this node the primary by the operator's order, and wait for that.

        :param peer_is_off: the operator has verified that, so pgha-agent skips the fencing.
        """

    def stop_standby(self, *, whole_node: bool) -> None:
        """Shut this standby down cleanly until :meth:`start_standby`. Refused on the primary.

        :param whole_node: the host or Corosync is going to restart.
        """

    def start_standby(self) -> None:
        """Return this node to service."""

    def suspend(self) -> None:
        """Make sure that this node is not promoted. :meth:`halt` follows once all nodes have done this."""

    def halt(self) -> None:
        """Stop PostgreSQL, and forget which data was the cluster's, as before the first deploy (S2)."""

    def resume(self, *, restored: bool) -> None:
        """End :meth:`halt`. The node with the restored data becomes the primary, and the others stay stopped."""

    def forget(self, node: str) -> None:
        """Delete every trace of a node that has left."""

    def restart_primary(self) -> None:
        """Restart PostgreSQL on this primary without a failover, which is the only way to lower a hot standby limit."""

    def let_go(self) -> None:
        """For a standby cluster: record durably that PostgreSQL must not run here, and begin a clean shutdown."""

    def stopped(self, unit: str) -> None:
        """Wait until nothing acts on that shutdown any more, not even PostgreSQL's systemd unit."""

    def begin(self) -> None:
        """Start the stopped primary in a new term. :meth:`halt` has run on all nodes."""


def systemctl(*words: str) -> None:
    """Start or stop a unit."""
    output_of(["systemctl", *words], f"systemctl {words[0]} failed.", timeout=STOP_SECONDS)


def wait_for(condition: Callable[[], bool], seconds: float, failure: str, next_step: str = "pgha why") -> None:
    """Poll a cluster manager, which may not answer at first.

    :param failure: what holds if the time runs out.
    """

    unanswered = ""

    def holds() -> bool:
        nonlocal unanswered
        try:
            unanswered = ""
            return condition()
        except PghaError as error:
            unanswered = one_line(error)
            return False

    def late() -> PghaError:
        return PghaError(f"After {seconds:g} s, {failure}.", said=unanswered, next_step=next_step)

    poll_until(holds, time.monotonic() + seconds, late, 0.2, clock=time.monotonic, pause=time.sleep)


def wait_while_replaying(config: NodeConfig, patience: float) -> None:
    """Wait for as long as this standby advances. The wait that follows has a limit, and reports one that is stuck."""
    from ...postgres.rebuild.standby_progress import follow, poll  # noqa: PLC0415  # the observer never needs it

    login = config.instance.owner_login()
    follow(lambda: poll(config.instance.data, config.instance.binaries, login), patience)


def promoted_meanwhile(name: str) -> PghaError:
    """Return the error for a standby that a failover has promoted since the preconditions were checked."""
    return PghaError(
        f"{name} has been promoted in the meantime. Nothing was changed on it.", next_step="run this again"
    )


def wait_until_redundant(manager: Manager, primary: str, role: str = "") -> None:
    """Wait until a node is the primary, and another could take over.

    :param role: that of this node, if it matters.
    """

    def redundant() -> bool:
        view = manager.read()[0]
        return view.primary == primary and bool(view.candidates) and role in ("", view.role)

    wait_for(redundant, PROMOTE_SECONDS, f"{primary} is not a primary with a standby that could take over")


def shut_down(data: Path) -> None:
    """Begin a fast shutdown."""
    if pid := pgdata.postmaster_pid(data):
        send_signal(pid, signal.SIGINT)


def manager_of(config: NodeConfig, runner: Runner = run, limits: Limits | None = None) -> Manager:
    """Return the cluster manager of this node. The others are not imported, to save memory."""
    limits = limits or Limits()
    if config.agent:
        from .agent import AgentManager  # noqa: PLC0415

        manager: Manager = AgentManager(config)
    elif config.patroni:
        from .patroni import PatroniManager  # noqa: PLC0415

        manager = PatroniManager(config)
    elif config.streaming:
        from .pacemaker import PacemakerManager  # noqa: PLC0415

        manager = PacemakerManager(config, runner)
    else:
        from .disk import DiskManager  # noqa: PLC0415

        manager = DiskManager(config, runner, limits.sync_seconds)
    manager.wait_seconds = limits.wait_seconds or manager.wait_seconds
    return manager
