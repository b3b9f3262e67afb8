# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the nodes for ``verify_data.yml``, and judges their results."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ..common.calls import Result, reads
from ..common.errors import PghaError
from ..model.cluster import ClusterState
from ..model.config import ClusterConfig
from ..model.vitals import Vitals
from ..stacks.registry import read_cluster
from ..status.vitals import repair


def _read_cluster(servers: list[dict[str, Any]], command: str = "") -> ClusterState:
    cluster = read_cluster(servers, ClusterConfig(command=command))
    if cluster.units or len(cluster.primaries) != 1:
        raise PghaError("The check needs exactly one running PostgreSQL primary.", next_step="run the status playbook")
    return cluster


@reads
def check(servers: list[dict[str, Any]]) -> Result:
    """Return the nodes on which PostgreSQL runs."""
    nodes = [
        node.name
        for node in _read_cluster(servers).nodes
        if node.service.running and (node.is_primary or node.is_standby)
    ]
    plan = f"Every page, table and B-tree index on {', '.join(nodes)} is checked. Clients are not interrupted."
    return {"nodes": nodes, "lines": [plan]}


@reads
def judge(servers: list[dict[str, Any]], results: dict[str, Any], command: str = "") -> Result:
    """Fail unless ``pg_verify`` has checked every copy of the data and found it sound. Name the node to rebuild."""
    cluster = _read_cluster(servers, command)
    copies = [node.name for node in cluster.nodes if cluster.capabilities.streaming or node.is_primary]
    damage = {name: results.get(name, {}).get("damage", []) for name in copies}
    unchecked = {
        name: results.get(name, {}).get("unchecked", ["PostgreSQL does not run, or did not answer"]) for name in copies
    }
    lines = [f"{name} is DAMAGED: {what}" for name in copies for what in damage[name]]
    lines += [f"{name} was not checked completely: {what}" for name in copies for what in unchecked[name]]
    sound = [f"{name}: no damage found." for name in copies if not damage[name] and not unchecked[name]]
    if not lines:
        return {"lines": sound}
    nodes = (replace(node, vitals=Vitals(damage=damage.get(node.name, [])), backup=None) for node in cluster.nodes)
    found = replace(cluster, nodes=tuple(nodes))
    steps = dict.fromkeys(repair(found, name) for name in copies if damage[name])
    raise PghaError("\n".join(lines + sound), next_step="; ".join(steps) or "run this again")
