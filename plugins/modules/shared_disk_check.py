#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that all nodes see the same shared disk."""

from __future__ import annotations

DOCUMENTATION = r"""
module: shared_disk_check
short_description: Check that all nodes see the same shared disk
version_added: 0.1.0
description:
  - Compares what each node sees. A different size or identifier means a different disk. Equal values prove nothing,
    because a copy may have them too, and a virtual disk may have no identifier.
  - With O(holder), the other nodes must read the same file system, with O(holder) in its multi-mount protection block.
    That proves that it is the same disk.
  - Reads nothing itself. It evaluates the results of M(pgha.cluster.shared_disk_info).
extends_documentation_fragment:
  - pgha.cluster.attributes.info
  - pgha.cluster.attributes.internal
options:
  servers:
    description: The nodes.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the node.
        type: str
        required: true
      device:
        description: The node's RV(pgha.cluster.shared_disk_info#module:server).
        type: dict
        default: {}
  holder:
    description: The node that has the file system mounted now; empty if none has.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Compare what the nodes see
  pgha.cluster.shared_disk_check:
    servers:
      - name: n1
        device: "{{ hostvars['n1'].looked.server }}"
      - name: n2
        device: "{{ hostvars['n2'].looked.server }}"
    holder: n1
"""

RETURN = r"""
"""

from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.storage.shared_disk.model import DiskView
from ..module_utils.storage.shared_disk.plan import same_disk


def work(params: dict[str, Any]) -> dict[str, Any]:
    """Compare the nodes' results."""
    views = {str(one["name"]): DiskView.of(one["device"] or {}) for one in params["servers"]}
    verdict = same_disk(views, params["holder"])
    if verdict.blocks:
        raise PghaError(
            "The shared disk is refused: " + " ".join(reason.message for reason in verdict.reasons),
            expected="one disk that all nodes reach under the same path",
            next_step="run `ls -l /dev/disk/by-id` and `lsblk --output +WWN,SERIAL` on each node to see which disk the "
            "path refers to, and correct pgha_disk or the LUN mapping",
        )
    return {"changed": False}


def main() -> None:
    """Entry point."""
    server = {"name": {"type": "str", "required": True}, "device": {"type": "dict", "default": {}}}
    arguments = {
        "servers": {"type": "list", "elements": "dict", "required": True, "options": server},
        "holder": {"type": "str", "default": ""},
    }
    run_module(arguments, lambda module: work(module.params))


if __name__ == "__main__":
    main()
