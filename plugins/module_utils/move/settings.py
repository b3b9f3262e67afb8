# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings that decide what a query returns, as the application's sessions get them. The move's own pin them."""

from __future__ import annotations

from collections.abc import Iterator

from ..postgres.config import result_settings
from ..postgres.config.result_settings import OF_STATEMENTS
from .side import Side

PROBES = {name: f"current_setting('{name}')" for name in OF_STATEMENTS} | {
    "timezone": "ARRAY(SELECT generate_series(timestamptz '1970-01-01 0:00Z', '2040-01-01 0:00Z', '240 hours'))::text",
    "lc_monetary": "(-1234567.5)::money::text",
    "lc_numeric": "to_char(-1234567.5, 'S9G999G999D9')",
    "lc_time": "to_char(date '2000-03-01', 'TMMonth TMMon TMDay TMDy')",
    "search_path": "replace(current_setting('search_path'), ' ', '')",
}
"""Each with an expression that shows its effect, because UTC and Etc/UTC are no difference."""
EFFECTIVE = f"""
SELECT DISTINCT ON (lower(name)) lower(name), value, rank > 1 FROM (
    SELECT name, boot_val, 0, 0 FROM pg_settings WHERE name !~ '[.]'
    UNION ALL SELECT name, setting, 1, seqno FROM pg_file_settings WHERE applied
    UNION ALL SELECT name, value, 2 + rank, 0 FROM {result_settings.of_role("%s", OF_STATEMENTS)}
) AS given (name, value, rank, line)
WHERE {result_settings.is_among(OF_STATEMENTS)}
ORDER BY lower(name), rank DESC, line DESC"""
"""Also the application's own settings, and whether the value is that of a role or database."""


def _effective(side: Side, database: str, role: int) -> dict[str, tuple[str, bool]]:
    rows = side.ask(EFFECTIVE, role, database=database)
    return {name: (value, stored) for name, value, stored in rows}


def of_role(side: Side, database: str, role: int) -> dict[str, str]:
    """Return those with which the role of this OID logs in."""
    return {name: value for name, (value, _stored) in _effective(side, database, role).items()}


def _effect(side: Side, name: str, value: str) -> str:
    return str(side.column(f"SELECT set_config(%s, %s, true); SELECT pg_catalog.md5({PROBES[name]})", name, value)[0])


def differences(source: Side, copy: Side, database: str) -> Iterator[str]:
    """Yield those of the configuration files that differ. Those of a role or database are carried over."""
    there = _effective(source, database, 0)
    here = of_role(copy, database if database in copy.record.copied else "postgres", 0)
    for name in PROBES:
        wanted, stored = there[name]
        if not stored and wanted != here[name] and _effect(source, name, wanted) != _effect(copy, name, here[name]):
            yield (
                f"in {database}, {name} is '{wanted}' on {source.name} and '{here[name]}' on {copy.name}: "
                f"set it alike on both, or choose one with ALTER DATABASE on {source.name}"
            )
