#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan the promotion of a standby cluster."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _promotion_check
short_description: Plan the promotion of a standby cluster
description:
  - Runs on the controller, and changes nothing.
extends_documentation_fragment:
  - pgha.cluster.discovered
  - pgha.cluster.attributes.internal
options:
  target:
    description: The node that the operator has chosen.
    type: str
    default: ""
  preferred:
    description: The node to take if several are equally good.
    type: str
    default: ""
  accept:
    description: The accepted risks.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Plan the promotion
  pgha.cluster._promotion_check:
    servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], 'vote') }}"
"""

RETURN = r"""
node:
  description: The node that is or becomes the primary.
  returned: success
  type: str
halt:
  description: Whether the promotion has yet to begin.
  returned: success
  type: bool
promote:
  description: Whether that node does not accept writes yet.
  returned: success
  type: bool
standbys:
  description: The nodes that have yet to join it, once it does.
  returned: success
  type: list
  elements: str
complete:
  description: Whether nothing is left to do.
  returned: success
  type: bool
reached:
  description: The nodes that have answered.
  returned: success
  type: list
  elements: str
"""

from dataclasses import asdict
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.operations.standby_cluster import promotion_plan
from ..module_utils.stacks.registry import read_discovered


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated parameters."""
    cluster = read_discovered(params["servers"])
    plan = promotion_plan(cluster, params["target"], params["preferred"], params["accept"])
    return {"changed": False, **asdict(plan), "reached": [node.name for node in cluster.nodes if node.reached]}


ARGUMENTS: dict[str, Any] = {
    "servers": {"type": "list", "elements": "dict", "required": True},
    "target": {"type": "str", "default": ""},
    "preferred": {"type": "str", "default": ""},
    "accept": {"type": "list", "elements": "str", "default": []},
}


def main() -> None:
    """Entry point."""
    run_module(ARGUMENTS, lambda module: decide(module.params))


if __name__ == "__main__":
    main()
