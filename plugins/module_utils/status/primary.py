# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which node is the primary, and advice on the choice of one (S8), which overrides the advice for single nodes."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace

from ..model.advice import RECHECK
from ..model.cluster import ClusterState, NodeState
from ..model.codes import Code
from ..model.findings import Finding, actions
from ..model.manager import Admission, Commits
from ..model.service import Condition, Role
from ..model.wal import Copy, divergence, lacks, newest, positions


def primary_of(cluster: ClusterState) -> NodeState | None:
    """Return the primary, if there is exactly one.

    A node that was not read counts if a cluster manager with quorum reports it as promoted.
    """
    candidates = cluster.primaries
    if not candidates and cluster.manager.quorum:
        unread = (node for node in cluster.nodes if not node.reached and node.member.promoted)
        candidates = [node for node in unread if node.member.online or (node.member.connected and not node.queried)]
    return candidates[0] if len(candidates) == 1 else None


def _last_resorts(cluster: ClusterState) -> str:
    """Return the options when several nodes have quorum, but the only node with every commit is away."""
    manager = cluster.manager
    if not cluster.capabilities.scalable or not manager.quorum or not 1 < len(manager.connected) < len(manager.members):
        return ""
    if any(one.connected and one.commits is Commits.ALL for one in manager.members):
        return ""
    return "; ".join(cluster.config.last_resort(name) for name in manager.connected)


def findings(cluster: ClusterState, primary: NodeState | None) -> Iterator[Finding]:
    """Report anything but a single, reachable primary."""
    unreachable = [node.name for node in cluster.nodes if node.unreachable]
    if len(cluster.primaries) > 1:
        names = " and ".join(node.name for node in cluster.primaries)
        yield Finding(
            Code.MULTIPLE_PRIMARIES,
            f"TWO PRIMARIES: {names} both accept writes. Stop one of them now, and keep its data.",
            # The nodes are not queried at the same instant.
            f"if a second status run confirms it (a switchover can look like this once): {cluster.advice.stop_primary}",
        )
    elif primary:
        if primary.unreachable:
            yield Finding(
                Code.PRIMARY_UNREACHABLE,
                f"{cluster.advice.manager} reports {primary.name} as primary, but {primary.name} is unreachable over "
                "SSH: writes and replication were not verified",
            )
    elif not all(node.queried for node in cluster.nodes):
        if cluster.manager.running:
            yield Finding(Code.NO_PRIMARY, "there is no primary")
    elif len(unreachable) < len(cluster.nodes):
        message = "no node accepts writes"
        if unreachable:
            message = f"no reachable node accepts writes; {' and '.join(unreachable)} could not be queried"
        yield Finding(Code.NO_PRIMARY, message, _last_resorts(cluster))
    else:
        yield Finding(
            Code.CLUSTER_UNREACHABLE,
            "no node is reachable: it is not known whether the cluster accepts writes",
            "check whether the nodes are down or only unreachable from here: ping, the management network, your SSH "
            "key",
        )


def _without(findings: Sequence[Finding], withdrawn: Callable[[str], bool]) -> list[Finding]:
    return [replace(one, action="") if withdrawn(one.action) else one for one in findings]


def withdraw(cluster: ClusterState, findings: Sequence[Finding], playbook: str, names: Iterable[str]) -> list[Finding]:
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
    if rivals and not cluster.capabilities.election:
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
        return [*withdraw(cluster, findings, "failover", (node.name for node in cluster.nodes)), diverged]
    unread = [node for node in cluster.nodes if node.copy is None]
    unknown = [
        node.name
        for node in unread
        if node.role is not Role.NO_DATA and node.service.condition is not Condition.REWIND_INTERRUPTED
    ]
    if unknown:
        kept = withdraw(
            cluster, findings, "failover", (one.name for one in copies if one is not best and lacks(one, best))
        )
        message = (
            f"which node has the newest data is not known: the WAL of {' and '.join(unknown)} could not be read "
            f"({positions(copies)})"
        )
        action = config.last_resort(best.name) if kept != findings else ""
        return [*kept, Finding(Code.NEWEST_NODE_UNKNOWN, message, action)]
    kept = withdraw(cluster, findings, "failover", (node.name for node in cluster.others(best.name)))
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
            findings = withdraw(cluster, findings, "rebuild_standby", later)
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
