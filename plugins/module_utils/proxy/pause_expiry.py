# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The service pgha-pgbouncer-expiry: resumes a PgBouncer whose pause has outlived whatever asked for it.

During a logical move it also runs ``move_watch``.
"""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Callable, Sequence
from contextlib import closing
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from ..model.versions import Since, numbers
from ..postgres.gateway import PoolerConsole
from ..postgres.local.link import SqlSession
from ..postgres.pooler import CONSOLE
from ..runtime.journal import configure_logging
from .move_watch import Watch

LOG = logging.getLogger("pgha-pgbouncer-expiry")
POLL_SECONDS = 5.0
PAUSE_SECONDS = 100.0
"""Less than the default of query_wait_timeout, after which a waiting client gets an error."""


def _paused(console: SqlSession) -> Callable[[], bool]:
    """An older version does not say so, but then its clients wait although it has no server connection."""
    if numbers(console.ask("SHOW VERSION")[0][0]) >= Since.PGBOUNCER_SHOWS_STATE:
        return lambda: dict(console.ask("SHOW STATE"))["paused"] == "yes"
    return lambda: not console.ask("SHOW SERVERS") and any("waiting" in row[3] for row in console.ask("SHOW CLIENTS"))


def watch(console: SqlSession, limit: float = PAUSE_SECONDS, interval: float = POLL_SECONDS) -> None:
    """Return after resuming it."""
    is_paused, running_at = _paused(console), time.monotonic()
    while time.monotonic() - running_at < limit:
        time.sleep(interval)
        if not is_paused():
            running_at = time.monotonic()
    console.ask("RESUME")
    LOG.warning("PgBouncer was paused for %g s, and has been resumed", limit)


def main(arguments: Sequence[str]) -> int:
    """Run until killed. The arguments are the port, the file with the console's login, and in a move the CA's file."""
    configure_logging()

    def login() -> dict[str, Any]:
        user, password = Path(arguments[1]).read_text(encoding="utf-8").split('"')[1:4:2]
        return {"host": "127.0.0.1", "port": arguments[0], "user": user, "password": password, "dbname": CONSOLE}

    for authority in arguments[2:]:
        threading.Thread(target=Watch(login, Path(authority)).run, args=[threading.Event()], daemon=True).start()
    while True:
        try:
            with closing(PoolerConsole(**login(), sslmode="require")) as console:
                watch(console)
        except PghaError as error:
            LOG.warning("%s %s", error, error.said)
            time.sleep(POLL_SECONDS)
