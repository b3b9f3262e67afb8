# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects values from the status JSON with a JMESPath expression."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

from ..errors import PghaError

try:
    import jmespath
except ImportError:
    HAS_JMESPATH = False
else:
    HAS_JMESPATH = True

EXAMPLE = "-e pgha_status_query=primary"
QUOTING = """pass an expression with spaces as JSON: -e '{"pgha_status_query": "problems | length(@)"}'"""


def _invalid(expression: str, error: Exception) -> PghaError:
    return PghaError(
        f"Invalid JMESPath expression in pgha_status_query: {expression}",
        said=str(error),
        next_step=f"correct it, for example {EXAMPLE}; {QUOTING}",
    )


def compile_query(expression: str) -> Any:
    """Return the parsed expression.

    :raises PghaError: it has a syntax error, or the library is missing.
    """
    if not HAS_JMESPATH:
        raise PghaError(
            "pgha_status_query needs the Python package jmespath on the controller.",
            next_step="install the packages in meta/requirements.txt of the collection into Ansible's Python",
        )
    try:
        return jmespath.compile(expression)
    except jmespath.exceptions.JMESPathError as error:
        raise _invalid(expression, error) from None


def query(report: Mapping[str, Any], expression: str) -> str:
    """Return what the expression selects: a string as it is, and any other value as JSON on one line.

    :raises PghaError: the expression is invalid, or begins with a key that the report does not have.
    """
    parsed = compile_query(expression)
    # JMESPath selects null for a misspelt key, which a script would take for "no primary".
    first = parsed.parsed
    while first["type"] in ("subexpression", "index_expression", "projection", "filter_projection", "flatten", "pipe"):
        first = first["children"][0]
    if first["type"] == "field" and first["value"] not in report:
        raise PghaError(
            f"pgha_status_query: the status has no key {first['value']!r}.", expected=", ".join(sorted(report))
        )
    try:
        # JMESPath's functions recognise only the plain JSON types, and Ansible passes subclasses of them.
        found = parsed.search(json.loads(json.dumps(report)))
    except jmespath.exceptions.JMESPathError as error:
        raise _invalid(expression, error) from None
    return found if isinstance(found, str) else json.dumps(found)
