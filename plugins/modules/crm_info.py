#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read the state of a Pacemaker cluster."""

from __future__ import annotations

DOCUMENTATION = r"""
module: crm_info
short_description: Read the state of a Pacemaker cluster
version_added: 0.1.0
description:
  - Returns nodes, resources, failures, fencing, quorum, constraints, properties and attributes as data.
  - A stopped cluster is not an error; the module returns RV(cluster_running=false).
extends_documentation_fragment:
  - pgha.cluster.attributes.info
seealso:
  - module: pgha.cluster.crm_config
"""

EXAMPLES = r"""
- name: Read the cluster state
  pgha.cluster.crm_info:
  register: cluster

- name: List the unclean nodes
  ansible.builtin.debug:
    msg: "{{ cluster.nodes | selectattr('unclean') | map(attribute='name') }}"
"""

RETURN = r"""
configured_nodes:
  description: The node IDs in this node's C(corosync.conf), whether or not the cluster is running.
  returned: always
  type: dict
  sample: {n1: 1, n2: 2}
configured_resources:
  description: The primitives in this node's copy of the CIB, whether or not the cluster is running.
  returned: always
  type: list
  elements: str
  sample: [disk, filesystem, postgresql, write-address]
cluster_running:
  description: Whether the cluster is running on this node. If not, the values that describe its state are empty.
  returned: always
  type: bool
dc:
  description: Name of the Designated Controller (DC); empty while there is none.
  returned: always
  type: str
with_quorum:
  description: Whether this partition has quorum.
  returned: always
  type: bool
nodes:
  description:
    - Nodes, each with C(name), C(id), C(online), C(standby), C(maintenance), C(pending), C(unclean), C(shutdown),
      C(dc), C(attributes) (permanent) and C(transient) (cleared when the node restarts).
  returned: always
  type: list
  elements: dict
node_attributes:
  description: The permanent and transient attributes of each node, merged.
  returned: always
  type: dict
promoted:
  description:
    - Nodes on which PostgreSQL or its DRBD disk is promoted; other resources do not count. If there is none, the node
      that has the shared disk mounted.
  returned: always
  type: list
  elements: str
votes:
  description: Corosync's C(expected) and C(total) votes, including the witness's; empty if it does not report them.
  returned: always
  type: dict
resources:
  description:
    - One entry for each instance of a primitive, with C(id), C(agent), C(parents) (group, clone), C(role)
      (V(Promoted), V(Unpromoted), V(Started), V(Stopped), …), C(nodes), C(active), C(failed), C(blocked), C(managed),
      C(orphan), C(pending) and C(target_role) (the meta attribute, such as V(Stopped)).
  returned: always
  type: list
  elements: dict
failures:
  description: Failed operations, with C(resource), C(task), C(node), C(rc), C(status), C(reason) and C(when).
  returned: always
  type: list
  elements: dict
fencing:
  description:
    - The fencing history, newest first, with C(action), C(target), C(status) (V(pending),
      V(failed), V(success)), C(client), C(delegate), C(reason) and C(completed).
  returned: always
  type: list
  elements: dict
unfencing:
  description: The unfencing history (C(fence_scsi)), in the same form as RV(fencing).
  returned: always
  type: list
  elements: dict
constraints:
  description:
    - Constraints, with C(id), C(kind), C(resources), C(node), C(score) and C(leftover) (made by a move or ban
      command, and in effect until it is cleared).
  returned: always
  type: list
  elements: dict
properties:
  description: The cluster's properties.
  returned: always
  type: dict
hardware:
  description: This node's hardware UUID (DMI) in lower case; empty if it cannot be read.
  returned: always
  type: str
window:
  description: When the timed maintenance mode of a switchover ends; empty if it is not in effect.
  returned: always
  type: str
"""


from ..module_utils.common.boundary import run_module
from ..module_utils.common.runner import run
from ..module_utils.pacemaker.state import as_result, read_state


def main() -> None:
    """Entry point."""
    run_module({}, lambda _module: {"changed": False, **as_result(read_state(run))})


if __name__ == "__main__":
    main()
