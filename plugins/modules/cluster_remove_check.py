#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check whether a node may be removed from a running cluster."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_remove_check
short_description: Check whether a node may be removed from a running cluster
version_added: 0.1.0
description:
  - Fails unless the cluster has one primary and quorum, and the node is not the primary. At least two nodes must
    remain, all of them online members, and one of them a streaming standby.
  - An unreachable node may be removed if the cluster reports it as offline.
  - Changes nothing.
extends_documentation_fragment:
  - pgha.cluster.discovered
  - pgha.cluster.discovered.membership
  - pgha.cluster.attributes.internal
options:
  target:
    description: The node to be removed.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Check whether n3 may be removed
  pgha.cluster.cluster_remove_check:
    target: n3
    servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], 'pacemaker') }}"
    vote: v1
    fenced: [n1, n2, n3]
"""

RETURN = r"""
reached:
  description: Whether the node is reachable, so that it can be shut down cleanly.
  returned: success
  type: bool
target:
  description: The node.
  returned: success
  type: str
  version_added: 0.3.0
slot:
  description: The replication slot of the node.
  returned: success
  type: str
primary:
  description: The primary.
  returned: success
  type: str
lines:
  description: What will happen, as text.
  returned: success
  type: list
  elements: str
"""

from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.model.config import ClusterConfig
from ..module_utils.model.replication import slot_name
from ..module_utils.operations.reasons import NAME_TARGET
from ..module_utils.operations.remove_standby import remove_verdict
from ..module_utils.stacks.registry import read_discovered


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated parameters."""
    config = ClusterConfig(
        witness=params["vote"], fenced=frozenset(params["fenced"]), accept_split_brain=params["accept_split_brain"]
    )
    cluster, target = read_discovered(params["servers"], config), params["target"]
    verdict = remove_verdict(cluster, target)
    if verdict.blocks:
        raise PghaError(
            f"Nothing was changed: {target or 'no node'} was not removed. " + " ".join(verdict.objections),
            expected="one primary, a streaming standby that remains, and another node to remove",
            next_step=NAME_TARGET,
        )
    node = cluster.node(target)
    return {
        "changed": False,
        "reached": bool(node and node.reached),
        "target": target,
        "slot": slot_name(target),
        "primary": cluster.primary.name if cluster.primary else "",
        "lines": [
            *(reason.message for reason in verdict.reasons),
            f"{target} leaves the cluster; its data directory is left in place.",
        ],
    }


ARGUMENTS: dict[str, Any] = {
    "target": {"type": "str", "required": True},
    "servers": {"type": "list", "elements": "dict", "required": True},
    "vote": {"type": "str", "default": ""},
    "fenced": {"type": "list", "elements": "str", "default": []},
    "accept_split_brain": {"type": "bool", "default": False},
}


def main() -> None:
    """Entry point."""
    run_module(ARGUMENTS, lambda module: decide(module.params))


if __name__ == "__main__":
    main()
