# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Quotes text for SQL."""

from __future__ import annotations

import re

QUOTE_ALL = "SET LOCAL quote_all_identifiers = on;"
"""Begins a query that prints names for another version of PostgreSQL, which has other keywords."""


def quoted(name: str) -> str:
    """Return a name as an SQL identifier."""
    return '"' + name.replace('"', '""') + '"'


def plain(text: str) -> str:
    """Return printed names without the quotes that only a keyword needs, to show them or to compare them."""
    return re.sub(r'"([a-z_][a-z0-9_]*)"', r"\1", text)


def literal(text: str) -> str:
    """Return text as an SQL string, for a session with ``standard_conforming_strings``."""
    return "'" + text.replace("'", "''") + "'"
