# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A shared disk as one node sees it."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from dataclasses import asdict, dataclass
from typing import Any

# Seconds between multi-mount protection (MMP) updates. The kernel waits at least five seconds before it assumes that no
# other node writes. The default interval of five would make that ten, and double the failover time after a power loss.
MMP_INTERVAL = 1


def label_of(cluster: str) -> str:
    """Return a file system label of at most 16 characters that is unique to the cluster."""
    return f"pgha-{hashlib.sha256(cluster.encode()).hexdigest()[:11]}"


@dataclass(frozen=True)
class FileSystem:
    """An ext4 file system, as read from the disk.

    :ivar protected: whether it has multi-mount protection, which prevents a second mount.
    :ivar holder: the node (``uname -n``) that has it mounted, or had when it lost power; empty after an unmount.
    """

    uuid: str
    label: str
    protected: bool
    holder: str = ""


@dataclass(frozen=True)
class DiskView:
    """What one node sees of the disk.

    :ivar node: the node's ``uname -n``.
    :ivar seen: the disk exists and was just read, bypassing the page cache.
    :ivar problem: why it could not be read.
    :ivar identity: its WWN or serial number; empty if it has none.
    :ivar mounted: its mount points on this node.
    """

    device: str
    node: str
    seen: bool
    problem: str = ""
    size: int = 0
    identity: str = ""
    filesystem: FileSystem | None = None
    mounted: tuple[str, ...] = ()

    def as_result(self) -> dict[str, Any]:
        """Return plain data for a module's result; ``shared`` distinguishes it from a DRBD result."""
        return {**asdict(self), "mounted": list(self.mounted), "shared": True}

    @classmethod
    def of(cls, data: Mapping[str, Any]) -> DiskView:
        """Read a module's result; missing data counts as not seen."""
        found = data.get("filesystem") or None
        return cls(
            device=str(data.get("device") or ""),
            node=str(data.get("node") or ""),
            seen=data.get("seen") is True,
            problem=str(data.get("problem") or ""),
            size=int(data.get("size") or 0),
            identity=str(data.get("identity") or ""),
            filesystem=None if found is None else FileSystem(**found),
            mounted=tuple(data.get("mounted") or ()),
        )
