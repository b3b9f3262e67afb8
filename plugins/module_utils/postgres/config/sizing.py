# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sizes the memory, WAL and parallelism settings of a cluster from its smallest node.

Pure. Every node gets the same values, because each may become the primary.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

from ...common.calls import Result, reads
from ...common.text.sizes import size, size_in_bytes

MB, GB = 1 << 20, 1 << 30
MIN_MEMORY = 256 * MB
WORKERS = 8
"""The default of ``max_worker_processes``. It is not sized, because lowering it restarts the primary."""
CONNECTIONS = 200
"""The role's default for ``max_connections``."""


def _between(lowest: int, value: int, highest: int) -> str:
    return str(size(max(lowest, min(value, highest)) // MB * MB))


def sized(memory: int, cores: int, disk: int, connections: int = CONNECTIONS) -> dict[str, Any]:
    """Return the settings for a node. No buffer is smaller than PostgreSQL's default.

    :param disk: the size of the file system that holds the WAL.
    """
    buffers, helpers = memory // 4, max(2, min(cores // 2, 4))
    # Crash recovery replays up to this much, and pg_rewind copies it.
    wal = min(2 * buffers, disk // 10, 8 * GB)
    return {
        "shared_buffers": _between(128 * MB, buffers, 64 * GB),
        "effective_cache_size": _between(128 * MB, memory * 3 // 4, memory),
        # Each of three autovacuum workers may use it.
        "maintenance_work_mem": _between(64 * MB, memory // 16, 2 * GB),
        # A query may use it several times over.
        "work_mem": _between(4 * MB, (memory - buffers) // (connections * 4), 256 * MB),
        "max_wal_size": _between(GB, wal, 8 * GB),
        "min_wal_size": _between(80 * MB, wal // 8, GB),
        "max_parallel_workers": min(cores, WORKERS),
        "max_parallel_workers_per_gather": min(helpers, cores - 1),
        "max_parallel_maintenance_workers": min(helpers, cores - 1),
    }


def cluster_settings(
    nodes: Sequence[Mapping[str, Any]], when: str, *, new: bool, memory: str = "", connections: int = CONNECTIONS
) -> dict[str, Any]:
    """Return the sized settings that every node must have; empty for none.

    :param nodes: ``memory``, ``cores``, ``disk`` and the sized ``settings`` that each node has now.
    :param when: the value of ``pgha_sizing``.
    :param new: this deploy runs initdb.
    :param memory: a limit below the nodes' memory.
    """
    if when == "never":
        return {}
    smallest = {key: min(int(node[key]) for node in nodes) for key in ("memory", "cores", "disk")}
    smallest["memory"] = min(smallest["memory"], size_in_bytes(memory) or smallest["memory"])
    present = dict(next((node["settings"] for node in nodes if node["settings"]), {}))
    # Unless a node has shrunk so much that PostgreSQL might not start.
    if when == "new" and not new and (size_in_bytes(present.get("shared_buffers")) or 0) <= smallest["memory"] / 2:
        return present
    # As text, like those that are read back from the file.
    return {name: str(value) for name, value in sized(**smallest, connections=connections).items()}


@reads
def decide(
    nodes: Sequence[Mapping[str, Any]], policy: str, new: bool, memory: str = "", max_connections: str = ""
) -> Result:
    """Return the ``settings`` of :func:`cluster_settings`.

    :param max_connections: as the user has set it, if at all.
    """
    connections = int(max_connections) if max_connections.isdecimal() and int(max_connections) else CONNECTIONS
    return {"settings": cluster_settings(nodes, policy, new=new, memory=memory, connections=connections)}


def parse(text: str) -> dict[str, str]:
    """Read the file of sized settings."""
    return dict(re.findall(r"^(\w+) = '?([\w.]+)'?$", text, re.MULTILINE))
