# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds a standby from the repository instead of the primary.

The old data is copied locally first, so that pgBackRest fetches only the files that differ, and the original can still
be moved aside (S4). The copy then replays the archive, and needs from the primary only the WAL after it.
"""

from __future__ import annotations

import os
from collections.abc import Mapping
from pathlib import Path
from typing import TextIO

from ..common.errors import PghaError
from ..common.runner import run
from ..postgres import pgdata
from ..postgres.rebuild.clone import links, seal
from ..postgres.rebuild.pgdata_swap import mark_standby
from .config import BackupConfig
from .pgbackrest import SETTLE_SECONDS, PgBackRest
from .restore_plan import plan
from .scratch import Scratch
from .staging import move_wal, staged, wal_directory_of
from .target import Target

COPY_SECONDS = 7 * 86400


def _seed(scratch: Scratch, data: Path) -> None:
    """Copy the relations of the old data. pgBackRest compares each with its checksum in the backup."""
    pairs = {scratch.place: [data / "PG_VERSION", data / "base"]}
    for target in links(data).values():
        pairs[scratch.private[target.resolve()]] = pgdata.version_directories(target, pgdata.data_version(data))
    for place, sources in pairs.items():
        place.mkdir(mode=0o700, exist_ok=True)
        if sources:
            # What cannot be read from the old data comes from the repository.
            run(["cp", "--archive", "--reflink=auto", *map(str, sources), str(place)], timeout=COPY_SECONDS)


def from_repository(config: BackupConfig, origin: Mapping[str, str], log: TextIO) -> str:
    """Create ``<data>.pgha-checked``, and return the label of the backup.

    :param origin: as for a clone.
    """
    tool, data = PgBackRest(config.stanza, settle_seconds=SETTLE_SECONDS), config.data
    planned = plan(config, tool, Target())
    backup = planned.backups[0]
    if planned.system_identifier != origin["system_identifier"]:
        raise PghaError("The backups in the repository are not of the primary's database.")
    if backup.damaged:
        raise PghaError(f"{backup.label} has pages with bad checksums.", next_step="use pgha_rebuild=clone")

    def progress(text: str) -> None:
        log.truncate(0)
        log.write(f"{text}\n")
        log.flush()

    beyond = planned.reach.last > backup.stop
    target = {"recovery_target_lsn": str(planned.reach.last)} if beyond else {"recovery_target": "immediate"}
    with staged(config, tool, backup, progress) as scratch:
        if delta := pgdata.has_data(data):
            _seed(scratch, data)
        scratch.restore(backup, planned.timeline, delta=delta)
        move_wal(scratch)
        with scratch.recovered(planned.timeline, {**target, "recovery_target_action": "shutdown"}):
            mark_standby(scratch.place)
        (scratch.place / "recovery.signal").unlink(missing_ok=True)
    # pgBackRest does not sync the files that it has kept.
    os.sync()
    seal(data, origin, wal_directory_of(config))
    log.writelines(f"pgBackRest warning: {warning}\n" for warning in tool.warnings)
    log.flush()
    return backup.label
