# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Puts what pgha-observer has collected before the judge of the status playbook. Pure.

It has read this node and its cluster manager, and the rehearsals of the other nodes. The rest is marked as not
collected.
"""

from __future__ import annotations

from dataclasses import replace

from ...common.verdict import Value
from ...model.advice import advice_of
from ...model.capabilities import capabilities_of
from ...model.cluster import ClusterState, Evidence, FenceCheck, FenceReason, NodeState, Rejoin
from ...model.codes import Code
from ...model.config import ClusterConfig, Mode
from ...model.findings import Finding
from ...model.manager import ManagerState, Member
from ...model.replication import Replica, ReplicationState
from ...model.service import Condition, DataDirectory, FileSystemUsage, Role, ServiceState
from ...model.vitals import Vitals
from ...status.report import assess
from ..config import NodeConfig
from ..rejoin import plan
from .snapshot import PRIMARY, STANDBY, STARTING, STOPPED, RejoinView, Snapshot

COMMAND = "ansible-playbook -i <inventory> pgha.cluster."
_UNCOLLECTED = frozenset(Evidence)
_ROLES = {PRIMARY: Role.PRIMARY, STANDBY: Role.STANDBY, STOPPED: Role.STOPPED}


def rejoin_of(view: RejoinView) -> Rejoin | None:
    """Return the automatic rejoin in the terms of the model; None if it is neither under way nor waiting."""
    if view.state == plan.WAITING:
        return Rejoin(needs_operator=True, text=view.reason)
    if view.state in (plan.PENDING, plan.RUNNING, plan.FAILED):
        return Rejoin(needs_operator=False, text=f"{view.state}, {view.reason}")
    return None


def _failed_fencing(state: Snapshot) -> frozenset[str]:
    return frozenset(name for name, result in state.manager.fencing.items() if result == "failed")


def _fence_checks(state: Snapshot) -> dict[str, FenceCheck]:
    """Return what is known against a fence device without a query."""
    report, causes = state.manager.report, {}
    if report and report.agent and report.agent.fence_device_answers is False:
        causes = {one.name: "its fence device does not respond" for one in report.members if one.name != state.name}
    causes |= {name: f"the last fencing of {name} failed" for name in _failed_fencing(state)}
    return {name: FenceCheck(Value.UNSAFE, (FenceReason(cause),)) for name, cause in causes.items()}


def _own_node(config: NodeConfig, state: Snapshot, member: Member) -> NodeState:
    service, streaming = state.service, state.service.streaming
    role = _ROLES.get(service.state, Role.NOT_ANSWERING)
    if not config.streaming and role is Role.STOPPED and member.connected and not member.promoted:
        # The passive node of a disk that moves.
        role, streaming = Role.STANDBY, member.streaming
    condition = Condition.STARTING_OR_STOPPING if service.state == STARTING else Condition.NORMAL
    replicas = (Replica(one["name"], one["state"], one["sync_state"], one["lag_bytes"]) for one in service.replicas)
    space = (FileSystemUsage(name, one["bytes"], one["free_bytes"]) for name, one in state.vitals.space.items())
    return NodeState(
        state.name,
        reached=True,
        member=member,
        service=ServiceState(role, condition, running=service.state != STOPPED, unit=config.unit),
        data=DataDirectory(file_systems=tuple(space)),
        replication=ReplicationState(streaming, synchronous=service.synchronous_replication, replicas=tuple(replicas)),
        manager_running=state.manager.running,
        fence_checks=_fence_checks(state),
        rejoin=rejoin_of(state.rejoin),
        backup=state.backup,
        vitals=state.vitals,
    )


def _manager(state: Snapshot) -> ManagerState:
    view, report = state.manager, state.manager.report
    if report is None:
        return ManagerState(view.running, view.quorum)
    problem = report.agent.etcd.get("problem") if report.agent else ""
    return ManagerState(
        running=True,
        quorum=view.quorum,
        votes=report.votes,
        # Of several claims, or without quorum, the view accepts none.
        members=tuple(replace(one, promoted=one.name == view.primary) for one in report.members),
        maintenance=report.maintenance,
        fencing_enabled=report.fencing_enabled,
        fencing_failed=_failed_fencing(state),
        etcd=view.etcd,
        etcd_problems={state.name: problem} if problem else {},
    )


def cluster_of(config: NodeConfig, state: Snapshot, obstacles: dict[str, list[dict[str, str]]]) -> ClusterState:
    """Return the cluster as far as this node knows it.

    :param obstacles: what the rehearsals have found, by node.
    """
    manager = _manager(state)
    members = {one.name: one for one in manager.members}
    # While the cluster manager is silent, the deploy has named the other nodes.
    names = sorted({state.name, *(members or config.peers)})
    nodes = tuple(
        _own_node(config, state, members.get(name) or Member(name))
        if name == state.name
        else NodeState(
            name,
            reached=False,
            queried=False,
            member=members.get(name) or Member(name),
            vitals=Vitals(obstacles=obstacles.get(name, [])),
        )
        for name in names
    )
    capabilities = capabilities_of(config.stack, len(config.peers) or 2)
    expected = ClusterConfig(
        config.cluster,
        Mode(config.mode),
        fenced=frozenset(names if manager.fencing_enabled else ()),
        command=COMMAND,
        etcd=capabilities.agent and bool(manager.etcd),
        zones=config.zones,
    )
    advice = advice_of(config.stack, capabilities)
    return ClusterState(config.stack, capabilities, advice, expected, manager, nodes, (), _UNCOLLECTED)


def _published(finding: Finding) -> dict[str, str]:
    """Without its action, which might be wrong for a node that was not read (S8). An obstacle knows its own fix."""
    message = finding.message
    if finding.code is Code.REHEARSAL_FAILED:
        message += f". To fix it: {finding.action}"
    return {"code": finding.code.code, "severity": finding.severity.value, "message": message}


def with_verdict(config: NodeConfig, state: Snapshot, obstacles: dict[str, list[dict[str, str]]]) -> Snapshot:
    """Return a node's state with the verdict on it."""
    status = assess(cluster_of(config, state, obstacles))
    findings = [_published(one) for one in status.findings]
    return replace(state, redundant=status.redundant, state=status.health.value, findings=findings)
