# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One node's view of the cluster, as pgha-agent and Patroni report it.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from .manager import Member, Votes


@dataclass(frozen=True)
class FenceAction:
    """The last attempt to power a node off. Its ``status`` is ``pending``, ``failed`` or ``success``."""

    target: str
    status: str


@dataclass(frozen=True)
class AgentState:
    """What only pgha-agent reports.

    :ivar notes: the locally recorded attributes of each node: its hardware, and the fence device that was tested.
    :ivar hardware: the identity of this machine.
    :ivar decision: its last decision, with the reason.
    :ivar etcd: whether each of its ``members`` has a quorum, and the ``problem`` of its key; empty without etcd.
    :ivar fence_device_answers: the result of its routine check of the peer's fence devices; None without one.
    """

    notes: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    hardware: str = ""
    fence_delay_seconds: float = 0
    fence_action: FenceAction | None = None
    decision: Mapping[str, object] = field(default_factory=dict)
    etcd: Mapping[str, Any] = field(default_factory=dict)
    fence_device_answers: bool | None = None


@dataclass(frozen=True)
class ManagerReport:
    """The report of one node.

    :ivar own: what the node has on record about itself, which is known even if its cluster manager does not run.
    :ivar members: all nodes, if it runs.
    :ivar fencing_enabled: it has fence devices or a watchdog.
    """

    own: Member
    running: bool = False
    quorum: bool = False
    votes: Votes | None = None
    members: tuple[Member, ...] = ()
    maintenance: bool = False
    agent: AgentState | None = None
    fencing_enabled: bool = False
