# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which losses a cluster would survive now: it takes writes again by itself, and has every acknowledged commit.

That follows from who streams, whom commits wait for and who votes at this moment, and not from the inventory. Pure.
"""

from __future__ import annotations

import itertools
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field

from ..model.cluster import ClusterState, NodeState
from ..model.config import Mode
from .fencing import cannot_be_fenced
from .replication import can_fail_over, keeps_quorum, remaining_standbys, voters_of


@dataclass(frozen=True)
class Survival:
    """Whether it survives the simultaneous loss of these hosts.

    :ivar zones: by zone, that of all its nodes and of the witness in it.
    """

    any_one_node: bool
    any_two_nodes: bool
    zones: Mapping[str, bool] = field(default_factory=dict)


def survives(cluster: ClusterState, primary: NodeState, lost: Collection[str]) -> bool:
    """Return whether the cluster survives the loss of these hosts."""
    if not keeps_quorum(cluster, lost):
        return False
    mode, standbys = cluster.config.mode, remaining_standbys(cluster, primary, lost)
    size, left = voters_of(cluster, primary).size, len(standbys) - (primary.name in lost)
    if cluster.capabilities.corosync and size > 1 and left < size:
        # Without etcd, a quorum shrinks only with the consent of as many standbys as confirm a commit.
        return False
    if primary.name not in lost and standbys:
        return True
    if any(cannot_be_fenced(cluster, node) for node in cluster.nodes if node.name in lost):
        return False
    commits_alone = mode is not Mode.STRICT and not cluster.capabilities.election
    if primary.name not in lost:
        return commits_alone and not cluster.manager.paused
    return mode is not Mode.ASYNC and can_fail_over(cluster, primary, lost) and (commits_alone or len(standbys) > 1)


def survival_of(cluster: ClusterState, primary: NodeState | None) -> Survival | None:
    """Return None if that is not known, or the data is on a disk that moves."""
    votes_known = cluster.manager.votes or cluster.manager.etcd or cluster.manager.zookeeper
    if primary is None or not primary.reached or not cluster.capabilities.streaming or not votes_known:
        return None
    names, zones = [node.name for node in cluster.nodes], cluster.config.zones

    def any_of(count: int) -> bool:
        losses = itertools.combinations(names, min(count, len(names)))
        return all(survives(cluster, primary, lost) for lost in losses)

    hosts = {zone: [name for name in zones if zones[name] == zone] for zone in sorted(set(zones.values()))}
    return Survival(any_of(1), any_of(2), {zone: survives(cluster, primary, lost) for zone, lost in hosts.items()})
