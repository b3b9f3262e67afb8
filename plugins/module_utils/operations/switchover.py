# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions of a switchover: which standby may take over from the primary, and why the others may not.

A switchover is never urgent, so anything that would make it slow, lossy or incomplete blocks it. The operator can
accept some things by their code, such as aborting long transactions or known damage on the target.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ..common.calls import Result, reads
from ..common.errors import PghaError
from ..common.verdict import Reason, Value, Verdict, judge, safe, unknown, unsafe
from ..model.cluster import ClusterState, NodeState
from ..model.config import ClusterConfig, Mode
from ..model.manager import Commits, Membership
from ..model.rehearsal import Obstacle
from ..model.service import Role
from ..postgres.local.switchover import MAX_FLUSH_LAG_BYTES, MAX_REPLAY_LAG_BYTES
from ..stacks.registry import read_cluster
from .reasons import NO_QUORUM, SEE_STATUS, no_such_node

LONG_TRANSACTION_SECONDS = 30.0
NOT_READY = "rehearsal_failed"
ACCEPTABLE = frozenset(
    {
        "long_transaction",
        "backup_running",
        "slot_left_behind",
        "not_archived",
        "data_damaged",
        "proxy_outage",
        NOT_READY,
    }
)


def _lag(target: NodeState, primary: NodeState, behind: int | None) -> Reason:
    """Check the lag, which determines how long writes would be unavailable."""
    name, unreplayed = target.name, target.replication.replay_lag_bytes
    if behind is None:
        return unknown("lag_unknown", f"the replication lag of {name} is not known.")
    if behind > MAX_FLUSH_LAG_BYTES:
        return unsafe("far_behind", f"{name} is {behind} bytes behind; wait until it has caught up.")
    if unreplayed > MAX_REPLAY_LAG_BYTES:
        return unsafe(
            "much_to_replay",
            f"{name} has {unreplayed} bytes of WAL still to replay, and writes would be unavailable until then; wait, "
            "or cancel its long-running queries.",
        )
    return safe("close_behind", f"{name} streams from {primary.name} and is {behind} bytes behind.")


def _membership(cluster: ClusterState, target: NodeState) -> Iterator[Reason]:
    name, member = target.name, target.member
    if not member.online:
        yield unsafe("not_online", f"the cluster reports {name} as {member.membership}.")
    if not member.verified:
        yield unsafe("not_proven", f"the data of {name} is not verified; rebuild it first.")
    if not member.current:
        # The cluster manager demotes a node that it would not have promoted itself.
        yield unknown("not_current", cluster.advice.stale_record.format(name=name))
    if not member.priority:
        yield unsafe("never_promoted", f"pgha_failover_priority of {name} is 0.")
    if member.failures:
        clear = f"Once the cause is fixed, clear them: crm_resource --cleanup --node {name}"
        yield unsafe("failed", f"operations have failed on {name}: {'; '.join(member.failures)}. {clear}.")


def _target(cluster: ClusterState, target: NodeState, primary: NodeState) -> Iterator[Reason]:
    name = target.name
    if not target.is_standby:
        state = "unreachable" if target.role is Role.UNKNOWN else target.role
        yield unknown("not_a_standby", f"{name} is not a running standby ({state}).")
        return
    yield from _membership(cluster, target)
    replica = primary.replication.replica(name)
    if replica is None or not replica.streaming or not target.replication.streaming:
        yield unsafe("not_streaming", f"{name} is not streaming from {primary.name}.")
        return
    if differing := target.replication.differing_bytes:
        yield unsafe("disks_differ", f"{differing} bytes of the disk of {name} differ; rebuild it first.")
        return
    if target.data.timeline != primary.data.timeline:
        yield unsafe(
            "other_timeline", f"{name} is on timeline {target.data.timeline} and not on {primary.data.timeline}."
        )
    in_own_zone = cluster.capabilities.election and target.member.commits is Commits.CANDIDATE
    if cluster.config.mode is not Mode.ASYNC and not (replica.synchronous or in_own_zone):
        current = next((replica.name for replica in primary.replication.replicas if replica.sync_state == "sync"), "")
        command = cluster.advice.change_synchronous.format(current=current, name=name)
        hint = f" {current} is. To change that: {command}." if current and command else ""
        yield unsafe("not_synchronous", f"{name} is not a synchronous standby ({replica.sync_state}).{hint}")
    yield _lag(target, primary, replica.lag_bytes)


def interrupted_backup(node: NodeState) -> Iterator[Reason]:
    """A base backup fails when its server stops, and that of a standby also when it is promoted."""
    if node.service.base_backups:
        yield unsafe("backup_running", f"a base backup of {node.name} is running and would be interrupted.")


def _side_effects(cluster: ClusterState, primary: NodeState, target: NodeState) -> Iterator[Reason]:
    name, service = primary.name, primary.service
    if service.longest_transaction_seconds > LONG_TRANSACTION_SECONDS:
        ran = f"{service.longest_transaction_seconds:.0f} seconds"
        yield unsafe("long_transaction", f"a transaction on {name} has run for {ran} and would be aborted.")
    own = [slot for slot in primary.replication.slots if not slot.managed and not slot.temporary]
    left = [slot.name for slot in own if not target.can_continue(slot)]
    if left and cluster.capabilities.streaming:
        yield unsafe(
            "slot_left_behind", f"the replication slots {', '.join(left)} exist on {name} only and would be lost."
        )
    if target.name in cluster.damaged:
        yield unsafe("data_damaged", f"{target.name} has damaged data; clone it first.")
    for node in (primary, target):
        for obstacle in node.vitals.obstacles:
            yield unsafe(NOT_READY, f"{Obstacle(**obstacle).with_fix(node.name)}.")
    if service.archive_backlog:
        # A standby treats the WAL that it receives as archived, and a shutdown waits for the archiver.
        yield unsafe(
            "not_archived",
            f"WAL archiving is failing on {name}: {service.archive_backlog} files would never be archived, and the "
            "shutdown may hang.",
        )


def apply_acceptance(reason: Reason, accepted: Collection[str]) -> Reason:
    """Return a reason as safe if the operator has accepted it."""
    if reason.code in accepted and reason.code in ACCEPTABLE:
        return replace(reason, message=f"{reason.message} That was accepted.", value=Value.SAFE)
    return reason


def _cluster(cluster: ClusterState) -> Iterator[Reason]:
    primaries, manager = [node.name for node in cluster.primaries], cluster.manager
    if len(primaries) > 1:
        yield unsafe("two_primaries", f"{' and '.join(primaries)} both accept writes.")
    elif not primaries:
        yield unknown("no_primary", "No reachable node accepts writes: there is nothing to switch over from.")
    if not manager.quorum:
        yield NO_QUORUM
    if manager.maintenance_until:
        yield unsafe(
            "under_way",
            "A switchover is in progress or was interrupted; the cluster is in maintenance mode until "
            f"{manager.maintenance_until}.",
        )
    elif manager.maintenance:
        yield unsafe("maintenance", "The cluster is in maintenance mode and would not restart the old primary.")
    elif cluster.primary and cluster.primary.member.membership is Membership.MAINTENANCE:
        yield unsafe("maintenance", f"The primary {primaries[0]} is in maintenance mode.")


def switchover_verdict(cluster: ClusterState, target: str, accepted: Collection[str]) -> Verdict:
    """Decide whether the target may take over, with every reason.

    :param accepted: the codes of the reasons that the operator accepts.
    """
    reasons = list(_cluster(cluster))
    node, primary = cluster.node(target), cluster.primary
    if node is None:
        reasons.append(no_such_node(cluster, target))
    elif primary is not None and not reasons:
        reasons += _target(cluster, node, primary)
        if node.replication.owner_mismatch:
            message = f"the service's user has a different UID or GID on {node.name} than on {primary.name}."
            reasons.append(unsafe("other_numbers", message))
        effects = (*_side_effects(cluster, primary, node), *interrupted_backup(primary), *interrupted_backup(node))
        reasons += [apply_acceptance(reason, accepted) for reason in effects]
    return judge(reasons)


def choose(cluster: ClusterState) -> str:
    """Return the eligible standby with the highest priority, and then the least lag; empty if none is eligible."""
    primary = cluster.primary
    if primary is None:
        return ""
    eligible = [
        node.name
        for node in cluster.others(primary.name)
        if not switchover_verdict(cluster, node.name, ACCEPTABLE).blocks
    ]
    unready = {node.name for node in cluster.nodes if node.vitals.obstacles}
    priorities = {node.name: node.member.priority for node in cluster.nodes}

    def rank(name: str) -> tuple[bool, bool, int, int]:
        return name in cluster.damaged, name in unready, -priorities[name], cluster.replica(name).lag_bytes or 0

    return min(eligible, key=rank, default="")


def refusal(operation: str, reasons: Iterable[Reason], *, on_node: bool = False) -> PghaError:
    """Return the error that lists what blocks an operation, and what the operator can do about it."""
    blocking = [reason for reason in dict.fromkeys(reasons) if reason.value is not Value.SAFE]
    codes = sorted({reason.code for reason in blocking} & ACCEPTABLE)
    option, otherwise = ("--accept ", "pgha why") if on_node else ("-e pgha_accept=", SEE_STATUS)
    return PghaError(
        f"The {operation} is refused: " + " ".join(reason.message for reason in blocking),
        expected="one primary, and a standby that streams from it, is a verified member and has little lag",
        next_step=f"wait until it is over, or accept it: {option}{','.join(codes)}" if codes else otherwise,
    )


@dataclass(frozen=True)
class Plan:
    """A switchover that may run, or is not ``needed``, and the reasons as text."""

    needed: bool
    primary: str
    target: str
    lines: list[str]


def plan_switchover(cluster: ClusterState, target: str, accepted: Collection[str], *, on_node: bool = False) -> Plan:
    """Return the plan for a target, or for the best standby.

    :param on_node: the advice is for the command ``pgha``, and not for the playbook.
    :raises PghaError: it is refused.
    """
    primary, target = cluster.primary.name if cluster.primary else "", target or choose(cluster)
    if [node.name for node in cluster.primaries] == [target] and not cluster.manager.maintenance_until:
        return Plan(False, primary, target, [f"{target} is already the primary."])
    if primary and len(cluster.nodes) == 1 and not target:
        raise PghaError(f"The switchover is refused: {primary} is the only node.", next_step="docs/guides/standbys.md")
    # If no node was named and none is eligible, report what blocks each of them.
    names = [target] if target else [node.name for node in cluster.others(primary)]
    reasons = [reason for name in names for reason in switchover_verdict(cluster, name, accepted).reasons]
    if not target or judge(reasons).blocks:
        raise refusal("switchover", reasons, on_node=on_node)
    return Plan(
        True, primary, target, [*(reason.message for reason in reasons), f"{target} takes over from {primary}."]
    )


def refuse_unknown_codes(accepted: Collection[str], option: str) -> None:
    """Refuse a side effect that a switchover does not know."""
    if unknown_codes := sorted(set(accepted) - ACCEPTABLE):
        raise PghaError(f"{option} does not know {unknown_codes[0]}. The codes are {', '.join(sorted(ACCEPTABLE))}.")


@reads
def check(
    servers: list[dict[str, Any]], target: str = "", mode: Mode = Mode.SYNC, accept: Sequence[str] = ()
) -> Result:
    """Check the preconditions of switchover.yml."""
    refuse_unknown_codes(accept, "pgha_accept")
    return vars(plan_switchover(read_cluster(servers, ClusterConfig(mode=mode)), target, accept))
