# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The adapter that turns the facts of all nodes into the state of the cluster."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ..model.advice import ADVICE, Advice
from ..model.capabilities import CAPABILITIES, Capabilities
from ..model.cluster import ClusterState, NodeState
from ..model.codes import Code
from ..model.config import ClusterConfig
from ..model.findings import Finding
from ..model.manager import ManagerState, Member, Membership, Votes
from .inventory_rules.base import InventoryRules
from .manager_report import best_report, combined, etcd_of, in_quorum, is_typed, pacemaker_member
from .node_facts import Facts, read_node


def _drift(reports: Iterable[Facts], config: ClusterConfig) -> Iterator[Finding]:
    deploy = f"{config.play('deploy')} -e pgha_thorough=true undoes the drift"
    for report in reports:
        for one in report.get("drift") or ():
            yield Finding(Code.CONFIGURATION_DRIFT, one["problem"], one["step"] or deploy)


class Stack:
    """Everything that is specific to one stack. A new stack subclasses this and is listed in :mod:`registry`.

    Facts travel in two steps, because Ansible passes plain data between a filter and a module. A filter collects the
    nodes' answers with :meth:`observed` or :meth:`discovered`, and a module parses the result with the matching
    ``read_`` method. Only the adapter knows that format; :mod:`node_facts` parses the part that all stacks share.
    """

    name: str
    inventory_rules: InventoryRules

    @property
    def capabilities(self) -> Capabilities:
        """What it can do."""
        return CAPABILITIES[self.name]

    @property
    def advice(self) -> Advice:
        """The commands that it advises."""
        return ADVICE[self.name]

    def never_joined(self, node: NodeState, own_report: Facts) -> bool:
        """Return whether a machine is new although the cluster knows its name, because it replaces another."""
        return False

    def findings(self, cluster: ClusterState, report: Facts, own_reports: Mapping[str, Facts]) -> Iterable[Finding]:
        """Return the findings that do not follow from the model."""
        return ()

    def check_deploy(self, cluster: ClusterState) -> None:
        """Raise a PghaError if a precondition of this stack forbids a deploy."""

    def service_ids(self, cluster: ClusterState, first: str) -> dict[str, int]:
        """Return the ``uid`` and ``gid`` that the service's user needs on every node; empty if any will do."""
        return {}

    def cluster(self, config: ClusterConfig, manager: ManagerState, nodes: Iterable[NodeState]) -> ClusterState:
        """Assemble the state of a cluster of this stack."""
        return ClusterState(self.name, self.capabilities, self.advice, config, manager, tuple(nodes))

    def observed(self, answers: Mapping[str, Facts]) -> list[dict[str, Any]]:
        """Collect the facts for status: one entry for each node. An unreachable node has an empty answer."""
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

    def read_observed(self, servers: Sequence[Facts], config: ClusterConfig) -> ClusterState:
        """Parse the result of :meth:`observed`, and add the findings that are specific to this stack."""
        crms = {str(one["name"]): one["crm"] for one in servers}
        report = combined(list(crms.values()), self.capabilities)[0]
        manager = ManagerState(
            running=report.running,
            quorum=report.quorum,
            votes=report.votes,
            members=report.members,
            promotes_on_request=report.running and self.capabilities.agent,
            maintenance=report.maintenance,
            maintenance_until=report.maintenance_until,
            fencing_enabled=report.fencing_enabled,
            fencing_pending=report.fence_targets("pending"),
            fencing_failed=frozenset(report.fence_targets("failed")),
            failures=report.failures,
            etcd=in_quorum([etcd_of(crm)["members"] for crm in crms.values()]),
            zookeeper=in_quorum([crm.get("zookeeper") or {} for crm in crms.values()]),
            etcd_problems={name: problem for name, crm in crms.items() if (problem := etcd_of(crm)["problem"])},
        )
        nodes = [self._observed_node(one, report.member(str(one["name"]))) for one in servers]
        cluster = self.cluster(config, manager, nodes)
        findings = (*self.findings(cluster, best_report(crms.values()), crms), *_drift(crms.values(), config))
        return replace(cluster, stack_findings=findings)

    def _observed_node(self, server: Facts, member: Member) -> NodeState:
        node, own = read_node(server, member), server["crm"]
        new = member.membership is Membership.UNKNOWN or self.never_joined(node, own)
        return replace(node, manager_running=bool(own.get("cluster_running")), never_joined=new)

    def discovered(self, answers: Mapping[str, Facts]) -> list[dict[str, Any]]:
        """Collect the facts for an operation: one entry for each node, with its part of the best report.

        That part is the node's typed ``record``, or else its node ``attributes`` in Pacemaker.
        """
        crms = [one.get("crm") or {} for one in answers.values()]
        report, records = combined(crms, self.capabilities)
        known, attributes = {one.name for one in report.members}, best_report(crms).get("node_attributes") or {}

        def record(name: str) -> dict[str, Any]:
            if any(map(is_typed, crms)):
                return {"record": records.get(name, Member(name)).as_data()}
            return {"attributes": attributes.get(name, {})}

        return [
            {
                "name": name,
                "stack": self.name,
                **{key: one.get(key) or {} for key in ("postgres", "settings", "disk")},
                "version": str(one.get("version") or ""),
                "updates": bool(one.get("updates")),
                **{key: one[key] for key in ("backup", "vitals") if key in one},
                "resources": (one.get("crm") or {}).get("configured_resources") or [],
                **record(name),
                "member": report.member(name).membership.value,
                # Debian's packages start a single-node cluster of their own.
                "beside": sorted(known - set(answers)) if len(known) > 1 else [],
                "quorum": report.quorum,
                "votes": {"expected": report.votes.expected, "total": report.votes.present} if report.votes else {},
                "window": report.maintenance_until,
                "resting": report.maintenance,
                "failures": list(report.member(name).failures),
            }
            for name, one in answers.items()
        ]

    def _discovered_member(self, server: Facts) -> Member:
        if "record" in server:
            return Member.of(server["record"])
        state = Membership(server.get("member") or Membership.UNKNOWN)
        member = Member(str(server["name"]), state, failures=tuple(server.get("failures") or ()))
        return pacemaker_member(member, server.get("attributes") or {}, {}, self.capabilities)

    def read_discovered(self, servers: Sequence[Facts], config: ClusterConfig) -> ClusterState:
        """Parse the result of :meth:`discovered`."""
        nodes = [read_node(one, self._discovered_member(one)) for one in servers]
        members = tuple(node.member for node in nodes if node.member.membership is not Membership.UNKNOWN)
        votes = (Votes(one["votes"]["expected"], one["votes"]["total"]) for one in servers if one.get("votes"))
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
