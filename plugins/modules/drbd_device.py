#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prepare a backing device for a DRBD resource."""

from __future__ import annotations

DOCUMENTATION = r"""
module: drbd_device
short_description: Write DRBD metadata to an empty device, and refuse one that holds data
version_added: 0.1.0
description:
  - Keeps existing metadata of this resource. Otherwise creates it on a device that exists, is not in use, has no
    signature that C(wipefs) recognizes, and begins and ends with zeros.
  - Any other device is refused. O(overwrite_signature) allows exactly one signature type to be overwritten.
  - DRBD 8.4 does not store the resource name in its metadata. Readable metadata on the configured device therefore
    counts as this resource's, unless O(cluster) is set and the data belongs to another cluster.
  - The resource must be defined in DRBD's configuration, except in check mode, where DRBD need not even be installed.
    Any metadata then counts as this resource's.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  resource:
    description: Name of the resource.
    type: str
    default: pgha
  device:
    description: The backing device.
    type: path
    required: true
  cluster:
    description:
      - Name of a new cluster. Metadata is refused as the signature V(drbd) if the file system on the device does not
        have this cluster's RV(label).
      - Empty for an existing cluster, which owns whatever is on its disk.
    type: str
    default: ""
  overwrite_signature:
    description:
      - The type of signature that may be overwritten, as C(wipefs) names it, such as V(ext4).
      - V(unknown) means non-zero data without a signature. Empty for none.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Prepare the device
  pgha.cluster.drbd_device:
    device: /dev/vg0/pgha
"""

RETURN = r"""
decision:
  description: V(keep) or V(create).
  returned: success
  type: str
reason:
  description: The reason for the decision.
  returned: success
  type: str
label:
  description: The label that the file system of O(cluster) has to have; empty without one.
  returned: success
  type: str
server:
  description:
    - The input for M(pgha.cluster.drbd_check), with C(size) in bytes, C(blank) (every byte of the data area was read
      and is zero; check mode does not read a device that it would prepare), C(room) (size of the data area in bytes)
      and C(generations).
  returned: success
  type: dict
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import finish
from ..module_utils.common.errors import PghaError
from ..module_utils.common.runner import run
from ..module_utils.storage.block import prepare
from ..module_utils.storage.device import Action, Decision, preparation
from ..module_utils.storage.drbd.disk import METADATA, Disk
from ..module_utils.storage.drbd.gateway import Gateway
from ..module_utils.storage.drbd.model import Generations


def _refuse(decision: Decision, label: str = "") -> PghaError:
    old = f". To keep the data of an earlier cluster, run on the DRBD Primary: e2label /dev/drbd… {label}"
    return PghaError(
        f"No metadata was written: {decision.message}",
        expected="an empty block device that is not in use",
        next_step="check the device path. To erase its data permanently, set drbd_overwrite_signature to exactly "
        "the type that `wipefs --no-act` lists" + (old if label else ""),
    )


def _metadata(gateway: Gateway) -> tuple[Generations | None, int | None]:
    """Return the generation identifiers and the size of the data area."""
    return gateway.generations(), gateway.data_end()


def work(params: dict[str, Any], gateway: Gateway, disk: Disk, check_mode: bool) -> dict[str, Any]:
    """Inspect the device, decide, create the metadata, and verify."""
    found = disk.probe(gateway)
    decision = preparation(found, params["overwrite_signature"])
    if decision.action is Action.REFUSE:
        raise _refuse(decision, disk.label if METADATA in found.signatures else "")
    create = decision.action is Action.CREATE
    # Reading the whole device pays off only before an initial sync.
    blank = create and not check_mode and not decision.clear and disk.is_blank()
    known = found.own and gateway.name in gateway.resources()
    generations, room = _metadata(gateway) if known else (None, None)
    if generations is not None and generations.fresh:
        blank = room is not None and disk.is_blank(room)
    if create and not check_mode:
        overwrite, make = params["overwrite_signature"], gateway.create_metadata
        prepare(disk, decision, overwrite, probe=lambda: disk.probe(gateway), make=make, refuse=_refuse)
        generations, room = _metadata(gateway)
    return {
        "changed": create,
        "decision": decision.action.value,
        "reason": decision.message,
        "label": disk.label,
        "server": {
            "size": found.size,
            "blank": blank,
            "room": room,
            "generations": None if generations is None else generations.as_result(),
        },
        "diff": {
            "before": "".join(f"{one} on {disk.path}\n" for one in decision.clear) if create else "",
            "after": f"metadata of {gateway.name} on {disk.path}\n" if create else "",
        },
    }


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "resource": {"type": "str", "default": "pgha"},
            "device": {"type": "path", "required": True},
            "cluster": {"type": "str", "default": ""},
            "overwrite_signature": {"type": "str", "default": ""},
        },
        supports_check_mode=True,
    )
    params = module.params
    gateway, disk = Gateway(run, params["resource"]), Disk(run, params["device"], params["cluster"])
    finish(module, lambda: work(params, gateway, disk, module.check_mode))


if __name__ == "__main__":
    main()
