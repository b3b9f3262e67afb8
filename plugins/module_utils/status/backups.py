# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about the backups, and their summary."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ..common.text.sizes import rounded_size
from ..model.backups import OF_SECOND, BackupState, age
from ..model.cluster import ClusterState
from ..model.codes import Code
from ..model.findings import Finding
from . import vitals


def state_of(cluster: ClusterState) -> BackupState | None:
    """Combine the primary's view of the repository with the latest verification on any node; None without backups."""
    nodes = sorted(cluster.nodes, key=lambda node: not node.is_primary)
    return _combined([node.backup for node in nodes if node.backup])


def _combined(states: list[BackupState]) -> BackupState | None:
    if not states:
        return None
    attempts = [(one.verify_age, one.verify_error) for one in states if one.verify_age is not None]
    return replace(
        states[0],
        verified_age=min((one.verified_age for one in states if one.verified_age is not None), default=None),
        verify_error=min(attempts)[1] if attempts else "",
        # Without a repository host, the job may have run on a former primary.
        job_error=max(one.job_error for one in states if one.label == states[0].label),
        restoring=max(one.restoring for one in states),
        restore_options=max(states, key=lambda one: one.restoring).restore_options,
        second=_combined([one.second for one in states if one.second]),
    )


def findings(cluster: ClusterState) -> Iterator[Finding]:
    """Report an interrupted restore, and what is wrong with the repository, the archive and the backups."""
    state, play = state_of(cluster), cluster.config.play
    if state is None:
        return
    if state.restoring:
        message = f"the restore to {state.restoring} is in progress or was interrupted"
        command = f"{play('restore')} {state.restore_options}".rstrip()
        yield Finding(Code.RESTORE_INCOMPLETE, message, f"run it again with the same target: {command}")
    repair = 'repair the repository: docs/runbooks/status.md, "Backups are failing"'
    actions = {Code.ARCHIVE_GAP: play("backup"), Code.BACKUP_OVERDUE: play("backup")}
    actions[Code.BACKUP_VERIFY_FAILED] = f"fix the cause or take a full backup; then {play('verify_backup')}"
    actions[Code.BACKUP_FAILED] = f"fix the cause; then {play('backup')}"
    damaged = max(one.damaged_node for one in state.repositories)
    first = vitals.repair(cluster, damaged) if damaged else play("verify_data")
    actions[Code.BACKUP_DAMAGED] = f"{first}; then {play('backup')} -e pgha_backup_type=full"
    # Only the primary checks the repository regularly, and any node may have verified a backup.
    all_queried = all(node.queried for node in cluster.nodes)
    problems = state.problems() if all_queried or cluster.primaries else ()
    for one in (*problems, *state.verification_problems()):
        yield replace(one, action=actions.get(one.code, repair))
    if all(node.reached for node in cluster.nodes):
        yield from _unverified(cluster, state)


def _unverified(cluster: ClusterState, state: BackupState) -> Iterator[Finding]:
    play = cluster.config.play
    for where, own in zip(("", OF_SECOND), state.repositories, strict=False):
        unverified = (own.oldest_age if own.verified_age is None else own.verified_age) or 0
        if own.max_verified_age and unverified > own.max_verified_age:
            message = f"{where}no backup has been verified for {age(unverified)}: {play('verify_backup')}"
            yield Finding(Code.BACKUP_NOT_VERIFIED, message)


def _latest(cluster: ClusterState, state: BackupState) -> str:
    """Each node knows only its own verifications."""
    unread = " and ".join(node.name for node in cluster.nodes if not node.reached)
    never = f"unknown, because {unread} could not be asked" if unread else "never"
    latest = "none" if state.backup_age is None else f"{state.label}, {age(state.backup_age)} old"
    return f"{latest}; verified: {never if state.verified_age is None else f'{age(state.verified_age)} ago'}"


def lines(cluster: ClusterState) -> list[str]:
    """Return the lines of the text report."""
    state = state_of(cluster)
    if state is None:
        return []
    second = [f"second repository: {_latest(cluster, state.second)}"] if state.second else []
    return [f"backup: {_latest(cluster, state)}; archive lag: {rounded_size(state.lag_bytes)}", *second]


def _ages(state: BackupState) -> dict[str, object]:
    return {"label": state.label or None, "age_seconds": state.backup_age, "verified_age_seconds": state.verified_age}


def as_json(cluster: ClusterState) -> dict[str, object] | None:
    """Return the part of the JSON report."""
    state = state_of(cluster)
    if state is None:
        return None
    return {
        **_ages(state),
        "second": state.second and _ages(state.second),
        "archive_lag_bytes": state.lag_bytes,
        "archive_lag_seconds": state.lag_seconds,
    }
