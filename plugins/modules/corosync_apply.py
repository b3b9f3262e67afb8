#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Apply corosync.conf with the least disruption."""

from __future__ import annotations

DOCUMENTATION = r"""
module: corosync_apply
short_description: Apply a Corosync configuration by reload if possible, otherwise by restart
version_added: 0.1.0
description:
  - Compares the configuration file with the running Corosync, not with the result of an earlier run, so the next run
    completes an interrupted one.
  - Reloads if every difference can be reloaded. For a setting read only at startup, restarts Corosync and Pacemaker on
    this node, and returns when the node is a member of a quorate cluster again.
  - Refuses such a restart while the cluster runs any resource.
  - Refuses a change that would prevent old and new nodes from forming one cluster, such as another transport. A rolling
    restart would split the cluster into two partitions that fence each other.
  - Restarts C(corosync-qdevice) if a file that it reads has changed since it started.
  - Does nothing if Corosync is not running, because it reads the file at startup.
  - Also refuses in check mode. Run it in check mode before installing the file, or a node that reboots would read a
    refused configuration.
  - Run it with C(throttle=1) after the file is installed on every node, so that only one node restarts at a time.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  content:
    description: The content of C(corosync.conf), or in check mode its future content.
    type: str
    required: true
  key_file:
    description: The cluster's key. A key that is newer than the one in use is loaded by a reload.
    type: path
    default: /etc/corosync/authkey
  qdevice_files:
    description:
      - Files that C(corosync-qdevice) reads at its start.
      - An empty list if the cluster has no witness.
    type: list
    elements: path
    default: []
  restart_files:
    description: Files of services that start with Corosync. If one has changed since its start, Corosync is restarted.
    type: list
    elements: path
    default: []
    version_added: 0.2.0
  node:
    description:
      - This node's name, if only this node restarts. Resources on other nodes are then ignored.
    type: str
    default: ""
  complete:
    description:
      - Fail unless every node in O(content) is a Corosync member within O(wait) seconds. If Pacemaker starts on nodes
        that cannot reach each other, it fences those that it has not seen.
      - Set it on the last node only; until then, the other nodes do not know a new node.
      - Does nothing in check mode.
    type: bool
    default: false
  wait:
    description: Seconds that a restarted node may take to rejoin a quorate cluster.
    type: int
    default: 120
"""

EXAMPLES = r"""
- name: Apply the configuration, one node at a time
  pgha.cluster.corosync_apply:
    content: "{{ lookup('ansible.builtin.template', 'corosync.conf.j2') }}"
  throttle: 1
"""

RETURN = r"""
effort:
  description: What the differences needed, C(none), C(reload) or C(restart).
  returned: success
  type: str
  sample: reload
changes:
  description: The settings that differed.
  returned: success
  type: list
  elements: str
  sample: ["totem.token: 1000 -> 1500"]
qdevice_restarted:
  description: Whether C(corosync-qdevice) was, or in check mode would be, restarted.
  returned: success
  type: bool
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.common.runner import run
from ..module_utils.corosync.gateway import CorosyncGateway
from ..module_utils.corosync.parse import ignored_ringnumbers, node_ids, parse_config
from ..module_utils.corosync.plan import Change, ConfigPlan, Effort, plan_config
from ..module_utils.pacemaker.gateway import Gateway as PacemakerGateway
from ..module_utils.pacemaker.parse import parse_monitor


def _runs_resources(gateway: CorosyncGateway, node: str) -> bool:
    """Return whether Pacemaker runs resources, or cannot be queried. Restarting Corosync restarts Pacemaker too.

    :param node: count only resources on this node; empty if all nodes are about to restart.
    """
    if not gateway.is_active("pacemaker"):
        return False
    xml = PacemakerGateway(run).monitor()
    return xml is None or any(
        resource.active and (not node or node in resource.nodes) for resource in parse_monitor(xml).resources
    )


def _refuse_split(plan: ConfigPlan) -> None:
    split = plan.needing(Effort.STOP)
    if split:
        raise PghaError(
            "These settings cannot change while any node of the cluster is running: "
            + "; ".join(str(change) for change in split),
            expected="nodes with the old and the new value would form two clusters that fence each other",
            next_step="stop Pacemaker and Corosync on every node (`systemctl stop pacemaker corosync`, the primary "
            "last), then run the deploy playbook, which starts them with the new configuration. A redundant link "
            "(management) can change without a stop: remove it from the inventory and deploy, then add it and deploy "
            "again",
        )


def _refuse_to_stop(plan: ConfigPlan, gateway: CorosyncGateway, node: str) -> None:
    """Refuse a rolling restart that would stop running resources."""
    late = plan.needing(Effort.RESTART)
    if late and _runs_resources(gateway, node):
        raise PghaError(
            "Corosync reads these settings only at startup, and a restart would stop running resources: "
            + "; ".join(str(change) for change in late),
            next_step="run the rolling_restart playbook with -e pgha_restart=corosync, which restarts one standby at "
            "a time; then deploy again. Nothing was changed",
        )


def _apply_config(gateway: CorosyncGateway, desired: dict[str, str], plan: ConfigPlan, key: str) -> None:
    if plan.effort is Effort.RESTART:
        gateway.restart()
    else:
        gateway.reload()
        if gateway.key_is_stale(key):
            gateway.mark_key(key)
    left = plan_config(gateway.settings(), desired)
    if left.changes:
        raise PghaError(
            "Corosync did not apply: " + "; ".join(str(change) for change in left.changes),
            expected="no difference between the file and the running configuration",
            next_step="see `journalctl -u corosync` for the reason",
        )


def _apply(module: AnsibleModule, gateway: CorosyncGateway) -> dict[str, Any]:
    result: dict[str, Any] = {"changed": False, "effort": "none", "changes": [], "qdevice_restarted": False}
    desired = parse_config(module.params["content"])
    for warning in ignored_ringnumbers(module.params["content"]):
        module.warn(warning)
    if not gateway.is_active("corosync"):
        return result
    plan = plan_config(gateway.settings(), desired)
    if files := module.params.get("restart_files"):
        unread = (Change(path, "outdated", "current") for path in gateway.older_than("corosync", files))
        plan = ConfigPlan((*plan.changes, *unread))
    _refuse_split(plan)
    _refuse_to_stop(plan, gateway, module.params["node"])
    key = module.params["key_file"]
    new_key = gateway.key_is_stale(key)
    effort = max(plan.effort, Effort.RELOAD) if new_key else plan.effort
    result["effort"] = effort.name.lower()
    result["changes"] = [str(change) for change in plan.changes] + (["the key is replaced"] if new_key else [])
    if result["changes"] and not module.check_mode:
        _apply_config(gateway, desired, plan, key)
    if module.params["complete"] and not module.check_mode:
        gateway.await_members(len(node_ids(module.params["content"])))
    stale: list[str] = []
    if module.params["qdevice_files"] and gateway.is_active("corosync-qdevice"):
        stale = gateway.older_than("corosync-qdevice", module.params["qdevice_files"])
    if stale and not module.check_mode:
        gateway.restart_qdevice()
    result["qdevice_restarted"] = bool(stale)
    result["changed"] = bool(result["changes"] or stale)
    newer = [f"corosync-qdevice is older than {path}" for path in stale] + (["another key"] if new_key else [])
    result["diff"] = {
        "before": "".join(f"{change.key}: {change.running}\n" for change in plan.changes) + "\n".join(newer),
        "after": "".join(f"{change.key}: {change.desired}\n" for change in plan.changes),
    }
    return result


def main() -> None:
    """Entry point."""
    arguments = {
        "content": {"type": "str", "required": True},
        "key_file": {"type": "path", "default": "/etc/corosync/authkey", "no_log": False},
        "qdevice_files": {"type": "list", "elements": "path", "default": []},
        "restart_files": {"type": "list", "elements": "path", "default": []},
        "node": {"type": "str", "default": ""},
        "complete": {"type": "bool", "default": False},
        "wait": {"type": "int", "default": 120},
    }
    run_module(arguments, lambda module: _apply(module, CorosyncGateway(run, module.params["wait"])))


if __name__ == "__main__":
    main()
