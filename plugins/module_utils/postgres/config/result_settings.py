# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings that change what a query returns, and the values that a role's sessions get for them.

Each list includes the one before it.
"""

from __future__ import annotations

from collections.abc import Iterable

from ...common.text.sql import literal

OF_VALUES = (
    "timezone", "lc_monetary", "lc_numeric", "lc_time", "search_path", "datestyle", "intervalstyle",
    "timezone_abbreviations", "extra_float_digits", "bytea_output", "xmlbinary", "default_text_search_config",
)  # fmt: skip
"""They change the value of a stored expression, so a view or a check is computed again with those of its owner."""
OF_STATEMENTS = (
    *OF_VALUES, "xmloption", "default_transaction_isolation", "array_nulls", "transform_null_equals",
    "standard_conforming_strings",
)  # fmt: skip
"""They also change the meaning of a statement, so both sides of a move must agree on them."""
OF_SERVER = (
    *OF_STATEMENTS, "backslash_quote", "client_encoding", "gin_fuzzy_search_limit", "lo_compat_privileges",
    "row_security",
)  # fmt: skip
"""All that a cluster takes over from the server that it replaces."""


def is_among(names: Iterable[str]) -> str:
    """Return the SQL condition that the column ``name`` is one of these, or a setting of the application."""
    return f"(lower(name) IN ({', '.join(map(literal, names))}) OR name ~ '[.]')"


def of_role(role: str, names: Iterable[str]) -> str:
    """Return a subquery of what ALTER ROLE and ALTER DATABASE give the sessions of a role in this database.

    The highest ``rank`` wins: 0 is for all roles, 1 for the database, 2 for the role, 3 for the role in the database.

    :param role: an SQL expression for its OID.
    :param names: as for :func:`is_among`.
    """
    return f"""(
SELECT lower(name) AS name, value, (setdatabase <> 0)::int + 2 * (setrole <> 0)::int AS rank
FROM pg_db_role_setting, pg_options_to_table(setconfig) AS setting (name, value)
WHERE setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database())) AND setrole IN (0, {role})
    AND {is_among(names)}
) AS of_role"""
