# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells the cause of an outage from its consequences, so that every report can lead with it. Pure."""

from __future__ import annotations

from collections.abc import Sequence

from ..model.codes import Code, Severity
from ..model.findings import Finding

CAUSES = (
    Code.UPGRADE_INCOMPLETE,
    Code.RESTORE_INCOMPLETE,
    Code.PROMOTION_INCOMPLETE,
    Code.SWITCHOVER_IN_PROGRESS,
    Code.MAINTENANCE_MODE,
    Code.NODE_LOST_UNFENCED,
    Code.WAL_SENDERS_EXHAUSTED,
    Code.DISK_HUNG,
    Code.DISK_FAILING,
    Code.PROCESS_STOPPED,
    Code.MANAGER_NOT_RUNNING,
    Code.NO_QUORUM,
)
"""Each keeps a cluster down by itself. While an earlier one lasts, the advice for a later one may not work."""


def _rank(finding: Finding) -> int:
    if finding.code in CAUSES:
        return CAUSES.index(finding.code)
    # The advice for an unreachable node comes early, but is only to look again.
    return len(CAUSES) + (finding.code is Code.NODE_UNREACHABLE)


def cause_of(findings: Sequence[Finding]) -> Finding | None:
    """Return the finding of a cluster without writes whose action comes first."""
    advised = [one for one in findings if one.action and one.severity is not Severity.WARNING]
    if any(one.code is Code.NO_QUORUM for one in advised):
        # No node is fenced without quorum, so a repair of the fence device would change nothing.
        advised = [one for one in advised if one.code is not Code.NODE_LOST_UNFENCED]
    return min(advised, key=_rank, default=None)
