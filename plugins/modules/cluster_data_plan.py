#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan what a deploy does with each node's data."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_data_plan
short_description: Decide which node's data a cluster uses, and which nodes are cloned
version_added: 0.1.0
description:
  - Reads the facts from every database node, and returns one action for each.
  - Data that the cluster has verified (node attribute C(pgha-data=ready)) always takes precedence over the inventory.
  - Refuses data of different clusters, data that is unreadable or not where the inventory expects it, data that a disk
    would be mounted over, and another PostgreSQL instance on the port.
  - Refuses to start a cluster from a node if another node may have commits that it lacks, or if C(ALTER SYSTEM) has set
    something that the cluster sets.
  - Refuses to start a cluster from a database with C(wal_level=logical) if another value is wanted.
  - Refuses limits that are too low for the replication slots, origins and prepared transactions in the data.
  - Refuses nodes that would run different versions of PostgreSQL, or a different version than their data.
  - Refuses a data directory that is a mount point, or whose parent holds other users' files.
  - Refuses nodes that cannot use the cluster's disk, and a new cluster on such a disk if the service's user has
    different IDs on its nodes.
  - Refuses a shared disk that is not the one the cluster runs on.
  - Changes nothing.
extends_documentation_fragment:
  - pgha.cluster.discovered
  - pgha.cluster.attributes.internal
options:
  primary:
    description: The node that the cluster starts from while it has no verified data.
    type: str
    required: true
  cluster:
    description: Name of the cluster, which identifies its shared disk. If empty, the disk's label is not checked.
    type: str
    default: ""
  restored:
    description: The primary was just restored, so the data of an unverified node is not compared with it.
    type: bool
    default: false
    version_added: 0.2.0
  peer:
    description: V(source) with C(pgha_standby_of), and V(standby) with C(pgha_standby_cluster).
    type: str
    default: ""
    version_added: 0.3.0
  leaving:
    description: The node that is being removed. Any other member that the inventory omits is refused.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Decide what each data directory needs
  pgha.cluster.cluster_data_plan:
    primary: n1
    servers:
      - name: n1
        postgres: "{{ hostvars['n1'].observed.postgres }}"
      - name: n2
        postgres: "{{ hostvars['n2'].observed.postgres }}"
        settings:
          max_connections: 200
"""

RETURN = r"""
actions:
  description: Node name to C(initialise), C(adopt), C(clone), C(follow) or C(keep).
  returned: success
  type: dict
  sample: {"n1": "initialise", "n2": "clone"}
steps:
  description: The same with the reason of each.
  returned: success
  type: list
  elements: dict
lines:
  description: The same as text.
  returned: success
  type: list
  elements: str
joining:
  description:
    - The nodes that a running cluster does not know yet, or knows only by the name of a machine that they replace.
    - Empty if no cluster runs.
  returned: success
  type: list
  elements: str
resources:
  description: The resources in the CIB, even if the cluster is stopped; empty for a new cluster.
  returned: success
  type: list
  elements: str
  sample: [disk, filesystem, postgresql, write-address]
first:
  description: The node that holds the first data of a new cluster; empty for an existing cluster.
  returned: success
  type: str
empty:
  description: Whether no node has data yet.
  returned: success
  type: bool
  version_added: 0.3.0
owner:
  description:
    - C(uid) and C(gid) for the user of the service if it does not exist yet, the same on every node.
    - Empty if each node has its own data, or that user is not known yet.
  returned: success
  type: dict
  sample: {"uid": 105, "gid": 113}
"""

from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.model.config import ClusterConfig
from ..module_utils.operations.deploy import plan
from ..module_utils.stacks.registry import read_discovered, stack_named


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated parameters."""
    cluster = read_discovered(params["servers"], ClusterConfig(name=params["cluster"]))
    planned = plan(
        stack_named(cluster.stack),
        cluster,
        params["primary"],
        params["leaving"],
        restored=params["restored"],
        peer=params.get("peer", ""),
    )
    return {
        "changed": False,
        "actions": {step.node: step.action.value for step in planned.steps},
        "steps": [{"server": step.node, "action": step.action.value, "reason": step.reason} for step in planned.steps],
        "lines": [f"{step.node}: {step.action.value} ({step.reason})" for step in planned.steps],
        "joining": list(planned.joining),
        "resources": list(cluster.manager.resources),
        "first": planned.first,
        "empty": planned.empty,
        "owner": dict(planned.service_ids),
    }


ARGUMENTS: dict[str, Any] = {
    "servers": {"type": "list", "elements": "dict", "required": True},
    "primary": {"type": "str", "required": True},
    "cluster": {"type": "str", "default": ""},
    "leaving": {"type": "str", "default": ""},
    "peer": {"type": "str", "default": ""},
    "restored": {"type": "bool", "default": False},
}


def main() -> None:
    """Entry point."""
    run_module(ARGUMENTS, lambda module: decide(module.params))


if __name__ == "__main__":
    main()
