# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies the declared settings of roles and databases. No change shows a value, because it may be a secret."""

from __future__ import annotations

import difflib
import re
from collections.abc import Iterable, Mapping
from typing import Any, NamedTuple

from ...common.errors import PghaError
from ...common.text.sql import literal, quoted
from ..config.conf_file import setting_value
from .objects import Server

STORED = """SELECT coalesce(rolname, ''), coalesce(datname, ''), name, value FROM pg_db_role_setting
LEFT JOIN pg_roles r ON r.oid = setrole LEFT JOIN pg_database d ON d.oid = setdatabase,
pg_options_to_table(setconfig) AS setting (name, value)"""
UNKNOWN = "SELECT name FROM unnest(%s::text[]) AS name WHERE name !~ '[.]' AND current_setting(name, true) IS NULL"
"""A name with a dot belongs to an extension or an application, and PostgreSQL takes it without knowing it."""
NAME_LISTS = ("search_path", "temp_tablespaces")
LIBRARY_LISTS = ("session_preload_libraries", "local_preload_libraries")
READ_ONLY = "default_transaction_read_only"
"""A logical move closes a database with it, so it is never reset in a database."""


class Declared(NamedTuple):
    """The settings of a role, of a database, or of a role in a database. The other name is empty.

    :ivar keep_unlisted: the settings that it has besides these stay.
    """

    role: str
    database: str
    settings: Mapping[str, Any]
    keep_unlisted: bool

    @property
    def whom(self) -> str:
        """How a message names the role or database."""
        if not self.role:
            return f"the database {self.database}"
        return f"{self.role} in {self.database}" if self.database else self.role


def refuse_unknown(server: Server, declarations: Iterable[Declared]) -> None:
    """Fail with every name that this version of PostgreSQL does not know."""
    given = [(name, declared.whom) for declared in declarations for name in declared.settings]
    if not given or not (unknown := {name for (name,) in server.ask(UNKNOWN, ([name for name, _whom in given],))}):
        return
    known = [name for (name,) in server.ask("SELECT lower(name) FROM pg_settings")]
    named = [
        f"{name} for {whom}" + "".join(f" (did you mean {one}?)" for one in difflib.get_close_matches(name, known, 1))
        for name, whom in given
        if name in unknown
    ]
    raise PghaError(
        f"PostgreSQL does not know these settings: {', '.join(named)}. No role or database was changed.",
        next_step="correct them in pgha_users and pgha_databases",
    )


def _values(name: str, value: Any) -> list[str]:
    """Return the arguments of SET. It would take a whole list in one string for a single element."""
    if isinstance(value, bool):
        return ["on" if value else "off"]
    if name not in NAME_LISTS + LIBRARY_LISTS:
        return [str(value)]
    return [
        bare.lower() if bare and name in NAME_LISTS else bare or in_quotes.replace('""', '"')
        for in_quotes, bare in re.findall(r'"((?:[^"]|"")*)"|([^\s,]+)', str(value))
    ] or [""]


def _apply(server: Server, declared: Declared, stored: Mapping[str, str]) -> None:
    role, database, whom = declared.role, declared.database, declared.whom
    if not role:
        target = f"DATABASE {quoted(database)}"
    elif database:
        target = f"ROLE {quoted(role)} IN DATABASE {quoted(database)}"
    else:
        target = f"ROLE {quoted(role)}"
    spellings = {name.lower(): name for name in stored}
    for name, value in declared.settings.items():
        values, spelling = _values(name, setting_value(name, value)), spellings.pop(name, name)
        if spelling not in stored or _values(name, stored[spelling]) != values:
            statement = f"ALTER {target} SET {quoted(spelling)} TO {', '.join(map(literal, values))}"
            server.change(f"set {name} for {whom}", statement)
    for name, spelling in sorted(spellings.items()):
        if not declared.keep_unlisted and not (database and name == READ_ONLY):
            server.change(f"reset {name} for {whom}", f"ALTER {target} RESET {quoted(spelling)}")


def apply(server: Server, declarations: Iterable[Declared]) -> None:
    """Set what differs, and reset what is not listed."""
    stored: dict[tuple[str, str], dict[str, str]] = {}
    for role, database, name, value in server.ask(STORED):
        stored.setdefault((role, database), {})[name] = value
    for declared in declarations:
        _apply(server, declared, stored.get((declared.role, declared.database), {}))
