#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check whether this node can fence the others."""

from __future__ import annotations

DOCUMENTATION = r"""
module: fence_check
short_description: Check whether this node can fence the others, by querying their fence devices
version_added: 0.1.0
description:
  - Queries the power state and identity of each fence device of another node, and compares them with the cluster state.
    This does not switch any power.
  - A device's target is verified by the system GUID that a BMC reports, by the plug name on a multi-plug device, or by
    a recorded fence test.
  - Runs as root on a cluster node. Secrets stay in the files that the C(fencing) role installed.
  - With O(test), fences one node and waits until it has rejoined.
extends_documentation_fragment:
  - pgha.cluster.attributes
attributes:
  check_mode:
    support: full
    details: In check mode nothing is fenced.
  diff_mode:
    support: none
  idempotent:
    support: partial
    details: Each O(test) fences again.
options:
  devices:
    description: The fact C(fencing_primitives) of the C(fencing) role.
    type: list
    elements: dict
    required: true
  self:
    description: Name of this node.
    type: str
    required: true
  manager:
    description: The cluster manager that provides the cluster state; V(agent) is C(pgha-agent).
    type: str
    choices: [pacemaker, agent]
    default: pacemaker
  test:
    description: Name of a node to fence as a test. Empty for none.
    type: str
    default: ""
  unproven:
    description:
      - Also test a device whose target is not verified. If it controls another machine, that machine is powered off, so
        do this before clients use the cluster.
    type: bool
    default: false
  primary:
    description: Allow O(test) to name the primary, which causes a failover.
    type: bool
    default: false
    version_added: 0.2.0
  wait:
    description: Seconds that the fenced node may take to rejoin the cluster.
    type: int
    default: 600
"""

EXAMPLES = r"""
- name: Query the fence devices
  pgha.cluster.fence_check:
    devices: "{{ fencing_primitives }}"
    self: n1
"""

RETURN = r"""
fencing:
  description:
    - For each node, C(verdict) (C(safe), C(unsafe), C(unknown)), C(reasons), C(power), C(seconds) and C(fingerprint).
      The fingerprint is a hash of the device and its parameters, and is empty if the node has several devices.
  returned: success
  type: dict
tested:
  description: The node that was fenced and rejoined; empty if there was no test.
  returned: success
  type: str
"""

import time
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.common.runner import run
from ..module_utils.common.wait import wait_until
from ..module_utils.fencing import gateway
from ..module_utils.fencing.watchdog import assumed_after
from ..module_utils.pacemaker.gateway import Gateway
from ..module_utils.stacks.fence_probe import ask, look
from ..module_utils.stacks.fencing_state import Cluster

POLL_SECONDS = 0.2
UNPROVEN = {"no_identity", "another_identity", "not_asked"}
"""The reason codes that only a fence test resolves."""
JOINED = {"S_NOT_DC", "S_IDLE", "S_POLICY_ENGINE", "S_TRANSITION_ENGINE"}
"""The states of a Pacemaker controller that has joined."""


def _must_ask(manager: str) -> Cluster:
    cluster = ask(manager, run)
    if cluster is None:
        raise PghaError("The cluster is not running on this node.", next_step="start it; the status playbook shows how")
    return cluster


def _refuse(target: str, found: dict[str, Any], cluster: Cluster, unproven: bool, primary: bool = False) -> None:
    """Refuse a test that would fence the primary, or might fence the wrong node."""
    if target in cluster.promoted and not primary:
        raise PghaError(f"{target} is the primary and is not fenced for a test.", next_step="name a standby")
    if target not in found and assumed_after(cluster.properties):
        # Only its own watchdog resets it, so no other node is at risk.
        return
    if target not in found:
        raise PghaError(f"{target} is not fenced for a test: it has no fence device.")
    if any(one["code"] == "off_or_suspended" for one in found[target]["reasons"]):
        raise PghaError(
            f"{target} is not fenced for a test: it is off or suspended, and the test could resume it.",
            next_step="power it off in the hypervisor, boot it, and run the test again",
        )
    open_reasons = [one for one in found[target]["reasons"] if one["verdict"] != "safe"]
    if unproven and {one["code"] for one in open_reasons} <= UNPROVEN:
        return
    if open_reasons:
        raise PghaError(
            f"{target} is not fenced for a test: its fencing is {found[target]['verdict']}.",
            said="; ".join(one["message"] for one in open_reasons),
            next_step="fix that first; if only the device's target is unverified, see the option unproven",
        )


def _is_member(target: str, manager: str) -> bool:
    """Return whether a node has joined the cluster.

    Pacemaker's CIB alone cannot tell: a VM may reboot before it is listed as offline, and the CIB is stale until a
    fenced DC has a successor.
    """
    answers = manager != "pacemaker" or Gateway(run).controller(target) in JOINED
    return answers and target in _must_ask(manager).present


def _test(target: str, devices: list[dict[str, Any]], manager: str, wait: float) -> None:
    own = [one for one in devices if one["server"] == target]
    if manager == "pacemaker":
        gateway.power_cycle(target, run, 120)
        gateway.power_on_after_test(own, run)
    else:
        gateway.power_cycle_directly(own, run)
    gone, back = f"{target}, which was fenced, has left", f"{target}, which was fenced, is a member again"
    wait_until(lambda: not _is_member(target, manager), time.monotonic() + 60, gone, POLL_SECONDS)
    wait_until(lambda: _is_member(target, manager), time.monotonic() + wait, back, POLL_SECONDS)


def _check(module: AnsibleModule) -> dict[str, Any]:
    given = module.params
    target = given["test"]
    if target and target == given["self"]:
        raise PghaError(f"{target} cannot fence itself for a test.", next_step="run it on another node")
    devices, manager = given["devices"], given["manager"]
    found = look(run, devices, given["self"], ask(manager, run))
    if target:
        _refuse(target, found, _must_ask(manager), given["unproven"], given.get("primary", False))
    tested = bool(target) and not module.check_mode
    if tested:
        _test(target, devices, manager, given["wait"])
        found = look(run, devices, given["self"], ask(manager, run))
    return {"changed": bool(target), "fencing": found, "tested": target if tested else ""}


def main() -> None:
    """Entry point."""
    arguments = {
        "devices": {"type": "list", "elements": "dict", "required": True},
        "self": {"type": "str", "required": True},
        "manager": {"type": "str", "choices": ["pacemaker", "agent"], "default": "pacemaker"},
        "test": {"type": "str", "default": ""},
        "unproven": {"type": "bool", "default": False},
        "primary": {"type": "bool", "default": False},
        "wait": {"type": "int", "default": 600},
    }
    run_module(arguments, _check)


if __name__ == "__main__":
    main()
