# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders a status as text for the operator."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ..common.text.sizes import rounded_size
from ..common.verdict import Value
from ..model.cluster import ClusterState, NodeState
from ..model.config import Mode
from ..model.findings import actions, problems, warnings
from ..model.replica import ReplicaView
from ..model.replication import Replica
from ..runtime.site_state import Phase
from . import backups, site
from .fencing import check_of
from .report import Health, Status
from .vips import vips_of

COLUMNS = ("node", "membership", "role", "timeline", "LSN", "lag", "sync state", "fencing")
REPLICA_COLUMNS = ("replica", "state", "source", "lag", "apply delay")
SUMMARIES = {
    Health.OK: "healthy",
    Health.DEGRADED: "accepting writes, but see the problems below",
    Health.WAITING: "WRITES ARE BLOCKED",
    Health.DOWN: "NO REACHABLE NODE ACCEPTS WRITES",
    Health.UNKNOWN: "NO NODE IS REACHABLE",
    Health.DANGEROUS: "TWO PRIMARIES ACCEPT WRITES",
}


def headline(status: Status) -> str:
    """Return the verdict in one line."""
    cluster, primary = status.cluster, status.primary
    summary, redundancy = SUMMARIES[status.health], "redundant" if status.redundant else "NOT REDUNDANT"
    if cluster.follows and all(node.site.phase is Phase.SUPERSEDED for node in cluster.nodes):
        summary = f"stopped, because {site.source_of(cluster)} has been promoted"
    elif cluster.follows:
        summary = f"read-only standby cluster of {site.source_of(cluster)}"
    elif primary and status.health is Health.OK and primary.vitals.move_view.follows:
        summary = f"read-only logical copy of {primary.vitals.move_view.peer}"
    elif primary and status.health is Health.DOWN:
        summary = f"{primary.name} is primary, but clients cannot reach it"
    # What could not be queried is not reported as lost, because an operator who believes that may do harm.
    if primary and not primary.reached:
        summary, redundancy = f"{primary.name} is primary but unreachable", "redundancy unknown"
    elif status.health in (Health.DOWN, Health.UNKNOWN) and not all(node.reached for node in cluster.nodes):
        redundancy = "redundancy unknown"
    return (
        f"{cluster.config.name} ({cluster.stack}, {cluster.config.mode}): {status.health.upper()}: {summary}; "
        f"{redundancy}"
    )


def row(cluster: ClusterState, node: NodeState) -> tuple[str, ...]:
    """Return the cells of a node, in the order of :data:`COLUMNS`."""
    replica, fencing = cluster.replica(node.name), check_of(cluster, node.name).verdict
    behind = (replica.lag_bytes or 0) + node.replication.replay_lag_bytes
    instead = "lease" if cluster.capabilities.lease else "not needed" if cluster.capabilities.election else ""
    if cluster.follows:
        behind = node.site.lag_bytes or 0
        replica = Replica(node.name, None, node.site.phase, node.site.lag_bytes, node.site.lag_seconds)
    return (
        node.name,
        node.member.membership.value + ("" if node.reached else ", unreachable"),
        node.role.value,
        str(node.data.timeline or "-"),
        node.data.lsn or "-",
        "-" if replica.lag_bytes is None else f"{rounded_size(behind)}, {replica.lag_seconds or 0:.1f} s",
        replica.sync_state or "-",
        instead or ("verified" if fencing is Value.SAFE else fencing.value),
    )


def replica_row(replica: ReplicaView) -> tuple[str, ...]:
    """Return the cells of a read replica, in the order of :data:`REPLICA_COLUMNS`."""
    return (
        replica.name,
        replica.state,
        replica.upstream if replica.streaming else "-",
        "-" if replica.lag_bytes is None else f"{rounded_size(replica.lag_bytes)}, {replica.lag_seconds or 0:.1f} s",
        f"{replica.apply_delay_seconds} s" if replica.apply_delay_seconds else "-",
    )


def table(rows: Sequence[Sequence[str]]) -> list[str]:
    """Return rows as aligned lines."""
    widths = [max(len(cells[number]) for cells in rows) for number in range(len(rows[0]))]
    return ["  ".join(cell.ljust(width) for cell, width in zip(one, widths, strict=True)).rstrip() for one in rows]


def disk_lines(cluster: ClusterState) -> list[str]:
    """Return one line for each node that has reported a disk."""
    return [f"disk of {node.name}: {node.disk.summary}" for node in cluster.nodes if node.disk]


def _survival(status: Status) -> Iterator[str]:
    if survival := status.survival:
        losses = {"any one node": survival.any_one_node}
        losses |= {"any two nodes": survival.any_two_nodes} if len(status.cluster.nodes) > 2 else {}
        losses |= {f"zone {zone}": survives for zone, survives in survival.zones.items()}
        answers = (f"{loss}: {'yes' if survives else 'no'}" for loss, survives in losses.items())
        yield f"would survive the loss of {'; of '.join(answers)}"


def details(status: Status) -> Iterator[str]:
    """Describe the VIPs, the disks, the quorum, and which losses the cluster would survive."""
    cluster = status.cluster
    if cluster.follows:
        for node in (node for node in cluster.nodes if node.site.streaming):
            seconds = node.site.apply_delay_seconds
            delay = f", with an apply delay of {seconds} s" if seconds else ""
            yield f"{node.name} gets its WAL from {node.site.upstream or 'the repository'}{delay}"
        yield "there are no VIPs and no backups until the cluster is promoted"
        return
    nowhere = "NOT ASSIGNED" if all(node.reached for node in cluster.nodes) else "on no reachable node"
    for vip in vips_of(cluster):
        yield f"{vip.kind} VIP {vip.address}: {' and '.join(vip.holders) or nowhere}"
    for node in (node for node in cluster.nodes if node.is_standby and cluster.capabilities.streaming):
        if (replay := node.vitals.promotion_seconds) is not None:
            estimate = f"about {replay:.0f} s" if replay >= 1 else "less than 1 s"
            yield f"a promotion of {node.name} would replay WAL for {estimate}"
    yield from (node.vitals.move_view.describe() for node in cluster.nodes if node.vitals.move)
    yield from disk_lines(cluster)
    yield from backups.lines(cluster)
    votes, witness = cluster.manager.votes, cluster.config.witness or cluster.advice.witness
    counted = f"{votes.present} of {votes.expected} votes" if votes else "votes unknown"
    yield f"quorum: {'yes' if cluster.manager.quorum else 'NO'}, {counted}; witness: {witness}"
    yield from _survival(status)
    if cluster.config.mode is Mode.STRICT and not cluster.capabilities.election:
        yield "strict mode: writes are blocked while the standby is down; no commit is acknowledged without it"


def _commands(status: Status) -> Iterator[str]:
    """Return the playbooks that are useful in this state."""
    cluster, play = status.cluster, status.cluster.config.play
    yield play("status")
    if cluster.follows:
        yield f"{play('promote_cluster')} --check"
        return
    if cluster.capabilities.fences:
        yield play("fence_check")
    if status.health is Health.OK and len(cluster.nodes) > 1:
        yield play("switchover")
    if cluster.restart_pending:
        yield play("rolling_restart")
    elif status.health is Health.OK and not cluster.units:
        yield (
            f"{play('rolling_restart')} -e pgha_restart=updates  # installs PostgreSQL security updates, which "
            "nothing else does"
        )


def _section(title: str, items: Sequence[str]) -> list[str]:
    return ["", title, *(f"  - {item}" for item in items)] if items else []


def lines(status: Status) -> list[str]:
    """Return the status as lines of text."""
    cluster = status.cluster
    cause = [f"Cause: {status.cause.message}", f"Next: {status.cause.action}"] if status.cause else []
    out = [headline(status), *cause, "", *table([COLUMNS, *(row(cluster, node) for node in cluster.nodes)]), ""]
    if status.replicas:
        out += [*table([REPLICA_COLUMNS, *map(replica_row, status.replicas)]), ""]
    out += details(status)
    out += _section("Problems", problems(status.findings))
    out += _section("What to do", actions(status.findings))
    out += _section("Warnings", warnings(status.findings))
    for name, pending in cluster.restart_pending.items():
        out += ["", f"Pending restart on {name}: {', '.join(pending)}"]
    out += _section("Failed resource actions", cluster.manager.failures)
    return [*out, "", "Commands", *(f"  {command}" for command in _commands(status))]
