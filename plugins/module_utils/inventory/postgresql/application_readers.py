# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Readers for ``pgha_databases`` and ``pgha_users``, which also fill in the defaults. Pure."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from typing import Any

from ...common.text import spellings
from ...postgres.config.conf_file import canonical_settings
from ...postgres.contents.grants import ALL_IN_SCHEMA
from ..readers import fields

TYPES = ("database", "schema", "table", "sequence", "function")
PUBLIC = "PUBLIC"
COMPLETE = ("attributes", "member_of")
DEFAULT_ATTRIBUTES = ("NOSUPERUSER", "NOCREATEROLE", "NOCREATEDB", "INHERIT", "LOGIN", "NOREPLICATION", "NOBYPASSRLS")


def _name(value: Any) -> Any:
    """Names keep their case. YAML delivers one that consists of digits as a number."""
    value = spellings.text(value)
    return str(value) if isinstance(value, int) and not isinstance(value, bool) else value


def _names(value: Any) -> list[Any]:
    return [_name(one) for one in spellings.words(value)]


def _keywords(value: Any) -> list[Any]:
    found = [one.upper() if isinstance(one, str) else one for one in spellings.words(value)]
    # ALL PRIVILEGES is ALL, and TEMP is TEMPORARY.
    return ["TEMPORARY" if one == "TEMP" else one for one in found if one != "PRIVILEGES"]


def _limit(value: Any) -> Any:
    return -1 if str(spellings.text(value)) == "-1" else spellings.integer(value)


def _entries(value: Any, defaults: Mapping[str, Any], **readers: Callable[[Any], Any]) -> list[Any]:
    """Read a list of mappings, in which a bare name stands for a mapping with only that."""
    written = [
        one
        for item in spellings.sequence(value)
        for one in ([item] if isinstance(item, Mapping) else [{"name": name} for name in spellings.words(item)])
    ]
    return [{**defaults, **fields(one, name=_name, state=spellings.keyword, **readers)} for one in written]


def _locale(value: Any) -> Any:
    """The C library ignores the case of the character set, but not that of the language and the territory."""
    found = re.fullmatch(r"([A-Za-z]{2,3})[_-]([A-Za-z]{2})([.@].*)?", str(spellings.text(value)))
    return f"{found[1].lower()}_{found[2].upper()}{found[3] or ''}" if found else spellings.text(value)


def _settings(value: Any) -> Any:
    return canonical_settings(spellings.mapping(value))


def _database_settings(value: Any) -> Any:
    value = spellings.structured(value)
    return {_name(name): _settings(given) for name, given in value.items()} if isinstance(value, Mapping) else value


def _schemas(value: Any) -> list[Any]:
    return _entries(value, {"extensions": [], "state": "present"}, owner=_name, extensions=_names)


def databases(value: Any) -> list[Any]:
    """Read the databases."""
    readers = {"owner": _name, "extensions": _names, "encoding": spellings.text, "locale": _locale}
    readers |= {"schemas": _schemas, "settings": _settings, "keep_unlisted": spellings.words}
    return _entries(value, {"extensions": [], "state": "present"}, **readers)


def _type(value: Any) -> Any:
    word = spellings.keyword(value)
    return word.removesuffix("s") if isinstance(word, str) and word.removesuffix("s") in TYPES else value


def _objects(value: Any) -> list[Any]:
    return [ALL_IN_SCHEMA if re.fullmatch(r"(?i)\*|all(_in_schema)?", str(one)) else one for one in _names(value)]


def _grant(value: Any) -> Any:
    readers = {"database": _name, "schema": _name, "type": _type, "objects": _objects, "default_for": _names}
    found = fields(value, **readers, privileges=_keywords, state=spellings.keyword)
    if not isinstance(found, Mapping):
        return found
    kind, schema = found.get("type", "database"), found.get("schema", "public")
    objects = found.get("database") if kind == "database" else schema if kind == "schema" else ALL_IN_SCHEMA
    return {"type": kind, "schema": schema, "objects": [objects], "state": "present", **found}


def _grants(value: Any) -> list[Any]:
    return [_grant(one) for one in spellings.sequence(value)]


def _completed(attributes: list[Any]) -> list[Any]:
    """Add the default of each attribute that is not named."""
    named = {str(attribute).removeprefix("NO") for attribute in attributes}
    return attributes + [default for default in DEFAULT_ATTRIBUTES if default.removeprefix("NO") not in named]


def _user(entry: dict[str, Any]) -> dict[str, Any]:
    """A list that is given is complete. One that is omitted leaves the role as it is."""
    kept = [key for key in COMPLETE if key not in entry or key in entry.get("keep_unlisted", ())]
    kept += [key for key in entry.get("keep_unlisted", ()) if key not in COMPLETE]
    found = {"attributes": [], "member_of": [], **entry, "keep_unlisted": kept}
    if str(found.get("name")).upper() == PUBLIC:
        found["name"] = PUBLIC
    return found if "attributes" in kept else found | {"attributes": _completed(found["attributes"])}


def users(value: Any) -> list[Any]:
    """Read the roles. A password is taken exactly as written."""
    readers = {"attributes": _keywords, "member_of": _names, "connection_limit": _limit, "privileges": _grants}
    readers |= {"settings": _settings, "database_settings": _database_settings}
    entries = _entries(value, {"privileges": [], "state": "present"}, **readers, keep_unlisted=spellings.words)
    return list(map(_user, entries))
