#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the state of a DRBD resource."""

from __future__ import annotations

DOCUMENTATION = r"""
module: drbd_info
short_description: Read the state of a DRBD resource on a node
version_added: 0.1.0
description:
  - Returns roles, disk states, the connection, a running resync or verification, generation identifiers, and whether
    this node may be promoted. Supports DRBD 8.4 and 9.
  - It is not an error if DRBD is not installed.
extends_documentation_fragment:
  - pgha.cluster.attributes.info
options:
  resource:
    description: Name of the resource.
    type: str
    default: pgha
"""

EXAMPLES = r"""
- name: Read the DRBD state
  pgha.cluster.drbd_info:
  register: found

- name: Show whether this node may be promoted
  ansible.builtin.debug:
    var: found.drbd.promotion
"""

RETURN = r"""
drbd:
  description:
    - C(installed), C(module) (C(loaded) and C(available), the versions, empty when there is none), C(configured),
      C(others) (the node's other resources) and C(up) are always present.
    - C(attached), the attached backing device as the resource file names it; empty if none is attached.
    - "C(resource), V(null) when it is not up: C(minor), C(connection), C(replication), C(role), C(peer_role), C(disk),
      C(peer_disk), C(out_of_sync) (bytes), C(suspended), and C(progress) with C(kind), C(direction), C(percent) and
      C(seconds_left)."
    - C(generations), V(null) when the device holds no metadata.
    - C(split_brain_seen), the Unix time at which the kernel last detected a split brain; V(null) if unknown.
    - C(verified), the last completed verification in the journal, or V(null). It has C(at) (Unix time), C(seconds)
      (duration) and C(bytes_out_of_sync).
    - C(promotion), with C(verdict) (V(safe), V(unsafe), V(unknown)) and C(reasons).
  returned: always
  type: dict
"""


from ..module_utils.common.boundary import run_module
from ..module_utils.common.runner import run
from ..module_utils.storage.drbd.state import read_state


def main() -> None:
    """Entry point."""
    arguments = {"resource": {"type": "str", "default": "pgha"}}
    run_module(arguments, lambda module: {"changed": False, "drbd": read_state(run, module.params["resource"])})


if __name__ == "__main__":
    main()
