# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface through which the services on a node use its cluster manager.

This module util is private to the collection.
"""

from __future__ import annotations

from typing import Protocol

from ...common.runner import Runner, run
from ..config import NodeConfig
from ..rejoin.plan import Situation
from ..state.snapshot import ManagerView


class Manager(Protocol):
    """Pacemaker, pgha-agent or Patroni. Every method raises PghaError if it does not answer in time.

    :ivar idle_seconds: the polling interval while nothing changes.
    """

    idle_seconds: float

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


def manager_of(config: NodeConfig, runner: Runner = run) -> Manager:
    """Return the cluster manager of this node. The others are not imported, to save memory."""
    if config.agent:
        from .agent import AgentManager  # noqa: PLC0415

        return AgentManager()
    if config.patroni:
        from .patroni import PatroniManager  # noqa: PLC0415

        return PatroniManager(synchronous=config.mode != "async")
    from .pacemaker import PacemakerManager  # noqa: PLC0415

    return PacemakerManager(config, runner)
