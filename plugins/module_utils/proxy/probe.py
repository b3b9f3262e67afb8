# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judges a port as a client does: logs in and runs a query. See docs/adr/proxies.md."""

from __future__ import annotations

import ctypes
import enum
import functools
import re
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from ..common.errors import PghaError
from ..postgres.gateway import PoolerConsole, load_driver

ROLE = "pgha_probe"
"""PgBouncer knows its password, so its login leaves no connection of ``auth_query`` in an application's database."""
LOOKUP_ROLE = "pgha_probe_lookup"
"""PgBouncer has to look it up, like an application's role."""
DATABASE, PGBOUNCER = "postgres", "pgbouncer"
LOOKUP = "pgha_verifier"
TOO_MANY, NO_DATABASE, NO_PRIVILEGE, WRONG_PASSWORD = "53300", "3D000", "42501", "28P01"
_VERBOSE = 2
_STATE = re.compile(r":  ([0-9A-Z]{5}): ")
# For the errors without a useful SQLSTATE, none of which is translated: PgBouncer's own, and libpq's for one that
# precedes TLS. A full Pgpool-II sends such an error, and so does a postmaster that cannot fork.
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
    SLOW = "slow"
    """PostgreSQL answers, and the login has not ended yet."""
    FAILED = "failed"


@dataclass(frozen=True)
class Answer:
    """The outcome, and for any but the first its error, database and SQLSTATE."""

    outcome: Outcome = Outcome.SERVED
    error: str = ""
    database: str = DATABASE
    state: str = ""

    @classmethod
    def of(cls, said: str, database: str) -> Answer:
        """Judge libpq's verbose error. PostgreSQL's part of it is in the language of ``lc_messages``."""
        state = found[1] if (found := _STATE.search(said)) else ""
        text = _STATE.sub(": ", re.sub(r"(?m)^LOCATION: .*", "", said))
        error = " ".join(text.split()).rpartition(" failed: ")[2]
        if state == TOO_MANY or _FULL.search(error):
            return cls(Outcome.FULL, error, database, state)
        rejected = state.startswith("28") or state == NO_DATABASE or _REJECTED.search(error)
        return cls(Outcome.REJECTED if rejected else Outcome.FAILED, error, database, state)


@functools.cache
def _verbose_connection() -> type:
    """Return a connection class whose errors contain the SQLSTATE. psycopg2 has none for a failed login."""
    driver = load_driver()
    base: Any = driver.extensions.connection
    # The lookup goes on in the libpq that this extension is linked with.
    set_verbosity = ctypes.CDLL(driver._psycopg.__file__).PQsetErrorVerbosity

    def poll(opened: Any) -> Any:
        set_verbosity(ctypes.c_void_p(opened.pgconn_ptr), _VERBOSE)
        return base.poll(opened)

    return type("Verbose", (base,), {"poll": poll})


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
            "connection_factory": _verbose_connection(),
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

    def attempt(self, password: str, seconds: float, database: str) -> Answer:
        """Try one database."""
        try:
            self._query(password, database, seconds)
        except PghaError as failed:
            return Answer.of(failed.said or failed.message, database)
        return Answer()

    def probe(self, password: str, seconds: float, databases: Iterable[str] = ()) -> Answer:
        """Try the database ``postgres`` and then these, up to the first that fails."""
        return first_failure(self.attempt(password, seconds, name) for name in (DATABASE, *databases))


def first_failure(answers: Iterable[Answer]) -> Answer:
    """Return it, or that all were served."""
    return next((answer for answer in answers if answer.outcome is not Outcome.SERVED), Answer())
