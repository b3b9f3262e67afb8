# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the agent reaches the local PostgreSQL: its SQL sessions, and the privileged helper for everything else.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
from collections.abc import Callable
from pathlib import Path
from typing import Any, Protocol

from ...common.errors import PghaError
from ...postgres.gateway import Session
from ...postgres.switchover import SqlSession

ROLE = "pgha_agent"
DATABASE = "pgha"
QUERY_SECONDS = 2.0
"""The timeout in seconds of a query that should return immediately."""
HELPER = ["sudo", "-n", "/usr/lib/pgha/pgha-agent-hand"]
"""The command line of :mod:`..actions.privileged_helper`."""
HELPER_SECONDS = 20.0


class Instance(Protocol):
    """The part of the configuration that locates the local PostgreSQL."""

    @property
    def port(self) -> int: ...
    @property
    def data_directory(self) -> str: ...
    @property
    def socket_directory(self) -> str: ...
    @property
    def unit(self) -> str: ...


Connect = Callable[..., SqlSession]
"""Opens a session, given the database name and server options."""


def socket_of(instance: Instance) -> str:
    """Return the path of PostgreSQL's Unix socket."""
    return f"{instance.socket_directory}/.s.PGSQL.{instance.port}"


def pid_file_of(instance: Instance) -> Path:
    """Return the world-readable PID file. The agent's user cannot read the one in the data directory."""
    name = instance.unit.removesuffix(".service").partition("@")[2]
    return Path(instance.socket_directory) / f"{name}.pid"


def open_session(parameters: dict[str, Any]) -> SqlSession:
    """Open a local session, even if there is no free connection slot.

    Clients can use up every slot, especially while their commits wait for a lost standby, and the cluster manager must
    still connect to release them. Replication connections have their own slots (max_wal_senders) and also accept SQL.
    """
    try:
        return Session(**parameters)
    except PghaError as refused:
        # The server refused the connection. The driver hides the SQLSTATE, but any other cause just fails again.
        if refused.__cause__ is not None:
            with contextlib.suppress(PghaError):
                return _ordinary_or(Session(**parameters, replication="database"), parameters)
        raise


def connector(instance: Instance) -> Connect:
    """Return a function that opens a session of the agent's role."""

    def connect(database: str = "postgres", options: str = "") -> SqlSession:
        login = {"host": instance.socket_directory, "port": instance.port, "user": ROLE, "dbname": database}
        return open_session({**login, "options": options, "application_name": "pgha-agent", "patience": QUERY_SECONDS})

    return connect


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
