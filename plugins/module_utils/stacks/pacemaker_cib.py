# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Pacemaker-specific part of a crm_info report, and the findings that follow from it."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace

from ..model.cluster import ClusterState
from ..model.codes import Code
from ..model.findings import Finding
from ..model.manager import Lockout, Member, Membership
from .node_facts import Facts

LOCK_FILE_ERROR = "My data may be inconsistent"
AHEAD_ERROR = "This standby is ahead of the primary"
"""How the resource agent refuses to run while C(PGSQL.lock) exists."""


@dataclass(frozen=True)
class Resource:
    """One instance of a primitive."""

    id: str
    nodes: tuple[str, ...]
    blocked: bool
    managed: bool


@dataclass(frozen=True)
class Constraint:
    """A constraint; a leftover one was created by a move or ban command."""

    id: str
    node: str
    resources: tuple[str, ...]
    leftover: bool


@dataclass(frozen=True)
class FailedAction:
    """A resource operation that failed and has not been cleaned up."""

    resource: str
    task: str
    node: str
    reason: str
    status: str


@dataclass(frozen=True)
class Cib:
    """What status needs from the CIB.

    :ivar agent_bans: the constraints by which the resource agent has banned a node.
    :ivar unfencing_failed: the nodes whose last completed unfencing failed.
    """

    resources: tuple[Resource, ...]
    constraints: tuple[Constraint, ...]
    failures: tuple[FailedAction, ...]
    agent_bans: tuple[Constraint, ...]
    unfencing_failed: frozenset[str]

    @classmethod
    def of(cls, report: Facts) -> Cib:
        """Parse the result of crm_info."""
        constraints = tuple(
            Constraint(one["id"], one.get("node", ""), tuple(one.get("resources", ())), bool(one.get("leftover")))
            for one in report.get("constraints") or ()
        )
        # The resource agent of release 0.2.0 bans only with three or more nodes. With two, the ban is the operator's.
        compares = len(report.get("nodes") or ()) > 2
        latest: dict[str, str] = {}
        for event in report.get("unfencing") or ():
            if event["status"] != "pending":
                latest.setdefault(event["target"], event["status"])
        return cls(
            resources=tuple(
                Resource(one["id"], tuple(one.get("nodes", ())), bool(one.get("blocked")), one.get("managed", True))
                for one in report.get("resources") or ()
            ),
            constraints=constraints,
            failures=tuple(
                FailedAction(*(one.get(key) or "" for key in ("resource", "task", "node", "reason", "status")))
                for one in report.get("failures") or ()
            ),
            agent_bans=tuple(one for one in constraints if compares and one.id == f"cli-ban-postgresql-on-{one.node}"),
            unfencing_failed=frozenset(name for name, status in latest.items() if status == "failed"),
        )


def with_lockout(member: Member, cib: Cib) -> Member:
    """Add why the resource agent refuses to start a member. Pacemaker keeps only the text of its exit reason."""
    banned = any(ban.node == member.name for ban in cib.agent_bans)
    if any(LOCK_FILE_ERROR in failure for failure in member.failures):
        return replace(member, lockout=Lockout.CRASHED_AS_PRIMARY)
    if banned or any(AHEAD_ERROR in failure for failure in member.failures):
        return replace(member, lockout=Lockout.AHEAD_OF_PRIMARY)
    return member


def _resources(cluster: ClusterState, cib: Cib) -> Iterator[Finding]:
    manager = cluster.manager
    paused = {one.name for one in manager.members if one.membership is Membership.MAINTENANCE}
    for one in cib.resources:
        where = f" on {', '.join(one.nodes)}" if one.nodes else ""
        if one.blocked:
            yield Finding(
                Code.RESOURCE_BLOCKED,
                f"resource {one.id}{where} is blocked: Pacemaker could not stop it and takes no further action on it",
                f"find out why it does not stop, then: crm resource cleanup {one.id}",
            )
        elif not (one.managed or manager.maintenance or manager.maintenance_until or paused.intersection(one.nodes)):
            yield Finding(
                Code.RESOURCE_UNMANAGED, f"resource {one.id}{where} is not managed", f"crm resource manage {one.id}"
            )


def _leftover_constraints(cib: Cib) -> Iterator[Finding]:
    for one in cib.constraints:
        if one.leftover and one not in cib.agent_bans:
            resources = " ".join(one.resources)
            yield Finding(
                Code.LEFTOVER_CONSTRAINT,
                f"constraint {one.id}, left by a move or ban command, still applies to {resources}",
                f"crm resource clear {resources}",
            )


def _failed_unfencing(cluster: ClusterState, cib: Cib) -> Iterator[Finding]:
    """Report the members that Pacemaker could not unfence.

    Pacemaker starts nothing on any node before it has probed them, and probes only after unfencing. If such a node is
    shut down cleanly, its probe gets no answer and the service is stopped on the healthy node. A resource that has
    died meanwhile is forgotten after the failure timeout, and counts as running until the next probe.
    """
    for name in cluster.manager.connected:
        if name in cib.unfencing_failed:
            yield Finding(
                Code.UNFENCING_FAILED,
                f"unfencing of {name} failed: fence_scsi could not register its reservation key, so Pacemaker starts "
                "no resource on any node",
                f"on another node: stonith_admin --reboot {name} && crm_resource --refresh --resource service",
            )


def findings(cluster: ClusterState, cib: Cib) -> Iterator[Finding]:
    """Report blocked and unmanaged resources, leftover constraints and failed unfencing."""
    yield from _resources(cluster, cib)
    yield from _leftover_constraints(cib)
    yield from _failed_unfencing(cluster, cib)
