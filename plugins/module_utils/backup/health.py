# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records the state of the repository on a node, and reads it for the status, the metrics and the alerts.

Readers never contact the repository, which may hang. This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import fcntl
import json
import time
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from ..model.backups import BackupState
from ..postgres import pgdata
from ..postgres.clone import write_json
from .archive_repair import repair
from .config import BackupConfig
from .pgbackrest import Archive, PgBackRest, brief

REPOSITORY, VERIFIED = "repository.json", "verified.json"
RESTORE_JOURNAL = "restore.json"
RECOVERED = "recovered"
"""The phase of a restore that has not touched the live cluster yet."""


def stored(path: Path) -> dict[str, Any]:
    """Return the content of a state file; empty if there is none."""
    try:
        return dict(json.loads(path.read_text(encoding="utf-8")))
    except (FileNotFoundError, NotADirectoryError, ValueError):
        return {}


def is_primary(data: Path) -> bool:
    """Return whether PostgreSQL runs in a directory and accepts writes."""
    running = pgdata.postmaster_pid(data) is not None and pgdata.postmaster_status(data) == "ready"
    return running and not (data / "standby.signal").exists()


def _query(config: BackupConfig, tool: PgBackRest) -> dict[str, Any]:
    catalog = tool.catalog(pgdata.major_version(config.binaries))
    if not catalog.archive_id:
        raise PghaError(f"It has no stanza {config.stanza} for this version; is its file system mounted?")
    if not catalog.backups:
        return {}
    latest = catalog.backups[-1]
    found = {"label": latest.label, "finished": latest.finished, "oldest": catalog.backups[0].finished}
    if not is_primary(config.data):
        return found
    return found | {"repaired": repair(tool, catalog, config.data), "gap": Archive(tool, catalog).reach(latest).gap}


def check(config: BackupConfig, tool: PgBackRest) -> list[str]:
    """Query the repository, on a primary fill gaps in the archive, and record the result."""
    path = config.state_file(REPOSITORY)
    with config.state_file("check.lock").open("a", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        try:
            found = _query(config, tool) | {"error": ""}
        except PghaError as error:
            found = stored(path) | {"error": brief(error), "repaired": []}
        repaired = found.pop("repaired", [])
        if found != stored(path):
            write_json(path, found)
    return [f"Archived {name}, which the archive lacked." for name in repaired]


def _lag(data: Path, now: float) -> dict[str, Any]:
    """A file may be archived, and the disk of a drbd cluster unmounted, while this runs."""
    waiting = []
    for ready in (data / "pg_wal" / "archive_status").glob("*.ready"):
        with contextlib.suppress(OSError):
            waiting.append((ready.stat().st_mtime, (data / "pg_wal" / ready.stem).stat().st_size))
    oldest = min((moment for moment, _size in waiting), default=now)
    return {"lag_bytes": sum(size for _moment, size in waiting), "lag_seconds": round(max(now - oldest, 0))}


def read(config: BackupConfig, now: float | None = None) -> BackupState:
    """Return the recorded state, and the current archive lag."""
    moment = time.time() if now is None else now
    repository, verified = stored(config.state_file(REPOSITORY)), stored(config.state_file(VERIFIED))
    journal = stored(pgdata.beside(config.data, RESTORE_JOURNAL))

    def age(then: float | None) -> float | None:
        return None if then is None else round(max(moment - then, 0))

    return BackupState(
        checked=bool(repository),
        error=repository.get("error", ""),
        label=repository.get("label", ""),
        backup_age=age(repository.get("finished")),
        oldest_age=age(repository.get("oldest")),
        gap=repository.get("gap", ""),
        verified_age=age(verified.get("succeeded")),
        verify_age=age(verified.get("attempted")),
        verify_error=verified.get("error", ""),
        queue_bytes=config.queue_bytes,
        max_age=config.max_age,
        max_verified_age=config.max_verified_age,
        restoring=journal["shown"] if journal.get("phase", RECOVERED) != RECOVERED else "",
        **(_lag(config.data, moment) if is_primary(config.data) else {}),
    )
