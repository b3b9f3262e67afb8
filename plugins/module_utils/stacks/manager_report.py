# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The base of the adapters whose cluster manager is queried by the module crm_info or agent_info.

Both modules return the same keys, which are public. This file parses the keys and node attributes that they share.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ..model.cluster import ClusterState, NodeState
from ..model.codes import Code
from ..model.config import ClusterConfig
from ..model.findings import Finding
from ..model.manager import Admission, Commits, ManagerState, Member, Membership, Votes
from . import etcd
from .base import Stack
from .node_facts import Facts, read_node

DATA_STATUS = "postgresql-data-status"
SERVICE_RESOURCES = ("postgresql", "application", "filesystem")
"""The service and what it cannot run without. A node on which one of them has failed is no switchover target."""

_COMMITS = {
    "LATEST": Commits.ALL,
    "STREAMING|SYNC": Commits.ALL,
    "STREAMING|QUORUM": Commits.QUORUM,
    "STREAMING|ASYNC": Commits.ASYNCHRONOUS,
    "STREAMING|POTENTIAL": Commits.CANDIDATE,
    "DISCONNECT": Commits.BEHIND,
}
_ADMISSION = {"": Admission.NONE, "ready": Admission.VERIFIED}


def _own_attributes(reports: Sequence[Facts]) -> dict[str, Facts]:
    """Return the attributes that each node stores itself; empty if the cluster manager stores them centrally."""
    return {str(name): own for report in reports for name, own in (report.get("itself") or {}).items()}


def best_report(reports: Sequence[Facts]) -> Facts:
    """Return the report of a node with quorum, else that of any running cluster manager, else an empty one.

    The attributes that a node stores itself override what its peer has heard.
    """
    running = [report for report in reports if report.get("cluster_running")]
    best = next((report for report in running if report.get("with_quorum")), running[0] if running else {})
    own = _own_attributes(reports)
    if not best or not own:
        return best
    return {**best, "node_attributes": {**(best.get("node_attributes") or {}), **own}}


def listed_nodes(report: Facts) -> dict[str, Facts]:
    """Return the nodes of a report by name."""
    return {str(node["name"]): node for node in report.get("nodes") or ()}


def membership(node: Facts | None) -> Membership:
    """Reduce the flags of a listed node to one state."""
    if node is None:
        return Membership.UNKNOWN
    for flag in ("unclean", "pending", "maintenance", "standby"):
        if node.get(flag):
            return Membership(flag)
    return Membership.ONLINE if node.get("online") else Membership.OFFLINE


def service_failures(report: Facts, name: str) -> tuple[str, ...]:
    """Describe the recent failures of the service on a node."""
    return tuple(
        f"{one.get('task')}: {one.get('reason') or one.get('status')}"
        for one in report.get("failures") or ()
        if one.get("node") == name and str(one.get("resource", "")).startswith(SERVICE_RESOURCES)
    )


def corosync_node_ids(answers: Mapping[str, Facts]) -> dict[str, int]:
    """Return the node IDs that Corosync has already assigned to these nodes.

    The file of a running node takes precedence, because that of a stopped one may date from before its removal. A file
    that lists a single node is the package's default.
    """
    known: dict[str, int] = {}
    reports = [one.get("crm") or {} for one in answers.values()]
    for report in sorted(reports, key=lambda one: not one.get("cluster_running")):
        configured = report.get("configured_nodes") or {}
        for name, number in configured.items() if len(configured) > 1 else ():
            if name in answers and name not in known and int(number) not in known.values():
                known[name] = int(number)
    return known


def _in_maintenance(report: Facts) -> bool:
    return (report.get("properties") or {}).get("maintenance-mode") == "true"


def _votes(votes: Facts | None) -> Votes | None:
    return Votes(votes["expected"], votes["total"]) if votes else None


def _fence_targets(report: Facts, status: str) -> tuple[str, ...]:
    return tuple(event["target"] for event in report.get("fencing") or () if event["status"] == status)


def _drift(reports: Sequence[Facts], config: ClusterConfig) -> Iterator[Finding]:
    deploy = f"{config.play('deploy')} -e pgha_thorough=true undoes the drift"
    for report in reports:
        for one in report.get("drift") or ():
            yield Finding(Code.CONFIGURATION_DRIFT, one["problem"], one["step"] or deploy)


class ManagerReportStack(Stack):
    """An adapter that reads its cluster manager from the key ``crm`` of each node's facts."""

    def read_member(self, member: Member, attributes: Facts, report: Facts) -> Member:
        """Add what only this stack records about a member. The report is empty outside status."""
        return member

    def never_joined(self, node: NodeState, own_report: Facts) -> bool:
        """Return whether a machine is new although the cluster knows its name, because it replaces another."""
        return False

    def findings(self, cluster: ClusterState, report: Facts, own_reports: Mapping[str, Facts]) -> Iterable[Finding]:
        """Return the findings that are specific to this stack."""
        return ()

    def observed(self, answers: Mapping[str, Facts]) -> list[dict[str, Any]]:
        """Return one entry for each node, with its own report of the cluster manager."""
        return [
            {
                "name": name,
                "reached": bool(one),
                **{key: one.get(key) or {} for key in ("postgres", "crm", "disk", "fencing")},
                **{key: one.get(key) or [] for key in ("addresses", "unheard")},
                **{key: one[key] for key in ("watchdog", "rejoin", "backup", "vitals", "upgrading") if key in one},
            }
            for name, one in answers.items()
        ]

    def discovered(self, answers: Mapping[str, Facts]) -> list[dict[str, Any]]:
        """Return one entry for each node, with its part of the best report: a new node has no report of its own."""
        reports = [one.get("crm") or {} for one in answers.values()]
        report = best_report(reports)
        attributes = {**(report.get("node_attributes") or {}), **_own_attributes(reports)}
        known = listed_nodes(report)
        return [
            {
                "name": name,
                "stack": self.name,
                **{key: one.get(key) or {} for key in ("postgres", "settings", "disk")},
                "version": str(one.get("version") or ""),
                "updates": bool(one.get("updates")),
                **{key: one[key] for key in ("backup", "vitals") if key in one},
                "resources": (one.get("crm") or {}).get("configured_resources") or [],
                "attributes": attributes.get(name, {}),
                "member": membership(known.get(name)).value,
                # Debian's packages start a single-node cluster of their own.
                "beside": sorted(set(known) - set(answers)) if len(known) > 1 else [],
                "quorum": bool(report.get("with_quorum")),
                "votes": report.get("votes") or {},
                "window": report.get("window") or "",
                "resting": _in_maintenance(report),
                "failures": list(service_failures(report, name)),
            }
            for name, one in answers.items()
        ]

    def _member(self, member: Member, attributes: Facts, report: Facts) -> Member:
        status = str(attributes.get(DATA_STATUS, ""))
        common = replace(
            member,
            has_record=bool(attributes),
            admission=_ADMISSION.get(attributes.get("pgha-data") or "", Admission.PENDING),
            commits=_COMMITS.get(status, Commits.UNKNOWN),
            data_status=status,
            streaming=attributes.get("postgresql-status") in ("HS:sync", "HS:async", "HS:potential"),
        )
        return self.read_member(common, attributes, report)

    def _reported_member(self, name: str, report: Facts) -> Member:
        listed = listed_nodes(report).get(name)
        member = Member(
            name,
            membership(listed),
            connected=bool(listed and listed.get("online")),
            promoted=name in (report.get("promoted") or ()),
            failures=service_failures(report, name),
        )
        return self._member(member, (report.get("node_attributes") or {}).get(name, {}), report)

    def _reported_node(self, server: Facts, report: Facts) -> NodeState:
        node, own = read_node(server, self._reported_member(str(server["name"]), report)), server["crm"]
        new = node.member.membership is Membership.UNKNOWN or self.never_joined(node, own)
        return replace(node, manager_running=bool(own.get("cluster_running")), never_joined=new)

    def read_observed(self, servers: Sequence[Facts], config: ClusterConfig) -> ClusterState:
        """Build the state for status."""
        reports = {str(one["name"]): one["crm"] for one in servers}
        report = best_report(list(reports.values()))
        manager = ManagerState(
            running=bool(report),
            quorum=bool(report.get("with_quorum")),
            votes=_votes(report.get("votes")),
            members=tuple(self._reported_member(name, report) for name in listed_nodes(report)),
            promotes_on_request=bool(report.get("decision")),
            maintenance=_in_maintenance(report),
            maintenance_until=report.get("window") or "",
            fencing_enabled=(report.get("properties") or {}).get("stonith-enabled") != "false",
            fencing_pending=_fence_targets(report, "pending"),
            fencing_failed=frozenset(_fence_targets(report, "failed")),
            failures=tuple(
                f"{one.get('resource', '?')}: {one.get('task', '?')} on {one.get('node', '?')} at "
                f"{one.get('when') or '?'}: {one.get('reason') or one.get('status') or 'no reason given'}"
                for one in report.get("failures") or ()
            ),
            etcd=etcd.in_quorum([etcd.members_of(one) for one in reports.values()]),
            zookeeper=etcd.in_quorum([one.get("zookeeper") or {} for one in reports.values()]),
            etcd_problems={
                name: why for name, one in reports.items() if (why := (one.get("etcd") or {}).get("problem"))
            },
        )
        cluster = self.cluster(config, manager, [self._reported_node(one, report) for one in servers])
        findings = (*self.findings(cluster, report, reports), *_drift(list(reports.values()), config))
        return replace(cluster, stack_findings=findings)

    def _discovered_node(self, server: Facts) -> NodeState:
        state = Membership(server.get("member") or Membership.UNKNOWN)
        member = Member(str(server["name"]), state, failures=tuple(server.get("failures") or ()))
        return read_node(server, self._member(member, server.get("attributes") or {}, {}))

    def read_discovered(self, servers: Sequence[Facts], config: ClusterConfig) -> ClusterState:
        """Build the state for an operation."""
        nodes = [self._discovered_node(one) for one in servers]
        members = tuple(node.member for node in nodes if node.member.membership is not Membership.UNKNOWN)
        votes = filter(None, (_votes(one.get("votes")) for one in servers))
        # Only Corosync evicts a node that the new configuration leaves out.
        unlisted = {name for one in servers for name in one.get("beside") or () if self.capabilities.corosync}
        manager = ManagerState(
            running=bool(members),
            quorum=any(one.get("quorum") for one in servers),
            votes=max(votes, key=lambda one: one.missing, default=None),
            members=members,
            unlisted=tuple(sorted(unlisted)),
            maintenance=any(one.get("resting") for one in servers),
            maintenance_until=next((str(one["window"]) for one in servers if one.get("window")), ""),
            # From any node's copy of the configuration, because the cluster may be stopped, or a node new.
            resources=tuple(sorted({str(name) for one in servers for name in one.get("resources") or ()})),
        )
        return self.cluster(config, manager, nodes)
