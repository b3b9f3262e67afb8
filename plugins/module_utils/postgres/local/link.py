# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The connections that our services keep open to PostgreSQL."""

from __future__ import annotations

import contextlib
from collections.abc import Callable
from typing import Any, Protocol

from ...common.errors import PghaError
from ..gateway import Session

QUERY_SECONDS = 2.0
"""The timeout of a query that should return immediately."""
LOCKED = "55P03"
"""The SQLSTATE of a lock timeout."""


class SqlSession(Protocol):
    """An open session."""

    def ask(self, statement: str, values: tuple[Any, ...] = (), *, seconds: float = 5) -> list[Any]: ...

    def has_pending_input(self) -> bool: ...
    def close(self) -> None: ...


Connect = Callable[..., SqlSession]
"""Opens a session, given the database name and server options."""


def open_session(parameters: dict[str, Any]) -> SqlSession:
    """Open a local session, even if there is no free connection slot.

    Clients can use up every slot, especially while their commits wait for a lost standby, and the cluster manager must
    still connect to release them. Replication connections have their own slots (max_wal_senders) and also accept SQL.
    """
    try:
        return Session(**parameters)
    except PghaError as refused:
        # The server refused the connection. The driver hides the SQLSTATE, but any other cause just fails again.
        if not is_timeout(refused):
            with contextlib.suppress(PghaError):
                return _ordinary_or(Session(**parameters, replication="database"), parameters)
        raise


def _ordinary_or(fallback: SqlSession, parameters: dict[str, Any]) -> SqlSession:
    """Return an ordinary session if PostgreSQL accepts one after all, and else the replication connection.

    PostgreSQL may have finished starting between the two attempts. The monitor keeps its session, so it would hold a
    WAL sender and appear in pg_stat_replication until the next restart.
    """
    try:
        ordinary = Session(**parameters)
    except PghaError:
        return fallback
    fallback.close()
    return ordinary


def code_of(error: PghaError) -> str:
    """Return the error's SQLSTATE; an empty string if the server sent none."""
    cause: Any = error.__cause__
    return str(getattr(cause, "pgcode", None) or "")


def is_timeout(error: PghaError) -> bool:
    """Return whether the server has not answered at all. Any other error has a cause from the driver."""
    return error.__cause__ is None


def leaves_session_open(error: PghaError) -> bool:
    """Return whether a lock or a lack of resources has failed a statement. Either may keep a new session out."""
    return code_of(error) == LOCKED or code_of(error).startswith("53")


class Link:
    """A connection that is opened when it is needed, and again after an error.

    :ivar silent: the last query has timed out. An error is an answer.
    """

    def __init__(self, connect: Connect, seconds: float = QUERY_SECONDS) -> None:
        self._connect, self._seconds = connect, seconds
        self.session: SqlSession | None = None
        self.silent = False

    def has_pending_input(self) -> bool:
        """Return whether the server has closed the connection."""
        return self.session is not None and self.session.has_pending_input()

    def ask(self, statement: str, values: tuple[Any, ...] = (), *, seconds: float = 0) -> list[Any]:
        """Run a statement and return its rows."""
        if self.has_pending_input():
            self.close()
        try:
            self.session = self.session or self._connect()
            rows = self.session.ask(statement, values, seconds=seconds or self._seconds)
        except PghaError as failed:
            if not leaves_session_open(failed):
                self.close()
            self.silent = is_timeout(failed)
            raise
        self.silent = False
        return rows

    def close(self) -> None:
        """Close the connection."""
        if self.session is not None:
            self.session.close()
        self.session, self.silent = None, False
