# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A superuser's session in an application's database, whatever its encoding."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping
from typing import Any

from ..postgres.gateway import Session
from .scratch import LONG_SECONDS


class Database(Session):
    """One whose statements may take days.

    :ivar encoding: the client encoding in which every name and definition of the database can be written.
    :ivar codec: Python's for that. SQL_ASCII may hold any byte, so each is read as one character.
    """

    def __init__(self, login: Mapping[str, Any], name: str) -> None:
        super().__init__(**login, dbname=name)
        ((self.server_encoding,),) = self.ask("SHOW server_encoding")
        self.name, self.encoding, self.codec = name, "UTF8", "utf-8"
        if self.server_encoding == "SQL_ASCII":
            self._opened.set_client_encoding("LATIN1")
            self.encoding, self.codec = "SQL_ASCII", "latin-1"

    def __enter__(self) -> Database:
        return self

    def rows(self, statement: str, *values: object) -> list[Any]:
        """Run a statement. Without values, a percent sign is no placeholder."""
        if not values:
            return self.run(statement, seconds=LONG_SECONDS)
        return self.ask(statement, values, seconds=LONG_SECONDS)

    def column(self, statement: str, *values: object) -> list[Any]:
        """Return the first value of each row."""
        return [row[0] for row in self.rows(statement, *values)]

    def stored(self, text: str) -> str:
        """Return the operator's text as this session reads it."""
        return text.encode().decode(self.codec)

    def shown(self, text: str) -> str:
        """The reverse, for a message."""
        return text.encode(self.codec, "replace").decode(errors="replace")

    @contextlib.contextmanager
    def without_event_triggers(self) -> Iterator[None]:
        """Keep them from logging or refusing our statements. Only for a copy."""
        states = self.rows("SELECT evtenabled, oid FROM pg_event_trigger")
        self.rows("UPDATE pg_event_trigger SET evtenabled = 'D'")
        yield
        for state in states:
            self.rows("UPDATE pg_event_trigger SET evtenabled = %s WHERE oid = %s", *state)
