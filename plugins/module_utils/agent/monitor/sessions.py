# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the agent reaches the local PostgreSQL: its SQL sessions, and the privileged helper for everything else.

This module util is private to the collection.
"""

from __future__ import annotations

from pathlib import Path

from ...postgres.local.link import QUERY_SECONDS, Connect, SqlSession, open_session
from ..config import Config

ROLE = "pgha_agent"
DATABASE = "pgha"
HELPER = ["sudo", "-n", "/usr/lib/pgha/pgha-agent-hand"]
"""The command line of :mod:`..actions.privileged_helper`."""
HELPER_SECONDS = 20.0
START_OPTIONS = Path("/run/pgha-start-options")
"""The environment file from which PostgreSQL's unit takes further options of pg_ctlcluster."""


def socket_of(instance: Config) -> str:
    """Return the path of PostgreSQL's Unix socket."""
    return f"{instance.socket_directory}/.s.PGSQL.{instance.port}"


def pid_file_of(instance: Config) -> Path:
    """Return the world-readable PID file. The agent's user cannot read the one in the data directory."""
    name = instance.unit.removesuffix(".service").partition("@")[2]
    return Path(instance.socket_directory) / f"{name}.pid"


def connector(instance: Config) -> Connect:
    """Return a function that opens a session of the agent's role."""

    def connect(database: str = "postgres", options: str = "", patience: float = QUERY_SECONDS) -> SqlSession:
        login = {"host": instance.socket_directory, "port": instance.port, "user": ROLE, "dbname": database}
        return open_session({**login, "options": options, "application_name": "pgha-agent", "patience": patience})

    return connect
