# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders a status as JSON data. The keys and enumerated values are public, and in the reference."""

from __future__ import annotations

from dataclasses import asdict

from ..model.cluster import ClusterState, FenceCheck, NodeState
from ..model.findings import actions, problems, warnings
from . import backups, site
from .fencing import check_of
from .report import Status
from .text import disk_lines
from .vips import vips_of


def _known(**values: object) -> dict[str, object]:
    return {key: value for key, value in values.items() if value is not None}


def _fence_check(check: FenceCheck) -> dict[str, object]:
    reasons = [
        _known(code=one.code, message=one.message, verdict=one.verdict.value if one.verdict else None)
        for one in check.reasons
    ]
    return _known(
        verdict=check.verdict.value,
        reasons=reasons,
        power=check.power,
        seconds=check.seconds,
        fingerprint=check.fingerprint,
    )


def _node(cluster: ClusterState, node: NodeState) -> dict[str, object]:
    replica = cluster.replica(node.name)
    return {
        "name": node.name,
        "reached": node.reached,
        "member": node.member.membership.value,
        "role": node.role.value,
        "timeline": node.data.timeline,
        "lsn": node.data.lsn,
        "lag_bytes": node.site.lag_bytes if cluster.follows else replica.lag_bytes,
        "replay_lag_bytes": node.replication.replay_lag_bytes,
        "lag_seconds": node.site.lag_seconds if cluster.follows else replica.lag_seconds,
        "promotion_replay_seconds": node.vitals.promotion_seconds,
        "sync_state": replica.sync_state,
        "fencing": check_of(cluster, node.name).verdict.value,
    }


def as_json(status: Status) -> dict[str, object]:
    """Return the status as plain data."""
    cluster, config, votes = status.cluster, status.cluster.config, status.cluster.manager.votes
    return {
        "cluster": config.name,
        "stack": cluster.stack,
        "mode": config.mode.value,
        "state": status.health.value,
        "primary": status.primary.name if status.primary else None,
        "redundant": status.redundant,
        "survives": asdict(survival) if (survival := status.survival) else None,
        "quorum": cluster.manager.quorum,
        "votes": {"expected": votes.expected, "total": votes.present} if votes else {},
        "vote_host": config.witness or None,
        "tie_breaker": config.witness or cluster.advice.witness,
        "addresses": {vip.kind: {"address": vip.address, "holders": list(vip.holders)} for vip in vips_of(cluster)},
        "disks": disk_lines(cluster),
        "fencing": {node.name: _fence_check(check_of(cluster, node.name)) for node in cluster.nodes},
        "servers": [_node(cluster, node) for node in cluster.nodes],
        "replicas": [
            {key: getattr(replica, key) for key in ("name", "state", "lag_bytes", "lag_seconds", "apply_delay_seconds")}
            for replica in status.replicas
        ],
        "backup": backups.as_json(cluster),
        "standby_cluster": site.as_json(cluster),
        "failures": list(cluster.manager.failures),
        "restart_pending": cluster.restart_pending,
        "problems": problems(status.findings),
        "next": actions(status.findings),
        "warnings": warnings(status.findings),
        "findings": [
            {"code": one.code.code, "severity": one.severity.value, "message": one.message, "action": one.action}
            for one in status.findings
        ],
    }
