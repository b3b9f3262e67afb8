# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fills in what is not replicated: sequences, materialized views and unlogged tables."""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence

from ..common.errors import PghaError
from . import gate, settings
from .side import LONG_SECONDS, Say, Side

BATCH = 500
OF_KIND = f"SELECT portable FROM ({gate.RELATIONS}) AS r WHERE NOT added AND "
VIEWS = f"""SELECT portable, concat_ws(' ', c.oid, c.xmin), name, relowner, relispopulated
FROM ({gate.RELATIONS}) AS r JOIN pg_class AS c USING (oid) WHERE r.relkind = 'm' AND NOT added"""
"""Each REFRESH updates the row of its view."""
REFRESH = """SET LOCAL statement_timeout = %s;
SELECT set_config(name, value, true) FROM unnest(%s::text[], %s::text[]) AS setting (name, value)
WHERE name NOT IN (SELECT lower(name) FROM pg_settings WHERE context <> 'user');
REFRESH MATERIALIZED VIEW """


def empty_unlogged(copy: Side, database: str) -> None:
    """Delete what they have kept from the time when this side took the writes."""
    for name in copy.column(f"{OF_KIND} relkind = 'r' AND relpersistence = 'u'", database=database):
        copy.ask(f"DELETE FROM ONLY {name}", database=database, seconds=LONG_SECONDS)


def copy_sequences(source: Side, copy: Side, database: str) -> None:
    """Copy them exactly: a margin would overflow some, and break descending ones."""
    names = source.column(f"{OF_KIND} relkind = 'S'", database=database)
    for batch in (names[first : first + BATCH] for first in range(0, len(names), BATCH)):
        reads = (f"SELECT {number}, last_value, is_called FROM {name}" for number, name in enumerate(batch))
        _numbers, values, called = zip(*sorted(source.ask(" UNION ALL ".join(reads), database=database)), strict=True)
        write = "SELECT setval(n::regclass, v, c) FROM unnest(%s::text[], %s::bigint[], %s::bool[]) AS one (n, v, c)"
        copy.ask(write, batch, list(values), list(called), database=database)


def versions(source: Side, database: str) -> dict[str, str]:
    """Return those of the materialized views."""
    return {name: f"{database} {version}" for name, version, *_rest in source.ask(VIEWS, database=database)}


def refresh(source: Side, copy: Side, database: str, names: Sequence[str], say: Say, *, deadline: float = 0) -> None:
    """Refresh these views, with the settings that each one's owner has on the source.

    All are emptied first, so that a view which reads another fails until that one is populated.
    """

    def attempt(name: str, statement: str, given: Mapping[str, str]) -> PghaError | None:
        timeout = max(int((deadline - time.monotonic()) * 1000), 1) if deadline else 0
        statement = REFRESH + statement.replace("%", "%%")
        try:
            copy.ask(statement, timeout, [*given], [*given.values()], database=database, seconds=LONG_SECONDS)
        except PghaError as failed:
            when = " in the pause" if deadline else ""
            error = PghaError(
                f"The materialized view {name} in {database} cannot be refreshed{when}.",
                said=failed.said,
                next_step=f"run this again, and do not refresh it on {source.name} meanwhile" if deadline else None,
            )
            # The rehearsal reads the SQLSTATE there.
            error.__cause__ = failed.__cause__
            return error
        return None

    left = {}
    for portable, _version, name, owner, populated in source.ask(VIEWS, database=database):
        if portable in names:
            if error := attempt(name, f"{portable} WITH NO DATA", {}):
                raise error
            if populated:
                left[name] = portable, settings.of_role(source, database, owner)
    while left:
        failures = {}
        for name, (portable, given) in left.items():
            say(f"{database}: refreshing {name}")
            if error := attempt(name, portable, given):
                failures[name] = error
        if len(failures) == len(left):
            raise next(iter(failures.values()))
        left = {name: left[name] for name in failures}
