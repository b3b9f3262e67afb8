#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Returns the cluster state as the local pgha-agent sees it."""

from __future__ import annotations

DOCUMENTATION = r"""
module: agent_info
short_description: Read the cluster state from pgha-agent
version_added: 0.1.0
description:
  - Queries C(pgha-agent) on this node, and returns its status in the shape of M(pgha.cluster.crm_info).
  - An agent that is not installed or does not respond is not an error; the result is RV(cluster_running=false).
extends_documentation_fragment:
  - pgha.cluster.attributes.info
options:
  name:
    description: The name of this node in the cluster.
    type: str
    required: true
seealso:
  - module: pgha.cluster.crm_info
"""

EXAMPLES = r"""
- name: Query pgha-agent
  pgha.cluster.agent_info:
    name: n1
  register: cluster

- name: Show its last decision
  ansible.builtin.debug:
    msg: "{{ cluster.decision.text }}"
"""

RETURN = r"""
cluster_running:
  description: Whether C(pgha-agent) responds on this node.
  returned: always
  type: bool
with_quorum:
  description: Whether this node reaches its peer or the witness. Unless there are two nodes, a majority of etcd.
  returned: always
  type: bool
votes:
  description: The votes of the nodes and the witness, as C(expected) and C(total).
  returned: always
  type: dict
nodes:
  description: All nodes, each with C(name), C(online), C(maintenance) (paused), C(pending) and C(unclean) (lost).
  returned: always
  type: list
  elements: dict
node_attributes:
  description: The attributes of each node as this node knows them.
  returned: always
  type: dict
itself:
  description: This node's own attributes by its name, even if no agent responds. They override the peer's view.
  returned: always
  type: dict
synchronous:
  description: The standbys that stream and have every acknowledged commit.
  returned: success
  type: list
  elements: str
  version_added: 0.3.0
promoted:
  description: The nodes that are primary and accept writes.
  returned: always
  type: list
  elements: str
fencing:
  description: The result of the last request to fence the peer.
  returned: always
  type: list
  elements: dict
properties:
  description: C(stonith-enabled) is whether the peer has a fence device, and C(priority-fencing-delay) its delay.
  returned: always
  type: dict
hardware:
  description: The DMI identity of this node's hardware, in lower case; empty if it cannot be read.
  returned: always
  type: str
decision:
  description: The agent's last decision, with C(action), C(reason) and C(text).
  returned: always
  type: dict
dc:
  description: Always empty; there is no designated controller.
  returned: always
  type: str
resources:
  description: Always empty; there are none.
  returned: always
  type: list
  elements: dict
failures:
  description: Always empty; RV(decision) describes any problem.
  returned: always
  type: list
  elements: dict
unfencing:
  description: Always empty; the agent supports only power fencing.
  returned: always
  type: list
  elements: dict
constraints:
  description: Always empty; there are none.
  returned: always
  type: list
  elements: dict
window:
  description: Always empty; there is none.
  returned: always
  type: str
configured_nodes:
  description: Always empty; nodes have no numeric IDs.
  returned: always
  type: dict
configured_resources:
  description: Always empty; there are none.
  returned: always
  type: list
  elements: str
"""


from ..module_utils.agent.control import gateway
from ..module_utils.common.boundary import run_module
from ..module_utils.common.runner import run
from ..module_utils.stacks.crm_keys import crm_keys


def main() -> None:
    """Entry point."""
    arguments = {"name": {"type": "str", "required": True}}
    run_module(arguments, lambda module: crm_keys(gateway.look(run, module.params["name"])))


if __name__ == "__main__":
    main()
