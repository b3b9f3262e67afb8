# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions of ``drbd_verify.yml``: whether an online verification may run now, and on which node it starts."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ..common.calls import Result, reads
from ..common.errors import PghaError
from ..common.verdict import Verdict, judge, safe, unknown, unsafe
from ..model.cluster import ClusterState
from ..stacks.disks import DrbdDisk
from ..stacks.registry import read_cluster
from .reasons import SEE_STATUS


def source(cluster: ClusterState) -> str:
    """Return the node whose disk is Primary; empty unless there is exactly one."""
    active = [node.name for node in cluster.nodes if isinstance(node.disk, DrbdDisk) and node.disk.active]
    return active[0] if len(active) == 1 else ""


def verification_verdict(cluster: ClusterState) -> Verdict:
    """Decide whether the disks may be verified, with every reason."""
    disks = [node.disk for node in cluster.nodes if node.disk]
    if not disks:
        return judge([unsafe("no_replicated_disk", "This cluster has no DRBD device: there is nothing to verify.")])
    if any(disk.shared for disk in disks):
        return judge([unsafe("one_disk", "The nodes share one disk: there is no second copy to compare it with.")])
    reasons = []
    for node in cluster.nodes:
        own = (
            node.disk.verifiable.reasons
            if isinstance(node.disk, DrbdDisk)
            else (unknown("not_up", "the disk is not up."),)
        )
        reasons += [replace(reason, message=f"{node.name}: {reason.message}") for reason in own]
    if name := source(cluster):
        reasons.append(safe("primary_known", f"{name} is Primary."))
    else:
        reasons.append(unknown("no_primary", "No disk is Primary, so neither copy is authoritative."))
    return judge(reasons)


@reads
def check(servers: list[dict[str, Any]]) -> Result:
    """Return the node on which the verification starts. One that is already running is no obstacle."""
    cluster = read_cluster(servers)
    verdict, name = verification_verdict(cluster), source(cluster)
    if verdict.blocks:
        raise PghaError(
            "The verification is refused: " + " ".join(verdict.objections),
            expected="one Primary and one Secondary disk, connected and UpToDate, with no resync running",
            next_step=f"{SEE_STATUS}; then run this again",
        )
    plan = f"Every block of {name} is compared with the other disk's. Status shows the progress."
    return {"server": name, "lines": [*(reason.message for reason in verdict.reasons), plan]}
