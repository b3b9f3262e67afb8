# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes DRBD's metadata to an empty backing device, and compares the devices of two nodes."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...common.calls import Result, acts, reads
from ...common.errors import PghaError
from ...common.runner import run
from .. import block
from ..device import Action, Decision, preparation
from .gateway import METADATA, Disk, Gateway
from .model import Generations
from .plan import BackingDevice, first_sync, fit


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


def prepare_disk(gateway: Gateway, disk: Disk, overwrite: str, *, check_mode: bool) -> Result:
    """Inspect the device, decide, create the metadata, and verify."""
    found = disk.probe(gateway)
    decision = preparation(found, overwrite)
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
        block.prepare(
            disk, decision, overwrite, probe=lambda: disk.probe(gateway), make=gateway.create_metadata, refuse=_refuse
        )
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


@acts
def prepare(
    *, device: str, resource: str = "pgha", cluster: str = "", overwrite_signature: str = "", check_mode: bool
) -> Result:
    """Keep this resource's metadata, or create it on a device that is unused, unsigned, and zero at both ends.

    DRBD 8.4 stores no resource name, so any readable metadata counts as this resource's. Check mode needs no DRBD.

    :param cluster: the name of a new cluster. Metadata is then refused unless the file system has its ``label``.
    :param overwrite_signature: the one type that may be overwritten, as wipefs names it, or ``unknown`` for other data.
    """
    return prepare_disk(Gateway(run, resource), Disk(run, device, cluster), overwrite_signature, check_mode=check_mode)


def _backing_device(server: Mapping[str, Any]) -> BackingDevice:
    device = server["device"] or {}
    return BackingDevice(
        name=server["name"],
        size=int(device.get("size") or 0),
        blank=device.get("blank") is True,
        generations=Generations.of(device.get("generations")),
        room=device.get("room"),
    )


@reads
def compare(*, disks: list[dict[str, Any]], primary: str = "", has_data: bool = False) -> Result:
    """Return whether the devices ``fit`` each other, and what their ``first_sync`` has to be.

    :param disks: each node's ``name``, and as ``device`` the ``server`` of :func:`prepare`.
    :param primary: the source, if an initial sync is needed.
    :param has_data: the CIB records existing data, so two new devices are refused.
    """
    devices = list(map(_backing_device, disks))
    return {"fit": fit(devices, has_data).as_result(), "first_sync": first_sync(devices, primary).as_result()}
