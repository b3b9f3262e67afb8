# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells a lock that keeps new sessions out from a PostgreSQL that hangs (S11).

A login reads several catalogs before any timeout of the session applies, so it waits for as long as VACUUM FULL does.
"""

from __future__ import annotations

import re
from typing import Any

from ...common.errors import PghaError
from .link import LOCKED, QUERY_SECONDS, Connect, SqlSession, code_of, is_timeout
from .ping import forks
from .processes import Processes

CATALOG_LOCKS = "SELECT 1 FROM pg_lock_status() WHERE mode = 'AccessExclusiveLock' AND relation < 16384"
_LOGIN = re.compile(r"[\])] (?:initializing|authentication|startup)( waiting)?[ \0]*$")
"""The title of a backend during its login. PostgreSQL adds the last word only for a lock that a session holds."""


class LoginLockedError(PghaError):
    """A login waits for a lock. Like a refusal, that is an answer."""


def logins_wait(processes: Processes, socket: str) -> bool:
    """Return whether a lock explains a login without an answer. This needs no session.

    With ``update_process_title`` off no login shows, and only a postmaster that forks no backend is known to hang.
    """
    logins = [found for pid in processes.all() if (found := _LOGIN.search(processes.title(pid)))]
    return (not logins or any(login[1] for login in logins)) and forks(socket, QUERY_SECONDS)


def noticing_locks(connect: Connect, processes: Processes, socket: str) -> Connect:
    """Return a function that connects likewise, but raises :class:`LoginLockedError` for such a timeout."""

    def noticing(*database: str, **options: Any) -> SqlSession:
        try:
            return connect(*database, **options)
        except PghaError as error:
            if is_timeout(error) and logins_wait(processes, socket):
                raise LoginLockedError("New sessions of PostgreSQL wait for a lock, as on a catalog.") from error
            raise

    return noticing


def catalog_is_locked(session: SqlSession) -> bool:
    """Return whether a catalog is locked. A standby holds the locks of its primary."""
    try:
        return bool(session.ask(CATALOG_LOCKS, seconds=QUERY_SECONDS))
    except PghaError as error:
        return code_of(error) == LOCKED
