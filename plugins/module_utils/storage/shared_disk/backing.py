# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates the cluster's file system on an empty shared disk, and checks that all nodes see the same one."""

from __future__ import annotations

from typing import Any

from ...common.calls import Result, acts, reads
from ...common.errors import PghaError
from ...common.runner import run
from .. import block
from ..device import Action, Decision, preparation
from .gateway import SharedDisk
from .model import DiskView
from .plan import same_disk


def _refuse(decision: Decision) -> PghaError:
    return PghaError(
        f"No file system was created: {decision.message}",
        expected="an empty block device that is not in use",
        next_step="check the device path. To erase its data permanently, set stack_drbd_overwrite_signature to "
        "exactly the type that `wipefs --no-act` lists",
    )


def prepare_disk(disk: SharedDisk, cluster: str, overwrite: str, *, check_mode: bool) -> Result:
    """Inspect the device, decide, create the file system, and verify."""
    found = disk.probe()
    if not found.seen:
        raise PghaError(f"No file system was created: {found.problem}.", next_step="correct pgha_disk")
    decision = preparation(disk.for_preparation(found, cluster), overwrite)
    if decision.action is Action.REFUSE:
        raise _refuse(decision)
    create = decision.action is Action.CREATE
    if create and not check_mode:
        block.prepare(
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


@acts
def prepare(*, device: str, cluster: str, overwrite_signature: str = "", check_mode: bool) -> Result:
    """Keep this cluster's file system, or create it on a device that is unused, unsigned, and zero at both ends.

    :param overwrite_signature: the one type that may be overwritten, as wipefs names it, or ``unknown`` for other data.
    """
    return prepare_disk(SharedDisk(run, device), cluster, overwrite_signature, check_mode=check_mode)


@reads
def compare(*, disks: list[dict[str, Any]], holder: str = "") -> Result:
    """Refuse disks of different sizes or identifiers. Equal ones prove nothing, because a copy has them too.

    :param disks: each node's ``name``, and as ``device`` what shared_disk_info has read there.
    :param holder: has the file system mounted. The others must read that name in the MMP block, which is the proof.
    """
    verdict = same_disk({disk["name"]: DiskView.of(disk["device"] or {}) for disk in disks}, holder)
    if verdict.blocks:
        raise PghaError(
            "The shared disk is refused: " + " ".join(reason.message for reason in verdict.reasons),
            expected="one disk that all nodes reach under the same path",
            next_step="run `ls -l /dev/disk/by-id` and `lsblk --output +WWN,SERIAL` on each node to see which disk the "
            "path refers to, and correct pgha_disk or the LUN mapping",
        )
    return {}
