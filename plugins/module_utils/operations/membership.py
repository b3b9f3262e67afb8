# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions that ``add_standby.yml`` and ``remove_standby.yml`` share.

Both change the number of votes that make a majority, so every node must be present: one that returns later with the
old number would count differently from the others. Anything that cannot be observed blocks the change.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ..common.verdict import Reason, safe, unknown, unsafe
from ..model.cluster import ClusterState, NodeState
from ..model.manager import Membership
from ..model.service import Role
from .reasons import NO_QUORUM


def single_primary(nodes: Sequence[NodeState]) -> Reason:
    """Check that exactly one of these nodes accepts writes."""
    primaries = [node.name for node in nodes if node.is_primary]
    if len(primaries) > 1:
        return unsafe("two_primaries", f"{' and '.join(primaries)} both accept writes.")
    if primaries:
        return safe("primary_known", f"{primaries[0]} is the primary.")
    return unknown("no_primary", "No reachable node accepts writes.")


def stable(cluster: ClusterState) -> Iterator[Reason]:
    """Check quorum and the witness's vote, and that no other change is in progress."""
    manager = cluster.manager
    # Each absent node accounts for one missing vote.
    absent = sum(node.member.membership in (Membership.OFFLINE, Membership.LOST) for node in cluster.nodes)
    # With a lease, the votes are those of ZooKeeper or etcd, which no added or removed node changes.
    witness = cluster.config.witness and not cluster.capabilities.lease
    if not manager.quorum:
        yield NO_QUORUM
    elif witness and manager.votes and manager.votes.missing > absent:
        yield unknown("vote_missing", "The witness is not voting: with one node fewer there may be no majority.")
    if manager.maintenance_until:
        yield unsafe(
            "under_way", f"The cluster is in maintenance mode until {manager.maintenance_until} for another change."
        )


def in_service(nodes: Sequence[NodeState]) -> Iterator[Reason]:
    """Check that each of these nodes is an online member that runs PostgreSQL."""
    for node in nodes:
        if node.role is Role.UNKNOWN:
            yield unknown("server_down", f"{node.name} is unreachable and would not learn of the change.")
        elif not node.member.online:
            yield unknown("not_a_member", f"{node.name} is not an online member ({node.member.membership}).")
        elif not (node.is_primary or node.is_standby):
            yield unknown("not_running", f"PostgreSQL on {node.name} is neither primary nor standby ({node.role}).")


def no_even_split(cluster: ClusterState, nodes: Sequence[NodeState]) -> Iterator[Reason]:
    """Check S5 for the nodes that the cluster will have."""
    config = cluster.config
    if len(nodes) % 2 or config.witness or cluster.capabilities.lease:
        return
    unfenced = [node.name for node in nodes if node.name not in config.fenced]
    if len(nodes) > 2:
        yield unsafe(
            "halves", f"{len(nodes)} nodes without a witness can split into equal partitions; add a witness or a node."
        )
    elif unfenced and not config.accept_split_brain:
        yield unsafe(
            "halves", f"two nodes would be left without a witness, and {', '.join(unfenced)} cannot be fenced."
        )
