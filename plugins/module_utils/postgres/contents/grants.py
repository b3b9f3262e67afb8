# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares declared privileges with a database: what they refer to, and whether a revoke has any effect."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping
from typing import Any

ALL_IN_SCHEMA = "ALL_IN_SCHEMA"
Ask = Callable[[str, tuple[Any, ...]], list[Any]]
Grant = Mapping[str, Any]
"""An element of ``privileges`` in canonical form, with its ``role``."""
PRIVILEGES = {
    "database": ("CONNECT", "CREATE", "TEMPORARY"),
    "schema": ("USAGE", "CREATE"),
    "table": ("SELECT", "INSERT", "UPDATE", "DELETE", "TRUNCATE", "REFERENCES", "TRIGGER"),
    "sequence": ("USAGE", "SELECT", "UPDATE"),
    "function": ("EXECUTE",),
}
DEFAULT_CODES = {"table": "r", "sequence": "S", "function": "f"}
"""The types that have default privileges in a schema, with their codes in pg_default_acl."""
_IN_ALL_SCHEMAS = """SELECT privilege_type FROM pg_roles AS creator
LEFT JOIN pg_default_acl ON defaclrole = creator.oid AND defaclnamespace = 0 AND defaclobjtype = %s,
aclexplode(nullif(coalesce(defaclacl, acldefault(lower(%s)::"char", creator.oid)), '{}'))
WHERE rolname = %s AND grantee IN (0, (SELECT oid FROM pg_roles WHERE rolname = %s)) GROUP BY 1 ORDER BY 1"""
_RELATIONS = "SELECT c.oid, nspname, relname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind"
_OBJECTS = {
    "database": "SELECT oid, ''::name, datname FROM pg_database",
    "schema": "SELECT oid, ''::name, nspname FROM pg_namespace",
    "table": f"{_RELATIONS} IN ('r', 'p', 'v', 'm', 'f')",
    "sequence": f"{_RELATIONS} = 'S'",
    "function": "SELECT p.oid, nspname, proname FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace",
}
"""The OID, schema and name of each object of a type."""


def _exists(ask: Ask, kind: str, schema: str, name: str, planned: Collection[str]) -> bool:
    if name == ALL_IN_SCHEMA:
        return _exists(ask, "schema", "", schema, planned)
    if kind == "schema" and name in planned:
        return True
    return bool(ask(f"SELECT 1 FROM ({_OBJECTS[kind]}) AS o (id, s, n) WHERE s = %s AND n = %s", (schema, name)))


def resolved(ask: Ask, grant: Grant, planned: Collection[str] = ()) -> tuple[list[dict[str, Any]], list[str]]:
    """Return the grant for the objects that exist, once for each schema, and the names of the others.

    :param planned: schemas that count as existing.
    """
    kind, by_schema, absent = grant["type"], dict[str, list[str]](), []
    for written in grant["objects"]:
        places = [("" if kind in ("database", "schema") else grant["schema"], written)]
        if places[0][0] and "." in written:
            schema, _dot, name = written.partition(".")
            places.append((schema, ALL_IN_SCHEMA if name == "*" else name))
        if found := next((place for place in places if _exists(ask, kind, *place, planned)), None):
            by_schema.setdefault(found[0], []).append(found[1])
        else:
            absent.append(f"the schema {grant['schema']}" if written == ALL_IN_SCHEMA else f"the {kind} {written}")
    return [
        {**grant, "schema": schema, "objects": [ALL_IN_SCHEMA] if ALL_IN_SCHEMA in names else names}
        for schema, names in by_schema.items()
    ], absent


def still_held(ask: Ask, grant: Grant) -> Iterator[str]:
    """Yield each revoked privilege that the role has anyway, with one of the objects. The grant is resolved."""
    kind, role = grant["type"], "public" if grant["role"] == "PUBLIC" else grant["role"]
    query = (
        f"SELECT n FROM ({_OBJECTS[kind]} OFFSET 0) AS o (id, s, n) WHERE s = %s AND (%s OR n = ANY (%s)) "
        f"AND has_{kind}_privilege(%s, id, %s) LIMIT 1"
    )
    for privilege in PRIVILEGES[kind] if "ALL" in grant["privileges"] else grant["privileges"]:
        values = (grant["schema"], ALL_IN_SCHEMA in grant["objects"], list(grant["objects"]), role, privilege)
        yield from (f"{privilege} on the {kind} {name}" for (name,) in ask(query, values))


def still_default(ask: Ask, grant: Grant) -> Iterator[str]:
    """Yield each revoked default privilege that the role gets anyway: those of a schema only add to the global ones."""
    for creator in grant.get("default_for", ()):
        code = DEFAULT_CODES[grant["type"]]
        for (privilege,) in ask(_IN_ALL_SCHEMAS, (code, code, creator, grant["role"])):
            if {privilege, "ALL"} & set(grant["privileges"]):
                yield f"{privilege} on each new {grant['type']} of {creator}"
