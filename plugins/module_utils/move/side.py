# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One side of a logical move: the connections to its primary, and the record that it keeps.

The record is the comment on the role, so it reaches the standbys and needs no table.
"""

from __future__ import annotations

import contextlib
import json
from collections.abc import Callable, Mapping
from dataclasses import asdict, dataclass, field, replace
from typing import Any

from ..common.errors import UNCHANGED, PghaError
from ..common.settings_file import known_fields
from ..model.move import ROLE
from ..postgres.gateway import Session
from ..postgres.session import PASSWORD, options

SECONDS, LONG_SECONDS = 30.0, 7 * 86400.0
SETTINGS = {
    **PASSWORD,
    "application_name": "pgha-move",
    # Fires neither the application's triggers and event triggers, nor the DDL freeze.
    "session_replication_role": "replica",
    "session_preload_libraries": "",
    "synchronous_commit": "on",
    # Both sides must print a value alike.
    "timezone": "UTC",
    "lc_monetary": "C",
    # The locks of a lost client must not stay.
    "tcp_keepalives_idle": "10",
    "tcp_keepalives_interval": "5",
    "tcp_keepalives_count": "3",
}
RECORD = f"SELECT shobj_description(to_regrole('{ROLE}'), 'pg_authid')"
IDENTITY = """SELECT system_identifier::text, current_setting('server_version_num')::int / 10000, pg_is_in_recovery()
FROM pg_control_system()"""
DATABASES = """SELECT datname FROM pg_database
WHERE datname NOT IN ('postgres', 'template0', 'template1', 'pgha', 'pgha_drill') AND datname !~ '^pgha_move_'
ORDER BY 1"""
LOCK_KEY = 0x706768616D6F7665
Say = Callable[[str], None]


@dataclass(frozen=True)
class Record:
    """What one side remembers.

    :ivar term: 0 without a move. Of two sides that are ``writable``, the higher term counts.
    :ivar peer: the name of the other side, for display.
    :ivar partner: its system identifier.
    :ivar databases: those that have objects of the move on this side.
    :ivar copied: on the subscriber, those whose first copy is complete.
    :ivar different: on the subscriber, those whose last comparison has found a difference.
    :ivar accepted: what the operator has agreed to.
    :ivar ended: only the roles are left to drop.
    :ivar tentative: on the publisher, the databases to release if their first copy fails.
    :ivar roles: for the OID of each role that was carried over to this side, its OID on the other.
    """

    term: int = 0
    writable: bool = False
    switching: bool = False
    peer: str = ""
    partner: str = ""
    databases: list[str] = field(default_factory=list)
    copied: list[str] = field(default_factory=list)
    different: list[str] = field(default_factory=list)
    accepted: list[str] = field(default_factory=list)
    ended: bool = False
    tentative: list[str] = field(default_factory=list)
    roles: dict[str, str] = field(default_factory=dict)

    @classmethod
    def of(cls, comment: str | None) -> Record:
        """Read it. Any other comment is the operator's."""
        return cls(**known_fields(cls, json.loads(comment))) if comment and comment.startswith('{"term"') else cls()


class Side:
    """The primary of one cluster. It never reconnects by itself, so a failover or a restart fails the work.

    :param login: libpq's parameters for this process.
    :param address: those for the other side's subscriptions.
    :param owner: the operating system user for a socket connection.
    :param seconds: the timeout of a connection, and of a statement that has none of its own.
    """

    def __init__(
        self, name: str, login: Mapping[str, Any], address: Mapping[str, Any], owner: str = "", seconds: float = SECONDS
    ) -> None:
        self.name, self.login, self.address, self._owner, self._seconds = name, login, address, owner, seconds
        self._sessions: dict[str, Session] = {}
        self.identifier, self.version = "", 0

    def connect(self, database: str) -> Session:
        """Open a further session. In the application's databases it is that of the move's role."""
        login = {**self.login, "dbname": database, "options": options(SETTINGS)}
        session = Session(owner=self._owner, patience=self._seconds, **login)
        if database not in ("postgres", "template1") and login["user"] != ROLE:
            # Check mode may not have created it.
            session.ask(
                "SELECT set_config('session_authorization', rolname, false) FROM pg_roles WHERE rolname = %s", (ROLE,)
            )
        return session

    def session(self, database: str = "postgres") -> Session:
        """Return the session that stays open in a database."""
        if database not in self._sessions:
            self._sessions[database] = self.connect(database)
        return self._sessions[database]

    def ask(self, statement: str, *values: Any, database: str = "postgres", seconds: float = 0) -> list[Any]:
        """Run a statement. Without values, a percent sign is ordinary text."""
        session, seconds = self.session(database), seconds or self._seconds
        return session.ask(statement, values, seconds=seconds) if values else session.run(statement, seconds=seconds)

    def column(self, statement: str, *values: Any, database: str = "postgres") -> list[Any]:
        """Return the first value of each row."""
        return [row[0] for row in self.ask(statement, *values, database=database)]

    def release(self, database: str) -> None:
        """Close the session in a database."""
        if session := self._sessions.pop(database, None):
            session.close()

    def close(self) -> None:
        """Close all sessions, which releases the lock."""
        for database in list(self._sessions):
            self.release(database)

    def open(self, *, exclusive: bool = True) -> None:
        """Reconnect. The lock keeps a run from the other side's inventory out, and outlasts a commit in flight."""
        self.close()
        try:
            [(self.identifier, self.version, standby)] = self.ask(IDENTITY)
        except PghaError as failed:
            raise PghaError(
                f"The primary of {self.name} cannot be reached as the superuser {self.login['user']}.",
                said=failed.said,
                next_step='see docs/guides/logical-move.md, "Preparing the source". If the move has ended, remove '
                "pgha_standby_of or pgha_standby_cluster from the inventory",
            ) from failed
        if standby:
            raise PghaError(f"The server of {self.name} is a standby now.", next_step="run this again")
        if exclusive:
            with contextlib.suppress(PghaError):
                self.ask("SET LOCAL lock_timeout = '5s'; SELECT pg_advisory_lock(%s)", LOCK_KEY)
            if not self.column("SELECT pg_try_advisory_lock(%s)", LOCK_KEY)[0]:
                raise PghaError(f"Another run of the move is at work on {self.name}.", next_step=f"wait. {UNCHANGED}")

    @property
    def record(self) -> Record:
        """The record as it is now."""
        return Record.of(self.column(RECORD)[0])

    def note(self, **changes: Any) -> None:
        """Change the record durably."""
        self.ask(f"COMMENT ON ROLE {ROLE} IS %s", json.dumps(asdict(replace(self.record, **changes))))

    def databases(self) -> list[str]:
        """Return those of the application."""
        return self.column(DATABASES)

    def moved(self) -> list[str]:
        """Return those of them that the record lists."""
        return sorted({*self.databases()} & {*self.record.databases})


def publisher_first(own: Side, peer: Side, *, starts_as_copy: bool) -> tuple[Side, Side]:
    """Return the side that takes the writes, and the other.

    :param starts_as_copy: the inventory names the peer as the source.
    """
    records = {side: side.record for side in (own, peer)}
    for side, other in ((own, peer), (peer, own)):
        if records[side].term and records[side].partner != other.identifier:
            raise PghaError(
                f"{side.name} is in a move with another cluster than {other.name}, or {other.name} was recreated.",
                next_step=f"run end_move.yml. {UNCHANGED}",
            )
    if own.identifier == peer.identifier and own.ask("SELECT pg_postmaster_start_time()") == peer.ask(
        "SELECT pg_postmaster_start_time()"
    ):
        raise PghaError(f"The hosts of {peer.name} lead to this cluster.", next_step="correct the inventory")
    if writable := [side for side, record in records.items() if record.writable]:
        first = max(writable, key=lambda side: records[side].term)
    elif any(record.term for record in records.values()):
        raise PghaError("Neither side has recorded that it takes the writes.", next_step="run end_move.yml")
    else:
        first = peer if starts_as_copy else own
    return first, own if first is peer else peer
