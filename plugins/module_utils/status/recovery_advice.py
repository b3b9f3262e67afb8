# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Advice on the choice of a primary (S8). It overrides the advice for single nodes.

This module util is private to the collection.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace

from ..model.advice import RECHECK
from ..model.cluster import ClusterState
from ..model.codes import Code
from ..model.findings import Finding, actions
from ..model.manager import Admission, Commits
from ..model.service import Condition, Role
from ..model.wal import Copy, divergence, lacks, newest, positions


def _without(findings: Sequence[Finding], withdrawn: Callable[[str], bool]) -> list[Finding]:
    return [replace(one, action="") if withdrawn(one.action) else one for one in findings]


def _withdraw(cluster: ClusterState, findings: Sequence[Finding], playbook: str, names: Iterable[str]) -> list[Finding]:
    """Remove the actions that run a playbook for one of these nodes."""
    commands = [re.escape(cluster.config.play(playbook, name)) + r"(?![\w.-])" for name in names]
    return _without(findings, lambda action: any(re.search(command, action) for command in commands))


def _promotion(cluster: ClusterState, best: Copy, command: str) -> str:
    """Return the action that promotes a node, with whatever must precede it."""
    manager = cluster.manager
    online = all(node.member.online for node in cluster.nodes if node.copy)
    if not online or not (manager.quorum or manager.promotes_on_request) or manager.maintenance:
        return f"take the steps above; or, if no node is promoted after them: {command}"
    members = [node.member for node in cluster.nodes]
    # No node takes over from a peer that has itself on record as primary, and that term might outrank the new one.
    rivals = [one.name for one in members if one.name != best.name and one.claims_primary]
    if rivals:
        command = f"on {rivals[0]}: {cluster.advice.forget_term}; then {command}"
    # The cluster manager may be about to promote such a node by itself.
    eligible = any(
        one.admission is not Admission.NONE and one.commits is not Commits.BEHIND and not one.failures
        for one in (*members, *manager.members)
    )
    return f"{RECHECK}; or, if no node has been promoted by then: {command}" if rivals or eligible else command


def _name_newest(cluster: ClusterState, findings: list[Finding], copies: Sequence[Copy]) -> list[Finding]:
    config, best = cluster.config, newest(copies)
    if best is None:
        diverged = Finding(
            Code.NODES_DIVERGED,
            f"no node has the newest data: {divergence(copies)}",
            'decide whose commits to keep (docs/runbooks/failover.md, "The nodes have diverged"), then: '
            f"{config.play('failover', '<node>')} -e pgha_accept_loss=<node>",
        )
        return [*_withdraw(cluster, findings, "failover", (node.name for node in cluster.nodes)), diverged]
    unread = [node for node in cluster.nodes if node.copy is None]
    unknown = [
        node.name
        for node in unread
        if node.role is not Role.NO_DATA and node.service.condition is not Condition.REWIND_INTERRUPTED
    ]
    if unknown:
        kept = _withdraw(
            cluster, findings, "failover", (one.name for one in copies if one is not best and lacks(one, best))
        )
        message = (
            f"which node has the newest data is not known: the WAL of {' and '.join(unknown)} could not be read "
            f"({positions(copies)})"
        )
        action = config.last_resort(best.name) if kept != findings else ""
        return [*kept, Finding(Code.NEWEST_NODE_UNKNOWN, message, action)]
    kept = _withdraw(cluster, findings, "failover", (node.name for node in cluster.others(best.name)))
    # Advice to bring another node back is pointless while all are there.
    kept = _without(kept, lambda action: action == config.last_resort(best.name))
    command, lost = config.play("failover", best.name), ""
    if unread and not best.recorded:
        lost = f" that is left, and may lack commits that {' and '.join(node.name for node in unread)} had"
        command += f" -e pgha_accept_loss={best.name}"
    action = "" if any(one.endswith(command) for one in actions(kept)) else _promotion(cluster, best, command)
    return [*kept, Finding(Code.NEWEST_NODE, f"{best.name} has the newest data{lost}: {positions(copies)}", action)]


def _name_stale(cluster: ClusterState, findings: list[Finding], copies: Sequence[Copy]) -> list[Finding]:
    """Report a primary that is on a timeline which another node has left."""
    for node in cluster.primaries:
        if (stale := node.copy) is None:
            continue
        later = [
            one.name for one in copies if one.wal.switch_point(stale.wal.timeline) is not None and lacks(stale, one)
        ]
        if not later:
            continue
        text = f"{node.name} runs as primary without the commits of {later[0]}, which was promoted after it"
        if node.member.promoted:
            found = Finding(Code.STALE_PRIMARY, f"{text}: a rebuild of {later[0]} discards them ({positions(copies)})")
        else:
            findings = _withdraw(cluster, findings, "rebuild_standby", later)
            found = Finding(
                Code.STALE_PRIMARY,
                f"{text}, and the cluster manager did not start it ({positions(copies)})",
                f"stop PostgreSQL on {node.name} (pg_ctlcluster <version> <cluster> stop), then run "
                f"{cluster.config.play('status')} again",
            )
        findings = [*findings, found]
    return findings


def revise(cluster: ClusterState, findings: list[Finding], *, has_primary: bool) -> list[Finding]:
    """Name the node with the newest data, or a stale primary, and withdraw the advice that contradicts that."""
    copies = [copy for node in cluster.nodes if (copy := node.copy)]
    if not cluster.capabilities.streaming or not copies:
        return findings
    if cluster.primaries:
        return _name_stale(cluster, findings, copies)
    return findings if has_primary else _name_newest(cluster, findings, copies)


def fallback_action(cluster: ClusterState) -> str:
    """Return the action for a cluster that is down, when no finding has one."""
    return (
        f"run {cluster.config.play('status')} again in 30 s; or, if nothing has changed, read the PostgreSQL server "
        f"log and `{cluster.advice.logs}` on each node, and docs/runbooks/failover.md"
    )
