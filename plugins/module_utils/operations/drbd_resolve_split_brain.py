# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions of ``drbd_resolve_split_brain.yml``: whether a node may discard what it wrote during a split brain.

Each node has acknowledged commits that the other lacks, so some are lost either way, and the operator names the victim.
Nothing is discarded unless the disks have diverged and the victim does not run the service.

This module util is private to the collection.
"""

from __future__ import annotations

from ..common.verdict import Verdict, judge, safe, unknown, unsafe
from ..model.cluster import ClusterState
from ..stacks.disks import DrbdDisk
from ..storage.drbd.split_brain import Relation, Report, report
from .reasons import no_such_node


def _disks_up(cluster: ClusterState) -> dict[str, DrbdDisk]:
    return {node.name: node.disk for node in cluster.nodes if isinstance(node.disk, DrbdDisk) and node.disk.up}


def compare(cluster: ClusterState) -> Report:
    """Compare the data generations of the disks."""
    return report([node.disk.copy for node in cluster.nodes if isinstance(node.disk, DrbdDisk)])


def victim_verdict(cluster: ClusterState, victim: str) -> Verdict:
    """Decide whether the victim may be resynchronized from its peer, with every reason."""
    if cluster.node(victim) is None:
        return judge([no_such_node(cluster, victim, "pgha_victim")])
    if any(node.disk and node.disk.shared for node in cluster.nodes):
        return judge([unsafe("one_disk", "the nodes share one disk: there is no second copy that could diverge.")])
    compared, disks, reasons = compare(cluster), _disks_up(cluster), []
    if down := [node.name for node in cluster.nodes if node.name not in disks]:
        reasons.append(
            unknown("not_up", f"the disk of {' and '.join(down)} is not up, so the disks cannot be compared.")
        )
    elif compared.relation is Relation.UNKNOWN:
        reasons.append(unknown("unreadable", "the data generations of the disks cannot be read."))
    elif compared.relation is not Relation.SPLIT:
        reasons.append(unsafe("not_parted", f"the disks have not diverged ({compared.relation.value})."))
    else:
        reasons.append(safe("parted", compared.as_victim(disks[victim].copy)))
    if victim in disks and disks[victim].active:
        reasons.append(
            unsafe("in_service", f"{victim} runs the service on its disk. Name the other node, or stop the service.")
        )
    return judge(reasons)


def resolved(cluster: ClusterState) -> bool:
    """Return whether there is nothing to resolve: both disks are up and connected, and share one history."""
    connected = [disk for disk in _disks_up(cluster).values() if disk.connected]
    return len(connected) == len(cluster.nodes) and compare(cluster).relation in (Relation.SAME, Relation.BEHIND)
