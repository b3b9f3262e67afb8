# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replication as one node reports it. On a disk that moves, the adapter describes the disks in these terms."""

from __future__ import annotations

from dataclasses import dataclass

SLOT_PREFIX = "pgha_"
"""The prefix of the standbys' replication slots."""
CLONE_NAME = "pgha_clone"
"""The application_name of a clone's WAL senders."""


def slot_name(node: str) -> str:
    """Return the replication slot of a standby."""
    return SLOT_PREFIX + node.lower().replace(".", "_").replace("-", "_")


@dataclass(frozen=True)
class Replica:
    """A standby as its primary sees it: a row of ``pg_stat_replication``, or the peer's disk.

    :ivar state: ``streaming``, ``catchup``, or another state for display.
    :ivar sync_state: ``sync``, ``quorum``, ``potential``, ``async``, or another state for display.
    """

    name: str
    state: str | None = None
    sync_state: str | None = None
    lag_bytes: int | None = None
    lag_seconds: float | None = None

    @property
    def streaming(self) -> bool:
        """Whether it has caught up and receives each change."""
        return self.state == "streaming"

    @property
    def catching_up(self) -> bool:
        """Whether it still receives older WAL."""
        return self.state == "catchup"

    @property
    def synchronous(self) -> bool:
        """Whether commits wait for it."""
        return self.sync_state in ("sync", "quorum")

    @property
    def asynchronous(self) -> bool:
        """Whether it replicates without commits waiting for it."""
        return self.sync_state in ("async", "potential")


@dataclass(frozen=True)
class Slot:
    """A replication slot.

    :ivar kind: ``physical`` or ``logical``.
    :ivar lost: the WAL that it needs has been removed.
    :ivar failover: its client has asked for it to be synchronised to the standbys; None before PostgreSQL 17.
    :ivar synced: it is a standby's copy of such a slot. It is usable once it is no longer ``temporary``.
    :ivar standby: the node that it is for, if the cluster manager names its slots itself.
    """

    name: str
    kind: str = "physical"
    temporary: bool = False
    lost: bool = False
    failover: bool | None = None
    synced: bool = False
    standby: str = ""

    @property
    def managed(self) -> bool:
        """Whether it belongs to a standby of this cluster, and not to the user."""
        return bool(self.standby) or self.name.startswith(SLOT_PREFIX)

    def is_for(self, node: str) -> bool:
        """Whether it retains WAL for that standby."""
        return self.standby == node or self.name == slot_name(node)


@dataclass(frozen=True)
class ReplicationState:
    """What a node sends and receives.

    :ivar streaming: it receives changes from another node.
    :ivar replay_lag_bytes: WAL that it has received and not yet replayed.
    :ivar synchronous: ``synchronous_standby_names`` is set, so commits wait for a standby.
    :ivar confirmations: for how many standbys, if that was read.
    :ivar last_synchronous_standby: the standby that had every commit when this node was last primary; empty if there
        was none, None if that is not known.
    :ivar differing_bytes: how much of its disk differs from the primary's, according to an online verification.
    :ivar owner_mismatch: the files that the primary writes belong to a different user on this node.
    """

    streaming: bool = False
    replay_lag_bytes: int = 0
    synchronous: bool = False
    replicas: tuple[Replica, ...] = ()
    slots: tuple[Slot, ...] = ()
    last_synchronous_standby: str | None = None
    differing_bytes: int = 0
    owner_mismatch: bool = False
    confirmations: int = 1

    def replica(self, name: str) -> Replica | None:
        """Return a standby that is connected to this node. The resource agent connects under a lower-case name."""
        return next((one for one in self.replicas if one.name.lower() == name.lower()), None)
