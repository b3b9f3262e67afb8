#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Clean up the failures of a resource, move it, or wait for its promotion."""

from __future__ import annotations

DOCUMENTATION = r"""
module: crm_resource
short_description: Clean up the failures of a cluster resource, or move it
version_added: 0.1.0
description:
  - Clears failures, so that Pacemaker retries a resource that it had given up on, and waits for the result.
  - Fails if a failure recurs.
  - Can also move a resource to another node, without leaving a constraint behind. If the module is interrupted, the
    move continues and its constraint expires.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.poolers
options:
  name:
    description:
      - The primitive, group or clone. All resources if not given; needed with O(state=moved) and O(state=promoted).
    type: str
  node:
    description: Only on this node, or with O(state=moved) to it. Everywhere if not given.
    type: str
  state:
    description:
      - V(cleaned) clears failures, and changes nothing where there are none.
      - V(moved) moves the resource to O(node). It fails if the cluster starts it elsewhere, stops it, or has not
        begun to move it within 45 seconds.
      - V(promoted) waits until the resource is promoted on any node, and never reports a change. Meanwhile it runs the
        resource's monitor on this node repeatedly. A resource agent that sets its promotion score only after several
        identical monitor results would otherwise need several monitor intervals.
    type: str
    choices: [cleaned, moved, promoted]
    default: cleaned
  wait:
    description:
      - Seconds to wait for the cluster to become idle. V(0) does not wait, and does not detect a recurring failure.
    type: int
    default: 120
seealso:
  - module: pgha.cluster.crm_info
"""

EXAMPLES = r"""
- name: Retry after the cause has been fixed
  pgha.cluster.crm_resource:
    name: postgresql-clone
    node: n2
    state: cleaned

- name: Move the service to n2
  pgha.cluster.crm_resource:
    name: service
    node: n2
    state: moved
"""

RETURN = r"""
failures:
  description:
    - The failures found, with C(resource), C(task), C(node), C(rc), C(status), C(reason) and C(when).
  returned: when O(state) is V(cleaned)
  type: list
  elements: dict
nodes:
  description: The nodes on which the resource, or part of it, ran before the move; or those on which it is promoted.
  returned: when O(state) is V(moved) or V(promoted)
  type: list
  elements: str
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import run_module
from ..module_utils.common.runner import run
from ..module_utils.pacemaker.changes import DEFAULT_WAIT, clear_failures, promoted_nodes
from ..module_utils.pacemaker.gateway import Gateway
from ..module_utils.pacemaker.move import move as move_resource
from ..module_utils.pacemaker.move import places
from ..module_utils.postgres.pooler import OPTIONS as POOLER
from ..module_utils.postgres.pooler import Poolers


def work(module: AnsibleModule, gateway: Gateway) -> dict[str, Any]:
    """Clear the failures."""
    given = module.params
    return clear_failures(gateway, given["name"], given["node"], given["wait"], check_mode=module.check_mode)


def move(module: AnsibleModule, gateway: Gateway) -> dict[str, Any]:
    """Move the resource, verify its location, and remove the constraint."""
    name, node, wait = module.params["name"], module.params["node"], module.params["wait"] or DEFAULT_WAIT
    gateway.ready(wait)

    before = places(gateway, name, node)
    result = {
        "changed": before != [node],
        "nodes": before,
        "diff": {"before": f"{name}: {', '.join(before) or 'nowhere'}\n", "after": f"{name}: {node}\n"},
    }
    if not result["changed"] or module.check_mode:
        return result

    move_resource(gateway, name, before, node, Poolers(module.params["poolers"]), wait=wait)
    return result


def wait_for_promotion(module: AnsibleModule, gateway: Gateway) -> dict[str, Any]:
    """Return the promoted nodes, once there is one."""
    name, wait = module.params["name"], module.params["wait"] or DEFAULT_WAIT
    return {"changed": False, "nodes": promoted_nodes(gateway, name, wait, check_mode=module.check_mode)}


def main() -> None:
    """Entry point."""
    states = {"cleaned": work, "moved": move, "promoted": wait_for_promotion}
    arguments = {
        "poolers": {"type": "list", "elements": "dict", "default": [], "options": POOLER},
        "name": {"type": "str"},
        "node": {"type": "str"},
        "state": {"type": "str", "choices": list(states), "default": "cleaned"},
        "wait": {"type": "int", "default": 120},
    }
    required = [("state", "moved", ["name", "node"]), ("state", "promoted", ["name"])]
    run_module(arguments, lambda module: states[module.params["state"]](module, Gateway(run)), required_if=required)


if __name__ == "__main__":
    main()
