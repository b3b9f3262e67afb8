# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Serialises settings for postgresql.conf, and passwords for ``.pgpass``.

Pure.
"""

from __future__ import annotations

import datetime
import math
import re
from collections.abc import Mapping, Sequence
from decimal import Decimal
from typing import Any

from ...common.errors import PghaError, refuse_all

_NAME = re.compile(r"[^\W\d]\w*(\.[^\W\d]\w*)?")
_IDENTIFIER_LISTS = frozenset({"search_path", "temp_tablespaces"})
_PATH_LISTS = frozenset(
    {
        "local_preload_libraries", "oauth_validator_libraries", "output_plugin_libraries",
        "session_preload_libraries", "shared_preload_libraries", "unix_socket_directories",
    }
)  # fmt: skip
_COLON_LISTS = frozenset(
    {"dynamic_library_path", "extension_control_path", "ssl_ciphers", "ssl_groups", "ssl_tls13_ciphers"}
)
_COMMA_LISTS = frozenset(
    {
        "backtrace_functions", "createrole_self_grant", "datestyle", "debug_io_direct", "listen_addresses",
        "log_connections", "log_destination", "restrict_nonsystem_relation_kind", "synchronized_standby_slots",
        "synchronous_standby_names", "wal_consistency_checking",
    }
)  # fmt: skip
_QUOTED = re.compile(r'"([^"]|"")*"')
_ESCAPES = str.maketrans({"\\": "\\\\", "'": "''", "\n": "\\n", "\r": "\\r"})
_PASSWORD_HASH = re.compile(r"md5[0-9a-f]{32}|SCRAM-SHA-256\$\d+:\S+\$\S+:\S+")


def _element(name: str, value: Any) -> str:
    """Return one element of a list. It is a literal name, as in ``ALTER SYSTEM``, unless it is quoted already."""
    if isinstance(value, bool) or not isinstance(value, str | int | float):
        raise PghaError(f"the list element {value!r} is not a string; put it in quotes")
    item = str(value).strip()
    plain = r"[a-z0-9_]+" if name in _IDENTIFIER_LISTS else r'[^\s,"]+' if name in _PATH_LISTS else r"(?s).*"
    return item if re.fullmatch(plain, item) or _QUOTED.fullmatch(item) else '"' + item.replace('"', '""') + '"'


def _list(name: str, values: Sequence[Any]) -> str:
    # An extension's settings have a dot in their names, and by convention take lists with commas.
    if values and "." not in name and name not in _IDENTIFIER_LISTS | _PATH_LISTS | _COLON_LISTS | _COMMA_LISTS:
        raise PghaError("takes one value, not a list; write it as one string")
    return (":" if name in _COLON_LISTS else ", ").join(_element(name, one) for one in values if one is not None)


def setting_value(name: str, value: Any) -> str | bool | int | float:
    """Return the scalar that PostgreSQL is to read for a YAML value.

    :raises PghaError: there is none, or more than one. The message does not repeat a value that may be a secret.
    """
    if not _NAME.fullmatch(name):
        raise PghaError("is not a valid setting name")
    if value is None:
        return ""
    if isinstance(value, bool) and name.endswith("_command"):
        raise PghaError("YAML read this command as a boolean; put it in quotes, or write '' for no command")
    if isinstance(value, float) and not math.isfinite(value):
        raise PghaError(f"{value} is not a finite number")
    if isinstance(value, bool | int | float):
        return value
    if isinstance(value, list | tuple):
        value = _list(name, value)
    if not isinstance(value, str | datetime.date):
        raise PghaError(f"takes a string, number, boolean or list; write an extension's settings as {name}.<setting>")
    if "\0" in str(value):
        raise PghaError("contains a NUL character")
    # YAML's block scalars end in a line break. Blanks stay: log_line_prefix usually ends in one.
    return str(value).rstrip("\r\n")


def canonical_settings(settings: Any) -> Any:
    """Return settings with lower-case names and scalar values. A value that cannot be serialised is left unchanged.

    If a name appears in two spellings, the later one wins, as in postgresql.conf.
    """
    if not isinstance(settings, Mapping):
        return settings
    found = {}
    for key, value in settings.items():
        name = str(key).strip().lower()
        try:
            found[name] = setting_value(name, value)
        except PghaError:
            found[name] = value
    return found


def _literal(value: str | bool | float) -> str:
    if isinstance(value, bool):
        return "on" if value else "off"
    if isinstance(value, str):
        return f"'{value.translate(_ESCAPES)}'"
    # The lexer of postgresql.conf reads an exponent only after a decimal point.
    return format(Decimal(str(value)), "f")


def render_settings(settings: Any, variable: str = "postgresql_settings") -> str:
    """Return the lines of a postgresql.conf, sorted by name.

    :raises PghaError: with a line for each setting that cannot be serialised.
    """
    if not isinstance(settings, Mapping):
        raise PghaError(f"{variable}: must be a mapping of setting names to values")
    lines, problems = [], []
    for name, value in sorted(canonical_settings(settings).items()):
        try:
            lines.append(f"{name} = {_literal(setting_value(name, value))}\n")
        except PghaError as error:
            problems.append(f"{variable}: {name}: {error.message}")
    refuse_all(problems)
    return "".join(lines)


def _password(password: Any, variable: str) -> str:
    """Return a password that both ``CREATE ROLE`` and ``.pgpass`` take literally.

    :raises PghaError: names the variable, never the password.
    """
    if isinstance(password, bool) or not isinstance(password, str | int):
        raise PghaError(f"{variable}: is not a string; put it in quotes")
    if re.search(r"[\r\n\0]", str(password)):
        raise PghaError(f"{variable}: contains a line break or NUL, which .pgpass cannot hold; in YAML write |- for |")
    if _PASSWORD_HASH.fullmatch(str(password)):
        raise PghaError(f"{variable}: is a password hash; the nodes need the password itself to log in")
    return str(password)


def render_pgpass(passwords: Mapping[str, Any], variable: str = "password") -> str:
    """Return one line of ``.pgpass`` for each role, valid for any host, port and database."""
    lines = []
    for role, password in passwords.items():
        fields = (str(role), _password(password, f"{variable}: {role}"))
        lines.append(":".join(["*", "*", "*", *(re.sub(r"[\\:]", r"\\\g<0>", field) for field in fields)]) + "\n")
    return "".join(lines)
