#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check whether a node may be added to a running cluster."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_add_check
short_description: Check whether a node may be added to a running cluster
version_added: 0.1.0
description:
  - Fails unless the cluster has one primary and quorum, and all its nodes are online members. The new node must be
    reachable, have a fence device if the others do, and hold no data of another cluster.
  - Succeeds for a node that is already a member and streaming.
  - Changes nothing.
extends_documentation_fragment:
  - pgha.cluster.discovered
  - pgha.cluster.discovered.membership
  - pgha.cluster.attributes.internal
options:
  target:
    description: The node to be added.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Check whether n3 may be added
  pgha.cluster.cluster_add_check:
    target: n3
    servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], 'pacemaker') }}"
    vote: v1
    fenced: [n1, n2, n3]
"""

RETURN = r"""
needed:
  description: False for a node that is already a member and streaming.
  returned: success
  type: bool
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
from ..module_utils.operations.add_standby import add_verdict, joined
from ..module_utils.operations.reasons import NAME_TARGET
from ..module_utils.stacks.registry import read_discovered


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated parameters."""
    config = ClusterConfig(
        witness=params["vote"], fenced=frozenset(params["fenced"]), accept_split_brain=params["accept_split_brain"]
    )
    cluster, target = read_discovered(params["servers"], config), params["target"]
    verdict = add_verdict(cluster, target)
    if verdict.blocks:
        raise PghaError(
            f"Nothing was changed: {target or 'no node'} was not added. " + " ".join(verdict.objections),
            expected="one primary, every other node an online member, and a reachable node to add",
            next_step=NAME_TARGET,
        )
    needed = not joined(cluster, target)
    plan = [f"{target} becomes a member and a standby."] if needed else []
    return {"changed": False, "needed": needed, "lines": [*(reason.message for reason in verdict.reasons), *plan]}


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
