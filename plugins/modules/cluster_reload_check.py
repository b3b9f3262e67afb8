#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check whether changed settings may be loaded, and list those that are pending a restart."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_reload_check
short_description: Check whether changed settings may be loaded into a running cluster
version_added: 0.1.0
description:
  - Fails unless every database node is reachable and holds data, and the cluster manager is running. Also fails for
    settings with which PostgreSQL would not start as a standby.
  - Lists the settings that are pending a restart. Right after a reload, these are the ones that it could not apply.
  - Changes nothing.
extends_documentation_fragment:
  - pgha.cluster.discovered
  - pgha.cluster.attributes.internal
options:
  command:
    description: The C(ansible-playbook) command up to the name of the playbook, for advice.
    type: str
    default: ansible-playbook playbooks/
"""

EXAMPLES = r"""
- name: Check whether changed settings may be loaded
  pgha.cluster.cluster_reload_check:
    servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], 'pacemaker') }}"
"""

RETURN = r"""
waiting:
  description: By setting, the nodes on which its new value is pending a restart.
  returned: success
  type: dict
  sample: {"max_connections": ["n1", "n2"]}
lines:
  description: What a reload does on each node, as text.
  returned: success
  type: list
  elements: str
waiting_lines:
  description: What is pending a restart, and the next command, as text.
  returned: success
  type: list
  elements: str
"""

from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.migrations.lower_limits import refuse_lowered
from ..module_utils.model.config import ClusterConfig
from ..module_utils.operations.reasons import SEE_STATUS
from ..module_utils.operations.reload import pending_restarts, reload_verdict
from ..module_utils.operations.settings import refuse_too_few
from ..module_utils.stacks.registry import read_discovered


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated parameters."""
    cluster = read_discovered(params["servers"], ClusterConfig(command=params["command"]))
    verdict, play = reload_verdict(cluster), cluster.config.play
    if verdict.blocks:
        raise PghaError(
            "The reload is refused: " + " ".join(verdict.objections),
            expected="a running cluster whose nodes are all reachable",
            next_step=f"{SEE_STATUS}; deploy.yml creates a cluster and add_standby.yml adds a node to one",
        )
    names = {node.name for node in cluster.nodes}
    refuse_lowered(cluster)
    refuse_too_few(cluster, names)
    pending = pending_restarts(cluster)
    listed = [f"{name} is pending a restart on {', '.join(nodes)}" for name, nodes in pending.items()]
    nothing = "No setting is pending a restart: all of them are in effect."
    return {
        "changed": False,
        "waiting": pending,
        "lines": [reason.message for reason in verdict.reasons],
        "waiting_lines": [*listed, f"next: {play('rolling_restart')}"] if pending else [nothing],
    }


ARGUMENTS: dict[str, Any] = {
    "servers": {"type": "list", "elements": "dict", "required": True},
    "command": {"type": "str", "default": "ansible-playbook playbooks/"},
}


def main() -> None:
    """Entry point."""
    run_module(ARGUMENTS, lambda module: decide(module.params))


if __name__ == "__main__":
    main()
