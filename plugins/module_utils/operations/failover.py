# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions of ``failover.yml``: whether the operator may promote a node that the cluster does not promote itself.

Two proofs are required. First, no other node can accept a write: it is reachable and read-only, or confirmed to be off
(S1). Second, the node has every acknowledged commit, by a current record of the cluster manager or by the WAL of all
nodes (S8). Without the second proof the operator must accept the loss, by naming the node.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ..common.calls import Result, reads
from ..common.errors import PghaError
from ..common.verdict import Reason, Verdict, judge, safe, unknown, unsafe
from ..model.cluster import ClusterState, NodeState
from ..model.manager import Membership
from ..model.service import Condition, Role
from ..model.wal import Copy, divergence, divergence_point, lacks, lsn_text, newest, positions, refutes_record
from ..ocf.attributes import LATEST
from ..stacks.registry import read_cluster
from .reasons import SEE_STATUS, no_such_node

MAY_LOSE_COMMITS, LOSS_ACCEPTED, NODE_DOWN = "may_lose_commits", "loss_accepted", "node_down"


def _may_become_writable(cluster: ClusterState, node: NodeState) -> bool:
    """Return whether a server that does not respond could turn out to be a primary."""
    return node.role is Role.NOT_ANSWERING and not (node.replaying and cluster.capabilities.always_starts_as_standby)


def _hangs(name: str) -> str:
    return f"PostgreSQL on {name} is running but does not report its role; stop it first."


def _cannot_write(cluster: ClusterState, other: NodeState, *, seen_off: bool) -> Reason:
    name = other.name
    if other.is_primary:
        return unsafe("primary_exists", f"{name} accepts writes: there is nothing to fail over from.")
    if _may_become_writable(cluster, other):
        return unknown("still_runs", _hangs(name))
    if other.role is not Role.UNKNOWN:
        return safe("takes_no_writes", f"{name} is reachable and accepts no writes ({other.role}).")
    election = cluster.capabilities.election
    if election and not seen_off:
        return unknown(NODE_DOWN, f"{name} is unreachable, and may be taking writes together with other nodes.")
    if other.member.membership is Membership.OFFLINE and not election:
        return safe("proven_off", f"the cluster reports {name} as offline: {cluster.advice.offline_means}.")
    if seen_off:
        return safe("seen_off", f"{name} is unreachable, and you have verified that it is off.")
    if other.member.fenced_before_promotion:
        message = f"{name} is unreachable; no node is promoted until its fence device confirms that it is off."
        # It may have been repaired since, and only a request makes a node that has rebooted try again.
        tried = name in (*cluster.manager.fencing_failed, *cluster.manager.fencing_pending)
        if tried and (confirm := cluster.advice.confirm_off_without_device):
            message += (
                f" If that device cannot be repaired, verify yourself that {name} is off, and then "
                f"{confirm.format(name=name)}."
            )
        return safe("to_be_proven", message)
    advice = cluster.advice
    condition = "" if advice.confirm_off else "if it has none, "
    return unknown(
        "not_proven_off",
        f"{name} is unreachable and not confirmed to be off; repair its fence device, or {condition}verify yourself "
        f"that it is off and run {advice.confirm_off_without_device.format(name=name)}.",
    )


def _lost_seconds(target: NodeState, ahead: NodeState | None) -> str:
    """Describe the period from which commits may be missing: at most the time since the target's last commit."""
    age = target.data.age_seconds
    if age is None:
        return ""
    text = (
        f"; the last commit or checkpoint that {target.name} is known to have is {age:.0f} seconds old by its own clock"
    )
    # Ages, not timestamps, because each is measured on its own node's clock.
    if ahead is not None and ahead.data.age_seconds is not None and ahead.data.age_seconds < age:
        text += f", and {ahead.name} kept running for at least {age - ahead.data.age_seconds:.0f} of them"
    return text


def _loss(target: NodeState, accepted: str, message: str, advice: str) -> Reason:
    if accepted == target.name:
        return safe(LOSS_ACCEPTED, f"{message} That was accepted.")
    return unsafe(MAY_LOSE_COMMITS, f"{message} {advice}")


def _by_wal(target: NodeState, mine: Copy, others: Sequence[NodeState], accepted: str) -> Reason | None:
    """Decide by the WAL of the reachable nodes; None if the cluster manager's record has to decide."""
    theirs = [copy for node in others if (copy := node.copy)]
    copies, unread = [mine, *theirs], [node.name for node in others if not node.copy]
    may_lack = f"{target.name} may lack acknowledged commits"
    if any((refutes_record if mine.recorded else lacks)(mine, one) for one in theirs):
        best = newest(copies)
        if best is None:
            advice = 'Decide whose commits to keep: docs/runbooks/failover.md, "The nodes have diverged".'
            return _loss(target, accepted, f"{may_lack}: {divergence(copies)}.", advice)
        missing = best.wal.end - divergence_point(mine, best)
        message = f"{may_lack}: {positions(copies)}, so {target.name} lacks {missing} bytes of the WAL of {best.name}."
        among = " of those that could be read" if unread else ""
        return _loss(target, accepted, message, f"{best.name} has the newest data{among}: -e pgha_target={best.name}.")
    if mine.recorded or not theirs:
        return None
    if not unread:
        return safe("has_newest_data", f"{target.name} has the newest data: {positions(copies)}.")
    names = " and ".join(unread)
    message = f"{may_lack}: {positions(copies)}, and the WAL of {names} cannot be read{_lost_seconds(target, None)}."
    return _loss(target, accepted, message, f"Bring back {names} instead, if its data still exists.")


def _by_record(target: NodeState, others: Sequence[NodeState], accepted: str) -> Reason:
    name, member, mine = target.name, target.member, target.data.position
    data_status = target.disk_status if target.disk else member.data_status
    complete = data_status == LATEST if target.disk else member.has_all_commits
    if complete:
        return safe("has_every_commit", f"{name} has every acknowledged commit ({data_status}).")
    known = [(node.data.position, node) for node in others if node.data.position]
    theirs, ahead = max(known, key=lambda pair: pair[0], default=(None, None))
    extent = "how many is not known, because no other node's data can be read"
    advice = "Bring back the node that has them instead."
    if ahead and theirs and mine:
        # The control data of a crashed server shows only its last checkpoint.
        extent = f"{ahead.name} is at {lsn_text(theirs.lsn)} or later"
        if theirs < mine:
            extent += (
                f" on timeline {theirs.timeline}, and {name} at {lsn_text(mine.lsn)} or later on timeline "
                f"{mine.timeline}"
            )
            advice = "Which node has the newest data is not known."
        else:
            extent += f" and {name} at {lsn_text(mine.lsn)}, at least {max(theirs.lsn - mine.lsn, 0)} bytes behind"
            if theirs.timeline != mine.timeline:
                extent += f" and on timeline {mine.timeline} instead of {theirs.timeline}"
    stale = "" if member.current else ", which may be stale: it has been out of contact with the other nodes"
    message = (
        f"{name} may lack acknowledged commits (its data is recorded as {data_status or 'unknown'}{stale}): "
        f"{extent}{_lost_seconds(target, ahead)}."
    )
    return _loss(target, accepted, message, advice)


def _commits_are_blocked(cluster: ClusterState, primary: NodeState) -> bool:
    confirming = sum(cluster.replica(node.name).synchronous for node in cluster.nodes)
    waits = primary.replication.synchronous and confirming < primary.replication.confirmations
    return bool(primary.member.hold_reason) or (cluster.capabilities.election and waits)


def _target(cluster: ClusterState, target: NodeState, accepted: str) -> Reason:
    name = target.name
    if target.is_primary and not _commits_are_blocked(cluster, target):
        return unsafe("is_primary", f"{name} is already the primary.")
    if target.role is Role.UNKNOWN or not target.member.online:
        return unknown(
            "not_ready", f"{name} is unreachable or not an online member of the cluster ({target.member.membership})."
        )
    if _may_become_writable(cluster, target):
        return unknown("not_ready", _hangs(name))
    if target.role is Role.NO_DATA:
        return unsafe("no_data", f"{name} holds no data.")
    if target.service.condition is Condition.REWIND_INTERRUPTED:
        return unsafe(
            "half_rewound",
            f"The data of {name} is unusable: {target.service.problem}. Bring another node back, or restore a backup.",
        )
    if target.role is Role.DISK_NOT_SEEN:
        return unsafe("no_disk", f"{name} cannot access the shared disk, which holds all the data.")
    if target.role is Role.DISK_DOWN:
        return unknown(
            "disk_down",
            f"The disk of {name} is down: the cluster starts it once every lost node is confirmed to be off. Run this "
            f"again when status shows the disk of {name} as up.",
        )
    others, copy = cluster.others(name), target.copy if cluster.capabilities.streaming else None
    return (_by_wal(target, copy, others, accepted) if copy else None) or _by_record(target, others, accepted)


def failover_verdict(cluster: ClusterState, target: str, accepted: str, *, peer_is_off: bool = False) -> Verdict:
    """Decide whether the target may be promoted, with every reason.

    :param accepted: the node for which the operator has accepted the loss of commits.
    :param peer_is_off: the operator has verified that the unreachable node is off.
    """
    node = cluster.node(target)
    if node is None:
        return judge([no_such_node(cluster, target)])
    reasons = [_cannot_write(cluster, other, seen_off=peer_is_off) for other in cluster.others(target)]
    reasons.append(_target(cluster, node, accepted))
    if not cluster.manager.quorum and cluster.capabilities.failover_needs_quorum:
        reasons.append(unknown("no_quorum", "The reachable nodes have no quorum: the cluster starts nothing."))
    return judge(reasons)


def plan_failover(
    cluster: ClusterState, target: str, accepted: str, *, peer_is_off: bool = False, on_node: bool = False
) -> Result:
    """Return the reasons as ``lines``, and whether the promotion ``may_lose_commits``.

    :param on_node: the advice is for the command ``pgha``, and not for the playbook.
    :raises PghaError: it is refused.
    """
    verdict = failover_verdict(cluster, target, accepted, peer_is_off=peer_is_off)
    if verdict.blocks:
        first, option = ("pgha why", "--accept-loss ") if on_node else (SEE_STATUS, "-e pgha_accept_loss=")
        reasons = " ".join(reason.message for reason in verdict.reasons)
        if any(reason.code == NODE_DOWN for reason in verdict.reasons):
            vouch = "--peer-is-off" if on_node else f"-e pgha_accept={NODE_DOWN}"
            first += f". Bring the unreachable nodes back; or, only after you have powered them off, add: {vouch}"
        if any(reason.code == MAY_LOSE_COMMITS for reason in verdict.reasons):
            first += f". Only if the missing commits cannot be recovered, add: {option}{target}"
        raise PghaError(
            "The failover is refused: " + (reasons.replace("-e pgha_target=", "run this on ") if on_node else reasons),
            expected="no other node that could accept a write, and a target with every acknowledged commit",
            next_step=first,
        )
    lossy = any(reason.code == LOSS_ACCEPTED for reason in verdict.reasons)
    lines = [reason.message for reason in verdict.reasons]
    if lossy:
        lines.append("Logical subscriptions, if there are any, are disabled and have to be resynchronised.")
    return {"lines": [*lines, f"{target} becomes primary."], "may_lose_commits": lossy}


@reads
def check(servers: list[dict[str, Any]], target: str, accept_loss: str = "", accept: Sequence[str] = ()) -> Result:
    """Check the preconditions of failover.yml. Only with the election does the operator's word replace a proof."""
    cluster = read_cluster(servers)
    off = cluster.capabilities.election and NODE_DOWN in accept
    return {**plan_failover(cluster, target, accept_loss, peer_is_off=off), "others_are_off": off}
