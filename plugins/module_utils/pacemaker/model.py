# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Data classes for the state of a Pacemaker cluster."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

TRUE = frozenset({"true", "on", "yes", "y", "1"})
"""The spellings that Pacemaker reads as true, in lower case."""
PRIMARY = frozenset({"postgresql", "disk"})
"""The primary is the node on which one of these is promoted. Other promotable resources do not count."""


@dataclass(frozen=True)
class Node:
    """A cluster node.

    :ivar pending: a member, but its controller has not joined yet.
    :ivar unclean: its state is unknown; it must be fenced or confirmed to be off.
    :ivar attributes: permanent node attributes (in the configuration section).
    :ivar transient: node attributes that a restart clears (in the status section).
    """

    name: str
    id: str
    online: bool
    standby: bool
    maintenance: bool
    pending: bool
    unclean: bool
    shutdown: bool
    dc: bool
    attributes: Mapping[str, str] = field(default_factory=dict)
    transient: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Resource:
    """One instance of a primitive; a clone has one per node.

    :ivar parents: ids of the groups, clones and bundles around it, outermost first.
    :ivar role: Promoted, Unpromoted, Started, Stopped, or a transitional role such as Starting.
    :ivar orphan: still running, but no longer in the configuration.
    :ivar target_role: the ``target-role`` meta attribute, such as Stopped; empty if it is not set.
    """

    id: str
    agent: str
    parents: tuple[str, ...]
    role: str
    nodes: tuple[str, ...]
    active: bool
    failed: bool
    blocked: bool
    managed: bool
    orphan: bool
    pending: str
    target_role: str = ""


@dataclass(frozen=True)
class Failure:
    """An operation that failed and was not cleaned yet."""

    resource: str
    task: str
    node: str
    rc: int
    status: str
    reason: str
    when: str


@dataclass(frozen=True)
class FenceEvent:
    """A pending, failed or completed fencing action."""

    action: str
    target: str
    status: str
    client: str
    delegate: str
    reason: str
    completed: str


@dataclass(frozen=True)
class Constraint:
    """A constraint; a leftover one was made by a move or ban command and stays until it is cleared."""

    id: str
    kind: str
    resources: tuple[str, ...]
    node: str
    score: str
    leftover: bool


@dataclass(frozen=True)
class Monitor:
    """The output of crm_mon.

    :ivar fencing: the newest first.
    :ivar unfencing: unfencing actions, the newest first. They are kept apart because they power no node off, and a
        failed one leaves no node unclean.
    """

    dc: str
    with_quorum: bool
    nodes: tuple[Node, ...]
    resources: tuple[Resource, ...]
    failures: tuple[Failure, ...]
    fencing: tuple[FenceEvent, ...]
    unfencing: tuple[FenceEvent, ...] = ()

    @property
    def promoted(self) -> frozenset[str]:
        """The nodes that have the primary role. With a shared disk, that is the node that has it mounted.

        A pending promotion counts: that node must not be fenced for a test, and no other node may be promoted.
        """
        ours = (one for one in self.resources if one.role == "Promoted" and one.id in PRIMARY)
        active = frozenset(name for one in ours for name in one.nodes)
        return active or frozenset(name for one in self.resources if one.id == "filesystem" for name in one.nodes)


@dataclass(frozen=True)
class Action:
    """A scheduled action: start, stop, move, restart, promote, demote, recover, fence, …"""

    action: str
    target: str
    source: str
    destination: str
    reason: str

    def __str__(self) -> str:
        way = f" {self.source} -> {self.destination}" if self.source and self.destination else ""
        place = f" on {self.destination or self.source}" if not way and (self.destination or self.source) else ""
        return f"{self.action} {self.target}{way}{place}" + (f" ({self.reason})" if self.reason else "")
