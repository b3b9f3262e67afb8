# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions and steps of a DRBD online verification.

Pure. A verification changes no data; it marks blocks that differ. That is meaningful only if both disks are UpToDate:
during a resync, or before the first connect, blocks differ for a known reason.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...common.verdict import Verdict, judge, safe, unknown, unsafe
from .model import Disk

WHOLE = Disk.UP_TO_DATE.value


def running(said: Mapping[str, Any]) -> bool:
    """Return whether a verification is running, whichever node started it."""
    return (said.get("progress") or {}).get("kind") == "verify"


def verification(said: Mapping[str, Any]) -> Verdict:
    """Decide whether a node's disk can be verified against its peer's now.

    :param said: the resource as drbd_info returns it; empty if it is not up.
    """
    if not said:
        return judge([unknown("not_up", "the disk is not up.")])
    reasons = []
    if said["connection"] != "Connected":
        reasons.append(unsafe("not_connected", f"the disk is not connected to its peer ({said['connection']})."))
    if (said["disk"], said["peer_disk"]) != (WHOLE, WHOLE):
        reasons.append(
            unsafe("not_up_to_date", f"the disks are not both {WHOLE} ({said['disk']}, the peer {said['peer_disk']}).")
        )
    if reasons:
        return judge(reasons)
    if running(said):
        return judge([safe("running", "a verification is already running.")])
    if said["replication"] != "Established":
        return judge([unsafe("busy", f"another DRBD operation is in progress ({said['replication']}).")])
    return judge([safe("comparable", f"both disks are {WHOLE} and connected.")])


def steps(said: Mapping[str, Any]) -> tuple[str, ...]:
    """Return the steps of a permitted verification: none if one is already running."""
    return () if running(said) else ("verify",)
