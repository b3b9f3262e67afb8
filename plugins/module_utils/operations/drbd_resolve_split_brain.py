# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions of ``drbd_resolve_split_brain.yml``: whether a node may discard what it wrote during a split brain.

Each node has acknowledged commits that the other lacks, so some are lost either way, and the operator names the victim.
Nothing is discarded unless the disks have diverged and the victim does not run the service.
"""

from __future__ import annotations

from typing import Any

from ..common.calls import Result, reads
from ..common.errors import PghaError
from ..common.verdict import Verdict, judge, safe, unknown, unsafe
from ..model.cluster import ClusterState
from ..stacks.disks import DrbdDisk
from ..stacks.registry import read_cluster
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
            unsafe(
                "in_service",
                f"{victim} runs the service on its disk. If its writes are the ones to discard, first move the "
                "service: docs/runbooks/split_brain.md.",
            )
        )
    return judge(reasons)


def resolved(cluster: ClusterState) -> bool:
    """Return whether there is nothing to resolve: both disks are up and connected, and share one history."""
    connected = [disk for disk in _disks_up(cluster).values() if disk.connected]
    return len(connected) == len(cluster.nodes) and compare(cluster).relation in (Relation.SAME, Relation.BEHIND)


@reads
def check(servers: list[dict[str, Any]], victim: str) -> Result:
    """Refuse unless the victim may discard its writes, or there is nothing to resolve."""
    cluster = read_cluster(servers)
    if cluster.node(victim) and resolved(cluster):
        line = "The disks are connected and share one history: there is nothing to resolve."
        return {"needed": False, "victim": victim, "lines": [line]}
    verdict = victim_verdict(cluster, victim)
    if verdict.blocks:
        compared = compare(cluster)
        raise PghaError(
            "Nothing was discarded: " + " ".join(reason.message for reason in verdict.reasons),
            said=" ".join(compared.as_victim(one) for one in compared.copies).strip() or None,
            expected="two disks that are up and have diverged, and a victim that does not run the service",
            next_step="run the status playbook, which reports the problems; name the victim with -e pgha_victim=<node>",
        )
    plan = f"{victim} is resynchronized from its peer."
    return {
        "needed": True,
        "victim": victim,
        "lines": [*(reason.message for reason in verdict.reasons), plan],
    }
