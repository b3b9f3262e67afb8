# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What became of the last backup job, for the status and the alerts.

A repository host has no observer, so it keeps the file in the repository, from where the nodes read it.
"""

from __future__ import annotations

import contextlib
import json
import time
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ..common.errors import PghaError, one_line
from ..runtime.records import write_json
from .config import BackupConfig
from .pgbackrest import LOCKED, PgBackRest, Progress, brief

LOCAL = "backup.json"
ALIVE_SECONDS, STALL_SECONDS = 30.0, 3600.0


def _name(config: BackupConfig) -> str:
    return f"pgha-{config.stanza}-job.json"


@contextlib.contextmanager
def recording(config: BackupConfig, progress: Progress) -> Iterator[Progress]:
    """Record a backup while it runs, and how it ends; yield its progress callback."""
    path = Path(config.repository_path, _name(config)) if config.repository_path else config.state_file(LOCAL)
    written = float("-inf")

    def write(**state: Any) -> None:
        # A repository that is full or gone has findings of its own.
        with contextlib.suppress(OSError):
            write_json(path, {"at": time.time(), **state})

    def advance(text: str) -> None:
        nonlocal written
        if time.monotonic() - written >= ALIVE_SECONDS:
            written = time.monotonic()
            write(running=True)
        progress(text)

    try:
        yield advance
    except (PghaError, OSError) as error:
        # A scheduled backup that finds a long one still running is no failure.
        if getattr(error, "code", 0) != LOCKED or "Resource temporarily unavailable" not in one_line(error):
            write(error=brief(error))
        raise
    write()


def of_repository_host(config: BackupConfig, tool: PgBackRest) -> dict[str, Any]:
    """Fetch the record; empty if there is none."""
    with contextlib.suppress(PghaError, ValueError):
        return dict(json.loads(tool.must("repo-get", "--raw", _name(config)))) if config.repository_host else {}
    return {}


def judge(job: Mapping[str, Any], finished: float, now: float) -> dict[str, Any]:
    """Return the fields of the state of the backups.

    :param finished: when the latest backup ended, rounded down. A failure before that no longer matters, but its
        expiry can fail within the same second.
    """
    if job.get("at", 0) < finished and not job.get("running"):
        return {}
    if job.get("running") and now - job["at"] > STALL_SECONDS:
        return {"job_error": "it was killed, or has not advanced for an hour"} if job["at"] > finished else {}
    return {"job_error": job.get("error", ""), "running": bool(job.get("running"))}
