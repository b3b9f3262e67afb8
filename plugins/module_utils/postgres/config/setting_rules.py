# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The PostgreSQL settings that the cluster depends on or manages itself, and the values that an operator may give them.

Pure. Settings that only endanger durability are not refused; the status reports them.
"""

from __future__ import annotations

import math
import re
import stat
from collections.abc import Callable

from ..instance import SOCKET_DIRECTORY

Accepts = Callable[[object], bool]
_TRUE = re.compile(r"on|t(r(ue?)?)?|y(es?)?|1")
_FALSE = re.compile(r"off?|f(a(l(se?)?)?)?|no?|0")
_NUMBER = re.compile(r"\s*([+-]?)(0x[0-9a-f]+|0[0-7]+(?![\d.e])|(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?)\s*([a-z]*)\s*")
_UNITS = {"us": 0.001, "ms": 1, "s": 1000, "min": 60_000, "h": 3_600_000, "d": 86_400_000}
_UNITS |= {"b": 1, "kb": 2**10, "mb": 2**20, "gb": 2**30, "tb": 2**40}


def word(value: object) -> str:
    """Return a boolean or enum value in lower case, with all synonyms mapped to ``on`` and ``off``."""
    text = str(value).lower()
    return "on" if _TRUE.fullmatch(text) else "off" if _FALSE.fullmatch(text) else text


def integer(value: object, unit: str = "") -> int | None:
    """Return an integer setting's value, rounded to its own unit; None for what PostgreSQL would reject.

    :param unit: the setting's unit, as in pg_settings. ``100ms`` is 0 for a setting in seconds.
    """
    found = _NUMBER.fullmatch(str(value).lower())
    if found is None or (found[3] and not (unit and found[3] in _UNITS)):
        return None
    sign, digits, given = found.groups()
    base = 16 if digits.startswith("0x") else 8 if re.fullmatch("0[0-7]+", digits) else 0
    number = int(digits, base) if base else float(digits)
    try:
        return round((-number if sign == "-" else number) * (_UNITS[given] / _UNITS[unit.lower()] if given else 1))
    except OverflowError:
        return None


def libraries(value: object) -> set[str]:
    """Return the names in a list of libraries, without their directories, quotes and suffixes."""
    return set(re.findall(r"(\w[\w-]*)(?:\.so)?\W*(?:,|$)", str(value)))


def one_of(*words: str) -> Accepts:
    """Accept these values of a boolean or an enumeration."""
    return lambda value: word(value) in words


def within(unit: str, least: float, most: float = math.inf) -> Accepts:
    """Accept these values of an integer, in its base unit, and any non-number, which PostgreSQL rejects itself."""
    return lambda value: (number := integer(value, unit)) is None or least <= number <= most


def _has_default_socket(value: object) -> bool:
    return SOCKET_DIRECTORY in (one.strip().strip('"').rstrip("/") for one in str(value).split(","))


def _admits_others(value: object) -> bool:
    mode = integer(value)
    return mode is None or bool(mode & stat.S_IWOTH)


_ON, _UNSET = one_of("on"), one_of("")
_DELAY = "it delays every connection of the cluster manager; remove it"
_UPSTREAM = "the cluster configures the upstream of each standby itself; remove it"
_AUTHORITY = "the nodes trust only certificates signed by the cluster's own CA; remove it"
OWNED: dict[str, tuple[Accepts, str]] = {
    "port": (_UNSET, "set postgresql_port, which also configures the cluster manager and the firewall"),
    "data_directory": (_UNSET, "set postgresql_data_directory"),
    "hba_file": (_UNSET, "set postgresql_hba"),
    "listen_addresses": (
        one_of("*"),
        "the write VIP is added while PostgreSQL is running. Restrict clients with pgha_client_networks",
    ),
    "unix_socket_directories": (
        _has_default_socket,
        f"include {SOCKET_DIRECTORY}, where the cluster manager connects",
    ),
    "ssl": (_ON, "standbys stream over TLS"),
    "ssl_cert_file": (_UNSET, _AUTHORITY),
    "ssl_key_file": (_UNSET, _AUTHORITY),
    "password_encryption": (one_of("scram-sha-256"), "the cluster's own roles authenticate only with scram-sha-256"),
    "wal_level": (one_of("replica", "logical", "archive", "hot_standby"), "a standby needs replica or logical"),
    "hot_standby": (_ON, "a standby that accepts no connections is treated as failed"),
    "primary_conninfo": (_UNSET, _UPSTREAM),
    "primary_slot_name": (_UNSET, _UPSTREAM),
    "synchronous_standby_names": (_UNSET, "set pgha_replication_mode"),
    **dict.fromkeys(
        (f"recovery_target{of}" for of in ("", "_lsn", "_name", "_time", "_xid", "_action", "_inclusive")),
        (_UNSET, "a standby would stop replay there and be promoted without the later commits; remove it"),
    ),
    "recovery_target_timeline": (one_of("latest"), "a standby must follow the latest timeline; remove it"),
    "config_file": (_UNSET, "set postgresql_config_directory"),
    "promote_trigger_file": (_UNSET, "a trigger file would create a second primary; use switchover.yml"),
    "wal_receiver_status_interval": (
        within("s", 1),
        "a standby that sends no status confirms no commit; set 1s or more",
    ),
    "pre_auth_delay": (within("s", 0, 0), _DELAY),
    "post_auth_delay": (within("s", 0, 0), _DELAY),
    "db_user_namespace": (one_of("off"), "the cluster's own roles could not log in; remove it"),
    "ssl_max_protocol_version": (one_of("", "tlsv1.2", "tlsv1.3"), "replication needs TLSv1.2 or TLSv1.3"),
}
"""By setting: the accepted values, and why others are refused."""
OWNED_BY_AGENT: dict[str, tuple[Accepts, str]] = {
    "ident_file": (_UNSET, "set postgresql_socket_users; pgha-agent needs the default file to log in"),
    "external_pid_file": (_UNSET, "pgha-agent finds the postmaster through the default file; remove it"),
    "unix_socket_permissions": (_admits_others, "pgha-agent connects as its own OS user; leave it at 0777"),
}
"""The same for the stacks with pgha-agent."""
OWNED_BY_REPLICA: dict[str, tuple[Accepts, str]] = {
    "recovery_min_apply_delay": (_UNSET, "set pgha_apply_delay on the replica"),
    "recovery_end_command": (_UNSET, "it is what keeps a replica from being promoted; remove it"),
}
"""The same for a read replica."""
