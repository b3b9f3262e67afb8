# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about standbys, redundancy and blocked writes."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ..model.advice import RECHECK
from ..model.cluster import ClusterState, Evidence, NodeState
from ..model.codes import Code
from ..model.config import Mode
from ..model.findings import Finding
from ..model.manager import Commits
from ..model.rehearsal import PROMOTION, REJOIN
from ..quorum.model import Quorum
from .fencing import cannot_be_fenced
from .primary import withdraw


def needs_manual_failover(cluster: ClusterState, node: NodeState) -> bool:
    """Return whether the node can become primary only if the operator accepts the possible loss of commits."""
    alone = cluster.manager.connected == [node.name]
    return cluster.manager.promotes_on_request or (not cluster.primaries and alone and not node.member.has_all_commits)


def _restore_streaming(cluster: ClusterState, node: NodeState) -> str:
    if not cluster.primaries:
        return cluster.config.last_resort(node.name) if needs_manual_failover(cluster, node) else ""
    if node.disk and node.disk.resyncing:
        return f"wait until the disk of {node.name} has resynced"
    if not cluster.capabilities.streaming:
        # A storage finding gives the cause.
        return ""
    rebuild = cluster.config.play("rebuild_standby", node.name)
    slots = [slot for primary in cluster.primaries for slot in primary.replication.slots]
    if any(slot.is_for(node.name) and slot.lost for slot in slots):
        # The primary has removed WAL that it needs, so it will never catch up.
        return rebuild
    return f"{RECHECK}; or, if it persists: {rebuild}"


def node_findings(cluster: ClusterState, node: NodeState) -> Iterator[Finding]:
    """Report a running node that does not stream yet, or no longer streams."""
    if node.replaying and cluster.primaries:
        yield Finding(
            Code.STANDBY_REPLAYING,
            f"{node.name} is replaying its local WAL and will stream from the primary when it has finished",
        )
    elif node.is_standby and not node.replication.streaming:
        message = f"{node.name} is a standby but is not streaming from the primary{node.vitals.quote('streaming')}"
        yield Finding(Code.STANDBY_NOT_STREAMING, message, _restore_streaming(cluster, node))
    elif cluster.replica(node.name).catching_up:
        yield Finding(Code.STANDBY_CATCHING_UP, f"{node.name} is catching up and cannot take over yet")


def _replicas_were_read(cluster: ClusterState, primary: NodeState) -> bool:
    return primary.queried and (cluster.capabilities.streaming or Evidence.STORAGE not in cluster.uncollected)


def _protecting_standbys(cluster: ClusterState, primary: NodeState) -> list[NodeState]:
    """Return the synchronous standbys, or in async mode all standbys.

    The primary sees the loss of one before the cluster manager does, whose record serves where that was not read.
    """
    if not _replicas_were_read(cluster, primary):
        recorded = (node for node in cluster.others(primary.name) if node.member.streaming)
        return [node for node in recorded if node.replication.streaming or not node.queried]
    replicas = ((node, cluster.replica(node.name)) for node in cluster.nodes)
    any_will_do = cluster.config.mode is Mode.ASYNC
    return [node for node, replica in replicas if replica.synchronous or (any_will_do and replica.asynchronous)]


def _complete_standbys(cluster: ClusterState, primary: NodeState) -> list[NodeState]:
    """Return the standbys that have all the commits that the replication mode promises.

    PostgreSQL reports a standby as synchronous as soon as commits start to wait for it, when it may still be minutes
    behind. The cluster manager records that only once it has caught up, and promotes by that record. A disk shows it
    itself.
    """
    return [
        node
        for node in _protecting_standbys(cluster, primary)
        if (node.disk or node.member.has_caught_up(cluster.config.mode)) and not cluster.replica(node.name).catching_up
    ]


def remaining_standbys(cluster: ClusterState, primary: NodeState, lost: Collection[str]) -> list[NodeState]:
    """Return the standbys that stream, apart from the lost ones."""
    read = _replicas_were_read(cluster, primary)

    def streams(node: NodeState) -> bool:
        replica = cluster.replica(node.name)
        return replica.streaming or replica.synchronous if read else node.member.streaming

    return [node for node in cluster.others(primary.name) if node.name not in lost and streams(node)]


def _successors(cluster: ClusterState, primary: NodeState) -> list[NodeState]:
    """Return the standbys that have the commits, or would get them from the others in an election."""
    others = remaining_standbys(cluster, primary, ()) if cluster.capabilities.election else ()
    return _complete_standbys(cluster, primary) + [node for node in others if node.member.commits is Commits.CANDIDATE]


def keeps_quorum(cluster: ClusterState, lost: Collection[str]) -> bool:
    """Return whether the cluster manager could still decide without these hosts."""
    manager = cluster.manager
    if members := manager.etcd or manager.zookeeper:
        serving = [name for name, serves in members.items() if serves and name not in lost]
        return 2 * len(serving) > len(members) and not manager.etcd_problems.keys() - set(lost)
    if manager.votes is None:
        return False
    left = manager.votes.present - len({*manager.connected, cluster.config.witness} & set(lost))
    # Of two nodes without a witness, fencing decides.
    return manager.quorum and (2 * left > manager.votes.expected or (manager.votes.expected, left) == (2, 1))


def voters_of(cluster: ClusterState, primary: NodeState) -> Quorum:
    """Return the standbys that commits wait for, by the primary's account or the cluster manager's."""
    names = tuple(
        node.name
        for node in cluster.others(primary.name)
        if cluster.replica(node.name).synchronous or node.member.commits in (Commits.ALL, Commits.QUORUM)
    )
    return Quorum(names)


def _commits_remain(cluster: ClusterState, primary: NodeState, lost: Collection[str]) -> bool:
    """Return whether the other standbys overlap every set of standbys that may have confirmed a commit."""
    left = [node.member for node in _complete_standbys(cluster, primary) if node.name not in lost]
    quorum = voters_of(cluster, primary)
    return any(member.has_all_commits for member in left) or len(left) > len(quorum.voters) - quorum.size


def _has_successor(cluster: ClusterState, primary: NodeState, lost: Collection[str]) -> bool:
    if cluster.manager.paused or not cluster.manager.quorum:
        return False
    return any(
        node.name not in lost
        and node.member.promotable
        and not node.vitals.would_fail(PROMOTION, REJOIN)
        # A standby that streams has been started since its failure. On a passive node nothing has been tried.
        and (cluster.capabilities.streaming or not node.member.failures)
        for node in _successors(cluster, primary)
    )


def can_fail_over(cluster: ClusterState, primary: NodeState, lost: Collection[str]) -> bool:
    """Return whether a standby would be promoted with every commit, after the loss of the primary and these hosts."""
    return _has_successor(cluster, primary, lost) and _commits_remain(cluster, primary, lost)


def _against_election(cluster: ClusterState, primary: NodeState) -> str:
    """Return why the standbys could not go on by themselves. The winner needs etcd, and a standby of its own."""
    lost = {primary.name}
    if not cluster.capabilities.election:
        return ""
    if len(standbys := remaining_standbys(cluster, primary, lost)) == 1:
        return f"only {standbys[0].name} streams, and it would take no writes without a standby of its own"
    if not keeps_quorum(cluster, lost):
        return f"without {primary.name}, etcd could not elect another primary"
    if not _commits_remain(cluster, primary, lost):
        return "too few of the standbys that commits wait for have caught up"
    return ""


def is_redundant(cluster: ClusterState, primary: NodeState) -> bool:
    """Return whether a standby could take over now, and the primary could then rejoin. A finding says why not."""
    if cannot_be_fenced(cluster, primary) or primary.vitals.would_fail(REJOIN):
        return False
    return _has_successor(cluster, primary, ()) and not _against_election(cluster, primary)


def _without_successor(cluster: ClusterState, primary: NodeState) -> str:
    """Return why no standby would be promoted; empty if one would, or if maintenance mode or quorum explains it."""
    complete = [node.member for node in _successors(cluster, primary)]
    if not any(member.priority for member in complete):
        protecting = [node.member for node in _protecting_standbys(cluster, primary)]
        if unknown := [member.name for member in protecting if member.commits is Commits.UNKNOWN]:
            return f"{cluster.advice.manager} has no record that {' or '.join(unknown)} has the latest commits"
        if excluded := [member.name for member in protecting if not member.priority]:
            return f"pgha_failover_priority is 0 on {' and '.join(excluded)}, so no standby can take over"
        return f"{primary.name} is the only node with the latest commits"
    if cluster.manager.paused or not cluster.manager.quorum:
        return ""
    if any(member.promotable for member in complete):
        return _against_election(cluster, primary)
    return f"{cluster.advice.manager} would not promote {' or '.join(member.name for member in complete)} now"


def _zones(cluster: ClusterState, primary: NodeState) -> Iterator[Finding]:
    """Report that the primary has fallen back on its own zone, because no standby elsewhere keeps up."""
    zones = cluster.config.zones
    near = [node.name for node in cluster.others(primary.name) if zones.get(node.name) == zones.get(primary.name)]
    awaited = [name for name in near if cluster.replica(name).synchronous]
    if len(near) < len(cluster.nodes) - 1 and len(awaited) >= primary.replication.confirmations:
        yield Finding(
            Code.COMMITS_IN_ONE_ZONE,
            f"commits wait only for {' and '.join(awaited)}, in the zone {zones.get(primary.name)} of the primary: "
            "the loss of that zone would lose the latest ones",
            "bring back a standby in another zone; commits wait for it once it has caught up",
        )


def findings(cluster: ClusterState, primary: NodeState) -> Iterator[Finding]:
    """Report lost redundancy, and writes that are blocked for lack of a standby."""
    if len(cluster.nodes) == 1 and cluster.capabilities.election:
        message = f"NOT REDUNDANT: {primary.name} is the only node, so nothing takes over if it fails"
        yield Finding(Code.SINGLE_NODE, message)
        if primary.replication.synchronous and not primary.replication.replicas:
            yield from _without_standby(cluster, primary)
        return
    if not primary.unreachable and (cause := _without_successor(cluster, primary)):
        yield Finding(Code.NOT_REDUNDANT, f"NOT REDUNDANT: {cause}")
    if not _replicas_were_read(cluster, primary):
        return
    if len(_protecting_standbys(cluster, primary)) < primary.replication.confirmations:
        yield from _without_standby(cluster, primary)
    yield from _zones(cluster, primary)


def more_senders(cluster: ClusterState) -> str:
    """Return how to get more WAL senders."""
    play = cluster.config.play
    return f"raise max_wal_senders in pgha_postgresql_settings, and run {play('deploy')} and {play('rolling_restart')}"


def _senders_exhausted(cluster: ClusterState, primary: NodeState, locked_out: list[str]) -> Finding:
    senders = primary.replication.replicas
    own = {node.name.lower() for node in cluster.nodes}
    others = sorted({one.name or "unnamed clients" for one in senders if one.name.lower() not in own})
    return Finding(
        Code.WAL_SENDERS_EXHAUSTED,
        f"{' and '.join(locked_out)} cannot stream, because all {len(senders)} WAL senders of {primary.name} "
        f"(max_wal_senders) are in use, by {', '.join(others[:5])}{' and others' if len(others) > 5 else ''}",
        f"stop one of those clients, or two if a node needs a clone: on {primary.name}, SELECT * FROM "
        f"pg_stat_replication lists them. To have room for all, then {more_senders(cluster)}",
    )


def revise(cluster: ClusterState, findings: list[Finding]) -> list[Finding]:
    """Name a primary without a free WAL sender, and withdraw the advice to rebuild, which would need two."""
    primary = cluster.primary
    limit = int(primary.settings.effective.get("max_wal_senders", 0)) if primary else 0
    if primary is None or not 0 < limit <= len(primary.replication.replicas):
        return findings
    absent = [node for node in cluster.others(primary.name) if primary.replication.replica(node.name) is None]
    if not (locked_out := [node.name for node in absent if node.reached and node.member.online]):
        return findings
    found = _senders_exhausted(cluster, primary, locked_out)
    return [found, *withdraw(cluster, findings, "rebuild_standby", locked_out)]


def _without_standby(cluster: ClusterState, primary: NodeState) -> Iterator[Finding]:
    name, strict = primary.name, cluster.config.mode is Mode.STRICT
    if cluster.capabilities.election:
        if primary.replication.synchronous:
            message = f"writes on {name} are blocked until enough standbys stream again to confirm its commits"
            alone = cluster.config.play("failover", name)
            yield Finding(Code.WRITES_BLOCKED, message, f"bring a standby back; or, to continue without one: {alone}")
    elif primary.member.hold_reason:
        # The primary cannot know whether the lost standby has taken over.
        message = f"writes on {name} are blocked: {primary.member.hold_reason}"
        yield Finding(Code.WRITES_BLOCKED, message, cluster.config.last_resort(name))
    elif primary.replication.synchronous and strict:
        message = "writes are blocked because pgha_replication_mode is strict: they resume when the standby is back"
        yield Finding(Code.WRITES_BLOCKED, message)
    elif primary.replication.synchronous:
        message = f"writes on {name} are blocked until the synchronous standby is back or proven to be off"
        yield Finding(Code.WRITES_BLOCKED, message)
    elif primary.reached and strict:
        message = (
            "synchronous replication is off, because strict mode was enabled while there was no standby: bring the "
            "standby back"
        )
        yield Finding(Code.STRICT_MODE_NOT_ENFORCED, message)
