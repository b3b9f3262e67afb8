# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Assesses a cluster: its state, its primary, whether it is redundant, and all findings.

Every interface takes its verdict from :func:`assess`: the playbooks, ``pgha why``, and through pgha-observer the
commands ``pgha status`` and ``pgha check``, the metrics and the health routes. They differ only in what they collect.

Configuration is never taken as proof. A node is primary because PostgreSQL there reports it, and holds a VIP because
it has the address. Only for an unreachable node is a cluster manager with quorum trusted, and a finding says so.
"""

from __future__ import annotations

import enum
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from ..model.cluster import ClusterState, NodeState
from ..model.codes import Code, Topic
from ..model.findings import Finding, actions, problems
from ..model.replica import ReplicaView
from . import backups, fencing, manager, nodes, replication, settings, site, vips, vitals
from . import primary as primaries
from .cause import cause_of
from .survival import Survival, survival_of


class Health(enum.StrEnum):
    """The overall state of a cluster. The values appear in the status JSON."""

    OK = "ok"
    DEGRADED = "degraded"
    WAITING = "waiting"
    DOWN = "down"
    UNKNOWN = "unknown"
    DANGEROUS = "dangerous"


@dataclass(frozen=True)
class Status:
    """The assessment of a cluster.

    :ivar redundant: a standby could take over now, and what it needs for that has just been tried (S12).
    :ivar cause: while writes are down or blocked, the finding to act on. It is also the first of the findings.
    """

    cluster: ClusterState
    health: Health
    primary: NodeState | None
    redundant: bool
    findings: tuple[Finding, ...]
    cause: Finding | None = None
    replicas: tuple[ReplicaView, ...] = ()

    @property
    def survival(self) -> Survival | None:
        """Which losses the cluster would survive now; None if that is not known."""
        return survival_of(self.cluster, self.primary)


def with_replicas(status: Status, replicas: Sequence[ReplicaView]) -> Status:
    """Add the read replicas. The verdict is already made, so none can change it."""
    findings = (finding for replica in replicas for finding in replica.findings())
    return replace(status, replicas=tuple(replicas), findings=(*status.findings, *findings))


def _findings(cluster: ClusterState, primary: NodeState | None) -> Iterator[Finding]:
    yield from manager.upgrade(cluster)
    yield from site.findings(cluster)
    # Early, because other advice may fail for the same cause.
    yield from vitals.rehearsals(cluster)
    yield from primaries.findings(cluster, primary)
    yield from fencing.lost_nodes(cluster, primary)
    yield from nodes.findings(cluster)
    if primary:
        yield from replication.findings(cluster, primary)
    yield from vitals.data_directories(cluster)
    yield from manager.quorum(cluster)
    for topic in (Topic.PRIMARY, Topic.NODES, Topic.REPLICATION, Topic.DATA, Topic.QUORUM):
        yield from cluster.stack_findings_on(topic)
    yield from manager.findings(cluster)
    yield from settings.findings(cluster)
    yield from cluster.stack_findings_on(Topic.STORAGE)
    yield from fencing.findings(cluster)
    yield from vips.findings(cluster)
    yield from backups.findings(cluster)
    yield from vitals.findings(cluster)


def _health(cluster: ClusterState, primary: NodeState | None, findings: Sequence[Finding]) -> Health:
    if len(cluster.primaries) > 1:
        return Health.DANGEROUS
    if not any(node.reached for node in cluster.nodes):
        return Health.UNKNOWN
    if primary is None and not cluster.manager.running and not all(node.queried for node in cluster.nodes):
        return Health.UNKNOWN
    if primary is None or not vips.write_vip_reachable(cluster):
        return Health.DOWN
    suspended = primary.is_primary and primary.disk is not None and primary.disk.suspended
    if suspended or any(one.code is Code.WRITES_BLOCKED for one in findings):
        return Health.WAITING
    return Health.DEGRADED if problems(findings) else Health.OK


def _of_standby_cluster(cluster: ClusterState) -> Status:
    """It is redundant if it would still follow its source after the loss of a node."""
    findings = [*site.findings(cluster), *vitals.data_directories(cluster), *vitals.findings(cluster)]
    findings += fencing.findings(cluster) if cluster.manager.running else ()
    health = Health.DEGRADED if problems(findings) else Health.OK
    return Status(cluster, health, None, len(site.streaming(cluster)) > 1, tuple(dict.fromkeys(findings)))


def assess(cluster: ClusterState) -> Status:
    """Return the status of a cluster."""
    if cluster.follows:
        return _of_standby_cluster(cluster)
    primary = primaries.primary_of(cluster)
    findings = primaries.revise(cluster, list(_findings(cluster, primary)), has_primary=primary is not None)
    findings = replication.revise(cluster, fencing.revise(cluster, findings, primary))
    if _health(cluster, primary, findings) is Health.DOWN and not actions(findings):
        # A cluster that is down has at least the finding about its primary or its write VIP.
        down = next(one for one in findings if one.code.topic in (Topic.PRIMARY, Topic.VIPS))
        findings[findings.index(down)] = replace(down, action=primaries.fallback_action(cluster))
    findings += cluster.stack_findings_on(Topic.DRIFT)
    redundant = primary is not None and replication.is_redundant(cluster, primary)
    health = _health(cluster, primary, findings)
    cause = cause_of(findings) if health in (Health.DOWN, Health.WAITING) else None
    # A restore has paused or stopped nodes on purpose, and other advice would undo that.
    findings.sort(key=lambda finding: (finding is not cause, finding.code is not Code.RESTORE_INCOMPLETE))
    return Status(cluster, health, primary, redundant, tuple(dict.fromkeys(findings)), cause)
