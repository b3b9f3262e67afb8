# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates the failure tolerance and the timeouts that the operator has set explicitly.

Pure. The derivation itself is :func:`..common.timeouts.derive`.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ...agent.core.model import TIMING_KEYS
from ...common.errors import PghaError
from ...common.timeouts import VARIABLE, Explicit, Timeouts, derive, milliseconds, tolerance_of
from ...model.inventory import Problem, mapping
from ...stacks.registry import stack_named

VARIABLES = ("corosync_token_ms", "corosync_consensus_ms", "failover_agent_timing")
"""Role variables that other timeouts depend on."""
SETTINGS = {"wal_sender_timeout": "ms", "wal_receiver_timeout": "ms", "wal_receiver_status_interval": "s"}
"""PostgreSQL settings that other timeouts depend on, each with its default unit."""
_MANAGED_TOTEM = {
    "token": "set corosync_token_ms",
    "consensus": "set corosync_consensus_ms",
    "token_coefficient": "remove it and set corosync_token_ms, which applies to any number of nodes",
}


def explicit_of(variables: Mapping[str, Any], settings: Mapping[str, Any]) -> tuple[Explicit, list[Problem]]:
    """Parse one node's explicit timeouts. Invalid values are omitted and returned as problems."""
    found: dict[str, Any] = {}
    wrong = []
    for key in ("token", "consensus"):
        written = variables.get(f"corosync_{key}_ms")
        if str(written).strip().isdecimal():
            found[key] = int(str(written))
        elif written is not None:
            wrong.append(Problem(f"corosync_{key}_ms", f"{written!r} is not a number of milliseconds"))
    for name, written in settings.items():
        if (unit := SETTINGS.get(str(name).lower())) is not None:
            found[str(name).lower()] = value = milliseconds(written, unit)
            if value is None:
                wrong.append(Problem(f"pgha_postgresql_settings: {name}", f"{written!r} is not a duration such as 10s"))
    agent = {}
    for name, written in mapping(variables.get("failover_agent_timing")).items():
        if name not in TIMING_KEYS:
            keys = ", ".join(TIMING_KEYS)
            wrong.append(Problem("failover_agent_timing", f"has the unknown key {name!r}; the keys are {keys}"))
        elif value := milliseconds(written, "s"):
            agent[name] = value / 1000
        else:
            wrong.append(Problem(f"failover_agent_timing: {name}", f"{written!r} is not a number of seconds above 0"))
    return Explicit(**found, agent=agent), wrong


def _derived(
    servers: Sequence[Mapping[str, Any]], values: Mapping[str, Any]
) -> Iterator[tuple[Timeouts, list[Problem]]]:
    tolerance = tolerance_of(values.get("failure_tolerance_seconds"))
    database = [server for server in servers if server.get("role") == "database"]
    profile = stack_named(values.get("stack")).inventory_rules.timeouts
    for server in database:
        explicit, wrong = explicit_of(mapping(server.get("corosync")), mapping(server.get("settings")))
        if profile.corosync_first:
            wrong += _totem_overrides(server)
        yield derive(tolerance, explicit, profile=profile), wrong


def _totem_overrides(server: Mapping[str, Any]) -> Iterator[Problem]:
    """Corosync uses the last of two lines, and corosync_settings is written after the role's own values."""
    written = mapping(mapping(mapping(server.get("corosync")).get("corosync_settings")).get("totem"))
    for name, instead in _MANAGED_TOTEM.items():
        if name in written:
            yield Problem("corosync_settings", f"totem.{name} would override the validated timeouts; {instead}")


def timing(servers: Sequence[Mapping[str, Any]], values: Mapping[str, Any]) -> list[Problem]:
    """Return the invalid values, and the explicit values that have no safe ordering."""
    found: list[Problem] = []
    try:
        for timeouts, wrong in _derived(servers, values):
            found += wrong
            if timeouts.conflict and not wrong:
                found.append(Problem("corosync_token_ms", timeouts.conflict))
    except PghaError as unreadable:
        return [Problem(VARIABLE, unreadable.message)]
    # Report a value that all nodes share only once.
    return list(dict.fromkeys(found))


def timing_warnings(servers: Sequence[Mapping[str, Any]], values: Mapping[str, Any]) -> list[str]:
    """Warn about explicit values that make the cluster tolerate less than the failure tolerance."""
    return list(dict.fromkeys(one for timeouts, _wrong in _derived(servers, values) for one in timeouts.warnings))
