#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the state of a shared disk."""

from __future__ import annotations

DOCUMENTATION = r"""
module: shared_disk_info
short_description: Read the state of a shared disk as one node sees it
version_added: 0.1.0
description:
  - Bypasses the page cache, because the other node may have written to the disk.
  - A missing or unreadable disk is not an error.
extends_documentation_fragment:
  - pgha.cluster.attributes.info
options:
  device:
    description: The device.
    type: path
    required: true
"""

EXAMPLES = r"""
- name: Read the disk state
  pgha.cluster.shared_disk_info:
    device: /dev/disk/by-id/wwn-0x60014059c8a1c1a4
  register: found

- name: Show which node has it mounted
  ansible.builtin.debug:
    var: found.server.filesystem.holder
"""

RETURN = r"""
server:
  description:
    - C(seen), and C(problem) if it is false. C(device), C(node) (the output of C(uname -n)), C(size) in bytes, and
      C(identity), the WWN or serial number, empty if the disk has none.
    - C(filesystem), V(null) without ext4, with C(uuid), C(label), C(protected) (multi-mount protection) and C(holder),
      the node that has it mounted according to the disk, or had when it lost power.
    - C(mounted), its mount points on this node.
    - C(shared) is always V(true).
  returned: success
  type: dict
"""

from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.runner import run
from ..module_utils.storage.shared_disk.gateway import SharedDisk


def work(disk: SharedDisk) -> dict[str, Any]:
    """Return the state of the disk."""
    return {"changed": False, "server": disk.probe().as_result()}


def main() -> None:
    """Entry point."""
    arguments = {"device": {"type": "path", "required": True}}
    run_module(arguments, lambda module: work(SharedDisk(run, module.params["device"])))


if __name__ == "__main__":
    main()
