# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows a standby that replays a backlog of WAL, for as long as it advances."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ...common.errors import PghaError
from .. import gateway, pgdata
from ..local.processes import Processes
from ..local.switchover import MAX_FLUSH_LAG_BYTES

POLL_SECONDS = 0.5
STATE = f"""
SELECT pg_last_wal_replay_lsn()::text AS replayed, pg_last_wal_receive_lsn()::text AS received,
       NOT pg_is_in_recovery() OR EXISTS (SELECT FROM pg_stat_wal_receiver
           WHERE status = 'streaming' AND latest_end_lsn - flushed_lsn <= {MAX_FLUSH_LAG_BYTES}) AS near
"""


@dataclass(frozen=True)
class Progress:
    """One poll.

    :ivar marks: values that change as it advances; empty if it is stopped or does not answer.
    :ivar near: it has received nearly all of the primary's WAL. The lag behind a busy primary is never zero.
    """

    marks: frozenset[str] = frozenset()
    near: bool = False


def _startup_marks(data: Path) -> set[str]:
    """Return the title of the startup process and its open files, which also change while it syncs the data."""
    marks = set()
    for process in (Path(f"/proc/{pid}") for pid in Processes(data).all()):
        with contextlib.suppress(OSError):
            if ": startup" in (title := (process / "cmdline").read_text(encoding="utf-8", errors="replace")):
                marks.add(title)
                files = (str(link.readlink()) for link in (process / "fd").iterdir())
                marks.update(file for file in files if file.startswith("/"))
    return marks


def poll(data: Path, binaries: Path, login: Mapping[str, Any]) -> Progress:
    """Look at the standby, which accepts no connections until it is consistent."""
    if pgdata.replays(data):
        control = pgdata.control(data, binaries)
        return Progress(frozenset({f"redo {control and control.redo_lsn}", *_startup_marks(data)}))
    try:
        row = gateway.query(dict(login), [STATE], gateway.QUERY_SECONDS)[0][0]
    except PghaError:
        return Progress()
    return Progress(frozenset(f"{key} {row[key]}" for key in ("replayed", "received")), row["near"])


def follow(
    look: Callable[[], Progress],
    patience: float,
    *,
    clock: Callable[[], float] = time.monotonic,
    pause: Callable[[float], None] = time.sleep,
) -> bool:
    """Wait until the standby is near the primary; return False once it has not advanced for ``patience`` seconds."""
    seen, advanced_at, was_near = set[str](), clock(), False
    while clock() - advanced_at <= patience:
        now = look()
        # Twice, because a keepalive message reports the end of the WAL sent so far, not of the primary's.
        if now.near and was_near:
            return True
        # Only a new value counts: a standby that is restarted again and again repeats the old ones.
        if not now.marks <= seen:
            seen, advanced_at = seen | now.marks, clock()
        was_near = now.near
        pause(POLL_SECONDS)
    return False
