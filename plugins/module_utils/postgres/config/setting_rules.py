# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The PostgreSQL settings that the cluster depends on or manages itself, and the values that an operator may give them.

Pure. Settings that only endanger durability are not refused; the status reports them.
"""

from __future__ import annotations

import math
import stat
from collections.abc import Callable

from ..instance import SOCKET_DIRECTORY
from .setting_values import integer, word

Accepts = Callable[[object], bool]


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
