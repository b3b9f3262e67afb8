#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Set the state of a DRBD resource."""

from __future__ import annotations

DOCUMENTATION = r"""
module: drbd_resource
short_description: Set the state of a DRBD resource on a node, refusing changes that would lose data
version_added: 0.1.0
description:
  - Reads the resource, performs the necessary steps, and waits until it has reached the desired state.
  - Promotes only a node whose disk is UpToDate and whose peer is connected and Secondary, or known to be outdated.
    Discards data only on a Secondary. Both checks use the kernel's current state.
extends_documentation_fragment:
  - pgha.cluster.attributes
attributes:
  idempotent:
    support: partial
    description: V(invalidated) starts a new resync each time, unless one is running.
options:
  resource:
    description: Name of the resource.
    type: str
    default: pgha
  state:
    description:
      - V(adjusted) applies the resource file to a device that is up, and ignores one that is down. Refused if DRBD
        would detach the disk.
      - V(up) attaches the disk and starts connecting to the peer.
      - V(connected) connects to the peer.
      - V(primary) promotes this node.
      - V(first_sync_skipped) declares two fresh, connected devices identical. Use it only if
        the comparison of the two devices allows it.
      - V(first_sync_started) starts the initial sync of two fresh, connected devices, with this node as the source.
      - V(vouched) forces a disconnected disk to UpToDate. Use it only if you have proven, or accept, that the peer has
        not written since. Any such writes become a split brain.
      - V(synchronized) waits until both disks are UpToDate.
      - V(discarding) makes this node the split brain victim, which resyncs from its peer at the next connect. The
        survivor must be V(connected) too.
      - V(invalidated) starts a full resync from the peer.
      - V(repaired) starts to resync from the Primary the blocks that M(pgha.cluster.drbd_verify) found to differ.
    type: str
    required: true
    choices:
      - adjusted
      - up
      - connected
      - primary
      - first_sync_skipped
      - first_sync_started
      - vouched
      - synchronized
      - discarding
      - invalidated
      - repaired
  keep_copy:
    description:
      - With O(state=discarding), a new file on this node to which the whole backing device is copied first.
      - Empty for none.
    type: path
    default: ""
  wait:
    description: Seconds to wait for the desired state.
    type: int
    default: 240
"""

EXAMPLES = r"""
- name: Wait until both nodes have the same data
  pgha.cluster.drbd_resource:
    state: synchronized
    wait: 3600

- name: Discard this node's side of the split brain, and keep a copy of it
  pgha.cluster.drbd_resource:
    state: discarding
    keep_copy: /var/backups/pgha-split-brain.img
"""

RETURN = r"""
steps:
  description: What was, or in check mode would be, done.
  returned: success
  type: list
  elements: str
  sample: [disconnect, connect]
resource:
  description: The resource as M(pgha.cluster.drbd_info) returns it; V(null) if it is not up.
  returned: success
  type: dict
copied_bytes:
  description: Size of the copy, 0 when none was made.
  returned: success
  type: int
"""


from ..module_utils.common.boundary import run_module
from ..module_utils.common.runner import run
from ..module_utils.storage.drbd.apply import work
from ..module_utils.storage.drbd.change import STATES
from ..module_utils.storage.drbd.gateway import Gateway


def main() -> None:
    """Entry point."""
    arguments = {
        "resource": {"type": "str", "default": "pgha"},
        "state": {"type": "str", "required": True, "choices": list(STATES)},
        "keep_copy": {"type": "path", "default": ""},
        "wait": {"type": "int", "default": 240},
    }
    run_module(
        arguments, lambda module: work(module.params, Gateway(run, module.params["resource"]), None, module.check_mode)
    )


if __name__ == "__main__":
    main()
