# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The protected service on one node: PostgreSQL, or a systemd unit."""

from __future__ import annotations

import enum
from dataclasses import dataclass

from .replication import Slot
from .wal import Position, Wal


class Role(enum.StrEnum):
    """What the service is doing on a node. The values appear in the status JSON."""

    PRIMARY = "primary"
    STANDBY = "standby"
    STOPPED = "stopped"
    NOT_ANSWERING = "not answering"
    NO_DATA = "none"
    UNMANAGED = "outside the cluster"
    """A systemd unit that was started without its disk, and not by the cluster manager."""
    DISK_DOWN = "disk down"
    """The node's replicated disk is not up, so its contents are unknown."""
    DISK_NOT_SEEN = "disk not seen"
    """The node has no access to the shared disk."""
    UNKNOWN = "unknown"
    """The node is unreachable."""


class Condition(enum.Enum):
    """A state of PostgreSQL that the role alone does not show."""

    NORMAL = enum.auto()
    REPLAYING = enum.auto()
    STARTING_OR_STOPPING = enum.auto()
    REWIND_INTERRUPTED = enum.auto()
    CONNECTIONS_EXHAUSTED = enum.auto()


@dataclass(frozen=True)
class FileSystemUsage:
    """The size and free space of a file system that PostgreSQL uses."""

    directory: str
    total_bytes: int
    free_bytes: int


@dataclass(frozen=True)
class StoredObjects:
    """The objects in a data directory that need room in PostgreSQL's limits at startup."""

    slots: tuple[Slot, ...]
    origins: int
    prepared_transactions: int


@dataclass(frozen=True)
class DirectoryLayout:
    """The surroundings of the data directory.

    :ivar parent_shared: other users have files in the parent directory, and PostgreSQL does not own it.
    :ivar siblings: what a file system mounted on the parent directory would hide.
    """

    path: str = ""
    parent_shared: bool = False
    mount_point: bool = False
    siblings: tuple[str, ...] = ()


@dataclass(frozen=True)
class DataDirectory:
    """PostgreSQL's data on one node.

    :ivar system_identifier: empty if there is no data, or it cannot be read.
    :ivar version: the major version that wrote it.
    :ivar lsn: the end of its WAL, as text. The WAL may go further if ``wal`` is None.
    :ivar age_seconds: the age of the last commit or checkpoint that it is known to have, by the node's own clock.
    :ivar running_as: the role according to ``pg_control``, if that shows a running server.
    :ivar was_standby: ``pg_control`` shows a running or stopped standby.
    """

    system_identifier: str = ""
    version: int | None = None
    timeline: int | None = None
    lsn: str | None = None
    position: Position | None = None
    wal: Wal | None = None
    age_seconds: float | None = None
    running_as: Role | None = None
    was_standby: bool = False
    stored: StoredObjects | None = None
    layout: DirectoryLayout = DirectoryLayout()
    file_systems: tuple[FileSystemUsage, ...] = ()


@dataclass(frozen=True)
class ServiceState:
    """The service's process.

    :ivar unit: the systemd unit that the cluster runs; empty for PostgreSQL.
    :ivar problem: why part of the state could not be read.
    :ivar port_taken_by: the data directory of another PostgreSQL instance that uses the port.
    :ivar archive_backlog: WAL files that wait for a failing archive.
    :ivar unarchived: WAL files that a standby did not archive while it was primary.
    :ivar binaries_replaced: its packages were updated after it started.
    """

    role: Role = Role.UNKNOWN
    condition: Condition = Condition.NORMAL
    running: bool = False
    unit: str = ""
    problem: str = ""
    port_taken_by: str = ""
    longest_transaction_seconds: float = 0.0
    base_backups: int = 0
    archive_backlog: int = 0
    unarchived: int = 0
    binaries_replaced: bool = False
