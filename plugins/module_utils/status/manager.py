# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about the cluster manager as a whole: its quorum, maintenance mode, and what it depends on."""

from __future__ import annotations

from collections.abc import Iterator

from ..model.cluster import ClusterState
from ..model.codes import Code, Topic
from ..model.findings import Finding


def _votes(cluster: ClusterState) -> Iterator[Finding]:
    manager, witness = cluster.manager, cluster.config.witness
    absent = len(manager.members) - len(manager.connected)
    # The witness gives its vote to the larger partition.
    minority = 2 * absent > len(manager.members)
    election = cluster.capabilities.election
    if not manager.quorum and election:
        yield Finding(
            Code.NO_QUORUM,
            "the reachable nodes have no majority in etcd: no primary can be elected",
            f"bring back another node{' or the witness' if witness else ''}; or, if they are permanently lost: "
            'docs/runbooks/failover.md, "The majority is lost"',
        )
    elif not manager.quorum:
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
    if not votes.present:
        message += ": a server of etcd or ZooKeeper that is up counts only while it is part of a majority"
    # Each absent node accounts for one vote. Any further missing vote is the witness's.
    if witness and votes.missing > absent and not (minority or cluster.capabilities.lease or election):
        command = cluster.advice.check_witness
        action = f"check that {witness} is up" + (f", and on it: {command}" if command else "")
        yield Finding(Code.WITNESS_NOT_VOTING, f"{message}: the witness {witness} is not voting", action)
    else:
        yield Finding(Code.VOTES_MISSING, message)


def quorum(cluster: ClusterState) -> Iterator[Finding]:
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


def upgrade(cluster: ClusterState) -> Iterator[Finding]:
    """Report a major upgrade that has not ended on every node."""
    if names := [node.name for node in cluster.nodes if node.upgrading]:
        yield Finding(
            Code.UPGRADE_INCOMPLETE,
            f"a major upgrade is in progress or was interrupted on {', '.join(names)}",
            f"if it has ended, run it again before any other step: {cluster.config.play('upgrade')}",
        )


def _promotion_guard(cluster: ClusterState) -> Iterator[Finding]:
    """Report the nodes that are not promoted because their data status may be stale."""
    if not cluster.manager.quorum:
        return
    connected = [node.member for node in cluster.nodes if node.member.connected]
    for name in (member.name for member in connected if not member.current):
        if 2 * len(connected) > len(cluster.nodes):
            yield Finding(
                Code.PROMOTION_GUARD_PENDING,
                f"{name} would not be promoted: pgha-guard has not set pgha-current on it",
                f"on {name}: systemctl status pgha-guard; right after a boot, check again",
            )
        else:
            yield Finding(
                Code.CIB_POSSIBLY_STALE,
                f"{name} has not rejoined its peers since its restart, so its CIB may be stale and it may lack "
                "commits. Promotion is blocked (pgha-current is not set)",
                cluster.config.last_resort(name),
            )


def _stores(cluster: ClusterState) -> Iterator[Finding]:
    """Report the members of etcd or ZooKeeper without a quorum, and the nodes that cannot use the etcd key."""
    config, manager = cluster.config, cluster.manager
    for name in (name for name, serves in manager.etcd.items() if not serves):
        yield Finding(
            Code.ETCD_NOT_SERVING,
            f"etcd on {name} is down, unreachable or without quorum",
            f"check that {name} is up, and on it: systemctl status pgha-etcd-{config.name}. If it has lost its "
            f"data, {config.play('deploy')} replaces the member",
        )
    lost = "the primary" if cluster.capabilities.election else "a node"
    for name, problem in manager.etcd_problems.items():
        yield Finding(
            Code.ETCD_CANNOT_DECIDE,
            f"if {lost} is lost now, writes stop, because {name} cannot use etcd: {problem}",
            "restore the quorum of etcd; the nodes enrol a new key once they run",
        )
    for name in (name for name, serves in manager.zookeeper.items() if not serves):
        yield Finding(
            Code.ZOOKEEPER_NOT_SERVING,
            f"ZooKeeper on {name} is down, unreachable or without quorum",
            f"check that {name} is up, and on it: systemctl status pgha-zookeeper",
        )


def findings(cluster: ClusterState) -> Iterator[Finding]:
    """Report maintenance mode, what the adapter has found, and what would keep it from promoting."""
    if until := cluster.manager.maintenance_until:
        yield Finding(
            Code.SWITCHOVER_IN_PROGRESS,
            f"a switchover is in progress or was interrupted: the cluster is in maintenance mode until {until}",
            "check again after that",
        )
    elif cluster.manager.maintenance:
        message = "the cluster is in maintenance mode: monitoring and automatic failover are off"
        # Resumed by hand during an upgrade, the cluster manager would run the wrong version.
        upgrading = any(node.upgrading for node in cluster.nodes)
        yield Finding(Code.MAINTENANCE_MODE, message, "" if upgrading else cluster.advice.resume)
    yield from cluster.stack_findings_on(Topic.MANAGER)
    yield from _promotion_guard(cluster)
    yield from _stores(cluster)
