# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about quorum, the witness and the ping targets.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator

from ..model.cluster import ClusterState
from ..model.codes import Code
from ..model.findings import Finding


def _votes(cluster: ClusterState) -> Iterator[Finding]:
    manager, witness = cluster.manager, cluster.config.witness
    absent = len(manager.members) - len(manager.connected)
    # The witness gives its vote to the larger partition.
    minority = 2 * absent > len(manager.members)
    if not manager.quorum:
        # A running primary continues, but the cluster cannot recover from the next fault.
        yield Finding(
            Code.NO_QUORUM,
            "the reachable nodes have no quorum: the cluster starts and promotes nothing",
            f"bring back another node{'' if minority else ' or the witness'}; or, if permanently lost: "
            "docs/runbooks/both_servers_lost.md",
        )
    votes = manager.votes
    if votes is None or votes.missing <= 0:
        return
    message = f"{votes.present} of {votes.expected} votes are present"
    # Each absent node accounts for one vote. Any further missing vote is the witness's.
    if witness and votes.missing > absent and not (minority or cluster.capabilities.lease):
        command = cluster.advice.check_witness
        action = f"check that {witness} is up" + (f", and on it: {command}" if command else "")
        yield Finding(Code.WITNESS_NOT_VOTING, f"{message}: the witness {witness} is not voting", action)
    else:
        yield Finding(Code.VOTES_MISSING, message)


def findings(cluster: ClusterState) -> Iterator[Finding]:
    """Report missing votes, and nodes that reach no ping target. A dead target looks like a cut cable to every node."""
    if not cluster.manager.running:
        return
    yield from _votes(cluster)
    if isolated := [node.name for node in cluster.nodes if node.member.isolated]:
        yield Finding(
            Code.PING_TARGETS_UNREACHABLE,
            f"none of pgha_ping_targets is reachable from {' and '.join(isolated)}: clients may not reach it either, "
            f"and {cluster.advice.isolation_effect}",
            "check that they answer a ping from there, or choose other targets and run "
            f"{cluster.config.play('deploy')}",
        )
