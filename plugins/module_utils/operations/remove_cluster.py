# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan and preconditions of ``remove_cluster.yml``.

The node that stays must have every commit, and no other may be able to come back as a primary (S1).
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import Any

from ..common.calls import Result, reads
from ..common.errors import UNCHANGED, PghaError
from ..model.cluster import ClusterState, NodeState
from ..stacks.registry import read_cluster
from .reasons import knows_standby_clusters


def _interrupted(cluster: ClusterState, begun: Collection[str]) -> NodeState | None:
    """Return the primary that an earlier run has stopped, unless the cluster has been in use since."""
    if len(begun) != 1 or cluster.primaries:
        return None
    (node,) = (node for node in cluster.nodes if node.name in begun)
    return None if any(other.service.running for other in cluster.others(node.name)) else node


def survivor(cluster: ClusterState, begun: Collection[str], lost: str, accept: Collection[str] = ()) -> str:
    """Return the node that becomes a plain PostgreSQL; none does in a standby cluster, or if the disk is given up.

    :param begun: the nodes with the journal of a removal.
    :param lost: an unreachable node that the operator has given up.
    :raises PghaError: a precondition fails.
    """
    on_disk = not cluster.capabilities.streaming
    if on_disk and ("data_loss" not in accept or any(node.service.running for node in cluster.nodes)):
        raise PghaError(
            "The removal is refused: the data is on a disk that only the cluster manager mounts.",
            next_step=f"see docs/guides/removing.md. {UNCHANGED}",
        )
    if away := [node.name for node in cluster.nodes if not node.reached and node.name != lost]:
        raise PghaError(
            f"The removal is refused: {away[0]} is unreachable. If it returns, it may fence the primary.",
            next_step=f"bring it back; or, if it will never be started again, add -e pgha_lost={away[0]}. {UNCHANGED}",
        )
    if cluster.follows or on_disk:
        return ""
    node = cluster.primary if len(cluster.primaries) == 1 else _interrupted(cluster, begun)
    if node is None:
        raise PghaError(
            "The removal is refused: there is not exactly one primary, so the node with every commit is not known.",
            next_step=f"run the status playbook, and follow its advice. {UNCHANGED}",
        )
    if newer := [other.name for other in cluster.nodes if (other.data.timeline or 0) > (node.data.timeline or 0)]:
        raise PghaError(
            f"The removal is refused: {newer[0]} was promoted after {node.name}, and may have newer commits.",
            next_step=f"run the status playbook, and follow its advice. {UNCHANGED}",
        )
    return node.name


@reads
@knows_standby_clusters
def check(
    servers: list[dict[str, Any]], begun: Sequence[str] = (), lost: str = "", accept: Sequence[str] = ()
) -> Result:
    """Return what becomes of each node. The parameters are those of :func:`survivor`."""
    cluster = read_cluster(servers)
    if any(node.vitals.move for node in cluster.nodes):
        raise PghaError("A logical move has not ended.", next_step=f"run end_move.yml first. {UNCHANGED}")
    primary = survivor(cluster, begun, lost, accept)
    standbys = [node.name for node in cluster.others(primary) if node.reached]
    lines = [
        f"{primary} restarts once, and is then a plain PostgreSQL that starts at boot.",
        *(f"PostgreSQL on {name} stops, and cannot be started." for name in standbys),
        f"The VIPs and the proxies stop: clients have to connect to the address of {primary}.",
        "There is no more failover, WAL archiving or backup. No data directory and no backup is deleted.",
    ]
    ends = "follows its source" if cluster.follows else "mounts its disk"
    lines = lines if primary else [*lines[1:-2], f"The cluster no longer {ends}. No data is deleted."]
    reader = primary or next(iter(standbys), "")
    lines.append(f"The cluster's secrets are deleted. Of the nodes, only {reader} can still read the backups.")
    return {"primary": primary, "standbys": standbys, "reads_backups": reader, "lines": lines}
