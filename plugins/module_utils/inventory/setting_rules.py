# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which settings of PostgreSQL are not the operator's: the cluster depends on them, or has its own variables for them.

Pure; see :mod:`check`. What only breaks the promise about commits is left to the status, which names it.

This module util is private to the collection.
"""

from __future__ import annotations

import math
import stat
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from ..postgres.setting_values import integer, word
from .parsing import Problem, mapping

Accepts = Callable[[object], bool]


def one_of(*words: str) -> Accepts:
    """Accept these values of a boolean or an enumeration."""
    return lambda value: word(value) in words


def within(unit: str, least: float, most: float = math.inf) -> Accepts:
    """Accept these values of an integer, in its own unit; also what is no number, which PostgreSQL refuses itself."""
    return lambda value: (number := integer(value, unit)) is None or least <= number <= most


def _has_our_socket(value: object) -> bool:
    return "/var/run/postgresql" in (one.strip().strip('"').rstrip("/") for one in str(value).split(","))


def _admits_others(value: object) -> bool:
    mode = integer(value)
    return mode is None or bool(mode & stat.S_IWOTH)


_ON, _NOTHING = one_of("on"), one_of("")
_DELAY = "it delays every connection of the cluster manager; leave it out"
_OWN_WAY = "the cluster tells each standby itself whom it follows; leave it out"
_AUTHORITY = "the servers trust only what the cluster's own authority has signed; leave it out"
OWNED: dict[str, tuple[Accepts, str]] = {
    "port": (_NOTHING, "set postgresql_port, which the cluster manager and the firewall know, too"),
    "data_directory": (_NOTHING, "set postgresql_data_directory"),
    "hba_file": (_NOTHING, "set postgresql_hba"),
    "listen_addresses": (
        one_of("*"),
        "the write address comes to a server that runs already. Who may connect is for pgha_client_networks",
    ),
    "unix_socket_directories": (
        _has_our_socket,
        "name /var/run/postgresql, too, where the cluster manager asks",
    ),
    "ssl": (_ON, "the standby follows over TLS"),
    "ssl_cert_file": (_NOTHING, _AUTHORITY),
    "ssl_key_file": (_NOTHING, _AUTHORITY),
    "password_encryption": (one_of("scram-sha-256"), "the cluster's own roles are let in by scram-sha-256 alone"),
    "wal_level": (one_of("replica", "logical", "archive", "hot_standby"), "a standby needs replica or logical"),
    "hot_standby": (_ON, "a standby that answers nobody counts as dead"),
    "primary_conninfo": (_NOTHING, _OWN_WAY),
    "primary_slot_name": (_NOTHING, _OWN_WAY),
    "synchronous_standby_names": (_NOTHING, "set pgha_replication_mode"),
    **dict.fromkeys(
        (f"recovery_target{of}" for of in ("", "_lsn", "_name", "_time", "_xid", "_action", "_inclusive")),
        (_NOTHING, "a standby would stop there, and without all later commits it would be promoted; leave it out"),
    ),
    "recovery_target_timeline": (one_of("latest"), "a standby follows the newest one; leave it out"),
    "config_file": (_NOTHING, "set postgresql_config_directory"),
    "promote_trigger_file": (_NOTHING, "a file would promote a standby beside the primary; use switchover.yml"),
    "wal_receiver_status_interval": (
        within("s", 1),
        "a standby that sends no status confirms no commit; set 1s or more",
    ),
    "pre_auth_delay": (within("s", 0, 0), _DELAY),
    "post_auth_delay": (within("s", 0, 0), _DELAY),
    "db_user_namespace": (one_of("off"), "the cluster's own roles could not log in; leave it out"),
    "ssl_max_protocol_version": (one_of("", "tlsv1.2", "tlsv1.3"), "replication needs TLSv1.2 or TLSv1.3"),
}
"""By name: which values are accepted, and why the others are not."""
OWNED_BY_AGENT: dict[str, tuple[Accepts, str]] = {
    "ident_file": (_NOTHING, "set postgresql_socket_users; the agent logs in by that file"),
    "external_pid_file": (_NOTHING, "pgha-agent finds the postmaster by the default one; leave it out"),
    "unix_socket_permissions": (_admits_others, "pgha-agent connects as a user of its own; leave it at 0777"),
}


def settings(servers: Sequence[Mapping[str, Any]], agent: bool) -> Iterator[Problem]:
    """Check that the operator's settings leave the cluster its own.

    :param agent: the failover agent decides.
    """
    owned = OWNED | (OWNED_BY_AGENT if agent else {})
    found = [
        Problem("pgha_postgresql_settings", f"{name} = {written} is refused: {owned[name][1]}")
        for server in servers
        if server.get("role") == "database"
        for name, written in mapping(server.get("settings")).items()
        if name in owned and not owned[name][0](written)
    ]
    # What all of them are told is wrong once.
    yield from dict.fromkeys(found)
