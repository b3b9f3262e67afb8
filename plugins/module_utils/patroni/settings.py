# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Patroni's dynamic configuration, as far as the inventory determines it.

Pure.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ..common.calls import Result, reads
from ..common.errors import PghaError
from ..model.config import Mode

REST_PORT, ZOOKEEPER_PORT, ENSEMBLE_PORTS = 8009, 2281, (2888, 3888)
ENSEMBLE_SIZE = 3
LOOP_WAIT, RETRY_TIMEOUT, TTL, PRIMARY_START_TIMEOUT = 10, 10, 30, 300
"""Patroni's defaults."""
RANGES = {
    "ttl": range(20, 601),
    "loop_wait": range(1, 61),
    "retry_timeout": range(3, 271),
    "primary_start_timeout": range(86401),
}
"""The lower limits are Patroni's. The upper one of ``ttl`` is the longest session that the role zookeeper allows."""
CLUSTER_WIDE = {
    "max_connections": 100,
    "max_locks_per_transaction": 64,
    "max_prepared_transactions": 0,
    "max_replication_slots": 10,
    "max_wal_senders": 10,
    "max_worker_processes": 8,
    "track_commit_timestamp": "off",
    "wal_keep_size": "128MB",
    "wal_level": "replica",
}
"""The PostgreSQL settings that Patroni takes only from its dynamic configuration, with their defaults."""
QUORUM = "quorum"
"""The ``synchronous_mode`` in which any one of the standbys confirms a commit."""


def timing(chosen: Mapping[str, Any], tolerance: float) -> dict[str, int]:
    """Complete the timing of ``pgha_patroni``. A primary outlasts ``retry_timeout`` without ZooKeeper (S7)."""
    loop = chosen.get("loop_wait", LOOP_WAIT)
    retry = chosen.get("retry_timeout", max(RETRY_TIMEOUT, math.ceil(tolerance) + 1))
    return {
        "ttl": chosen.get("ttl", max(TTL, loop + 2 * retry)),
        "loop_wait": loop,
        "retry_timeout": retry,
        "primary_start_timeout": chosen.get("primary_start_timeout", PRIMARY_START_TIMEOUT),
    }


def replication(mode: Mode) -> dict[str, bool]:
    """Return the keys that make up a replication mode."""
    return {"synchronous_mode": mode is not Mode.ASYNC, "synchronous_mode_strict": mode is Mode.STRICT}


def in_quorum_mode(configuration: Mapping[str, Any]) -> bool:
    """Return whether a dynamic configuration selects it."""
    return str(configuration.get("synchronous_mode")).lower() == QUORUM


def has_quorum_mode(version: str) -> bool:
    """Return whether a version of Patroni is known to have it."""
    major = version.partition(".")[0]
    return major.isdecimal() and int(major) >= 4


def dynamic(
    chosen: Mapping[str, Any],
    *,
    mode: Mode,
    tolerance: float,
    rewind: bool,
    postgresql: Mapping[str, Any],
    clone_slots: Iterable[str],
) -> dict[str, Any]:
    """Return the keys of the dynamic configuration that a deploy sets.

    :param chosen: ``pgha_patroni``.
    :param rewind: a former primary may rewind itself. In async mode that would discard acknowledged commits.
    :param clone_slots: the slots that retain WAL for a node while it is cloned, and so is not a member.
    """
    settings = {str(name).lower(): value for name, value in postgresql.items()}
    return {
        **timing(chosen, tolerance),
        **replication(mode),
        "failsafe_mode": chosen.get("failsafe_mode", True),
        # Patroni drops every slot that it does not know.
        "ignore_slots": [{"type": "logical"}, *({"name": one, "type": "physical"} for one in clone_slots)],
        "postgresql": {
            "use_pg_rewind": rewind and mode is not Mode.ASYNC,
            "use_slots": True,
            # S4
            "remove_data_directory_on_rewind_failure": False,
            "remove_data_directory_on_diverged_timelines": False,
            "parameters": {name: settings.get(name, default) for name, default in CLUSTER_WIDE.items()},
        },
    }


def merged(current: Mapping[str, Any], wanted: Mapping[str, Any]) -> dict[str, Any]:
    """Return the configuration with the wanted keys. Other keys and list entries are the operator's, and stay."""
    result = dict(current)
    for key, value in wanted.items():
        old = current.get(key)
        if isinstance(value, Mapping):
            result[key] = merged(old if isinstance(old, Mapping) else {}, value)
        elif isinstance(value, list) and isinstance(old, list):
            result[key] = old + [one for one in value if one not in old]
        # The quorum mode is one way to be synchronous, which quorum.choose turns on and off.
        elif not (key == "synchronous_mode" and value and in_quorum_mode(current)):
            result[key] = value
    return result


def differences(current: Mapping[str, Any], mode: Mode) -> Iterator[str]:
    """Yield what contradicts the replication mode, or lets Patroni delete a data directory."""
    for key, wanted in replication(mode).items():
        if bool(current.get(key)) != wanted:
            yield f"{key} is {'off' if wanted else 'on'}, but pgha_replication_mode is {mode}"
    for key, value in (current.get("postgresql") or {}).items():
        if key.startswith("remove_data_directory_on_") and value:
            yield f"postgresql.{key} is on"


def ensemble(chosen: Mapping[str, Any], nodes: Sequence[str], witnesses: Sequence[str]) -> list[str]:
    """Return the hosts that run ZooKeeper, by name: those chosen, or else the witness and the first nodes."""
    return sorted(chosen.get("zookeeper") or [*witnesses, *nodes][:ENSEMBLE_SIZE])


def may_configure(wanted: Mapping[str, str], found: Mapping[str, Sequence[str]]) -> bool:
    """Return whether the hosts may get this list of ZooKeeper's servers. Different lists could form two quorums.

    One server may have a new address. It must have a list already, which shows that it is still the same machine.

    :param wanted: the line of zoo.cfg for each host.
    :param found: the lines that each host has now.
    """
    lists = [lines for lines in found.values() if lines]
    if any(len(lines) != len(wanted) for lines in lists):
        return False
    moved = {name for lines in lists for name, line in zip(wanted, lines, strict=True) if line != wanted[name]}
    return len(moved) <= 1 and all(found.get(name) for name in moved)


@reads
def check_ensemble(host: str, wanted: Mapping[str, str], found: Mapping[str, Sequence[str]]) -> Result:
    """Refuse a list of servers that lacks the host, or that :func:`may_configure` does not allow."""
    if host not in wanted or not may_configure(wanted, found):
        raise PghaError(
            f"zookeeper_servers must include {host}, and match the ensemble that it belongs to: "
            f"{' '.join(found.get(host, ()))}. Only one server at a time can get a new address. "
            "A host can serve only one ensemble."
        )
    return {}


def slot_of(member: str) -> str:
    """Return the replication slot that Patroni keeps for a member."""
    return member.lower().replace("-", "_").replace(".", "_")
