# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds facts and cluster states for the unit tests of the stack adapters, status and the operations."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.pgha.cluster.plugins.module_utils.model import findings
from ansible_collections.pgha.cluster.plugins.module_utils.model.cluster import ClusterState, NodeState
from ansible_collections.pgha.cluster.plugins.module_utils.model.codes import Topic
from ansible_collections.pgha.cluster.plugins.module_utils.model.config import ClusterConfig, Mode
from ansible_collections.pgha.cluster.plugins.module_utils.model.manager import (
    Admission,
    ManagerState,
    Member,
    Membership,
)
from ansible_collections.pgha.cluster.plugins.module_utils.model.replication import ReplicationState
from ansible_collections.pgha.cluster.plugins.module_utils.model.service import DataDirectory, Role, ServiceState
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import read_cluster, stack_named
from ansible_collections.pgha.cluster.plugins.module_utils.status import text
from ansible_collections.pgha.cluster.plugins.module_utils.status.json_report import as_json
from ansible_collections.pgha.cluster.plugins.module_utils.status.report import assess


@dataclass(frozen=True)
class Answer:
    """One element of the result of ``collect``."""

    name: str
    reached: bool
    postgres: Mapping[str, Any]
    crm: Mapping[str, Any]
    fencing: Mapping[str, Any]
    addresses: tuple[str, ...]
    disk: Mapping[str, Any] = field(default_factory=dict)
    unheard: tuple[str, ...] = ()
    upgrading: bool = False


@dataclass(frozen=True)
class Expected:
    """The option ``expected`` of the module cluster_status."""

    cluster: str
    stack: str
    mode: str
    virtual: Mapping[str, str]
    vote: str
    fenced: frozenset[str]
    accept_split_brain: bool
    command: str


def observe(servers: Iterable[Answer], expected: Expected) -> ClusterState:
    """Parse the answers with the stack's adapter."""
    config = ClusterConfig(
        expected.cluster,
        Mode(expected.mode),
        expected.virtual,
        expected.vote,
        expected.fenced,
        expected.accept_split_brain,
        expected.command,
    )
    return stack_named(expected.stack).read([vars(one) for one in servers], config)


class Rendered(dict[str, Any]):
    """The status JSON, with the same status as text."""

    lines: list[str]


def status(servers: Iterable[Answer], expected: Expected) -> Rendered:
    """Return the status of a cluster."""
    assessed = assess(observe(servers, expected))
    report = Rendered(as_json(assessed))
    report.lines = text.lines(assessed)
    return report


@dataclass(frozen=True)
class Messages:
    """The texts of some findings."""

    problems: list[str] = field(default_factory=list)
    steps: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)


def on_topic(topic: Topic, servers: Iterable[Answer], expected: Expected) -> Messages:
    """Return what status reports on one topic."""
    found = [one for one in assess(observe(servers, expected)).findings if one.code.topic is topic]
    return Messages(findings.problems(found), findings.actions(found), findings.warnings(found))


def _crm(nodes: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Return the result of ``crm_info`` that says this about the nodes."""
    states = {name: "online" for node in nodes for name in node.get("beside", ())}
    states |= {node["name"]: node["member"] for node in nodes if node.get("member", "unknown") != "unknown"}
    failures = [(node["name"], *text.split(": ", 1)) for node in nodes for text in node.get("failures", ())]
    return {
        "cluster_running": True,
        "with_quorum": any(node.get("quorum") for node in nodes),
        "window": next((node["window"] for node in nodes if node.get("window")), ""),
        "nodes": [
            {"name": name, "online": state in ("online", "standby", "maintenance"), state: True}
            for name, state in states.items()
        ],
        "node_attributes": {node["name"]: node.get("attributes", {}) for node in nodes},
        "failures": [
            {"node": name, "resource": "postgresql", "task": task, "reason": reason} for name, task, reason in failures
        ],
    }


def reported(nodes: Iterable[Mapping[str, Any]], **common: Any) -> list[dict[str, Any]]:
    """Return entries as ``collect`` does, after setting some keys on all of them.

    An entry without ``crm`` gets Pacemaker's report, made from the keys ``member``, ``attributes``, ``failures``,
    ``resources``, ``beside`` (further members), ``quorum`` and ``window``.
    """
    entries = [{**node, **common} for node in nodes]
    crm = _crm(entries)
    return [{"crm": crm | {"configured_resources": entry.get("resources", [])}, **entry} for entry in entries]


def discover(found: Iterable[Mapping[str, Any]], mode: str = "sync", **common: Any) -> ClusterState:
    """Parse the entries that :func:`reported` returns."""
    return read_cluster(reported(found, **common), ClusterConfig("orders", Mode(mode)))


def node_state(
    name: str, role: str, member: str = "online", identifier: str = "", streams: bool = False, *, verified: bool = False
) -> NodeState:
    """Return a node; without a role it is unreachable."""
    return NodeState(
        name,
        bool(role),
        Member(name, Membership(member), admission=Admission.VERIFIED if verified else Admission.NONE),
        ServiceState(Role(role or "unknown")),
        DataDirectory(identifier),
        ReplicationState(streams),
    )


def cluster_of(nodes: Sequence[NodeState], stack: str = "pacemaker") -> ClusterState:
    """Return a cluster with quorum."""
    return stack_named(stack).cluster(ClusterConfig(), ManagerState(running=True, quorum=True), nodes)
