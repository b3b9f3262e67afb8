# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds and fetches the WAL that a node lacks, from the primary or from an archive (docs/adr/missing-wal.md)."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Protocol

from ...common.errors import PghaError
from ...common.files import sync
from .. import gateway
from ..disk_space import spare_bytes
from ..model import Lsn, Position
from ..rebuild.plan import Source
from .wal_files import is_written, position_in, segment_on

DRAFT = "pgha-fetched"
"""The directory in pg_wal that holds a segment until it is complete. PostgreSQL ignores it."""
Fetch = Callable[[str, Path], bool]
"""Copies the named segment to a path; returns False if its source does not have it."""


class WalArchive(Protocol):
    """Archived WAL. Each method raises PghaError if the archive cannot be read."""

    def end(self, source: Source, first: Lsn, segment_bytes: int) -> Lsn:
        """Return the start of the first segment of the primary's history, from a position on, that is not archived."""

    def fetch(self, name: str, path: Path) -> bool:
        """Copy a segment; return False if it is not archived."""


@dataclass(frozen=True)
class Coverage:
    """Whether a node can get all WAL from a position on.

    :ivar gone: why it cannot; empty if it can.
    :ivar archived_to: the WAL before this must come from the archive; None if the primary has all of it.
    """

    gone: str = ""
    archived_to: Lsn | None = None


def removed(login: Mapping[str, Any], source: Source, place: Lsn, segment_bytes: int) -> str:
    """Return the primary's error if it has removed the segment at a position, or ""."""
    segment = position_in(segment_on(source.history, place, segment_bytes), segment_bytes)
    return gateway.missing_wal(dict(login), segment, segment_bytes, source.position)


def coverage(
    login: Mapping[str, Any], source: Source, first: Position, segment_bytes: int, archive: WalArchive | None
) -> Coverage:
    """Check that the primary has the WAL from a position on, or that the archive reaches its WAL without a gap."""
    gone = gateway.missing_wal(dict(login), first, segment_bytes, source.position)
    if not gone or archive is None:
        return Coverage(gone)
    reached = first.lsn.segment_start(segment_bytes)
    # The primary may archive and remove further segments between the two questions.
    while True:
        try:
            end = archive.end(source, reached, segment_bytes)
        except PghaError as failed:
            return Coverage(f"{gone}; the backup repository cannot be read: {failed.said or failed.message}")
        if end == reached:
            return Coverage(f"{gone}; the backup repository lacks {segment_on(source.history, end, segment_bytes)}")
        if not removed(login, source, end, segment_bytes):
            return Coverage(archived_to=end)
        reached = end


def install(name: str, wal: Path, segment_bytes: int, fetch: Fetch) -> bool:
    """Put a complete segment into pg_wal atomically; return False if it is not available.

    :raises PghaError: the copy is damaged, or would use the reserve of the disk.
    """
    if spare_bytes(wal) < segment_bytes:
        raise PghaError(f"Not enough disk space in {wal} for the WAL segment {name}.", next_step="free some space")
    draft = wal / DRAFT / name
    draft.parent.mkdir(mode=0o700, exist_ok=True)
    try:
        if not fetch(name, draft):
            return False
        if draft.stat().st_size != segment_bytes or not is_written(draft, segment_bytes):
            raise PghaError(f"The fetched copy of the WAL segment {name} is damaged.")
        draft.chmod(0o600)
        sync(draft)
        draft.replace(wal / name)
        sync(wal)
    finally:
        for leftover in draft.parent.iterdir():
            leftover.unlink()
        draft.parent.rmdir()
    return True
