# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the operations do with a standby cluster, and the plan of ``promote_cluster.yml``."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import asdict, dataclass
from typing import Any

from ..common.calls import Result, reads
from ..common.errors import UNCHANGED, PghaError
from ..model.cluster import ClusterState, NodeState
from ..model.site import KEEP_THIS_SITE, accepts_loss
from ..runtime.site_state import Phase
from ..stacks.registry import read_cluster
from .data_plan import Action, Step
from .reasons import SEE_STATUS, knows_standby_clusters, no_such_node

_BEGUN = (Phase.FINISHING, Phase.PROMOTED)


def held(cluster: ClusterState) -> str:
    """Return the node that is the test copy of a drill; empty if none is."""
    return next((node.name for node in cluster.nodes if node.site.phase is Phase.DRILL), "")


def _refuse_during_drill(cluster: ClusterState) -> None:
    if name := held(cluster):
        raise PghaError(f"{name} is the test copy of a drill.", next_step=f"run drill.yml to end that. {UNCHANGED}")


def deploy_steps(cluster: ClusterState, *, has_peer: bool, starts_as_standby: bool) -> list[Step] | None:
    """Return the steps for a standby cluster; None for any other. What the nodes have stored outranks the inventory."""
    for node in cluster.nodes:
        phase = node.site.phase
        if phase in (*_BEGUN, Phase.PROMOTING, Phase.RELEASING) or (phase.unmanaged and not cluster.follows):
            raise PghaError(
                f"A promotion is not complete: {node.name} is {phase}.", next_step=f"{SEE_STATUS}. {UNCHANGED}"
            )
    _refuse_during_drill(cluster)
    if cluster.follows and not has_peer:
        raise PghaError(
            "This is a standby cluster, but the inventory names no peer.",
            next_step=f"name it again; only promote_cluster.yml promotes a standby cluster. {UNCHANGED}",
        )
    if not cluster.follows and (not starts_as_standby or any(node.member.verified for node in cluster.nodes)):
        return None
    if running := [node.name for node in cluster.nodes if node.service.running and not node.site.phase.unmanaged]:
        raise PghaError(
            f"PostgreSQL runs on {running[0]}, which is to become a copy of the source.",
            next_step=f"stop it and move its data aside, or remove pgha_standby_of. {UNCHANGED}",
        )
    reasons = {Phase.FOLLOWING: "it follows the source", Phase.SUPERSEDED: "it waits for rebuild_standby.yml"}
    return [Step(node.name, Action.FOLLOW, reasons.get(node.site.phase, "it is copied")) for node in cluster.nodes]


def to_rebuild(cluster: ClusterState, target: str) -> list[str]:
    """Return the nodes of a standby cluster to rebuild: the named one, or else those that get no WAL."""
    nodes = [node for node in cluster.nodes if node.reached and node.site.phase.unmanaged]
    stuck = [node.name for node in nodes if not node.site.streaming and node.site.phase is not Phase.DRILL]
    chosen = [node.name for node in nodes if node.name.lower() == target] if target else stuck
    if target and not chosen:
        raise PghaError(f"{target} is not a reachable node with a copy of the source.", next_step=SEE_STATUS)
    return chosen


@dataclass(frozen=True)
class PromotionPlan:
    """What is left to do.

    :ivar node: the one that is or becomes the primary.
    :ivar halt: the cluster manager must first forget its earlier terms.
    :ivar promote: that node does not accept writes yet.
    :ivar standbys: the nodes that have yet to join it.
    :ivar complete: an earlier run has done everything.
    """

    node: str
    halt: bool = False
    promote: bool = False
    standbys: tuple[str, ...] = ()
    complete: bool = False


def _contenders(cluster: ClusterState, accept: Collection[str]) -> list[NodeState]:
    """Return the nodes that have the data which the operator wants to keep."""
    following = [node for node in cluster.nodes if node.site.phase in (Phase.FOLLOWING, Phase.PROMOTING)]
    apart = [node for node in cluster.nodes if node.site.phase is Phase.SUPERSEDED or node.site.diverged]
    if KEEP_THIS_SITE in accept:
        if not apart:
            raise PghaError("The sites have not diverged.", next_step=f"omit {KEEP_THIS_SITE}. {UNCHANGED}")
        return apart
    if apart and not (following and accepts_loss(accept)):
        raise PghaError(
            f"{apart[0].name} does not follow {apart[0].site.source}, and may have commits of its own.",
            next_step=f"{SEE_STATUS}; to keep this site, add {KEEP_THIS_SITE} to pgha_accept. {UNCHANGED}",
        )
    if not accepts_loss(accept):
        _refuse_during_drill(cluster)
        return following
    for node in following:
        # The candidate's own stream may come from a standby, which it checks itself.
        if node.site.phase is Phase.FOLLOWING and node.site.streaming and node.site.upstream:
            raise PghaError(
                f"The source is not down: {node.name} streams from {node.site.upstream}.",
                next_step="run this without pgha_accept; or, to test this site, run drill.yml; or, if the source was "
                f"lost in the last 30 s, run this again. {UNCHANGED}",
            )
    return following


def _candidate(cluster: ClusterState, target: str, preferred: str, accept: Collection[str]) -> NodeState:
    contenders, keeps = _contenders(cluster, accept), KEEP_THIS_SITE in accept
    usable = [node for node in contenders if (keeps or node.is_standby) and node.site.received]
    named = next((node for node in cluster.nodes if node.name.lower() == target), None)
    if target and named is None:
        raise PghaError(no_such_node(cluster, target).message)
    if not usable or (named and named not in usable):
        raise PghaError(f"{target or 'No node'} is {'not ' * bool(target)}a running standby.", next_step=SEE_STATUS)

    def newness(node: NodeState) -> tuple[int, int]:
        return node.site.timeline, node.site.received

    def suitability(node: NodeState) -> tuple[bool, ...]:
        begun, sound = node.site.phase is Phase.PROMOTING, node.name not in cluster.damaged
        return begun, node.site.streaming, sound, bool(node.member.priority), node.name.lower() == preferred

    if not accepts_loss(accept) and any(node.site.streaming for node in usable):
        return named or max(usable, key=suitability)
    newest = max(usable, key=lambda node: (newness(node), suitability(node)))
    doubtful = [node for node in contenders if not node.site.received or newness(node) > newness(newest)]
    if doubtful and "node_down" not in accept:
        raise PghaError(
            f"{doubtful[0].name} cannot be promoted now, and may have more WAL than {newest.name}.",
            next_step=f"{SEE_STATUS}; or, to give its WAL up, add node_down to pgha_accept. {UNCHANGED}",
        )
    if named and newness(named) < newness(newest):
        raise PghaError(f"{newest.name} has more WAL than {named.name}.", next_step=f"omit pgha_target. {UNCHANGED}")
    return named or newest


def _refuse_unready(cluster: ClusterState, accept: Collection[str]) -> None:
    if (away := [node.name for node in cluster.nodes if not node.reached]) and "node_down" not in accept:
        raise PghaError(
            f"{away[0]} is unreachable. It may have more WAL, or an earlier run may have promoted it.",
            next_step=f"bring it back; or, if it is powered off, add node_down to pgha_accept. {UNCHANGED}",
        )
    if cluster.capabilities.corosync and (cluster.manager.maintenance or not cluster.manager.quorum):
        raise PghaError("Pacemaker has no quorum, or is in maintenance mode.", next_step=f"fix that. {UNCHANGED}")


def promotion_plan(cluster: ClusterState, target: str, preferred: str, accept: Collection[str]) -> PromotionPlan:
    """Decide where to begin or continue.

    :param preferred: ``pgha_primary``.
    :raises PghaError: a precondition fails.
    """
    begun = [node for node in cluster.nodes if node.site.phase in _BEGUN]
    if len(cluster.primaries) == 1 and (primary := cluster.primary) and not cluster.follows:
        left = [node for node in cluster.others(primary.name) if node.reached and not node.member.verified]
        standbys = tuple(node.name for node in left if begun)
        return PromotionPlan(primary.name, standbys=standbys, complete=not begun)
    if len(begun) == 1 and not any(node.member.verified for node in cluster.others(begun[0].name)):
        return PromotionPlan(begun[0].name, promote=True)
    if not cluster.follows or begun:
        raise PghaError("This is not a standby cluster.", next_step=f"{SEE_STATUS}. {UNCHANGED}")
    _refuse_unready(cluster, accept)
    node = _candidate(cluster, target, preferred, accept)
    if node.name in cluster.damaged and "data_damaged" not in accept:
        raise PghaError(f"{node.name} has damaged data.", next_step=f"add data_damaged to pgha_accept. {UNCHANGED}")
    return PromotionPlan(node.name, halt=True, promote=True)


@reads
@knows_standby_clusters
def check_promotion(
    servers: list[dict[str, Any]], target: str = "", preferred: str = "", accept: Sequence[str] = ()
) -> Result:
    """Return what is left of the promotion.

    :param preferred: the node to take if several are equally good.
    """
    cluster = read_cluster(servers)
    plan = promotion_plan(cluster, target, preferred, accept)
    return {**asdict(plan), "reached": [node.name for node in cluster.nodes if node.reached]}
