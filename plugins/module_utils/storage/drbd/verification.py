# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions and steps of a DRBD online verification.

Pure. A verification changes no data; it marks blocks that differ. That is meaningful only if both disks are UpToDate:
during a resync, or before the first connect, blocks differ for a known reason.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...common.verdict import Verdict, judge, safe, unknown, unsafe
from .model import Disk

UP_TO_DATE = Disk.UP_TO_DATE.value


def running(resource: Mapping[str, Any]) -> bool:
    """Return whether a verification is running, whichever node started it."""
    return (resource.get("progress") or {}).get("kind") == "verify"


def verification(resource: Mapping[str, Any]) -> Verdict:
    """Decide whether a node's disk can be verified against its peer's now.

    :param resource: the resource as drbd_info returns it; empty if it is not up.
    """
    if not resource:
        return judge([unknown("not_up", "the disk is not up.")])
    reasons = []
    if resource["connection"] != "Connected":
        reasons.append(unsafe("not_connected", f"the disk is not connected to its peer ({resource['connection']})."))
    if (resource["disk"], resource["peer_disk"]) != (UP_TO_DATE, UP_TO_DATE):
        reasons.append(
            unsafe(
                "not_up_to_date",
                f"the disks are not both {UP_TO_DATE} ({resource['disk']}, the peer {resource['peer_disk']}).",
            )
        )
    if reasons:
        return judge(reasons)
    if running(resource):
        return judge([safe("running", "a verification is already running.")])
    if resource["replication"] != "Established":
        return judge([unsafe("busy", f"another DRBD operation is in progress ({resource['replication']}).")])
    return judge([safe("comparable", f"both disks are {UP_TO_DATE} and connected.")])


def steps(resource: Mapping[str, Any]) -> tuple[str, ...]:
    """Return the steps of a permitted verification: none if one is already running."""
    return () if running(resource) else ("verify",)
