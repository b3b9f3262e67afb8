# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about single nodes: membership, reachability, the cluster manager, and why the service does not run."""

from __future__ import annotations

from collections.abc import Iterator

from ..model.advice import RECHECK
from ..model.cluster import ClusterState, Evidence, NodeState
from ..model.codes import Code
from ..model.config import Mode
from ..model.findings import Finding
from ..model.manager import Admission, Commits, Lockout, Membership
from ..model.service import Condition, Role
from . import replication


def _successor(cluster: ClusterState, name: str) -> str:
    """Return another node that the cluster manager is about to promote, even if it is still starting."""
    enough = (Commits.ALL, Commits.ASYNCHRONOUS if cluster.config.mode is Mode.ASYNC else Commits.QUORUM)
    for node in cluster.others(name):
        member = node.member
        available = (node.role is Role.STOPPED and not member.failures) or node.is_standby or node.replaying
        # A stale record may show every commit for a node that is days behind. Such a node is never promoted.
        if (
            available
            and member.commits in enough
            and member.current
            and member.verified
            and member.connected
            and member.priority
        ):
            return node.name
    return ""


def _failover(cluster: ClusterState, node: NodeState) -> str:
    """Return how to promote a node that has every commit while there is no primary; empty in any other case."""
    if cluster.primaries or not node.member.has_all_commits:
        return ""
    command = cluster.config.play("failover", node.name)
    if successor := _successor(cluster, node.name):
        return f"{RECHECK}; or, if {successor} does not take over: {command}"
    # Such a cluster manager resumes by itself when the peer is back, whereas a failover powers the peer off first.
    alone = cluster.manager.promotes_on_request and cluster.manager.connected == [node.name]
    return cluster.config.last_resort(node.name) if alone else command


def _locked_out(cluster: ClusterState, node: NodeState, action: str) -> Finding:
    if node.member.lockout is Lockout.AHEAD_OF_PRIMARY:
        message = f"the WAL of {node.name} may be ahead of the primary's: it is banned until it is rebuilt"
        return Finding(Code.NODE_AHEAD_OF_PRIMARY, message, action)
    outcome = "it will not start until it is rebuilt"
    if not cluster.primaries and node.member.has_all_commits:
        successor = _successor(cluster, node.name)
        outcome = f"{successor} is about to take over" if successor else "no other node has all of its commits"
    message = f"{node.name} was primary and did not shut down cleanly: {outcome}"
    return Finding(Code.FORMER_PRIMARY_LOCKED_OUT, message, action)


def _not_answering(node: NodeState, rebuild: str, failover: str) -> Finding:
    """Distinguish a server that only needs time from one that hangs."""
    if node.replaying:
        # A rebuild would only restart the replay. Without a primary it may wait for WAL that never comes.
        return Finding(
            Code.POSTGRES_IN_RECOVERY,
            f"PostgreSQL on {node.name} is replaying WAL and will accept connections when it has finished"
            + node.vitals.quote("waiting"),
            failover and f"let it finish; or, if it is only waiting for WAL: {failover}",
        )
    if node.service.condition is Condition.CONNECTIONS_EXHAUSTED:
        return Finding(
            Code.CONNECTIONS_EXHAUSTED,
            f"PostgreSQL on {node.name} has no free connection, not even for a superuser, so its state was not read",
            f"on {node.name}: 'ps -fu postgres' shows the clients; stop them, and let no application be a superuser",
        )
    if node.service.condition is Condition.STARTING_OR_STOPPING:
        return Finding(
            Code.POSTGRES_STARTING_OR_STOPPING,
            f"PostgreSQL on {node.name} is starting up or shutting down",
            rebuild and f"{RECHECK}; or, if it persists: {rebuild}",
        )
    return Finding(Code.POSTGRES_NOT_RESPONDING, f"PostgreSQL on {node.name} is running but does not respond", rebuild)


def _stopped(cluster: ClusterState, node: NodeState, rebuild: str) -> Finding:
    message = f"{node.service.unit or 'PostgreSQL'} is not running on {node.name} ({node.role})"
    logged = node.vitals.quote("start")
    if node.member.out_of_service:
        # Another finding tells how to return the node to service, which starts it.
        return Finding(Code.SERVICE_STOPPED, message)
    if node.role is Role.STOPPED and cluster.manager.quorum and not node.member.failures:
        # Either it has just booted, and a rebuild would stop what is starting, or its disk is full.
        step = f"fix that on {node.name}" if logged else f"read the PostgreSQL server log on {node.name}"
        return Finding(
            Code.SERVICE_STOPPED,
            f"{message}, and nothing keeps the cluster from starting it{logged}",
            f"{RECHECK}; or, if it persists, {step}",
        )
    return Finding(Code.SERVICE_STOPPED, message + logged, rebuild)


def _stopped_for_unknown_cause(node: NodeState) -> Finding:
    return Finding(Code.SERVICE_STOPPED, f"{node.service.unit or 'PostgreSQL'} is not running on {node.name}")


def _diagnose(cluster: ClusterState, node: NodeState) -> Finding:
    config, member, name = cluster.config, node.member, node.name
    if Evidence.STORAGE in cluster.uncollected and not member.hold_reason:
        return _not_answering(node, "", "") if node.role is Role.NOT_ANSWERING else _stopped_for_unknown_cause(node)
    if node.role is Role.NO_DATA and cluster.primaries and cluster.capabilities.streaming:
        # A rebuild is not enough: the directories and the replication password were lost with the old disk.
        return Finding(
            Code.NODE_WITHOUT_DATA, f"{name} has no data", f"{config.play('deploy')} clones it from the primary"
        )
    rebuild = config.play("rebuild_standby", name) if cluster.primaries and node.role is not Role.DISK_DOWN else ""
    failover = _failover(cluster, node)
    if member.lockout is not Lockout.NONE:
        return _locked_out(cluster, node, failover or rebuild)
    if member.hold_reason:
        action = failover or ("" if cluster.primaries else config.last_resort(name))
        return Finding(Code.START_WITHHELD, f"PostgreSQL is not running on {name}: {member.hold_reason}", action)
    never_started = member.admission is Admission.NONE and not member.data_status and not member.leaving
    if len(cluster.manager.members) > 2 and cluster.primaries and never_started and not cluster.capabilities.agent:
        # A rebuild could not complete, because the cluster still runs the service on two nodes only.
        message = f"the addition of {name} was started but not completed"
        return Finding(Code.ADDITION_INCOMPLETE, message, config.play("add_standby", name))
    if cluster.manager.running and not member.verified:
        # It may be the last node left.
        action = rebuild or (config.last_resort(name) if replication.needs_manual_failover(cluster, node) else failover)
        return Finding(
            Code.DATA_NOT_VERIFIED, f"the data of {name} is not verified: it will not start until it is rebuilt", action
        )
    if node.role is Role.UNMANAGED:
        unit = node.service.unit
        return Finding(
            Code.SERVICE_UNMANAGED, f"{unit} is running on {name} without its disk", f"on {name}: systemctl stop {unit}"
        )
    if node.role is Role.NOT_ANSWERING:
        return _not_answering(node, rebuild, failover if cluster.capabilities.always_starts_as_standby else "")
    return _stopped(cluster, node, rebuild)


def _not_serving(cluster: ClusterState, node: NodeState) -> Iterator[Finding]:
    """Report the most likely cause. An inaccessible shared disk is a storage finding, and no rebuild would help."""
    # A node that was not queried may be the primary.
    rejoin = node.rejoin if any(other.is_primary or not other.queried for other in cluster.nodes) else None
    if rejoin and "password authentication failed" in rejoin.text:
        # A rebuild would use the same password file.
        message = f"{node.name} cannot rejoin with the passwords that it has, as after an interrupted rotation"
        yield Finding(Code.REJOIN_WAITING, f"{message} ({rejoin.text})", cluster.config.play("deploy"))
        return
    if rejoin and not rejoin.needs_operator:
        action = f"{RECHECK}; or, if it persists: {cluster.config.play('rebuild_standby', node.name)}"
        yield Finding(Code.REJOIN_IN_PROGRESS, f"{node.name} is rejoining by itself ({rejoin.text})", action)
    elif node.role is not Role.DISK_NOT_SEEN:
        yield _diagnose(cluster, node)
    if rejoin and rejoin.needs_operator:
        yield Finding(Code.REJOIN_WAITING, f"{node.name} does not rejoin by itself: {rejoin.text}")


def _membership_change(cluster: ClusterState, node: NodeState) -> Finding | None:
    """Report a node that is not part of the cluster now. Any other advice would assume that it is."""
    add = cluster.add_command(node.name)
    if cluster.manager.quorum and node.member.leaving:
        return Finding(
            Code.REMOVAL_INCOMPLETE,
            f"the removal of {node.name} was started but not completed",
            f"{cluster.config.play('remove_standby', node.name)}, or to keep it: {add}",
        )
    if cluster.manager.running and node.reached and not node.manager_running and node.never_joined:
        return Finding(
            Code.NODE_NOT_A_MEMBER, f"{node.name} is in the inventory but is not a member of the cluster", add
        )
    return None


def _recorded(cluster: ClusterState, node: NodeState) -> Iterator[Finding]:
    """Report a member that is not in service. Where nodes are fenced, a lost one is a finding about that."""
    state = node.member.membership
    if node.member.out_of_service:
        command = cluster.advice.return_to_service.get(state, "").format(name=node.name)
        yield Finding(Code.NODE_OUT_OF_SERVICE, f"{node.name} is in {state} mode", command)
    elif state is Membership.LOST and cluster.capabilities.election:
        yield Finding(Code.NODE_NOT_JOINED, f"pgha-agent has no contact with {node.name}")
    elif state in (Membership.OFFLINE, Membership.UNKNOWN, Membership.PENDING):
        message = f"the cluster reports {node.name} as {state}"
        if node.reached:
            message = (
                f"{node.name} is reachable, but the cluster reports it as {state}: it is partitioned or still joining"
            )
        yield Finding(Code.NODE_NOT_JOINED, message)


def _manager(cluster: ClusterState, node: NodeState) -> Iterator[Finding]:
    advice = cluster.advice
    if not node.manager_running:
        start = (cluster.config.witness and advice.start_with_witness) or advice.start
        yield Finding(
            Code.MANAGER_NOT_RUNNING, f"{advice.manager} is not running on {node.name}", start.format(name=node.name)
        )
    else:
        yield from _recorded(cluster, node)


def findings(cluster: ClusterState) -> Iterator[Finding]:
    """Report what is wrong with each node."""
    for node in cluster.nodes:
        if node.role is Role.NOT_ANSWERING and Code.DISK_HUNG.code in node.vitals.ailments:
            # Nothing else was read there, and no other advice would work.
            continue
        if change := _membership_change(cluster, node):
            yield change
        elif not node.queried:
            yield from _recorded(cluster, node) if cluster.manager.running else ()
        elif not node.reached:
            # An aborted run has not queried every node, so this does not prove that the node is down.
            yield Finding(
                Code.NODE_UNREACHABLE,
                f"{node.name} did not respond: it is unreachable over SSH, or this run ended before it was queried",
                f"run {cluster.config.play('status')} by itself; if {node.name} still does not respond, check power, "
                "cables and sshd",
            )
        else:
            yield from _manager(cluster, node)
            if node.is_primary or node.is_standby:
                yield from replication.node_findings(cluster, node)
            else:
                yield from _not_serving(cluster, node)
