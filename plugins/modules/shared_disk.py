#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create the cluster's file system on a shared disk."""

from __future__ import annotations

DOCUMENTATION = r"""
module: shared_disk
short_description: Create a file system with multi-mount protection on an empty shared disk
version_added: 0.1.0
description:
  - Keeps a file system that was created for this cluster. Otherwise creates one on a device that exists, is not in use,
    has no signature that C(wipefs) recognizes, and begins and ends with zeros.
  - Any other device is refused. O(overwrite_signature) allows exactly one signature type to be overwritten.
  - The file system is ext4 with multi-mount protection (MMP). The node that has it mounted updates the MMP block every
    second, and a node that sees these updates does not mount it.
  - Use M(pgha.cluster.shared_disk_check) to verify that the other node sees the same disk.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  device:
    description: The device.
    type: path
    required: true
  cluster:
    description: Name of the cluster. The file system label is derived from it, and identifies the cluster's disk.
    type: str
    required: true
  overwrite_signature:
    description:
      - The type of signature that may be overwritten, as C(wipefs) names it, such as V(ext4).
      - V(unknown) means non-zero data without a signature. Empty for none.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Create the file system
  pgha.cluster.shared_disk:
    device: /dev/disk/by-id/wwn-0x60014059c8a1c1a4
    cluster: orders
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
server:
  description: As M(pgha.cluster.shared_disk_info) returns it.
  returned: success
  type: dict
"""

from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.common.runner import run
from ..module_utils.storage.block import prepare
from ..module_utils.storage.device import Action, Decision, preparation
from ..module_utils.storage.shared_disk.gateway import SharedDisk


def _refuse(decision: Decision) -> PghaError:
    return PghaError(
        f"No file system was created: {decision.message}",
        expected="an empty block device that is not in use",
        next_step="check the device path. To erase its data permanently, set stack_drbd_overwrite_signature to "
        "exactly the type that `wipefs --no-act` lists",
    )


def work(params: dict[str, Any], disk: SharedDisk, check_mode: bool) -> dict[str, Any]:
    """Inspect the device, decide, create the file system, and verify."""
    found = disk.probe()
    if not found.seen:
        raise PghaError(f"No file system was created: {found.problem}.", next_step="correct pgha_disk")
    cluster, overwrite = params["cluster"], params["overwrite_signature"]
    decision = preparation(disk.for_preparation(found, cluster), overwrite)
    if decision.action is Action.REFUSE:
        raise _refuse(decision)
    create = decision.action is Action.CREATE
    if create and not check_mode:
        prepare(
            disk,
            decision,
            overwrite,
            probe=lambda: disk.for_preparation(disk.probe(), cluster),
            make=lambda: disk.make(cluster),
            refuse=_refuse,
        )
    return {
        "changed": create,
        "decision": decision.action.value,
        "reason": decision.message,
        "server": disk.probe().as_result(),
        "diff": {
            "before": "".join(f"{one} on {disk.path}\n" for one in decision.clear) if create else "",
            "after": f"ext4 with multi-mount protection on {disk.path}\n" if create else "",
        },
    }


def main() -> None:
    """Entry point."""
    arguments = {
        "device": {"type": "path", "required": True},
        "cluster": {"type": "str", "required": True},
        "overwrite_signature": {"type": "str", "default": ""},
    }
    run_module(
        arguments, lambda module: work(module.params, SharedDisk(run, module.params["device"]), module.check_mode)
    )


if __name__ == "__main__":
    main()
