#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a deploy has anything to do."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_deploy_check
short_description: Decide whether a deploy needs a full run
version_added: 0.1.0
author:
  - pgha.cluster contributors (@pgha)
description:
  - A deploy has nothing to do if the cluster has verified the data of every node, exactly one node is primary, and no
    host has changed since the last complete deploy. Anything else, including an unknown state, needs a full run.
  - Changes nothing.
extends_documentation_fragment:
  - pgha.cluster.discovered
options:
  actions:
    description: What each node's data directory needs, as M(pgha.cluster.cluster_data_plan) returns it.
    type: dict
    required: true
  since:
    description: For each node, the witness too, what has changed according to M(pgha.cluster.deploy_record).
    type: dict
    required: true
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
  description: Whether a full run is needed.
  returned: success
  type: bool
lines:
  description: Why, as text.
  returned: success
  type: list
  elements: str
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import finish
from ..module_utils.operations.deploy import reasons_for_full_run
from ..module_utils.stacks.registry import read_discovered

NOTHING = (
    "Nothing to do: neither the inventory nor the nodes have changed since the last deploy. To run every task "
    "anyway: -e pgha_thorough=true"
)


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated parameters."""
    reasons = list(reasons_for_full_run(read_discovered(params["servers"]), params["actions"], params["since"]))
    due = bool(reasons) or params["thorough"]
    return {"changed": False, "due": due, "lines": reasons if due else [NOTHING]}


ARGUMENTS: dict[str, Any] = {
    "servers": {"type": "list", "elements": "dict", "required": True},
    "actions": {"type": "dict", "required": True},
    "since": {"type": "dict", "required": True},
    "thorough": {"type": "bool", "default": False},
}


def main() -> None:
    """Entry point."""
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    finish(module, lambda: decide(module.params))


if __name__ == "__main__":
    main()
