#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan a major upgrade of PostgreSQL."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_upgrade_check
short_description: Plan a major upgrade of PostgreSQL
version_added: 0.2.0
description:
  - Fails unless the cluster is redundant and every standby streams. After an interruption it decides between rolling
    back and completing.
  - Changes nothing.
extends_documentation_fragment:
  - pgha.cluster.attributes.info
  - pgha.cluster.attributes.internal
options:
  nodes:
    description: By node, the facts from M(pgha.cluster.pg_upgrade).
    type: dict
    required: true
  streaming:
    description: Whether the stack uses streaming replication.
    type: bool
    default: true
  accept:
    description: The codes of the risks that the operator accepts.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Plan the upgrade
  pgha.cluster.cluster_upgrade_check:
    nodes: {n1: "{{ hostvars.n1.inspected.node }}", n2: "{{ hostvars.n2.inspected.node }}"}
"""

RETURN = r"""
action:
  description: V(none), V(upgrade), V(roll_back) or V(complete).
  returned: success
  type: str
orders:
  description: By node, its role and its old and new paths. After an interruption, a node may have none.
  returned: unless the action is V(none)
  type: dict
extensions:
  description: The extensions in any database.
  returned: for V(upgrade)
  type: list
  elements: str
lines:
  description: What was or will be done, as text.
  returned: success
  type: list
  elements: str
"""

from dataclasses import asdict
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.operations.upgrade import plan
from ..module_utils.upgrade.facts import NodeFacts


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated parameters."""
    nodes = {name: NodeFacts.of(one) for name, one in params["nodes"].items()}
    return {"changed": False, **asdict(plan(nodes, streaming=params["streaming"], accepted=params["accept"]))}


ARGUMENTS: dict[str, Any] = {
    "nodes": {"type": "dict", "required": True},
    "streaming": {"type": "bool", "default": True},
    "accept": {"type": "list", "elements": "str", "default": []},
}


def main() -> None:
    """Entry point."""
    run_module(ARGUMENTS, lambda module: decide(module.params))


if __name__ == "__main__":
    main()
