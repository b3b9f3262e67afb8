#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check whether a node may be rebuilt as a standby."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_rebuild_check
short_description: Check whether a node may be rebuilt as a standby of the current primary
version_added: 0.1.0
description:
  - Fails unless exactly one node accepts writes, and it is not the one to be rebuilt.
  - Changes nothing.
extends_documentation_fragment:
  - pgha.cluster.discovered
  - pgha.cluster.attributes.internal
options:
  target:
    description: The node to be rebuilt. Empty for every reachable node that is not streaming.
    type: str
    default: ""
  how:
    description: V(cheapest) does the least work that is provably safe; V(clone) and V(backup) replace all data.
    type: str
    choices: [cheapest, clone, backup]
    default: cheapest
  max_rate:
    description: The maximum transfer rate of a clone in kB/s, from 32 to 1048576; 0 for no limit.
    type: int
    default: 0
"""

EXAMPLES = r"""
- name: Check whether n1 may be rebuilt
  pgha.cluster.cluster_rebuild_check:
    target: n1
    servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], 'pacemaker') }}"
"""

RETURN = r"""
targets:
  description: The nodes to be rebuilt, one at a time.
  returned: success
  type: list
  elements: str
follows:
  description: They are rebuilt from the source of this standby cluster.
  returned: on a standby cluster
  type: bool
  version_added: 0.3.0
lines:
  description: What will happen, as text.
  returned: success
  type: list
  elements: str
"""

from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.common.verdict import judge, safe
from ..module_utils.inventory.postgresql.parsing import NO_RATE, clone_rate
from ..module_utils.model.cluster import NodeState
from ..module_utils.operations.reasons import NAME_TARGET
from ..module_utils.operations.rebuild_standby import chosen, has_shared_disk, needed, rebuild_verdict
from ..module_utils.operations.standby_cluster import to_rebuild
from ..module_utils.stacks.registry import read_discovered


def _plan(node: NodeState, *, clone: bool) -> str:
    differing = node.replication.differing_bytes
    if differing and not clone:
        return f"{differing} bytes of the disk of {node.name} differ, and are replaced by the primary's."
    if clone or needed(node):
        return f"{node.name} becomes a standby again; data that only it has is kept aside."
    return f"{node.name} is already streaming from the primary."


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated parameters."""
    if clone_rate(params["max_rate"]) is None:
        raise PghaError(f"pgha_clone_max_rate: {params['max_rate']} {NO_RATE}.")
    cluster, clone = read_discovered(params["servers"]), params["how"] != "cheapest"
    if cluster.follows:
        targets = to_rebuild(cluster, params["target"])
        lines = [f"{name} follows the source again; data that only it has is kept aside." for name in targets]
        return {"changed": False, "targets": targets, "follows": True, "lines": lines or ["Every node streams."]}
    if params["how"] == "backup" and not (cluster.capabilities.streaming and any(one.backup for one in cluster.nodes)):
        raise PghaError("pgha_rebuild=backup needs pgha_backup and streaming replication. Nothing was changed.")
    if has_shared_disk(cluster):
        line = "The nodes share one disk: there is no copy of it, and nothing to rebuild."
        return {"changed": False, "targets": [], "lines": [line]}
    targets = chosen(cluster, params["target"])
    reasons = dict.fromkeys(reason for target in targets for reason in rebuild_verdict(cluster, target).reasons)
    nothing = safe(
        "none_needed", "Every reachable node is the primary, is streaming from it, or is still replaying WAL."
    )
    verdict = judge(reasons or [nothing])
    if verdict.blocks:
        raise PghaError(
            "The rebuild is refused: " + " ".join(reason.message for reason in verdict.reasons),
            expected="one primary, and another reachable node to rebuild",
            next_step=NAME_TARGET,
        )
    nodes = [node for node in cluster.nodes if node.name in targets]
    return {
        "changed": False,
        "targets": [node.name for node in nodes if clone or needed(node)],
        "lines": [*(reason.message for reason in verdict.reasons), *(_plan(node, clone=clone) for node in nodes)],
    }


ARGUMENTS: dict[str, Any] = {
    "target": {"type": "str", "default": ""},
    "how": {"type": "str", "choices": ["cheapest", "clone", "backup"], "default": "cheapest"},
    "max_rate": {"type": "int", "default": 0},
    "servers": {"type": "list", "elements": "dict", "required": True},
}


def main() -> None:
    """Entry point."""
    run_module(ARGUMENTS, lambda module: decide(module.params))


if __name__ == "__main__":
    main()
