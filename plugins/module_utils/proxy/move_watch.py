# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes a PgBouncer forget whether a database is read-only, when a logical move closes or opens it.

A pool tells each client what its first server connection was told, and since 1.26 also sets that on later ones. The
promotion cannot reach the PgBouncer of the other cluster, so each one's own host watches the database.
"""

from __future__ import annotations

import logging
import threading
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ..common.errors import PghaError, one_line
from ..common.text.sql import quoted
from ..model.move import ROLE
from ..postgres.gateway import PoolerConsole, Session
from ..postgres.pooler import CONSOLE

LOG = logging.getLogger("pgha-pgbouncer-expiry")
POLL_SECONDS, RETRY_SECONDS = 0.2, 1.0
STATES = f"""
SELECT datname, EXISTS (SELECT FROM pg_db_role_setting WHERE setdatabase = d.oid AND setrole = 0
    AND 'default_transaction_read_only=on' = ANY (setconfig)), shobj_description(to_regrole('{ROLE}'), 'pg_authid')
FROM pg_database AS d"""
"""The record also changes with a promotion that has failed between two polls."""


def _pools(console: Session) -> list[Any]:
    """Each row begins with the name, the host and the port."""
    return [pool for pool in console.ask("SHOW DATABASES") if pool[0] != CONSOLE]


@dataclass
class Watch:
    """The PgBouncer of this host.

    :ivar login: returns that of its console, which is also a role on the primary.
    :ivar authority: the file that verifies the primary.
    :ivar known: for each database, whether it is closed, and the move's record.
    """

    login: Callable[[], Mapping[str, Any]]
    authority: Path
    known: dict[str, tuple[bool, str | None]] = field(default_factory=dict)

    def _primary(self, pools: list[Any]) -> Session:
        """Any database will do that admits this host."""
        place = {"host": pools[0][1], "port": pools[0][2], "sslmode": "verify-ca", "sslrootcert": str(self.authority)}
        *others, last = ("postgres", *(pool[0] for pool in pools))
        for database in others:
            with suppress(PghaError):
                return Session(**{**self.login(), **place, "dbname": database})
        return Session(**{**self.login(), **place, "dbname": last})

    def _renew(self, console: Session, database: str, state: tuple[bool, str | None]) -> None:
        name, before = quoted(database), self.known.get(database)
        console.run(f"RECONNECT {name}")
        if before and before[0] != state[0]:
            # In transaction mode a client outlives its server connection, and would keep its side and its setting.
            console.run(f"KILL {name}")
            LOG.info(
                "%s has become %s, so its clients were disconnected", name, "read-only" if state[0] else "writable"
            )
        # KILL has paused it, now or before this process was restarted. Otherwise this is an error.
        with suppress(PghaError):
            console.run(f"RESUME {name}")
        self.known[database] = state

    def _watch(self, ended: threading.Event) -> None:
        with PoolerConsole(**self.login(), sslmode="require") as console:
            if not (pools := _pools(console)):
                return
            with self._primary(pools) as primary:
                while not ended.wait(POLL_SECONDS):
                    pooled = [pool[0] for pool in _pools(console)]
                    for database, closed, record in primary.ask(STATES):
                        if database in pooled and self.known.get(database) != (closed, record):
                            self._renew(console, database, (closed, record))

    def run(self, ended: threading.Event) -> None:
        """Renew the pools of each database whose state changes, until the event is set."""
        said = ""
        while not ended.is_set():
            try:
                self._watch(ended)
            except PghaError as error:
                if one_line(error) != said:
                    LOG.warning("%s", said := one_line(error))
            ended.wait(RETRY_SECONDS)
