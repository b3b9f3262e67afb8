#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a deploy has anything to do."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_deploy_check
short_description: Decide which phases a deploy needs
version_added: 0.1.0
description:
  - A deploy has nothing to do if the cluster has verified the data of every node, exactly one node is primary, and no
    host has changed since the last complete deploy. An unknown state needs a full run.
  - Changes nothing.
extends_documentation_fragment:
  - pgha.cluster.discovered
  - pgha.cluster.attributes.internal
options:
  actions:
    description: What each node's data directory needs, as M(pgha.cluster.cluster_data_plan) returns it.
    type: dict
    required: true
  since:
    description: For each node, the witness too, what has changed according to M(pgha.cluster.deploy_record).
    type: dict
    required: true
  phases:
    description: The phases that those changes need. Without it, any change needs all.
    type: list
    elements: str
    version_added: 0.3.0
  thorough:
    description: Always do a full run.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Decide whether there is anything to do
  pgha.cluster.cluster_deploy_check:
    servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], 'pacemaker') }}"
    actions: {n1: keep, n2: keep}
    since: {n1: [], n2: ["changed since the last deploy: /etc/hosts"], v1: []}
  register: due
"""

RETURN = r"""
due:
  description: Whether there is anything to do.
  returned: success
  type: bool
phases:
  description: The phases to run.
  returned: success
  type: list
  elements: str
  version_added: 0.3.0
full:
  description: Whether those are all.
  returned: success
  type: bool
  version_added: 0.3.0
needs_facts:
  description: Whether they need the facts of the role C(host), which is not among them.
  returned: success
  type: bool
  version_added: 0.3.0
lines:
  description: Why, as text.
  returned: success
  type: list
  elements: str
"""

from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.deploy.phases import PHASES, needs_facts, ordered
from ..module_utils.operations.deploy import reasons_for_full_run
from ..module_utils.stacks.registry import read_discovered

NOTHING = (
    "Nothing to do: neither the inventory nor the nodes have changed since the last deploy. To run every task "
    "anyway: -e pgha_thorough=true"
)


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated parameters."""
    reasons = list(reasons_for_full_run(read_discovered(params["servers"]), params["actions"], params["since"]))
    changes = [f"{host}: {change}" for host, changed in params["since"].items() for change in changed or ()]
    everything = reasons or params["thorough"] or (changes and params.get("phases") is None)
    phases = ordered(PHASES if everything else params.get("phases") or ())
    full, due = len(phases) == len(PHASES), bool(phases or changes)
    partly = [] if full else [f"Only these phases run: {', '.join([*phases, 'roles and databases'])}."]
    return {
        "changed": False,
        "due": due,
        "full": full,
        "phases": phases,
        "needs_facts": needs_facts(phases),
        "lines": [*reasons, *changes, *partly] if due else [NOTHING],
    }


ARGUMENTS: dict[str, Any] = {
    "servers": {"type": "list", "elements": "dict", "required": True},
    "actions": {"type": "dict", "required": True},
    "since": {"type": "dict", "required": True},
    "phases": {"type": "list", "elements": "str"},
    "thorough": {"type": "bool", "default": False},
}


def main() -> None:
    """Entry point."""
    run_module(ARGUMENTS, lambda module: decide(module.params))


if __name__ == "__main__":
    main()
