# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records the state of the repository on a node, and reads it for the status, the metrics and the alerts.

Readers never contact the repository, which may hang.
"""

from __future__ import annotations

import contextlib
import shutil
import time
from dataclasses import replace
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from ..common.files import file_lock, write_atomically
from ..model.backups import SECOND, BackupState
from ..postgres import pgdata
from ..postgres.config import inherited
from ..postgres.local.processes import Processes
from ..runtime.records import stored, write_json
from . import job_state, relation_names
from .archive_repair import fill, repair
from .config import BackupConfig, load, stanzas_of
from .pgbackrest import Archive, PgBackRest, brief
from .scratch import remove_leftover
from .target import Target

REPOSITORY, VERIFIED = "repository.json", "verified.json"
QUEUE_LIMIT = "queue-limit"
QUEUE_STEP, FIRST_QUEUE_BYTES = 64 * 2**20, 4 * 2**30
"""The second applies until the first check, as in the archive command."""
RESTORE_JOURNAL = "restore.json"
RECOVERED = "recovered"
"""The phase of a restore that has not touched the live cluster yet."""


def is_primary(data: Path) -> bool:
    """Return whether PostgreSQL runs in a directory and accepts writes."""
    running = pgdata.postmaster_pid(data) is not None and Processes(data).status() == "ready"
    return running and not (data / "standby.signal").exists()


def _query(config: BackupConfig, tool: PgBackRest, other: PgBackRest | None) -> dict[str, Any]:
    catalog = tool.catalog(pgdata.major_version(config.instance.binaries))
    if not catalog.archive_id:
        raise PghaError(f"It has no stanza {config.stanza} for this version; is its file system mounted?")
    if not catalog.backups:
        return {}
    latest = catalog.backups[-1]
    found = {"label": latest.label, "finished": latest.finished, "oldest": catalog.backups[0].finished}
    if job := job_state.of_repository_host(config, tool):
        found["job"] = job
    if latest.damaged:
        node, files = tool.damage(latest)
        found |= {"damaged_node": node, "damage": files[:5] or ["unknown files"]}
    if not is_primary(config.data):
        return found
    repaired = repair(config, tool, catalog)
    if (gap := Archive(tool, catalog).reach(latest).gap) and other:
        # If the other repository fails too, that is its own finding.
        with contextlib.suppress(PghaError):
            repaired.extend(fill(config, tool, catalog, other))
        gap = Archive(tool, catalog).reach(latest).gap
    return found | {"repaired": repaired, "gap": gap}


def limit_queue(config: BackupConfig) -> None:
    """Tell the archive command how much WAL may wait, unless that is configured: half of what the disk could hold."""
    wal, path = config.data / "pg_wal", config.state_file(QUEUE_LIMIT)
    if not config.queue_bytes and wal.is_dir():
        room = shutil.disk_usage(wal).free + _lag(config.data, 0)["lag_bytes"]
        if (limit := max(room // 2 // QUEUE_STEP, 1) * QUEUE_STEP) != _queue_bytes(config):
            with contextlib.suppress(OSError):
                write_atomically(path, f"{limit}\n", 0o644)


def _queue_bytes(config: BackupConfig) -> int:
    with contextlib.suppress(OSError, ValueError):
        return config.queue_bytes or int(config.state_file(QUEUE_LIMIT).read_text(encoding="utf-8"))
    return FIRST_QUEUE_BYTES


def check(config: BackupConfig, tool: PgBackRest, other: PgBackRest | None = None) -> list[str]:
    """Query the repository, on a primary fill gaps in the archive, and record the result.

    :param other: the cluster's other repository.
    """
    path = config.state_file(REPOSITORY)
    limit_queue(config)
    if is_primary(config.data):
        # A full disk or a broken configuration file is another finding.
        with contextlib.suppress(OSError):
            inherited.save(config.instance.config, config.data)
    with file_lock(config.state_file("check.lock")):
        try:
            found: dict[str, Any] = _query(config, tool, other) | {"error": ""}
        except PghaError as error:
            found = stored(path) | {"error": brief(error), "repaired": []}
        repaired = found.pop("repaired", [])
        if found != stored(path):
            write_json(path, found)
        relation_names.record(config, since=found.get("finished", 0))
    remove_leftover(config)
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

    job = repository.get("job") or stored(config.state_file(job_state.LOCAL))
    second = config.stanza.endswith(SECOND)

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
        queue_bytes=_queue_bytes(config),
        damage=repository.get("damage", []),
        damaged_node=repository.get("damaged_node", ""),
        **job_state.judge(job, repository.get("finished", 0), moment),
        max_age=config.max_age,
        max_verified_age=config.max_verified_age,
        restoring=journal["shown"] if journal.get("phase", RECOVERED) != RECOVERED else "",
        restore_options=Target(**journal["target"]).playbook_options() if "target" in journal else "",
        **(_lag(config.data, moment) if is_primary(config.data) and not second else {}),
    )


def state_of(cluster: str) -> BackupState | None:
    """Return the state of both repositories on this node; None if the cluster has no backups."""
    states = [read(load(stanza)) for stanza in stanzas_of(cluster)]
    return replace(states[0], second=next(iter(states[1:]), None)) if states else None


def source_stanza(cluster: str) -> str:
    """Return the stanza to restore from."""
    state = state_of(cluster)
    return next(iter(state.readable(cluster) if state else ()), cluster)
