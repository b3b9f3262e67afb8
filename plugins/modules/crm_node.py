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

from dataclasses import asdict
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.common.runner import run
from ..module_utils.pacemaker import cib, parse, plan_node
from ..module_utils.pacemaker.gateway import Gateway

_DEFAULT_WAIT = 30


def work(module: AnsibleModule, gateway: Gateway) -> dict[str, Any]:
    """Read, plan, stop if check mode, apply, read again."""
    params = module.params
    if params["state"] == "absent":
        return remove(module, gateway)
    wanted = plan_node.Wanted(params["name"], params["state"], params["attributes"], params["lifetime"])
    gateway.ready(params["wait"] or _DEFAULT_WAIT)

    def plan() -> tuple[plan_node.Step, ...]:
        return plan_node.make_plan(parse.parse_attributes(cib.read(gateway.query_cib())), wanted)

    steps = plan()
    result = {
        "changed": bool(steps),
        "steps": [asdict(step) for step in steps],
        "diff": {"before": "".join(s.before_line for s in steps), "after": "".join(s.after_line for s in steps)},
    }
    if module.check_mode:
        return result
    for step in steps:
        gateway.set_attribute(wanted.node, step.name, step.value, step.lifetime)
    # Attributes reach the CIB through pacemaker-attrd, a moment after they were set.
    gateway.wait_until(lambda: not plan(), params["wait"] or _DEFAULT_WAIT, lambda: left(wanted, plan()))
    if params["wait"]:
        gateway.settle(params["wait"])
    return result


def remove(module: AnsibleModule, gateway: Gateway) -> dict[str, Any]:
    """Remove a node from the cluster, if it is in the CIB."""
    name, wait = module.params["name"], module.params["wait"]
    gateway.ready(wait or _DEFAULT_WAIT)

    def known() -> bool:
        return name in parse.parse_attributes(cib.read(gateway.query_cib()))

    changed = known()
    result = {"changed": changed, "steps": [], "diff": {"before": f"node {name}\n" if changed else "", "after": ""}}
    if module.check_mode or not changed:
        return result
    online = {node.name for node in parse.parse_monitor(gateway.must_monitor()).nodes if node.online}
    if name in online:
        raise PghaError(
            f"{name} is online: a cluster member cannot be removed.",
            next_step=f"on {name}: systemctl stop pacemaker corosync",
        )
    gateway.remove_node(name)
    gateway.wait_until(lambda: not known(), wait or _DEFAULT_WAIT, lambda: still_present(name))
    if wait:
        gateway.settle(wait)
    return result


def still_present(name: str) -> PghaError:
    """Return the error for a node that is still in the CIB after its removal."""
    return PghaError(
        f"{name} is still in the CIB after it was removed.",
        next_step="check that no node's corosync.conf still lists it, then run the playbook again",
    )


def left(wanted: plan_node.Wanted, steps: tuple[plan_node.Step, ...]) -> PghaError:
    """Return the error for attributes that did not reach the CIB."""
    return PghaError(
        f"{wanted.node} still differs after its attributes were set.",
        said=", ".join(step.name for step in steps),
        next_step="see 'journalctl -u pacemaker' for another client that sets them",
    )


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
