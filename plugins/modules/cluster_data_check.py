#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the nodes of verify_data.yml, and judges their results."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_data_check
short_description: Choose the nodes whose data is checked, and judge the results
version_added: 0.3.0
description:
  - Runs on the controller. With O(results) it fails unless every copy of the data was checked and is sound, and names
    the node to rebuild.
extends_documentation_fragment:
  - pgha.cluster.attributes.internal
  - pgha.cluster.discovered
options:
  results:
    description: The result of M(pgha.cluster.pg_verify), by node.
    type: dict
  command:
    description: The call of ansible-playbook up to the playbook, for the advice.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Choose the nodes
  pgha.cluster.cluster_data_check:
    servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], 'vote') }}"
"""

RETURN = r"""
nodes:
  description: The nodes on which PostgreSQL runs.
  returned: success
  type: list
  elements: str
lines:
  description: What will happen or was found, as text.
  returned: success
  type: list
  elements: str
"""

from dataclasses import replace
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.model.cluster import ClusterState
from ..module_utils.model.config import ClusterConfig
from ..module_utils.model.vitals import Vitals
from ..module_utils.stacks.registry import read_discovered
from ..module_utils.status.vitals import repair


def _judge(cluster: ClusterState, results: dict[str, Any]) -> list[str]:
    copies = [node.name for node in cluster.nodes if cluster.capabilities.streaming or node.is_primary]
    damage = {name: results.get(name, {}).get("damage", []) for name in copies}
    unchecked = {
        name: results.get(name, {}).get("unchecked", ["PostgreSQL does not run, or did not answer"]) for name in copies
    }
    lines = [f"{name} is DAMAGED: {what}" for name in copies for what in damage[name]]
    lines += [f"{name} was not checked completely: {what}" for name in copies for what in unchecked[name]]
    sound = [f"{name}: no damage found." for name in copies if not damage[name] and not unchecked[name]]
    if not lines:
        return sound
    nodes = (replace(node, vitals=Vitals(damage=damage.get(node.name, [])), backup=None) for node in cluster.nodes)
    found = replace(cluster, nodes=tuple(nodes))
    steps = dict.fromkeys(repair(found, name) for name in copies if damage[name])
    raise PghaError("\n".join(lines + sound), next_step="; ".join(steps) or "run this again")


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated arguments."""
    cluster = read_discovered(params["servers"], ClusterConfig(command=params["command"]))
    if cluster.units or len(cluster.primaries) != 1:
        raise PghaError("The check needs exactly one running PostgreSQL primary.", next_step="run the status playbook")
    nodes = [node.name for node in cluster.nodes if node.service.running and (node.is_primary or node.is_standby)]
    plan = [f"Every page, table and B-tree index on {', '.join(nodes)} is checked. Clients are not interrupted."]
    lines = plan if params["results"] is None else _judge(cluster, params["results"])
    return {"changed": False, "nodes": nodes, "lines": lines}


ARGUMENTS: dict[str, Any] = {
    "servers": {"type": "list", "elements": "dict", "required": True},
    "results": {"type": "dict"},
    "command": {"type": "str", "default": ""},
}


def main() -> None:
    """Entry point."""
    run_module(ARGUMENTS, lambda module: decide(module.params))


if __name__ == "__main__":
    main()
