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
    choices: [backup, verify, restore, recover_data, search]
    required: true
  cluster:
    description: The name of the cluster.
    type: str
    default: ""
    version_added: 0.4.0
  repository:
    description: V(first) or V(second); empty for those that work.
    type: str
    default: ""
    version_added: 0.4.0
  options:
    description: For V(recover_data) and V(search), the run options of that playbook without their prefix.
    type: dict
    default: {}
    version_added: 0.4.0
  node:
    description: The node to use, if any. For V(restore), the node to use if there is no primary.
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
standbys:
  description: The streaming standbys that answer and have backups set up.
  returned: for V(backup)
  type: list
  elements: str
stanzas:
  description: The stanzas of the repositories to use.
  returned: unless the cluster must be installed first
  type: list
  elements: str
source:
  description: The one to read from.
  returned: success
  type: str
arguments:
  description: Those of C(pgha-backup).
  returned: for V(restore), V(recover_data) and V(search)
  type: list
  elements: str
primary:
  description: The primary; empty if there is none.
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

import json
from dataclasses import asdict
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.inventory.backup.recovery import recovery_arguments, search_arguments
from ..module_utils.inventory.backup.restore_target import restore_target
from ..module_utils.model.cluster import ClusterState
from ..module_utils.operations.backup import (
    backup_node,
    recovery_node,
    restore_order,
    rooms_beside,
    stanzas,
    verify_node,
)
from ..module_utils.stacks.registry import read_discovered


def _order(params: dict[str, Any], cluster: ClusterState) -> dict[str, Any]:
    operation, wanted, options = params["operation"], params["node"], params["options"]
    if operation == "backup":
        standbys = [node.name for node in cluster.nodes if node.is_standby and node.backup]
        return {"node": backup_node(cluster), "standbys": standbys if cluster.capabilities.streaming else []}
    if operation == "verify":
        return {"node": verify_node(cluster, wanted)}
    if operation == "search":
        return {"arguments": search_arguments(options), "node": verify_node(cluster, wanted)}
    before = options.get("restore_before", "")
    target = restore_target(params["restore_to"], params["restore_point"], params["restore_timeline"], before)
    if operation == "restore":
        order = asdict(restore_order(cluster, wanted))
        return {"target": asdict(target), "arguments": ["recover", *target.arguments()], **order}
    arguments = recovery_arguments(options, target)
    node = verify_node(cluster, wanted) if options["recover_dump"] else recovery_node(cluster, wanted)
    return {"node": node, "arguments": [*arguments, f"--rooms={json.dumps(rooms_beside(cluster, node))}"]}


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated parameters."""
    cluster = read_discovered(params["servers"])
    order, (usable, warnings) = _order(params, cluster), stanzas(cluster, params["cluster"], params["repository"])
    primary = next((node.name for node in cluster.primaries if node.backup), "")
    # New servers get every repository of the inventory.
    used = {} if order.get("bare") else {"stanzas": usable}
    return {"changed": False, "primary": primary, "source": usable[0], "warnings": warnings, **used, **order}


ARGUMENTS: dict[str, Any] = {
    "servers": {"type": "list", "elements": "dict", "required": True},
    "operation": {
        "type": "str",
        "choices": ["backup", "verify", "restore", "recover_data", "search"],
        "required": True,
    },
    "cluster": {"type": "str", "default": ""},
    "repository": {"type": "str", "default": ""},
    "options": {"type": "dict", "default": {}},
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
