# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Serialises entries for pg_hba.conf and pg_ident.conf.

Pure. A string keeps pg_hba.conf's own syntax (``a,b``, ``+group``, ``@file``, ``all``, double quotes). PostgreSQL
reports no error for a mistyped name, the entry just never matches. So anything ambiguous is refused here.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any, TypeVar

from ...common.errors import PghaError, refuse_all
from ...common.text import spellings

TYPES = ("local", "host", "hostssl", "hostgssenc")
METHODS = ("scram-sha-256", "cert", "peer", "ldap", "radius", "gss", "pam", "reject")
_REFUSED = {
    "trust": "it admits anyone without a password; use scram-sha-256, or peer for the type local",
    "md5": "its hashes can be used as passwords; use scram-sha-256, and set each md5 password again",
    "password": "it sends the password itself to the server; use scram-sha-256",
    "ident": "it believes the client's host; use scram-sha-256, or peer for the type local",
    "hostnossl": "it admits only unencrypted connections; use hostssl, or host for clients without TLS",
}
Item = TypeVar("Item")
_KEYS = ("type", "database", "user", "address", "method", "options")
_ITEM = re.compile(r'(?:"[^"]*"|[^",])+')
_TOKEN = re.compile(r'(?:"[^"]*"|[^\s",#])+')
_HOST_NAME = re.compile(r"\.?([\w-]+\.)*[\w-]*[A-Za-z][\w-]*\.?", re.ASCII)
_CONTROL = re.compile(r"[\r\n\0]")


@dataclass(frozen=True)
class Entry:
    """One line of pg_hba.conf; every field is serialised already."""

    type: str
    database: str
    user: str
    address: str
    method: str
    options: str

    def __str__(self) -> str:
        return f"{self.type} {self.database} {self.user} {self.address} {self.method} {self.options}"


def _string(value: Any) -> str:
    if isinstance(value, bool) or not isinstance(value, str | int):
        raise PghaError(f"YAML did not read {value!r} as a string; put it in quotes")
    return str(value).strip()


def token(value: Any) -> str:
    """Return one name, in double quotes if it needs them. A leading ``+`` keeps its meaning."""
    name = _string(value)
    if not name or _CONTROL.search(name) or name.count('"') % 2:
        raise PghaError(f"{name!r} is empty, or has a line break or an unmatched double quote")
    # At the end of a line of pg_ident.conf a backslash would join the next line.
    if _TOKEN.fullmatch(name) and not name.endswith("\\"):
        return name
    if '"' in name:
        raise PghaError(f"{name!r} is only partly in double quotes; separate names with commas")
    return f'+"{name[1:]}"' if name.startswith("+") else f'"{name}"'


def _names(value: Any) -> str:
    value = spellings.structured(value)
    listed = isinstance(value, list | tuple)
    tokens = []
    for written in map(_string, spellings.sequence(value)):
        if written.count('"') % 2:
            raise PghaError(f"{written!r} has an unmatched double quote")
        for name in filter(None, map(str.strip, _ITEM.findall(written))):
            if name != "all" and name.lower() == "all":
                raise PghaError(f"{name} is not the keyword; write all, or '\"{name}\"' for an object of that name")
            if not listed and '"' not in name and len(name.split()) > 1:
                raise PghaError(f"{name!r} could be one name or several; write a list, such as [{name}] for one name")
            tokens.append(token(name))
    if not tokens:
        raise PghaError("is missing or empty")
    return ",".join(tokens)


def address(value: Any) -> str:
    """Return a network in CIDR form, a host name, or a keyword such as ``samenet``."""
    written = _string(value)
    if spellings.interface(written):
        return str(spellings.network(written))
    if _HOST_NAME.fullmatch(written):
        return written.lower() if written.lower() in ("all", "samehost", "samenet") else written
    try:
        scoped = ipaddress.IPv6Interface(written)
    except ValueError:
        raise PghaError(f"{written!r} is not a network, address or host name; example: 10.0.0.0/24") from None
    return written if "/" in written else f"{written}/{scoped.network.prefixlen}"


def _addresses(value: Any) -> list[str]:
    parts = [part for one in spellings.sequence(value) for part in _string(one).split(",")]
    return [address(part) for part in parts if part.strip()]


def _option(name: Any, value: Any) -> str:
    if not re.fullmatch(r"[a-z_]+", str(name)):
        raise PghaError(f"{name!r} is not the name of an option")
    if isinstance(value, Mapping):
        raise PghaError(f"{name} takes a string, number, boolean or list")
    if isinstance(value, list | tuple):
        value = ",".join(map(str, value))
    text = str(int(value) if isinstance(value, bool) else value).rstrip("\n")
    return f'{name}="' + text.replace('"', '""') + '"'


def _options(value: Any) -> str:
    """Serialise authentication options. Errors never quote them: they may hold an LDAP or RADIUS password."""
    parts = []
    for one in spellings.sequence(value):
        if isinstance(one, Mapping):
            parts += [_option(name, setting) for name, setting in spellings.mapping(one).items()]
        elif isinstance(one, str):
            parts += [line.strip() for line in one.split("\n") if line.strip()]
        else:
            raise PghaError("must be a string, a mapping, or a list of these")
    text = " ".join(parts)
    if _CONTROL.search(text) or text.endswith("\\"):
        raise PghaError("has a line break in a value, or ends in a backslash")
    return text


def _choice(value: Any, choices: tuple[str, ...], default: str) -> str:
    found = default if spellings.is_empty(value) else spellings.keyword(value)
    if found not in choices:
        why = _REFUSED.get(str(found))
        raise PghaError(
            f"{found} is refused, because {why}" if why else f"{value!r} is not one of {', '.join(choices)}"
        )
    return str(found)


def _entries(written: Any) -> Iterator[Entry]:
    """Return the lines of one entry: one for each of its addresses."""
    entry = spellings.mapping(written)
    if not isinstance(entry, Mapping) or not set(entry) <= set(_KEYS):
        raise PghaError(f"must be a mapping with no other keys than {', '.join(_KEYS)}")
    readers: dict[str, Any] = {
        "type": lambda value: _choice(value, TYPES, "hostssl"),
        "database": _names,
        "user": _names,
        "address": _addresses,
        "method": lambda value: _choice(value, METHODS, "scram-sha-256"),
        "options": _options,
    }
    fields, problems = {}, []
    for key, read in readers.items():
        try:
            fields[key] = read(entry.get(key))
        except PghaError as error:
            problems.append(f"{key}: {error.message}")
    if {"type", "address"} <= fields.keys() and (fields["type"] == "local") == bool(fields["address"]):
        problems.append("address: must be omitted for type local, and is required for every other type")
    refuse_all(problems)
    for one in fields["address"] or [""]:
        yield Entry(**{**fields, "address": one})


def _read_all(variable: str, written: Any, read: Callable[[Any], Iterable[Item]]) -> list[Item]:
    found: list[Item] = []
    problems = []
    for number, entry in enumerate(spellings.sequence(written), 1):
        try:
            found += read(entry) if entry != {} else ()
        except PghaError as error:
            problems += [f"{variable}: entry {number}: {line}" for line in error.message.splitlines()]
    refuse_all(problems)
    return found


def entries(written: Any) -> list[Entry]:
    """Read ``postgresql_hba``.

    :raises PghaError: with a line for each entry and key that cannot be serialised.
    """
    return _read_all("postgresql_hba", written, _entries)


def _ident_name(value: Any) -> str:
    """A system user's name is no list, and may be a certificate's whole subject or a regular expression."""
    name = _string(value)
    if not name or _CONTROL.search(name):
        raise PghaError("is empty, or has a line break")
    return name if re.fullmatch(r"[\w.-]+", name) else '"' + name.replace('"', '""') + '"'


def _ident_lines(written: Any) -> Iterator[str]:
    entry, keys = spellings.mapping(written), ("map", "system_user", "user")
    if not isinstance(entry, Mapping) or set(entry) != set(keys):
        raise PghaError(f"must be a mapping with the keys {', '.join(keys)}")
    if not re.fullmatch(r"[\w.-]+", name := _string(entry["map"])) or name == "pgha":
        raise PghaError(f"map: {name!r} is the cluster's own, or has other characters than letters, digits and _.-")
    users, roles = spellings.sequence(entry["system_user"]), tokens_of(_names(entry["user"]))
    if not users:
        raise PghaError("system_user: is empty")
    yield from (f"{name} {_ident_name(user)} {role}" for user in users for role in roles)


def ident_lines(written: Any) -> list[str]:
    """Read ``postgresql_ident``, and return the lines of pg_ident.conf.

    :raises PghaError: with a line for each entry that cannot be serialised.
    """
    return _read_all("postgresql_ident", written, _ident_lines)


def shadowed(written: Any) -> list[str]:
    """Return a warning for each entry that is shadowed by the cluster's own entries, which come first."""
    return [
        f"postgresql_hba: the local entry with method {entry.method} does not apply to the role postgres. "
        "The cluster logs in as postgres by peer authentication, and that entry comes first."
        for entry in entries(written)
        if entry.type == "local" and entry.method != "peer" and "postgres" in entry.user.replace('"', "").split(",")
    ]


def tokens_of(field: str) -> list[str]:
    """Split a serialised list of databases or roles."""
    return list(_ITEM.findall(field))
