# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports free space on the file systems that PostgreSQL writes to. It stops when any of them is full."""

from __future__ import annotations

import contextlib
import shlex
import shutil
from collections.abc import Iterable
from pathlib import Path
from typing import Any

RESERVE_BYTES, RESERVE_SHARE = 2**30, 0.05
"""The smaller of these stays free beside a copy of the data, for the WAL that arrives meanwhile."""


def spare_bytes(directory: Path) -> int:
    """Return the free space of a file system, without the reserve."""
    usage = shutil.disk_usage(directory)
    return spare_of(usage.total, usage.free)


def spare_of(total_bytes: int, free_bytes: int) -> int:
    """The same for a file system of another node."""
    return free_bytes - min(RESERVE_BYTES, int(total_bytes * RESERVE_SHARE))


def data_places(data_directory: Path) -> list[Path]:
    """Return the directories of the data, the WAL and each tablespace."""
    places = [data_directory, data_directory / "pg_wal"]
    with contextlib.suppress(OSError):
        places += sorted((data_directory / "pg_tblspc").iterdir())
    return places


def kept_data(data_directory: Path) -> list[Path]:
    """Return what clones, rewinds and restores have kept, the oldest first. Only the operator deletes it (S4)."""
    parent, name = data_directory.parent, data_directory.name
    kept = [path for kind in ("old", "diverged") for path in parent.glob(f"{name}.pgha-{kind}-*")]
    kept += [path for place in data_places(data_directory)[1:] for path in place.resolve().glob("pgha-old-*")]
    return sorted(kept, key=lambda path: (path.name.rpartition("pgha-")[2].partition("-")[2], path))


def room_advice(kept: Iterable[Path]) -> str:
    """Return how to make room for a copy."""
    if not (names := shlex.join(map(str, kept))):
        return "free some space, or enlarge the disk"
    return (
        f"enlarge the disk, or delete what you no longer need of the kept data, the oldest first: {names}. "
        "It may be the only copy of some rows, and du -sh shows its size"
    )


def mounts_of(directories: Iterable[Path]) -> dict[Path, Path]:
    """Return the first of these directories on each file system, by its mount point. Missing ones are skipped."""
    found: dict[int, tuple[Path, Path]] = {}
    for directory in directories:
        with contextlib.suppress(OSError):
            if (device := directory.stat().st_dev) not in found:
                mount = directory.resolve()
                while mount != mount.parent and mount.parent.stat().st_dev == device:
                    mount = mount.parent
                found[device] = mount, directory
    return dict(found.values())


def file_systems(data_directory: Path) -> list[dict[str, Any]]:
    """Return each file system that holds data, WAL or a tablespace, once. Missing directories are skipped."""
    found = []
    # An empty data directory has no pg_wal yet. PostgreSQL itself reports a tablespace whose disk is missing.
    for path in mounts_of(data_places(data_directory)).values():
        with contextlib.suppress(OSError):
            # Blocks reserved for root do not count as free.
            usage = shutil.disk_usage(path)
            found.append({"directory": str(path.resolve()), "bytes": usage.total, "free_bytes": usage.free})
    return found
