# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds in the repository what a restore to a target needs."""

from __future__ import annotations

import time
from dataclasses import dataclass
from pathlib import Path

from ..common.errors import PghaError
from ..postgres import pgdata
from ..postgres.model import History
from .catalog import BackupSet, Reach
from .config import BackupConfig
from .pgbackrest import Archive, PgBackRest
from .target import LATEST, UNTOUCHED, Target, candidates, refuse_unreachable

PAGE_HEADER_BYTES = 40


@dataclass(frozen=True)
class RestorePlan:
    """What to restore.

    :ivar backups: those to try, in order.
    :ivar reach: of the first of them.
    """

    target: Target
    backups: list[BackupSet]
    timeline: int
    reach: Reach
    system_identifier: str

    def refuse_early_end(self, recovered: Path) -> None:
        """Refuse a recovery without a target that stopped before the last archived segment, as it does at bad WAL."""
        end = new_history(recovered).switches[-1].lsn
        if self.target.kind == LATEST and end.value <= self.reach.last.value + PAGE_HEADER_BYTES:
            raise PghaError(
                f"Recovery ended at LSN {end}, but the archive continues after {self.reach.last}: the WAL there is "
                f"damaged. {UNTOUCHED}"
            )


def new_history(recovered: Path) -> History:
    """Return the history of the timeline that a recovery has begun."""
    newest = max(int(one.stem, 16) for one in (recovered / "pg_wal").glob("????????.history"))
    return pgdata.history(recovered, newest) or History(newest)


def plan(config: BackupConfig, tool: PgBackRest, target: Target) -> RestorePlan:
    """Choose the backup, and check that its WAL is there.

    :raises PghaError: the target cannot be reached.
    """
    catalog = tool.catalog(pgdata.major_version(config.instance.binaries))
    archive = Archive(tool, catalog) if catalog.backups else None
    history = archive.history(target.timeline) if archive else History(1)
    backups = candidates(target, catalog.backups, history, time.time())
    reach = archive.reach(backups[0], history.timeline) if archive else Reach(backups[0].start)
    refuse_unreachable(target, backups[0], reach)
    return RestorePlan(target, backups, history.timeline, reach, catalog.system_identifier)
