# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The repository as a source of the WAL that a standby lacks (docs/adr/missing-wal.md)."""

from __future__ import annotations

import functools
from dataclasses import dataclass
from pathlib import Path

from ..postgres.model import Lsn
from ..postgres.rebuild.plan import Source
from ..postgres.wal.wal_files import segment_on
from .pgbackrest import Archive, PgBackRest


@dataclass(frozen=True)
class ArchivedWal:
    """Implements :class:`..postgres.wal_supply.WalArchive`."""

    tool: PgBackRest

    def end(self, source: Source, first: Lsn, segment_bytes: int) -> Lsn:
        """Return the start of the first segment of the primary's history, from a position on, that is not archived."""
        position, catalog = first.segment_start(segment_bytes), self.tool.catalog(source.version)
        if catalog.system_identifier != source.system_identifier:
            return position
        archive = Archive(self.tool, catalog)
        segments = archive.segments(position)

        @functools.cache
        def is_the_primarys(timeline: int) -> bool:
            # Two nodes that were promoted independently give the same number to different timelines.
            known = timeline == 1 or f"{timeline:08X}.history" in archive.names
            return known and source.history.shares_history(archive.history(timeline))

        while (name := segment_on(source.history, position, segment_bytes)) in segments:
            if not is_the_primarys(int(name[:8], 16)):
                break
            position = Lsn(position.value + segment_bytes)
        return position

    def fetch(self, name: str, path: Path) -> bool:
        """Copy a segment; return False if it is not archived."""
        return self.tool.fetch(name, path, "--no-archive-async")
