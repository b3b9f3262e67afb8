# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judges a port as a client does: logs in and runs a query. See docs/adr/proxies.md."""

from __future__ import annotations

import enum
import re
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from ..common.errors import PghaError
from ..postgres.gateway import PoolerConsole

ROLE = "pgha_probe"
"""PgBouncer knows its password, so its login leaves no connection of ``auth_query`` in an application's database."""
LOOKUP_ROLE = "pgha_probe_lookup"
"""PgBouncer has to look it up, like an application's role."""
DATABASE, PGBOUNCER = "postgres", "pgbouncer"
LOOKUP = "pgha_verifier"
# libpq hides an error that precedes TLS. A full Pgpool-II sends one, and a postmaster that cannot fork.
_FULL = re.compile(
    r"too many (clients|connections)|remaining connection slots|no more connections allowed|error response during SSL"
)
_REJECTED = re.compile(r"authentication failed|pg_hba\.conf|login rejected|no such user|does not exist")
# The certificates have a check of their own, and the files in a home directory must not decide.
_TLS = {"sslmode": "require", "gssencmode": "disable", "sslrootcert": "/nonexistent", "sslcert": "/nonexistent"}


class Outcome(enum.Enum):
    """What a client would have got."""

    SERVED = "served"
    FULL = "full"
    """Other clients have taken every connection."""
    REJECTED = "rejected"
    FAILED = "failed"


@dataclass(frozen=True)
class Answer:
    """The outcome, and for any but the first its error and database."""

    outcome: Outcome = Outcome.SERVED
    error: str = ""
    database: str = DATABASE


@dataclass(frozen=True)
class Port:
    """Where clients connect.

    :ivar program: the proxy; empty for PostgreSQL itself.
    """

    host: str
    port: int
    program: str = ""

    def _query(self, password: str, database: str, seconds: float) -> None:
        pooled = self.program == PGBOUNCER
        user = LOOKUP_ROLE if pooled and database == DATABASE else ROLE
        login: dict[str, Any] = {
            "host": self.host,
            "port": self.port,
            "user": user,
            "password": password,
            "dbname": database,
        }
        # As an application, it sends no startup options.
        with PoolerConsole(patience=seconds, application_name="pgha-probe", **login, **_TLS) as session:
            # The database's default may be serializable, which a standby refuses.
            session.run("BEGIN ISOLATION LEVEL READ COMMITTED", seconds=seconds)
            if not pooled or database == DATABASE:
                session.run("SELECT 1", seconds=seconds)
                session.run("ROLLBACK", seconds=seconds)
            # The transaction stays open, so PgBouncer closes its connection, which would keep a slot and block dropdb.
            elif not session.run(f"SELECT 1 FROM pg_catalog.pg_proc WHERE proname = '{LOOKUP}'", seconds=seconds):
                raise PghaError(f"the function {LOOKUP}, with which PgBouncer looks up passwords, is missing")

    def probe(self, password: str, seconds: float, databases: Iterable[str] = ()) -> Answer:
        """Try the database ``postgres`` and then these, up to the first that fails."""
        for database in (DATABASE, *databases):
            try:
                self._query(password, database, seconds)
            except PghaError as failed:
                error = " ".join((failed.said or failed.message).split()).rpartition(" failed: ")[2]
                if _FULL.search(error):
                    return Answer(Outcome.FULL, error, database)
                return Answer(Outcome.REJECTED if _REJECTED.search(error) else Outcome.FAILED, error, database)
        return Answer()
