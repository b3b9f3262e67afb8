# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders a status as text for the operator.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ..common.verdict import Value
from ..model.cluster import ClusterState, NodeState
from ..model.config import Mode
from ..model.findings import actions, problems, warnings
from .fencing import check_of
from .report import Health, Status
from .units import size
from .vips import vips_of

COLUMNS = ("server", "member", "PostgreSQL", "timeline", "LSN", "lag", "replication", "fencing")
SUMMARIES = {
    Health.OK: "everything is as it should be",
    Health.DEGRADED: "writes are taken, but see the problems below",
    Health.WAITING: "WRITES WAIT FOR A STANDBY",
    Health.DOWN: "NO SERVER THAT ANSWERS TAKES WRITES",
    Health.UNKNOWN: "NO SERVER GAVE AN ANSWER",
    Health.DANGEROUS: "TWO SERVERS TAKE WRITES",
}


def _headline(status: Status) -> str:
    cluster, primary = status.cluster, status.primary
    summary, redundancy = SUMMARIES[status.health], "redundant" if status.redundant else "NOT REDUNDANT"
    if primary and status.health is Health.DOWN:
        summary = f"{primary.name} is primary, and clients do not reach it"
    # What could not be queried is not reported as lost, because an operator who believes that may do harm.
    if primary and not primary.reached:
        summary, redundancy = f"{primary.name} is primary but does not answer", "redundancy unknown"
    elif status.health in (Health.DOWN, Health.UNKNOWN) and not all(node.reached for node in cluster.nodes):
        redundancy = "redundancy unknown"
    return (
        f"{cluster.config.name} ({cluster.stack}, {cluster.config.mode}): {status.health.upper()}: {summary}; "
        f"{redundancy}"
    )


def _row(cluster: ClusterState, node: NodeState) -> tuple[str, ...]:
    replica, fencing = cluster.replica(node.name), check_of(cluster, node.name).verdict
    return (
        node.name,
        node.member.membership.value + ("" if node.reached else ", no answer"),
        node.role.value,
        str(node.data.timeline or "-"),
        node.data.lsn or "-",
        "-" if replica.lag_bytes is None else f"{size(replica.lag_bytes)}, {replica.lag_seconds or 0:.1f} s",
        replica.sync_state or "-",
        "proven" if fencing is Value.SAFE else fencing.value,
    )


def _table(rows: Sequence[Sequence[str]]) -> list[str]:
    widths = [max(len(row[number]) for row in rows) for number in range(len(rows[0]))]
    return ["  ".join(cell.ljust(width) for cell, width in zip(row, widths, strict=True)).rstrip() for row in rows]


def disk_lines(cluster: ClusterState) -> list[str]:
    """Return one line for each node that has reported a disk."""
    return [f"disk of {node.name}: {node.disk.summary}" for node in cluster.nodes if node.disk]


def _details(cluster: ClusterState) -> Iterator[str]:
    nowhere = "NOWHERE" if all(node.reached for node in cluster.nodes) else "not seen"
    for vip in vips_of(cluster):
        yield f"{vip.kind} address {vip.address}: {' and '.join(vip.holders) or nowhere}"
    yield from disk_lines(cluster)
    votes, witness = cluster.manager.votes, cluster.config.witness or cluster.advice.witness
    counted = f"{votes.present} of {votes.expected} votes" if votes else "votes unknown"
    yield f"quorum: {'yes' if cluster.manager.quorum else 'NO'}, {counted}; tie-breaker: {witness}"
    if cluster.config.mode is Mode.STRICT:
        yield "strict: while the standby is away, writes wait; without a standby no commit is acknowledged"


def _commands(status: Status) -> Iterator[str]:
    """Return the playbooks that are useful in this state."""
    cluster, play = status.cluster, status.cluster.config.play
    yield from (play("status"), play("fence_check"))
    if status.health is Health.OK:
        yield play("switchover")
    if any(node.settings.restart_pending for node in cluster.nodes):
        yield play("rolling_restart")
    elif status.health is Health.OK and not cluster.units:
        yield (
            f"{play('rolling_restart')} -e pgha_restart=updates  # PostgreSQL's security updates: nothing else "
            "installs them"
        )


def _section(title: str, items: Sequence[str]) -> list[str]:
    return ["", title, *(f"  - {item}" for item in items)] if items else []


def lines(status: Status) -> list[str]:
    """Return the status as lines of text."""
    cluster = status.cluster
    out = [_headline(status), "", *_table([COLUMNS, *(_row(cluster, node) for node in cluster.nodes)]), ""]
    out += _details(cluster)
    out += _section("Problems", problems(status.findings))
    out += _section("What to do", actions(status.findings))
    out += _section("Warnings", warnings(status.findings))
    for node in cluster.nodes:
        if pending := node.settings.restart_pending:
            out += ["", f"In force on {node.name} only after a restart of PostgreSQL there: {', '.join(pending)}"]
    out += _section("What the cluster remembers", cluster.manager.failures)
    return [*out, "", "To try", *(f"  {command}" for command in _commands(status))]
