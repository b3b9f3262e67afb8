#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes a device ready to be a DRBD resource's."""

from __future__ import annotations

DOCUMENTATION = r"""
module: drbd_device
short_description: Writes DRBD's metadata on a device that holds nothing, and refuses one that holds something
version_added: 0.1.0
author:
  - pgha.cluster contributors (@pgha)
description:
  - Keeps the metadata of this resource where it is there. Otherwise creates it, once, on a device that exists, is used
    by nobody, carries no signature that C(wipefs) knows, and begins and ends with zeros.
  - Everything else is refused. O(overwrite_signature) allows exactly one type to be overwritten.
  - DRBD 8.4 does not write a resource's name into its metadata. Metadata that can be read on the configured device
    therefore counts as this resource's, unless O(cluster) is new and the data there is not its own.
  - The resource must be configured in DRBD's files. In check mode it need not be, and nothing has to be installed; then
    metadata count as those of this resource, whatever device it will be configured with.
extends_documentation_fragment:
  - pgha.cluster.attributes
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
      - Name of a new cluster. Metadata that come with another file system than its own, which has RV(label), are
        refused as the signature V(drbd).
      - Empty for a cluster that runs. Whatever is on its disk is its own.
    type: str
    default: ""
  overwrite_signature:
    description:
      - The type of signature that may be overwritten, as C(wipefs) names it, such as V(ext4).
      - V(unknown) stands for bytes that no tool knows. Empty for none.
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
  description: Why, in a sentence.
  returned: success
  type: str
label:
  description: The label that the file system of O(cluster) has to have; empty without one.
  returned: success
  type: str
server:
  description:
    - What M(pgha.cluster.drbd_check) takes of this server, C(size) in bytes, C(blank) (every byte of the data area was
      read and is zero; one that check mode would prepare is not read), C(room), bytes for data in front of the
      metadata, and C(generations).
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
    old = f". To go on with what an earlier cluster has left: e2label /dev/drbd… {label}, where the device is Primary"
    return PghaError(
        f"No metadata is written: {decision.message}",
        expected="a block device that is in nobody's use and holds nothing",
        next_step="name the right device. Where what it holds may go for good, name exactly its type as "
        "drbd_overwrite_signature (`wipefs --no-act` lists it)" + (old if label else ""),
    )


def _metadata(gateway: Gateway) -> tuple[Generations | None, int | None]:
    """Return the generations of the data, and where the data ends."""
    return gateway.generations(), gateway.data_end()


def work(params: dict[str, Any], gateway: Gateway, disk: Disk, check_mode: bool) -> dict[str, Any]:
    """Look, decide, create, look again."""
    found = disk.look(gateway)
    decision = preparation(found, params["overwrite_signature"])
    if decision.action is Action.REFUSE:
        raise _refuse(decision, disk.label if METADATA in found.signatures else "")
    create = decision.action is Action.CREATE
    # Only a first sync is worth reading all of it.
    blank = create and not check_mode and not decision.clear and disk.is_blank()
    known = found.own and gateway.name in gateway.resources()
    generations, room = _metadata(gateway) if known else (None, None)
    if generations is not None and generations.fresh:
        blank = room is not None and disk.is_blank(room)
    if create and not check_mode:
        overwrite, make = params["overwrite_signature"], gateway.create_metadata
        prepare(disk, decision, overwrite, look=lambda: disk.look(gateway), make=make, refuse=_refuse)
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
