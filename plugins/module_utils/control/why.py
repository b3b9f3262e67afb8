# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``pgha why``: the reason for a node's role, and what the status playbook would find and advise. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from ..model.cluster import ClusterState, Evidence, NodeState
from ..model.findings import actions
from ..model.manager import Commits, Lockout
from ..node.state.verdict import COMMAND
from ..stacks.manager_report import read_report
from ..stacks.registry import collect, config_of, read_cluster
from ..status.report import assess
from .channel import Settings

_COMMITS = {
    Commits.ALL: "it has every acknowledged commit",
    Commits.QUORUM: "together with the other standbys it has every acknowledged commit",
    Commits.UNKNOWN: "it is not known whether it has every acknowledged commit",
}
_LOCKOUTS = {
    Lockout.CRASHED_AS_PRIMARY: "it did not shut down cleanly as the primary, so its WAL may have diverged",
    Lockout.AHEAD_OF_PRIMARY: "it has WAL that the primary lacks",
}


def _reasons(cluster: ClusterState, node: NodeState, primary: str) -> Iterator[str]:
    member, manager, streaming = node.member, cluster.advice.manager, cluster.capabilities.streaming
    if node.site.phase.unmanaged:
        yield f"it belongs to a standby cluster of {node.site.source} ({node.site.phase}), so it is not promoted"
        return
    if not node.manager_running:
        yield f"{manager} does not answer on it, so its role does not change"
    elif not node.is_primary:
        yield f"{primary} is the primary" if primary else "no single node is known to be the primary"
    elif not streaming:
        yield "it has mounted the disk, and runs the service"
    else:
        yield (
            f"{manager} has promoted it"
            if member.promoted
            else f"it accepts writes, but {manager} does not report it as promoted"
        )
    if node.is_standby:
        yield "it receives the primary's changes" if node.replication.streaming else "it receives no changes"
    if node.is_standby and cluster.capabilities.election and member.commits is Commits.CANDIDATE:
        yield "commits wait for another zone and not for it, but it can be promoted"
    elif node.is_standby and streaming:
        yield _COMMITS.get(member.commits if member.current else Commits.UNKNOWN, "it may lack acknowledged commits")
    if member.lockout in _LOCKOUTS:
        yield _LOCKOUTS[member.lockout]
    if not member.priority:
        yield "its pgha_failover_priority is 0, so it is never promoted"


def explain(settings: Settings, facts: Mapping[str, dict[str, Any]], silent: Mapping[str, str]) -> dict[str, Any]:
    """Return the JSON of the command.

    :param silent: why a node has not reported its facts.
    """
    servers = collect(settings.expected["stack"], facts)
    state = read_cluster(servers, config_of({**settings.expected, "command": COMMAND}))
    # No fence device was queried, which can take minutes.
    status = assess(replace(state, uncollected=frozenset({Evidence.FENCE_DEVICES})))
    cluster, primary = status.cluster, status.primary.name if status.primary else ""
    (node,) = (node for node in cluster.nodes if node.name == settings.name)
    reasons = list(_reasons(cluster, node, primary)) if node.reached else []
    agent = read_report(facts[node.name].get("crm", {})).agent
    if agent and agent.decision:
        reasons.append(f"{cluster.advice.manager} has decided: {agent.decision['text']}")
    findings = [replace(one, message=one.message.replace(" over SSH", "")) for one in status.findings]
    return {
        "name": node.name,
        "role": node.role.value,
        "primary": primary or None,
        "reasons": reasons,
        "unreachable": dict(silent),
        "cause": findings[0].message if status.cause else None,
        "findings": [{"code": finding.code.code, "message": finding.message} for finding in findings],
        "next": actions(findings),
    }


def lines(answer: Mapping[str, Any]) -> Iterator[str]:
    """Return that as text. While writes are down, it leads with the cause and the one next step."""
    cause, steps = answer["cause"], answer["next"]
    if cause:
        yield from (f"cause: {cause}", f"next: {steps[0]}", "")
    yield f"{answer['name']} (this node): {answer['role']}"
    yield from (f"why: {reason}" for reason in answer["reasons"])
    yield from (f"unknown: {reason}" for reason in answer["unreachable"].values())
    messages = dict.fromkeys(finding["message"] for finding in answer["findings"])
    yield from (f"problem: {text}" for text in messages if text != cause)
    yield from (f"also: {step}" for step in steps[1:]) if cause else (f"next: {step}" for step in steps)
    if not answer["findings"]:
        yield "Nothing is pending. The status playbook also checks fence devices, settings, certificates and proxies."
