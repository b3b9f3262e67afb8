# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The timeouts of an inventory: the failure tolerance, and the values that the operator has set beside it.

Pure; see :mod:`check`. The derivation itself is :func:`..common.timeouts.derive`.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ..common.errors import PghaError
from ..common.timeouts import VARIABLE, Explicit, Timeouts, derive, milliseconds, tolerance_of
from .parsing import Problem, mapping

VARIABLES = ("corosync_token_ms", "corosync_consensus_ms", "failover_agent_timing")
"""Role variables that other timeouts depend on."""
SETTINGS = {"wal_sender_timeout": "ms", "wal_receiver_timeout": "ms", "wal_receiver_status_interval": "s"}
"""The same of PostgreSQL, each with the unit of a bare number."""
_OWN = {
    "token": "set corosync_token_ms",
    "consensus": "set corosync_consensus_ms",
    "token_coefficient": "leave it out and set corosync_token_ms, which holds for any count of servers",
}


def explicit_of(variables: Mapping[str, Any], settings: Mapping[str, Any]) -> tuple[Explicit, list[Problem]]:
    """Read what the operator has set for one node; what cannot be read is left out and named."""
    found: dict[str, Any] = {}
    wrong = []
    for key in ("token", "consensus"):
        written = variables.get(f"corosync_{key}_ms")
        # Digits in a string are what ansible-core before 2.19 makes of a number in a template.
        if str(written).strip().isdecimal():
            found[key] = int(str(written))
        elif written is not None:
            wrong.append(Problem(f"corosync_{key}_ms", f"{written!r} is no number of milliseconds"))
    for name, written in settings.items():
        if (unit := SETTINGS.get(str(name).lower())) is not None:
            found[str(name).lower()] = value = milliseconds(written, unit)
            if value is None:
                wrong.append(
                    Problem(f"pgha_postgresql_settings: {name}", f"{written!r} is no time; write it such as 10s")
                )
    agent = {}
    for name, written in mapping(variables.get("failover_agent_timing")).items():
        if value := milliseconds(written, "s"):
            agent[name] = value / 1000
        else:
            wrong.append(Problem(f"failover_agent_timing: {name}", f"{written!r} is no number of seconds above 0"))
    return Explicit(**found, agent=agent), wrong


def _derived(
    servers: Sequence[Mapping[str, Any]], values: Mapping[str, Any]
) -> Iterator[tuple[Timeouts, list[Problem]]]:
    tolerance = tolerance_of(values.get("failure_tolerance_seconds"))
    database = [server for server in servers if server.get("role") == "database"]
    stack = str(values.get("stack"))
    for server in database:
        explicit, wrong = explicit_of(mapping(server.get("corosync")), mapping(server.get("settings")))
        if stack == "pacemaker":
            wrong += _past_it(server)
        yield derive(tolerance, explicit, stack=stack, nodes=len(database)), wrong


def _past_it(server: Mapping[str, Any]) -> Iterator[Problem]:
    """Corosync takes the last of two lines, and a further setting stands behind what the role writes itself."""
    written = mapping(mapping(mapping(server.get("corosync")).get("corosync_settings")).get("totem"))
    for name, instead in _OWN.items():
        if name in written:
            yield Problem("corosync_settings", f"totem.{name} would count over what is checked here; {instead}")


def timing(servers: Sequence[Mapping[str, Any]], values: Mapping[str, Any]) -> list[Problem]:
    """Return what cannot be read, and explicit values that have no safe ordering."""
    found: list[Problem] = []
    try:
        for timeouts, wrong in _derived(servers, values):
            found += wrong or [Problem("corosync_token_ms", timeouts.conflict)] * bool(timeouts.conflict)
    except PghaError as unreadable:
        return [Problem(VARIABLE, unreadable.message)]
    # What all of them are told is wrong once.
    return list(dict.fromkeys(found))


def timing_warnings(servers: Sequence[Mapping[str, Any]], values: Mapping[str, Any]) -> list[str]:
    """Return where explicit values make the cluster tolerate less than its failure tolerance."""
    return list(dict.fromkeys(one for timeouts, _wrong in _derived(servers, values) for one in timeouts.warnings))
