# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One node's view of the cluster, whichever cluster manager has reported it."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict, dataclass, field
from typing import Any

from ..common.settings_file import known_fields
from .manager import Member, Votes


@dataclass(frozen=True)
class FenceAction:
    """An attempt to power a node off. Its ``status`` is ``pending``, ``failed`` or ``success``."""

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
    decision: Mapping[str, object] = field(default_factory=dict)
    etcd: Mapping[str, Any] = field(default_factory=dict)
    fence_device_answers: bool | None = None


@dataclass(frozen=True)
class ManagerReport:
    """The report of one node.

    :ivar own: what the node has on record about itself, which is known even if its cluster manager does not run.
    :ivar members: all nodes, if it runs.
    :ivar fencing_enabled: it has fence devices or a watchdog.
    :ivar fence_actions: those that it still lists, the newest first.
    :ivar maintenance_until: the end of the maintenance window of a switchover.
    :ivar failures: failed operations that it still lists, for display.
    """

    own: Member
    running: bool = False
    quorum: bool = False
    votes: Votes | None = None
    members: tuple[Member, ...] = ()
    maintenance: bool = False
    agent: AgentState | None = None
    fencing_enabled: bool = False
    fence_actions: tuple[FenceAction, ...] = ()
    maintenance_until: str = ""
    failures: tuple[str, ...] = ()

    def member(self, name: str) -> Member:
        """Return the record of a node; an empty one if it is not a member."""
        return next((one for one in self.members if one.name == name), Member(name))

    def fence_targets(self, status: str) -> tuple[str, ...]:
        """Return the nodes with a fence action of that status."""
        return tuple(one.target for one in self.fence_actions if one.status == status)

    def fencing_properties(self) -> dict[str, str]:
        """Return how pgha-agent fences, as the cluster properties that the check of a fence device takes."""
        if not (self.running and self.agent):
            return {}
        return {
            "stonith-enabled": "true" if self.fencing_enabled else "false",
            "priority-fencing-delay": f"{round(self.agent.fence_delay_seconds * 1000)}ms",
        }

    def as_data(self) -> dict[str, Any]:
        """Return it as plain data, for a module's result or another node."""
        return asdict(self) | {"own": self.own.as_data(), "members": [one.as_data() for one in self.members]}

    @classmethod
    def of(cls, data: Mapping[str, Any]) -> ManagerReport:
        """Read that data, which a newer release may have written."""
        nested: dict[str, Any] = {
            "own": Member.of(data["own"]),
            "members": tuple(map(Member.of, data["members"])),
            "votes": Votes(**data["votes"]) if data["votes"] else None,
            "agent": AgentState(**known_fields(AgentState, data["agent"])) if data["agent"] else None,
            "fence_actions": tuple(FenceAction(**known_fields(FenceAction, one)) for one in data["fence_actions"]),
            "failures": tuple(data["failures"]),
        }
        return cls(**known_fields(cls, data) | nested)
