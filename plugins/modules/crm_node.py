#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Sets the state and the attributes of a node."""

from __future__ import annotations

DOCUMENTATION = r"""
module: crm_node
short_description: Set the state and the attributes of a cluster node
version_added: 0.1.0
description:
  - Puts a Pacemaker node into standby or maintenance mode or back online, sets and deletes its attributes, and waits
    until the cluster is idle.
extends_documentation_fragment:
  - pgha.cluster.attributes
options:
  name:
    description: Name of the node.
    type: str
    required: true
  state:
    description:
      - V(standby) moves all resources off the node. V(maintenance) leaves them running but unmonitored.
        V(online) undoes both.
      - V(unchanged) leaves the state as it is, for setting attributes only.
      - V(absent) removes the node and its attributes from the cluster. Pacemaker must be stopped on it, and
        C(corosync.conf) must no longer list it. O(attributes) is ignored.
    type: str
    choices: [online, standby, maintenance, unchanged, absent]
    default: unchanged
  attributes:
    description: Attributes to set, by name. A null deletes the attribute. Those not named here are left alone.
    type: dict
    default: {}
  lifetime:
    description: Whether the state and the attributes stay V(forever), or until the V(reboot) of the node.
    type: str
    choices: [forever, reboot]
    default: forever
  wait:
    description: Seconds to wait for the cluster to become idle; V(0) does not wait.
    type: int
    default: 120
seealso:
  - module: pgha.cluster.crm_info
"""

EXAMPLES = r"""
- name: Mark the data of n2 as verified
  pgha.cluster.crm_node:
    name: n2
    attributes: {pgha-data: ready}

- name: Remove n3, which has left the cluster
  pgha.cluster.crm_node:
    name: n3
    state: absent

- name: Move everything off n2 until it reboots
  pgha.cluster.crm_node:
    name: n2
    state: standby
    lifetime: reboot
"""

RETURN = r"""
steps:
  description: What was, or would be, set.
  returned: always
  type: list
  elements: dict
  contains:
    name: {description: The attribute, type: str}
    value: {description: "Its new value, null where it is deleted", type: str}
    lifetime: {description: V(forever) or V(reboot), type: str}
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import run_module
from ..module_utils.common.runner import run
from ..module_utils.pacemaker import plan_node
from ..module_utils.pacemaker.changes import change_node, remove_node
from ..module_utils.pacemaker.gateway import Gateway


def work(module: AnsibleModule, gateway: Gateway) -> dict[str, Any]:
    """Change or remove the node."""
    params = module.params
    if params["state"] == "absent":
        return remove_node(gateway, params["name"], params["wait"], check_mode=module.check_mode)
    wanted = plan_node.Wanted(params["name"], params["state"], params["attributes"], params["lifetime"])
    return change_node(gateway, wanted, params["wait"], check_mode=module.check_mode)


def main() -> None:
    """Entry point."""
    arguments = {
        "name": {"type": "str", "required": True},
        "state": {
            "type": "str",
            "choices": ["online", "standby", "maintenance", "unchanged", "absent"],
            "default": "unchanged",
        },
        "attributes": {"type": "dict", "default": {}},
        "lifetime": {"type": "str", "choices": ["forever", "reboot"], "default": "forever"},
        "wait": {"type": "int", "default": 120},
    }
    run_module(arguments, lambda module: work(module, Gateway(run)))


if __name__ == "__main__":
    main()
