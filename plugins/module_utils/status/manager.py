# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about the cluster manager as a whole.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator

from ..model.cluster import ClusterState
from ..model.codes import Code, Topic
from ..model.findings import Finding


def upgrade(cluster: ClusterState) -> Iterator[Finding]:
    """Report a major upgrade that has not ended on every node."""
    if names := [node.name for node in cluster.nodes if node.upgrading]:
        yield Finding(
            Code.UPGRADE_INCOMPLETE,
            f"a major upgrade is in progress or was interrupted on {', '.join(names)}",
            f"if it has ended, run it again before any other step: {cluster.config.play('upgrade')}",
        )


def findings(cluster: ClusterState) -> Iterator[Finding]:
    """Report maintenance mode, and what the adapter has found."""
    if until := cluster.manager.maintenance_until:
        yield Finding(
            Code.SWITCHOVER_IN_PROGRESS,
            f"a switchover is in progress or was interrupted: the cluster is in maintenance mode until {until}",
            "check again after that",
        )
    elif cluster.manager.maintenance:
        message = "the cluster is in maintenance mode: monitoring and automatic failover are off"
        # Resumed by hand during an upgrade, the cluster manager would run the wrong version.
        upgrading = any(node.upgrading for node in cluster.nodes)
        yield Finding(Code.MAINTENANCE_MODE, message, "" if upgrading else cluster.advice.resume)
    yield from cluster.stack_findings_on(Topic.MANAGER)
