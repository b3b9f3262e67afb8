# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of a cluster and its nodes. A stack adapter builds it, and status and the operations read nothing else."""

from __future__ import annotations

import enum
from collections.abc import Mapping
from dataclasses import dataclass, field

from ..common.verdict import Value
from ..runtime.site_state import Phase
from .advice import Advice
from .backups import BackupState
from .capabilities import Capabilities
from .codes import Topic
from .config import ClusterConfig
from .findings import Finding
from .manager import ManagerState, Member
from .replication import Replica, ReplicationState, Slot
from .service import Condition, DataDirectory, Role, ServiceState
from .settings import Settings
from .site import SiteView
from .vitals import Vitals
from .wal import Copy


class Evidence(enum.Enum):
    """What a collector may leave out, because it takes too long. No finding follows from its absence."""

    FENCE_DEVICES = enum.auto()
    """Which nodes have one, and whether it answers. A check that is in the state all the same counts."""
    STORAGE = enum.auto()
    """The data directories and the disks, and why a server has stopped."""


@dataclass(frozen=True)
class DiskState:
    """A node's view of the disk that moves with the service. Adapters subclass it for each kind of disk.

    :ivar shared: all nodes access one disk, so there is no second copy.
    :ivar active: this node is the one that may write to it.
    :ivar suspended: writes are blocked until the peer is fenced.
    :ivar disconnected: it has stopped replicating, and does not retry.
    :ivar resyncing: it is receiving the blocks that it lacks from the peer.
    :ivar summary: its state, for display.
    """

    shared: bool
    active: bool
    suspended: bool
    disconnected: bool
    resyncing: bool
    summary: str


@dataclass(frozen=True)
class FenceReason:
    """One observation about a fence device."""

    message: str
    code: str | None = None
    verdict: Value | None = None


@dataclass(frozen=True)
class FenceCheck:
    """The result of querying a node's fence devices from another node.

    :ivar wrong_target: a device controls a different machine.
    :ivar may_be_suspended: the device reports off, but reports the same for a suspended VM.
    :ivar fingerprint: identifies the device's configuration.
    """

    verdict: Value
    reasons: tuple[FenceReason, ...] = ()
    wrong_target: bool = False
    may_be_suspended: bool = False
    power: str | None = None
    seconds: float | None = None
    fingerprint: str | None = None


@dataclass(frozen=True)
class Rejoin:
    """The automatic rejoin of a former primary.

    :ivar text: how far it is, or why it needs the operator.
    """

    needs_operator: bool
    text: str


@dataclass(frozen=True)
class NodeState:
    """One database node of the inventory.

    :ivar reached: its state was read.
    :ivar queried: the collector has tried to. If not, only the cluster manager's record of it is known.
    :ivar disk_configured: its copy of the cluster manager's configuration mounts the cluster's disk.
    :ivar disk_status: whether its disk has every acknowledged commit: ``LATEST``, else why not, or empty.
    :ivar manager_running: the cluster manager runs on it.
    :ivar never_joined: this machine was never a member, although the cluster may know its name.
    :ivar not_listening: those of its addresses on which the running PostgreSQL does not listen.
    :ivar fence_checks: its checks of the other nodes' fence devices, by node.
    :ivar watchdog: its check of its own watchdog; None without watchdog fencing.
    :ivar package_version: the PostgreSQL version and distribution release that a deploy would install.
    :ivar updates_available: newer PostgreSQL packages are available.
    :ivar backup: None if it is not set up for backups.
    :ivar upgrading: a major upgrade has begun on it and is not complete.
    """

    name: str
    reached: bool
    member: Member
    service: ServiceState = field(default_factory=ServiceState)
    data: DataDirectory = field(default_factory=DataDirectory)
    replication: ReplicationState = field(default_factory=ReplicationState)
    settings: Settings = field(default_factory=Settings)
    disk: DiskState | None = None
    disk_configured: bool = False
    disk_status: str = ""
    manager_running: bool = False
    never_joined: bool = False
    addresses: tuple[str, ...] = ()
    not_listening: tuple[str, ...] = ()
    fence_checks: Mapping[str, FenceCheck] = field(default_factory=dict)
    watchdog: FenceCheck | None = None
    rejoin: Rejoin | None = None
    package_version: str = ""
    updates_available: bool = False
    backup: BackupState | None = None
    vitals: Vitals = field(default_factory=Vitals)
    upgrading: bool = False
    queried: bool = True

    @property
    def unreachable(self) -> bool:
        """Whether it was queried, and did not answer."""
        return self.queried and not self.reached

    @property
    def role(self) -> Role:
        """The role that the service itself reports."""
        return self.service.role

    @property
    def site(self) -> SiteView:
        """Its relation to the other site."""
        return self.vitals.site_view

    @property
    def is_primary(self) -> bool:
        """Whether it accepts writes."""
        return self.role is Role.PRIMARY

    @property
    def is_standby(self) -> bool:
        """Whether it runs as a standby."""
        return self.role is Role.STANDBY

    @property
    def replaying(self) -> bool:
        """Whether it is still replaying its local WAL."""
        return self.service.condition is Condition.REPLAYING

    @property
    def is_working_standby(self) -> bool:
        """Whether it is a standby that receives from another node and needs no repair.

        Either source is enough: the cluster manager learns of a new standby some seconds after the standby itself.
        """
        receives = self.member.streaming or self.replication.streaming
        return self.is_standby and receives and not self.replication.differing_bytes

    def can_continue(self, slot: Slot) -> bool:
        """Whether this standby has a usable copy of a slot of the primary."""
        copies = (one for one in self.replication.slots if one.name == slot.name)
        return bool(slot.failover) and any(one.synced and not (one.temporary or one.lost) for one in copies)

    @property
    def copy(self) -> Copy | None:
        """Its data for a comparison with other nodes; None if its WAL is unknown or unusable."""
        if self.data.wal is None or self.service.condition is Condition.REWIND_INTERRUPTED:
            return None
        return Copy(
            self.name,
            self.data.wal,
            self.data.system_identifier,
            self.member.has_all_commits,
            self.replication.last_synchronous_standby,
        )


@dataclass(frozen=True)
class ClusterState:
    """A cluster at one moment.

    :ivar stack: the stack's name, for display only.
    :ivar stack_findings: findings that only the adapter can make.
    :ivar uncollected: what the collector has left out.
    """

    stack: str
    capabilities: Capabilities
    advice: Advice
    config: ClusterConfig
    manager: ManagerState
    nodes: tuple[NodeState, ...]
    stack_findings: tuple[Finding, ...] = ()
    uncollected: frozenset[Evidence] = frozenset()

    @property
    def primaries(self) -> list[NodeState]:
        """The nodes that accept writes."""
        return [node for node in self.nodes if node.is_primary]

    @property
    def primary(self) -> NodeState | None:
        """The first node that accepts writes."""
        return next(iter(self.primaries), None)

    @property
    def follows(self) -> bool:
        """Whether it is a standby cluster: the cluster manager has the data of no node that has answered."""
        unmanaged = any(node.site.phase.unmanaged for node in self.nodes)
        managed = (node for node in self.nodes if node.reached and not node.site.phase.unmanaged)
        return unmanaged and not any(node.member.verified or node.site.phase is Phase.PROMOTED for node in managed)

    @property
    def damaged(self) -> set[str]:
        """The names of the nodes with known damage, including the one that the latest backup has found it on."""
        states = [one for node in self.primaries if node.backup for one in node.backup.repositories]
        read_from = {one.damaged_node for one in states if one.damage}
        return {node.name for node in self.nodes if node.vitals.damaged or node.name in read_from}

    @property
    def units(self) -> list[str]:
        """The systemd units that the cluster runs in place of PostgreSQL."""
        return sorted({node.service.unit for node in self.nodes if node.service.unit})

    @property
    def restart_pending(self) -> dict[str, list[str]]:
        """What takes effect at the next restart, for each node that needs one."""
        return {node.name: list(node.settings.restart_pending) for node in self.nodes if node.settings.restart_pending}

    def node(self, name: str) -> NodeState | None:
        """Return the node of that name."""
        return next((node for node in self.nodes if node.name == name), None)

    def others(self, name: str) -> list[NodeState]:
        """Return all nodes except the one of that name."""
        return [node for node in self.nodes if node.name != name]

    def replica(self, name: str) -> Replica:
        """Return a node as a primary sees it; without any state if none does."""
        seen = (primary.replication.replica(name) for primary in self.primaries)
        return next(filter(None, seen), Replica(name))

    def stack_findings_on(self, topic: Topic) -> list[Finding]:
        """Return the adapter's findings on one topic."""
        return [one for one in self.stack_findings if one.code.topic is topic]

    def add_command(self, name: str) -> str:
        """Return the command that makes a machine a member. In a fixed pair it can only replace a node."""
        return self.config.play("add_standby", name) if self.capabilities.streaming else self.config.play("deploy")
