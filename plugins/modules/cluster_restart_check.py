#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan a rolling restart."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_restart_check
short_description: Plan the order in which the nodes of a cluster restart PostgreSQL
version_added: 0.1.0
description:
  - The standbys restart first, one at a time. The primary restarts last, after a switchover. Fails unless each of these
    nodes is healthy enough for that.
  - Changes nothing.
extends_documentation_fragment:
  - pgha.cluster.discovered
  - pgha.cluster.discovered.planned
  - pgha.cluster.attributes.internal
options:
  which:
    description:
      - V(pending) restarts the nodes with a setting that is pending a restart, and V(updates) also those with an
        update of PostgreSQL's packages. V(all) restarts every node, and V(corosync) also restarts Corosync there.
      - V(os_updates) and V(reboot) reboot the O(hosts).
    type: str
    choices: [pending, updates, all, corosync, os_updates, reboot]
    default: pending
  hosts:
    description: For a reboot, what each host of the cluster has reported, by name; empty if it is unreachable.
    type: dict
    default: {}
    version_added: 0.3.0
  proxies:
    description: The hosts that run a proxy.
    type: list
    elements: str
    default: []
    version_added: 0.3.0
  target:
    description: Must be empty. The new primary is chosen after the standbys have restarted.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Plan the restarts
  pgha.cluster.cluster_restart_check:
    servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], 'pacemaker') }}"
"""

RETURN = r"""
needed:
  description: Whether any node restarts.
  returned: success
  type: bool
standbys:
  description: The standbys that restart, in this order.
  returned: success
  type: list
  elements: str
primary:
  description: The primary, if it restarts too; otherwise empty.
  returned: success
  type: str
target:
  description: The standby that takes over from it; otherwise empty.
  returned: success
  type: str
hosts:
  description: The hosts that are not nodes and reboot afterwards, in this order.
  returned: success
  type: list
  elements: str
  version_added: 0.3.0
in_place:
  description: The primary, if it restarts without a switchover before all these, to lower a limit; otherwise empty.
  returned: success
  type: str
  version_added: 0.4.0
first:
  description: The standbys that restart before that.
  returned: success
  type: list
  elements: str
  version_added: 0.4.0
lines:
  description: What will happen, as text.
  returned: success
  type: list
  elements: str
"""

from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.model.config import ClusterConfig, Mode
from ..module_utils.operations.rolling_restart import Host, Order, Scope, restart_order
from ..module_utils.operations.switchover import ACCEPTABLE, refusal
from ..module_utils.stacks.registry import read_discovered


def _lines(order: Order, restarts: str) -> list[str]:
    if not order.needed:
        return [reason.message for reason in order.verdict.reasons]
    lines = [f"{name} {restarts} as a standby." for name in order.first]
    if order.in_place:
        lines.append(f"{order.in_place} restarts as the primary, to lower a limit. Clients are disconnected.")
    lines += [f"{name} {restarts} as a standby." for name in order.standbys]
    if order.primary:
        lines += [
            f"A standby takes over from {order.primary} (currently {order.target}).",
            f"{order.primary} then {restarts} as a standby.",
        ]
    return lines + [f"{name} reboots." for name in order.hosts]


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated parameters."""
    if params["target"]:
        raise PghaError(
            f"pgha_target ({params['target']}) does not apply to this playbook: it restarts every node that needs it, "
            "the primary last, and chooses the new primary itself.",
            next_step="run it without pgha_target",
        )
    cluster = read_discovered(params["servers"], ClusterConfig(mode=Mode(params["mode"])))
    scope = Scope(params["which"])
    hosts = [Host(name, bool(facts), name in params["proxies"], **facts) for name, facts in params["hosts"].items()]
    order = restart_order(cluster, scope, params["accept"], hosts if scope.reboots else ())
    if order.verdict.blocks:
        raise refusal("restart", order.verdict.reasons)
    return {
        "changed": False,
        "needed": order.needed,
        "standbys": list(order.standbys),
        "primary": order.primary,
        "target": order.target,
        "hosts": list(order.hosts),
        "in_place": order.in_place,
        "first": list(order.first),
        "lines": _lines(order, "reboots" if scope.reboots else "restarts"),
    }


ARGUMENTS: dict[str, Any] = {
    "which": {"type": "str", "choices": [scope.value for scope in Scope], "default": "pending"},
    "hosts": {"type": "dict", "default": {}},
    "proxies": {"type": "list", "elements": "str", "default": []},
    "target": {"type": "str", "default": ""},
    "mode": {"type": "str", "choices": ["sync", "strict", "async"], "default": "sync"},
    "accept": {"type": "list", "elements": "str", "default": [], "choices": sorted(ACCEPTABLE)},
    "servers": {"type": "list", "elements": "dict", "required": True},
}


def main() -> None:
    """Entry point."""
    run_module(ARGUMENTS, lambda module: decide(module.params))


if __name__ == "__main__":
    main()
