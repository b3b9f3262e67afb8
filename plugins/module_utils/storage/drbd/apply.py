# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Brings a DRBD resource into a state, and records a forced promotion so that it survives the lost node's return."""

from __future__ import annotations

from typing import Any

from ...common.errors import PghaError
from ...common.runner import run
from ...pacemaker.cib import read
from ...pacemaker.gateway import Gateway as Pacemaker
from ...pacemaker.parse import parse_attributes
from .change import ResourceState, reached, steps
from .forced_promotion import promotion_change
from .gateway import Disk, Gateway
from .model import Disk as DiskState
from .model import Resource


def _read(gateway: Gateway, state: str) -> ResourceState:
    resource = gateway.status()
    first = state.startswith("first_sync")
    return ResourceState(
        resource=resource,
        generations=gateway.generations() if first else None,
        adjustments=gateway.adjustments() if resource is not None and state in ("adjusted", "up") else (),
    )


def _do(gateway: Gateway, disk: Disk | None, step: str, copy: str) -> int:
    """Perform one step; return the number of bytes backed up."""
    if step == "keep_copy":
        return (disk or Disk(run, gateway.disk_of(gateway.name))).keep_copy(copy)
    if step == "force_primary":
        gateway.primary(force=True)
    elif step == "discard":
        gateway.connect(discard=True)
    else:
        getattr(gateway, step)()
    return 0


def work(params: dict[str, Any], gateway: Gateway, disk: Disk | None, check_mode: bool) -> dict[str, Any]:
    """Read, plan, apply, wait."""
    state, copy = params["state"], params["keep_copy"] or ""
    now = _read(gateway, state)
    planned = [one for one in steps(state, now) if one != "keep_copy" or copy]
    resource, copied = now.resource, 0
    if not check_mode:
        for step in planned:
            copied += _do(gateway, disk, step, copy)
        if planned or state in ("synchronized", "connected", "invalidated"):
            resource = gateway.until(lambda one: reached(state, one), state, params["wait"])
    shown = list(now.adjustments) if planned == ["adjust"] else planned
    return {
        "changed": bool(planned),
        "steps": planned,
        "resource": None if resource is None else resource.as_result(),
        "copied_bytes": copied,
        "diff": {"before": "", "after": "".join(f"{one}\n" for one in shown)},
    }


def _device(drbd: Gateway) -> Resource:
    """Return the device; refuse one whose disk cannot be promoted."""
    device = drbd.status()
    if device is not None:
        consistent = device.disk in (DiskState.CONSISTENT, DiskState.OUTDATED)
        if device.disk is DiskState.UP_TO_DATE or (consistent and not device.connected):
            return device
    raise PghaError(
        f"This node's disk cannot be promoted: it is {'down' if device is None else device.disk.value}.",
        expected="a disk that is UpToDate, or one that is disconnected and Consistent or Outdated",
        next_step="run the status playbook to see the state of the disk",
    )


def claim(drbd: Gateway, pacemaker: Pacemaker, clone: str, node: str) -> None:
    """Allow only this node to be promoted, atomically; or only the lost one, while this disk is not UpToDate."""
    device, before = _device(drbd), pacemaker.query_cib()
    cib = read(before)
    lost = next((name for name in parse_attributes(cib) if name != node), node)
    allowed = node if device.disk is DiskState.UP_TO_DATE else lost
    # DRBD learns nothing about the data of a diskless peer.
    known = device.connected and device.peer_disk is DiskState.UP_TO_DATE
    change = "" if known else promotion_change(before, drbd.name, clone, allowed)
    if change:
        pacemaker.modify(change)
