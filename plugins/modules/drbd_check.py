#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the DRBD devices of two nodes."""

from __future__ import annotations

DOCUMENTATION = r"""
module: drbd_check
short_description: Compare the DRBD devices of two nodes for size, initial sync and split brain
version_added: 0.1.0
description:
  - Uses the results of both nodes to decide whether their devices are compatible, whether the initial sync can be
    skipped, and whether their data has diverged.
  - Reads nothing itself. It evaluates the results of M(pgha.cluster.drbd_device) and M(pgha.cluster.drbd_info).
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
        description: The node's RV(pgha.cluster.drbd_device#module:server).
        type: dict
        default: {}
      drbd:
        description: The node's RV(pgha.cluster.drbd_info#module:drbd).
        type: dict
        default: {}
  primary:
    description: The sync source, if an initial sync is needed.
    type: str
    default: ""
  has_data:
    description: The CIB records existing data, so two new devices are refused.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Compare the devices
  pgha.cluster.drbd_check:
    primary: n1
    servers:
      - name: n1
        device: "{{ hostvars['n1'].prepared.server }}"
      - name: n2
        device: "{{ hostvars['n2'].prepared.server }}"
"""

RETURN = r"""
fit:
  description:
    - C(verdict) and C(reasons). Two new devices must have the same size, a new one must be large enough for its peer's
      data, and two used ones must belong to the same cluster.
  returned: success
  type: dict
first_sync:
  description: C(action) (V(skip), V(full), V(none)), C(primary) and C(reason).
  returned: success
  type: dict
data:
  description:
    - C(relation) (V(same), V(behind), V(split_brain), V(unrelated), V(fresh), V(unknown)), C(behind) (the node that
      lacks its peer's writes), C(since) (Unix time of the split brain, V(null) if unknown).
    - C(servers), each with C(name), C(role), C(written_bytes) (which the peer lacks) and C(as_victim), what it would
      lose as the split brain victim.
  returned: success
  type: dict
"""

from collections.abc import Mapping
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.storage.drbd.model import Generations
from ..module_utils.storage.drbd.plan import BackingDevice, first_sync, fit
from ..module_utils.storage.drbd.split_brain import Copy, report


def _backing_device(server: Mapping[str, Any]) -> BackingDevice:
    device = server["device"] or {}
    return BackingDevice(
        name=server["name"],
        size=int(device.get("size") or 0),
        blank=device.get("blank") is True,
        generations=Generations.of(device.get("generations")),
        room=device.get("room"),
    )


def _copy(server: Mapping[str, Any]) -> Copy:
    drbd = server["drbd"] or {}
    resource = drbd.get("resource") or {}
    return Copy(
        name=server["name"],
        generations=Generations.of(drbd.get("generations")),
        written=resource.get("out_of_sync"),
        role=resource.get("role") or "Unknown",
        detected=drbd.get("split_brain_seen"),
    )


def work(params: dict[str, Any]) -> dict[str, Any]:
    """Compare the nodes' results."""
    devices = [_backing_device(one) for one in params["servers"]]
    return {
        "changed": False,
        "fit": fit(devices, params["has_data"]).as_result(),
        "first_sync": first_sync(devices, params["primary"]).as_result(),
        "data": report([_copy(one) for one in params["servers"]]).as_result(),
    }


def main() -> None:
    """Entry point."""
    server = {
        "name": {"type": "str", "required": True},
        "device": {"type": "dict", "default": {}},
        "drbd": {"type": "dict", "default": {}},
    }
    arguments = {
        "servers": {"type": "list", "elements": "dict", "required": True, "options": server},
        "primary": {"type": "str", "default": ""},
        "has_data": {"type": "bool", "default": False},
    }
    run_module(arguments, lambda module: work(module.params))


if __name__ == "__main__":
    main()
