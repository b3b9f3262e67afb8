# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A PostgreSQL client that enforces its own timeouts, whatever the server or the network does.

A frozen server keeps its connections open and its kernel keeps acknowledging packets, so neither TCP's timeouts nor
the server's end the wait. The client therefore polls, with its own deadline for every response.
"""

from __future__ import annotations

import itertools
import select
import time
from dataclasses import dataclass, field
from typing import Any

from ..postgres.gateway import load_driver


class NoAnswerError(Exception):
    """The client's deadline has passed; the connection is abandoned."""


@dataclass(frozen=True)
class Timeouts:
    """How long the client waits, in seconds.

    :ivar connect: for a connection. A lost SYN is retransmitted after 1 s, so a longer timeout lengthens the outage;
        one second is what a client that cares about outages sets.
    :ivar answer: for the response to a statement, including its commit.
    """

    connect: float = 1.0
    answer: float = 1.0


@dataclass(frozen=True)
class Login:
    """The database and the role of a client."""

    database: str
    user: str
    password: str = field(repr=False)
    port: int = 5432


class Client:
    """Runs statements in autocommit. One per process, because psycopg2's wait callback is global.

    :param address: one address, or several with commas between them, of which each connection takes the next.
    """

    def __init__(self, address: str, login: Login, timeouts: Timeouts, name: str) -> None:
        # libpq would not give up on a silent host by itself, because it is polled.
        self.hosts = itertools.cycle(address.split(","))
        self.login = login
        self.timeouts = timeouts
        self.name = name
        self.connection: Any = None
        self.deadline = 0.0
        self.driver = load_driver()
        self.errors: tuple[type[Exception], ...] = (self.driver.Error, NoAnswerError)
        self.driver.extensions.set_wait_callback(self._wait)

    def _wait(self, connection: Any) -> None:
        while True:
            state = connection.poll()
            if state == self.driver.extensions.POLL_OK:
                return
            left = self.deadline - time.monotonic()
            reads = [connection.fileno()] if state == self.driver.extensions.POLL_READ else []
            writes = [connection.fileno()] if state == self.driver.extensions.POLL_WRITE else []
            if left <= 0 or not any(select.select(reads, writes, [], left)):
                raise NoAnswerError("no answer in time")

    @property
    def connected(self) -> bool:
        """Return whether there is a connection that is not known to have failed."""
        return self.connection is not None and not self.connection.closed

    def connect(self, address: str = "") -> None:
        """Connect over TLS, to the next of its own addresses unless one is given."""
        self.close()
        self.deadline = time.monotonic() + self.timeouts.connect
        self.connection = self.driver.connect(
            host=address or next(self.hosts),
            port=self.login.port,
            dbname=self.login.database,
            user=self.login.user,
            password=self.login.password,
            sslmode="require",
            application_name=self.name,
            tcp_user_timeout=2000,
            keepalives_idle=1,
            keepalives_interval=1,
            keepalives_count=2,
        )
        self.connection.autocommit = True

    def execute(self, statement: str, arguments: tuple[Any, ...] = ()) -> list[tuple[Any, ...]]:
        """Run one statement and return its rows."""
        self.deadline = time.monotonic() + self.timeouts.answer
        with self.connection.cursor() as cursor:
            cursor.execute(statement, arguments)
            rows: list[tuple[Any, ...]] = cursor.fetchall() if cursor.description else []
        return rows

    def take_warnings(self) -> str:
        """Return and clear the warnings received since the last call.

        A NOTICE is none: PgBouncer sends one to a client that has waited 5 s for a server.
        """
        warnings = " ".join(text.strip() for text in self.connection.notices if not text.startswith("NOTICE:"))
        self.connection.notices = []
        return warnings

    def close(self) -> None:
        """Close the connection; this does not wait for the server."""
        if self.connection is not None:
            self.connection.close()
            self.connection = None


def reason_of(error: BaseException) -> str:
    """Return an error in one short line."""
    lines = str(error).strip().splitlines()
    code = getattr(error, "pgcode", None)
    return f"{code or type(error).__name__}: {lines[0] if lines else ''}"[:160]
