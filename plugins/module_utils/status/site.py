# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings and the display of a standby cluster, and of a promotion that is not complete."""

from __future__ import annotations

from collections.abc import Iterator

from ..model.cluster import ClusterState, NodeState
from ..model.codes import Code
from ..model.findings import Finding
from ..model.move import COPY_AGAIN
from ..model.site import KEEP_THIS_SITE
from ..runtime.site_state import Phase

_PROMOTING = (Phase.PROMOTING, Phase.FINISHING, Phase.PROMOTED)


def streaming(cluster: ClusterState) -> list[NodeState]:
    """Return the nodes that get the source's WAL."""
    return [node for node in cluster.nodes if node.site.streaming]


def source_of(cluster: ClusterState) -> str:
    """Return the name of the peer."""
    return next((node.site.source for node in cluster.nodes if node.site.source), "")


def findings(cluster: ClusterState) -> Iterator[Finding]:
    """Report an incomplete promotion of this cluster or its peer, and the missing nodes of a standby cluster."""
    play = cluster.config.play
    for node in (node for node in cluster.nodes if node.queried):
        if node.site.phase in _PROMOTING:
            message = f"the promotion of {node.name} is in progress, or was interrupted"
            yield Finding(Code.PROMOTION_INCOMPLETE, message, f"if it has ended: {play('promote_cluster')}")
        elif node.site.phase.forbids_start and (node.site.phase is Phase.RELEASING or not cluster.follows):
            back = f"to keep this cluster the primary one: {play('rebuild_standby', node.name)}"
            action = f"{back}; or, to hand over: run promote_cluster.yml on {source_of(cluster)}"
            yield Finding(Code.PROMOTION_INCOMPLETE, f"{node.name} has been retired by the cluster manager", action)
        elif cluster.follows and node.unreachable:
            yield Finding(Code.NODE_UNREACHABLE, f"{node.name} is unreachable", f"start {node.name}")
        elif cluster.follows and not node.site.phase.unmanaged:
            yield Finding(Code.NODE_WITHOUT_DATA, f"{node.name} has no copy of the source yet", play("deploy"))
        elif cluster.follows and not node.manager_running and not cluster.capabilities.lease:
            message = f"the cluster manager is not running on {node.name}, and a promotion needs it"
            yield Finding(Code.MANAGER_NOT_RUNNING, message, f"{play('deploy')} -e pgha_thorough=true")


def _choice(cluster: ClusterState) -> str:
    """Name both ways and prefer neither (S8): nothing here tells production's commits from a test's."""
    play, own, peer, keep = (
        cluster.config.play,
        cluster.config.name,
        source_of(cluster),
        f"-e pgha_accept={KEEP_THIS_SITE}",
    )
    decide = 'decide which site to keep (docs/runbooks/site_lost.md, "Both sites have taken writes")'
    if cluster.follows:
        return f"{decide}; to keep {own}: {play('promote_cluster')} {keep}; to keep {peer}: {play('rebuild_standby')}"
    if any(node.site.rival for node in cluster.nodes):
        return f"stop the clients of one site at once, and {decide}"
    return f"{decide}; the status of {peer} has both commands"


def _of_move(cluster: ClusterState, node: NodeState, code: Code) -> str:
    play, move = cluster.config.play, node.vitals.move_view
    if code is Code.PROMOTION_INCOMPLETE:
        return f"if it has ended, run promote_cluster.yml again, with the inventory of this cluster or of {move.peer}"
    if move.broken:
        return f"{play('deploy')} -e pgha_accept={COPY_AGAIN}; or, to give the move up: {play('end_move')}"
    if code is Code.SOURCE_NOT_STREAMING:
        return f"if no copy is running: {play('deploy')}"
    return f"see the status of {move.peer}"


def action(cluster: ClusterState, node: NodeState, code: Code) -> str:
    """Return what to do about a problem of a node's :class:`..model.site.SiteView`."""
    if node.vitals.move:
        return _of_move(cluster, node, code)
    rebuild, source = cluster.config.play("rebuild_standby", node.name), node.site.source
    undecided = code is Code.SOURCE_NOT_STREAMING and any(other.site.undecided for other in cluster.nodes)
    if undecided or code in (Code.SITES_DIVERGED, Code.PEER_ACCEPTS_WRITES):
        return _choice(cluster)
    if code is Code.SOURCE_NOT_STREAMING and node.site.phase is not Phase.FOLLOWING:
        return rebuild
    return {
        Code.SOURCE_NOT_STREAMING: f"if {source} is lost: docs/runbooks/site_lost.md; "
        f"or, if {node.name} can connect to it: {rebuild}",
        Code.STANDBY_CLUSTER_LAGGING: f"check the bandwidth to {source}, and the load on {node.name}",
        Code.TEST_COPY_HELD: f"to end the drill: {cluster.config.play('drill')}",
    }.get(code, "")


def as_json(cluster: ClusterState) -> dict[str, object] | None:
    """Return the part of the JSON report."""
    for node in (node for node in cluster.nodes if node.vitals.move_view.follows):
        move = node.vitals.move_view
        lag = {"streaming": move.streaming, "lag_bytes": move.lag_bytes, "lag_seconds": move.lag_seconds}
        logical = {"phase": Phase.FOLLOWING.value, "upstream": move.peer, **lag, "apply_delay_seconds": 0}
        return {"source": move.peer, "nodes": {node.name: logical}}
    if not cluster.follows:
        return None
    names = ("upstream", "streaming", "lag_bytes", "lag_seconds", "apply_delay_seconds")
    nodes = {
        node.name: {"phase": node.site.phase.value, **{name: getattr(node.site, name) for name in names}}
        for node in cluster.nodes
        if node.site.phase.unmanaged
    }
    return {"source": source_of(cluster), "nodes": nodes}
