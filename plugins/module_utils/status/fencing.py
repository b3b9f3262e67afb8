# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about fence devices, and about lost nodes that have not been fenced."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ..common.verdict import Value
from ..model.cluster import ClusterState, Evidence, FenceCheck, FenceReason, NodeState
from ..model.codes import Code, Topic
from ..model.config import Mode
from ..model.findings import Finding
from ..model.manager import Membership
from .primary import withdraw

_BEST_FIRST = (Value.SAFE, Value.UNKNOWN, Value.UNSAFE)


def _check_of_devices(cluster: ClusterState, target: str) -> FenceCheck | None:
    """Return the best check of a node's fence devices, unless any node has found that they control another machine."""
    checks = [node.fence_checks[target] for node in cluster.nodes if target in node.fence_checks]
    wrong = [check for check in checks if check.wrong_target]
    return wrong[0] if wrong else min(checks, key=lambda check: _BEST_FIRST.index(check.verdict), default=None)


def check_of(cluster: ClusterState, target: str) -> FenceCheck:
    """Return the check of a node's fencing. With both a device and a watchdog, the worse of the two counts."""
    if cluster.capabilities.lease:
        return FenceCheck(Value.UNKNOWN, (FenceReason("this stack uses a lease instead of fencing"),))
    if cluster.config.etcd and target not in cluster.config.fenced:
        return FenceCheck(Value.UNKNOWN, (FenceReason("etcd decides instead of fencing"),))
    node, devices = cluster.node(target), _check_of_devices(cluster, target)
    watchdog = node.watchdog if node else None
    if devices and watchdog:
        worse = max(devices.verdict, watchdog.verdict, key=_BEST_FIRST.index)
        return replace(devices, verdict=worse, reasons=devices.reasons + watchdog.reasons)
    return (
        devices or watchdog or FenceCheck(Value.UNKNOWN, (FenceReason("no other node could query its fence device"),))
    )


def cannot_be_fenced(cluster: ClusterState, node: NodeState) -> bool:
    """Return whether a failover from a lost node would wait for a fence device that has just failed its check."""
    devices = _check_of_devices(cluster, node.name)
    relies = node.name in cluster.config.fenced and not (cluster.config.etcd or node.watchdog)
    return relies and devices is not None and devices.verdict is not Value.SAFE


def _successor(cluster: ClusterState) -> NodeState | None:
    """Return the standby with every commit, if the operator's word that its peer is off would have it promoted."""
    ready = (node for node in cluster.nodes if node.is_standby and node.member.online and node.member.has_all_commits)
    return next(ready, None) if cluster.advice.release_writes and not cluster.config.etcd else None


def _resolve_lost(cluster: ClusterState, name: str, primary: NodeState | None) -> str:
    advice = cluster.advice
    if primary and cluster.config.mode is Mode.STRICT:
        # In strict mode the primary never continues without a standby, whatever is proven.
        return "bring it back, or replace it with a new machine: docs/guides/standbys.md"
    if cluster.config.etcd:
        action = "bring it back, or restore the quorum of etcd and the witness."
        confirm = advice.release_writes if primary else advice.confirm_off_without_device
    elif name in cluster.config.fenced:
        action = f"repair the fence device of {name}: the cluster retries automatically."
        confirm = advice.confirm_off or (advice.release_writes if primary else "")
        if not primary and (successor := _successor(cluster)):
            confirm, primary = advice.release_writes, successor
    else:
        action, confirm = "bring it back.", advice.confirm_off_without_device
    if not confirm:
        return action
    command = confirm.format(name=name, primary=primary.name if primary else "")
    if (node := cluster.node(name)) and node.reached:
        return (
            f"{name} has answered, so it is not off. If it has just booted, check again. Otherwise {action} "
            f"Or power {name} off, and only then, {command}"
        )
    return f"{action} Or, only after you have verified yourself that {name} is off, {command}"


def _stranded(cluster: ClusterState, lost: str) -> NodeState | None:
    """Return the standby whose pgha-agent does not try to fence the lost primary, because it could not take over."""
    manager = cluster.manager
    if not cluster.capabilities.agent or lost in (*manager.fencing_failed, *manager.fencing_pending):
        return None
    standbys = (node for node in cluster.others(lost) if node.is_standby and node.member.online)
    return next((node for node in standbys if not node.member.has_all_commits), None)


def lost_nodes(cluster: ClusterState, primary: NodeState | None) -> Iterator[Finding]:
    """Report the members that are out of contact and not proven to be off."""
    if primary and primary.member.hold_reason:
        # Fencing is not what the cluster manager is waiting for then.
        return
    if cluster.capabilities.election:
        # Nothing waits for a lost node to be off.
        return
    manager = cluster.manager
    effect = " No node is promoted until then." if not primary and manager.fencing_enabled else ""
    for name in (one.name for one in manager.members if one.membership is Membership.LOST):
        if not primary and (standby := _stranded(cluster, name)):
            message = f"{name} is lost, and {standby.name} is not promoted: it may lack acknowledged commits"
            yield Finding(Code.NODE_LOST_UNFENCED, message, cluster.config.last_resort(standby.name))
            continue
        why = "it has no fence device"
        if cluster.config.etcd:
            why = "etcd has not decided about it"
        elif name in cluster.config.fenced:
            why = f"its fencing {'failed' if name in manager.fencing_failed else 'has not succeeded yet'}"
        message = f"{name} is lost and not confirmed to be off: {why}.{effect}"
        yield Finding(Code.NODE_LOST_UNFENCED, message, _resolve_lost(cluster, name, primary))


def revise(cluster: ClusterState, findings: list[Finding], primary: NodeState | None) -> list[Finding]:
    """Withdraw the advice to run failover.yml where that would only wait for the same fence device."""
    successor = None if primary else _successor(cluster)
    if successor is None or not any(one.code is Code.NODE_LOST_UNFENCED for one in findings):
        return findings
    if not (cluster.manager.fencing_failed or cluster.manager.fencing_pending):
        return findings
    return withdraw(cluster, findings, "failover", [successor.name])


def _devices(cluster: ClusterState, name: str) -> Iterator[Finding]:
    check = check_of(cluster, name)
    if check.may_be_suspended:
        yield Finding(
            Code.NODE_OFF_OR_SUSPENDED,
            f"{name} is off or suspended; its fence device cannot tell which",
            f"do not resume {name}: power it off in the hypervisor, which discards its memory, then boot it",
        )
    if name not in cluster.config.fenced:
        # In strict mode a missing device can block writes, which status reports anyway, but never loses a commit.
        # With etcd it does neither.
        if cluster.config.mode is not Mode.STRICT and not cluster.config.etcd:
            message = f"{name} has no fence device"
            yield Finding(
                Code.NO_FENCE_DEVICE, message, f"add pgha_fence_devices and run {cluster.config.play('deploy')}"
            )
    elif check.verdict is not Value.SAFE:
        why = "; ".join(reason.message for reason in check.reasons if reason.verdict is not Value.SAFE)
        message = f"fencing of {name} is {check.verdict.value}: {why}"
        yield Finding(Code.FENCING_NOT_VERIFIED, message, cluster.config.play("fence_check"))


def findings(cluster: ClusterState) -> Iterator[Finding]:
    """Report fence devices that are missing or do not work, and fencing that is in progress."""
    for node in cluster.nodes if cluster.capabilities.fences else ():
        if Evidence.FENCE_DEVICES not in cluster.uncollected or _check_of_devices(cluster, node.name):
            yield from _devices(cluster, node.name)
    if cluster.config.accept_split_brain:
        message = "pgha_accept_split_brain is true: after a network partition two nodes may accept writes"
        yield Finding(Code.SPLIT_BRAIN_ACCEPTED, message)
    for name in cluster.manager.fencing_pending:
        yield Finding(Code.FENCING_IN_PROGRESS, f"fencing of {name} is in progress")
    yield from cluster.stack_findings_on(Topic.FENCING)
