#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that the cluster can be removed."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _removal_check
short_description: Check that the cluster can be removed
description:
  - Runs on the controller, and changes nothing.
extends_documentation_fragment:
  - pgha.cluster.discovered
  - pgha.cluster.attributes.internal
options:
  begun:
    description: The nodes with the journal of a removal.
    type: list
    elements: str
    default: []
  lost:
    description: An unreachable node that the operator has given up.
    type: str
    default: ""
  accept:
    description: With V(data_loss), a cluster whose data is on a disk is removed if its service is stopped.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Check that the cluster can be removed
  pgha.cluster._removal_check:
    servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], 'vote') }}"
"""

RETURN = r"""
primary:
  description: The node that stays; empty if none does.
  returned: success
  type: str
standbys:
  description: The other nodes that are reachable.
  returned: success
  type: list
  elements: str
reads_backups:
  description: The node that keeps its access to the backup repositories.
  returned: success
  type: str
lines:
  description: The plan.
  returned: success
  type: list
  elements: str
"""

from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import UNCHANGED, PghaError
from ..module_utils.operations.remove_cluster import survivor
from ..module_utils.stacks.registry import read_discovered


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated parameters."""
    cluster = read_discovered(params["servers"])
    if any(node.vitals.move for node in cluster.nodes):
        raise PghaError("A logical move has not ended.", next_step=f"run end_move.yml first. {UNCHANGED}")
    primary = survivor(cluster, params["begun"], params["lost"], params["accept"])
    standbys = [node.name for node in cluster.others(primary) if node.reached]
    lines = [
        f"{primary} restarts once, and is then a plain PostgreSQL that starts at boot.",
        *(f"PostgreSQL on {name} stops, and cannot be started." for name in standbys),
        f"The VIPs and the proxies stop: clients have to connect to the address of {primary}.",
        "There is no more failover, WAL archiving or backup. No data directory and no backup is deleted.",
    ]
    ends = "follows its source" if cluster.follows else "mounts its disk"
    lines = lines if primary else [*lines[1:-2], f"The cluster no longer {ends}. No data is deleted."]
    reader = primary or next(iter(standbys), "")
    lines.append(f"The cluster's secrets are deleted. Of the nodes, only {reader} can still read the backups.")
    return {"changed": False, "primary": primary, "standbys": standbys, "reads_backups": reader, "lines": lines}


ARGUMENTS: dict[str, Any] = {
    "servers": {"type": "list", "elements": "dict", "required": True},
    "begun": {"type": "list", "elements": "str", "default": []},
    "lost": {"type": "str", "default": ""},
    "accept": {"type": "list", "elements": "str", "default": []},
}


def main() -> None:
    """Entry point."""
    run_module(ARGUMENTS, lambda module: decide(module.params))


if __name__ == "__main__":
    main()
