# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates ``pgha_databases``, ``pgha_users`` and the sizing variables. Pure."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from typing import Any

from ...common.errors import PghaError
from ...common.text.sizes import size_in_bytes
from ...model.inventory import Problem, among, is_number_in, mapping
from ...postgres.config import locales
from ...postgres.config.conf_file import setting_value
from ...postgres.config.setting_rules import OWNED
from ...postgres.config.sizing import MIN_MEMORY
from ...postgres.contents import grants
from ..schema import VARIABLES
from .application_readers import COMPLETE, PUBLIC, TYPES

NAME = re.compile(r"\w[\w.@-]*")
NAME_RULE = "up to 63 bytes of letters, digits and _ - . @"
OWN_DATABASES = re.compile(r"postgres|template[01]|pgbouncer|pgha(_drill|_agent)?")
OWN_ROLES = re.compile(
    r"postgres|none|pgbouncer|pg_.*|pgha[_-](replication|rewind|monitor|proxy|probe(_lookup)?|agent|drill)"
)
OWN_SCHEMAS = re.compile(r"pg_.*|information_schema|pgha_(proxy|move)")
_ATTRIBUTES = ("SUPERUSER", "CREATEROLE", "CREATEDB", "INHERIT", "LOGIN", "REPLICATION", "BYPASSRLS")
ATTRIBUTES = (*_ATTRIBUTES, *(f"NO{one}" for one in _ATTRIBUTES))
PRIVILEGES = {kind: (*names, "ALL") for kind, names in grants.PRIVILEGES.items()}
GRANT_KEYS = ("database", "privileges", "type", "schema", "objects", "default_for", "state")
SCHEMA_KEYS = ("name", "owner", "extensions", "state")
STATES = ("present", "absent")


def _harmless(text: Any) -> str:
    """Cut a name off where a mistyped entry may go on with a password."""
    return re.sub(r"(?s)(?<=[:=]).+", "...", str(text))


def _where(variable: str, entry: Mapping[str, Any]) -> str:
    return f"pgha_{variable}[{_harmless(entry.get('name'))}]"


def unknown_keys(where: str, entry: Mapping[str, Any], known: Collection[str]) -> Iterator[Problem]:
    """Report each key that would have no effect."""
    for key in entry:
        if key not in known:
            yield Problem(f"{where}.{_harmless(key)}", f"is unknown; valid keys are {', '.join(known)}")


def _names(where: str, *names: Any) -> Iterator[Problem]:
    for name in names:
        if not isinstance(name, str) or not NAME.fullmatch(name) or len(name.encode()) > 63:
            yield Problem(where, f"{_harmless(name)!r} is not a valid name; use {NAME_RULE}")


def _dropped(entries: list[dict[str, Any]]) -> list[Any]:
    return [one.get("name") for one in entries if one["state"] == "absent"]


def _common(
    variable: str, entries: list[dict[str, Any]], keys: Collection[str], own: re.Pattern[str]
) -> Iterator[Problem]:
    names = [one.get("name") for one in entries]
    for number, (name, entry) in enumerate(zip(names, entries, strict=True)):
        where = f"{variable}[{_harmless(name or number)}]"
        yield from _names(f"{where}.name", name)
        yield from unknown_keys(where, entry, keys)
        yield from among(f"{where}.state", [entry["state"]], STATES)
        if own.fullmatch(str(name)):
            yield Problem(where, "belongs to PostgreSQL or to the cluster itself; use another name")
        if name in names[:number]:
            yield Problem(where, "is listed twice")


def _settings(where: str, settings: Any) -> Iterator[Problem]:
    if not isinstance(settings, Mapping):
        yield Problem(where, "must be a mapping of setting names to values, such as {statement_timeout: 30s}")
        return
    for name, value in settings.items():
        try:
            setting_value(name, value)
        except PghaError as error:
            yield Problem(f"{where}.{_harmless(name)}", error.message)
        if name in OWNED:
            yield Problem(f"{where}.{name}", "is managed by the cluster for the whole server; remove it")


def _owned(where: str, entry: Mapping[str, Any], dropped_users: list[Any]) -> Iterator[Problem]:
    """Check what databases and schemas have in common."""
    yield from _names(f"{where}.extensions", *entry["extensions"])
    for key in ("owner", "encoding", "locale"):
        if key in entry:
            yield from _names(f"{where}.{key}", entry[key])
    if entry["state"] == "present" and "owner" in entry and entry["owner"] in dropped_users:
        yield Problem(f"{where}.owner", f"{entry['owner']} is absent in pgha_users")


def _database(entry: Mapping[str, Any], dropped_users: list[Any]) -> Iterator[Problem]:
    where, schemas = _where("databases", entry), entry.get("schemas", [])
    yield from _owned(where, entry, dropped_users)
    yield from _settings(f"{where}.settings", entry.get("settings", {}))
    yield from among(f"{where}.keep_unlisted", entry.get("keep_unlisted", []), ("settings",))
    yield from _common(f"{where}.schemas", schemas, SCHEMA_KEYS, OWN_SCHEMAS)
    placed: list[Any] = []
    for schema in schemas:
        here = f"{where}.schemas[{_harmless(schema.get('name'))}]"
        yield from _owned(here, schema, dropped_users if entry["state"] == "present" else [])
        if schema["state"] == "absent" and schema["extensions"]:
            yield Problem(f"{here}.extensions", "cannot be created in a schema that is absent")
        for extension in (name for name in schema["extensions"] if name in placed):
            yield Problem(f"{here}.extensions", f"{_harmless(extension)} is also listed in another schema")
        placed += schema["extensions"]


def _default_for(where: str, grant: Mapping[str, Any], dropped_users: list[Any]) -> Iterator[Problem]:
    yield from _names(where, *grant["default_for"])
    whole = all(name == grants.ALL_IN_SCHEMA or str(name).endswith(".*") for name in grant["objects"])
    if str(grant["type"]) not in grants.DEFAULT_CODES or not whole:
        yield Problem(
            where, "needs the type table, sequence or function, and a whole schema in place of single objects"
        )
    for name in grant["default_for"]:
        if str(name).upper() == PUBLIC or name in dropped_users:
            yield Problem(where, f"{name} is absent or no role; name the roles that create the objects")


def _grant(where: str, grant: Any, dropped_databases: list[Any], dropped_users: list[Any]) -> Iterator[Problem]:
    if not isinstance(grant, Mapping) or not grant.get("privileges") or "database" not in grant:
        yield Problem(where, "each grant needs database and privileges, such as {database: shop, privileges: CONNECT}")
        return
    yield from unknown_keys(where, grant, GRANT_KEYS)
    yield from _names(
        where, grant["database"], grant["schema"], *(str(name).removesuffix(".*") for name in grant["objects"] or [""])
    )
    yield from among(f"{where}.state", [grant["state"]], STATES)
    yield from among(f"{where}.type", [grant["type"]], TYPES)
    if grant["type"] in TYPES:
        yield from among(f"{where}.privileges", grant["privileges"], PRIVILEGES[grant["type"]])
    if grant["type"] == "function" and grant["objects"] != [grants.ALL_IN_SCHEMA]:
        yield Problem(f"{where}.objects", "single functions are not supported; remove it to grant on all in the schema")
    if grant.get("default_for"):
        yield from _default_for(f"{where}.default_for", grant, dropped_users)
    if grant["database"] in dropped_databases:
        yield Problem(where, f"{grant['database']} is absent in pgha_databases")


def _public(where: str, entry: Mapping[str, Any]) -> Iterator[Problem]:
    of_roles = (*COMPLETE, "password", "connection_limit", "settings", "database_settings")
    if entry["state"] != "present" or any(entry.get(key) for key in of_roles):
        yield Problem(where, "stands for all roles, and can only have privileges")
    if any(OWN_DATABASES.fullmatch(str(mapping(grant).get("database"))) for grant in entry["privileges"]):
        yield Problem(f"{where}.privileges", "cannot be changed in a database that the cluster itself uses")


def _database_settings(where: str, by_database: Any, dropped_databases: list[Any]) -> Iterator[Problem]:
    if not isinstance(by_database, Mapping):
        yield Problem(where, "must be a mapping of databases to settings, such as {shop: {work_mem: 64MB}}")
        return
    for database, settings in by_database.items():
        yield from _names(where, database)
        yield from _settings(f"{where}.{_harmless(database)}", settings)
        if database in dropped_databases:
            yield Problem(where, f"{database} is absent in pgha_databases")


def _user(entry: Mapping[str, Any], dropped_databases: list[Any], dropped_users: list[Any]) -> Iterator[Problem]:
    where = _where("users", entry)
    yield from among(f"{where}.keep_unlisted", entry["keep_unlisted"], (*COMPLETE, "settings"))
    yield from _settings(f"{where}.settings", entry.get("settings", {}))
    conflicting = dropped_databases if entry["state"] == "present" else []
    yield from _database_settings(f"{where}.database_settings", entry.get("database_settings", {}), conflicting)
    if entry.get("name") == PUBLIC:
        yield from _public(where, entry)
    yield from among(f"{where}.attributes", entry["attributes"], ATTRIBUTES)
    yield from _names(f"{where}.member_of", *entry["member_of"])
    for grant in entry["privileges"] if entry["state"] == "present" else ():
        yield from _grant(f"{where}.privileges", grant, dropped_databases, dropped_users)
    limit = entry.get("connection_limit", -1)
    if not is_number_in(limit, range(-1, 2**31)):
        yield Problem(f"{where}.connection_limit", f"{limit!r} is neither a number of connections nor -1")
    password = entry.get("password", "unchanged")
    if not isinstance(password, str):
        # YAML reads 0123 as 83.
        yield Problem(f"{where}.password", "is not a string; put it in quotes")
    elif not password or "\0" in password or password.endswith("\n"):
        yield Problem(f"{where}.password", "is empty, contains a NUL, or ends with a line break")
    elif re.fullmatch("md5[0-9a-f]{32}", password):
        yield Problem(f"{where}.password", "is an MD5 hash, with which SCRAM cannot work; use the password itself")


def application_problems(values: Mapping[str, Any]) -> Iterator[Problem]:
    """Check the canonical values."""
    databases, users = values["databases"], values["users"]
    if values["service"] and (databases or users):
        yield Problem("pgha_databases and pgha_users", "have no effect: with pgha_service there is no PostgreSQL")
    yield from _common("pgha_databases", databases, VARIABLES["databases"].keys, OWN_DATABASES)
    yield from _common("pgha_users", users, VARIABLES["users"].keys, OWN_ROLES)
    for entry in databases:
        yield from _database(entry, _dropped(users))
        locale = entry.get("locale") or values.get("locale") or locales.DEFAULT
        if entry["state"] == "present" and ("encoding" in entry or "locale" in entry):
            why = locales.mismatch(str(entry.get("encoding", "UTF8")), str(locale))
            yield from [Problem(_where("databases", entry), why)] if why else ()
    for entry in users:
        yield from _user(entry, _dropped(databases), _dropped(users))
        for group in (name for name in entry["member_of"] if name in _dropped(users) and entry["state"] == "present"):
            yield Problem(f"{_where('users', entry)}.member_of", f"{_harmless(group)} is absent in pgha_users")
    yield from among("pgha_sizing", [values["sizing"]], VARIABLES["sizing"].allowed)
    if values["memory"] and (size_in_bytes(values["memory"]) or 0) < MIN_MEMORY:
        yield Problem("pgha_memory", f"{values['memory']!r} is not a size of at least 256MB, such as 8GB")
