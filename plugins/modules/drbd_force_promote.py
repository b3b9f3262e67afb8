#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record a forced DRBD promotion in the CIB, so that it survives the return of the lost node."""

from __future__ import annotations

DOCUMENTATION = r"""
module: drbd_force_promote
short_description: Ban the peer's DRBD disk from promotion until it has resynced
version_added: 0.1.0
description:
  - Runs on the node that the operator promotes while its peer is lost. The lost node returns with its own copy of the
    CIB, which may ban this node and may win.
  - Adds the same constraint as DRBD's fence-peer handler, and raises C(admin_epoch) so that this node's CIB wins. The
    unfence handler removes the constraint after a resync.
  - If the local disk is not UpToDate, it is banned instead of the peer's. Run this module before forcing the disk to
    UpToDate, after which Pacemaker would promote it automatically, and again afterwards. If the procedure is
    interrupted in between, a returning peer continues as if no promotion had been requested.
  - Changes nothing while the disk is connected to an UpToDate peer, because DRBD then knows which data is newer.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  resource:
    description: Name of the DRBD resource.
    type: str
    default: pgha
  clone:
    description: Its promotable clone in the CIB.
    type: str
    required: true
  node:
    description: This node's name in the cluster.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Keep the lost node from taking the service back
  pgha.cluster.drbd_force_promote:
    clone: disk-clone
    node: "{{ inventory_hostname }}"
"""

RETURN = r"""
barred_for:
  description: The only node whose disk may be promoted; empty if there is no such constraint.
  returned: success
  type: str
"""

from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.common.runner import run
from ..module_utils.pacemaker.cib import read
from ..module_utils.pacemaker.gateway import Gateway as Pacemaker
from ..module_utils.pacemaker.parse import parse_attributes
from ..module_utils.storage.drbd.forced_promotion import allowed_node, promotion_change
from ..module_utils.storage.drbd.gateway import Gateway as Drbd
from ..module_utils.storage.drbd.model import Disk, Resource


def _device(drbd: Drbd) -> Resource:
    """Return the device; refuse one whose disk cannot be promoted."""
    device = drbd.status()
    if device is not None:
        consistent = device.disk in (Disk.CONSISTENT, Disk.OUTDATED)
        if device.disk is Disk.UP_TO_DATE or (consistent and not device.connected):
            return device
    raise PghaError(
        f"This node's disk cannot be promoted: it is {'down' if device is None else device.disk.value}.",
        expected="a disk that is UpToDate, or one that is disconnected and Consistent or Outdated",
        next_step="run the status playbook to see the state of the disk",
    )


def work(params: dict[str, Any], drbd: Drbd, pacemaker: Pacemaker, check_mode: bool) -> dict[str, Any]:
    """Read the disk state, then the CIB, and apply the change atomically."""
    resource, clone, node = params["resource"], params["clone"], params["node"]
    device, before = _device(drbd), pacemaker.query_cib()
    cib = read(before)
    lost = next((name for name in parse_attributes(cib) if name != node), node)
    allowed = node if device.disk is Disk.UP_TO_DATE else lost
    # DRBD learns nothing about the data of a diskless peer.
    known = device.connected and device.peer_disk is Disk.UP_TO_DATE
    change = "" if known else promotion_change(before, resource, clone, allowed)
    if change and not check_mode:
        pacemaker.modify(change)
    only = allowed if change else allowed_node(cib, resource, clone)
    return {
        "changed": bool(change),
        "barred_for": only,
        "diff": {"before": "", "after": f"{change}\n" if change else ""},
    }


def main() -> None:
    """Entry point."""
    arguments = {
        "resource": {"type": "str", "default": "pgha"},
        "clone": {"type": "str", "required": True},
        "node": {"type": "str", "required": True},
    }
    run_module(
        arguments,
        lambda module: work(module.params, Drbd(run, module.params["resource"]), Pacemaker(run), module.check_mode),
    )


if __name__ == "__main__":
    main()
