#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the node for a backup, a verification or a restore."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_backup_check
short_description: Choose the node for a backup, a verification or a restore
version_added: 0.2.0
description:
  - Fails if the operation cannot run, or the target of a restore cannot be read.
  - Changes nothing.
extends_documentation_fragment:
  - pgha.cluster.discovered
  - pgha.cluster.attributes.internal
options:
  operation:
    description: What is to be done.
    type: str
    choices: [backup, verify, restore]
    required: true
  node:
    description: For V(verify), the node to use, if any. For V(restore), the node to use if there is no primary.
    type: str
    default: ""
  restore_to:
    description: A time with its zone, an LSN, or V(latest).
    type: str
    default: ""
  restore_point:
    description: The name of a restore point.
    type: str
    default: ""
  restore_timeline:
    description: The timeline to recover along; V(0) for the newest.
    type: raw
    default: 0
"""

EXAMPLES = r"""
- name: Choose the node
  pgha.cluster.cluster_backup_check:
    operation: verify
    servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], 'pacemaker') }}"
"""

RETURN = r"""
node:
  description: The node.
  returned: success
  type: str
bare:
  description: Whether the cluster must be installed first.
  returned: for V(restore)
  type: bool
target:
  description: The C(kind), C(value) and C(timeline) of the target.
  returned: for V(restore)
  type: dict
"""

from dataclasses import asdict
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.inventory.backup.restore_target import restore_target
from ..module_utils.operations.backup import backup_node, restore_order, verify_node
from ..module_utils.stacks.registry import read_discovered


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated parameters."""
    cluster = read_discovered(params["servers"])
    if params["operation"] == "restore":
        target = restore_target(params["restore_to"], params["restore_point"], params["restore_timeline"])
        return {"changed": False, "target": asdict(target), **asdict(restore_order(cluster, params["node"]))}
    node = backup_node(cluster) if params["operation"] == "backup" else verify_node(cluster, params["node"])
    return {"changed": False, "node": node}


ARGUMENTS: dict[str, Any] = {
    "servers": {"type": "list", "elements": "dict", "required": True},
    "operation": {"type": "str", "choices": ["backup", "verify", "restore"], "required": True},
    "node": {"type": "str", "default": ""},
    "restore_to": {"type": "str", "default": ""},
    "restore_point": {"type": "str", "default": ""},
    "restore_timeline": {"type": "raw", "default": 0},
}


def main() -> None:
    """Entry point."""
    run_module(ARGUMENTS, lambda module: decide(module.params))


if __name__ == "__main__":
    main()
