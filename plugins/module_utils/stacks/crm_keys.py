# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders the report of pgha-agent or Patroni with the keys of ``crm_info``, as ``agent_info`` documents them. Pure.

Our code and roles read the typed report. Only a ``pgha`` of release 0.4.0 also gets these keys, over the control port.
"""

from __future__ import annotations

from dataclasses import asdict
from typing import Any

from ..model.manager import Commits, Member, Membership
from ..model.report import AgentState, ManagerReport

_PACEMAKER_ONLY: dict[str, Any] = {
    **dict.fromkeys(("dc", "window"), ""),
    **{key: [] for key in ("resources", "failures", "unfencing", "constraints", "configured_resources")},
    "configured_nodes": {},
}


def _attributes(member: Member, *, with_role: bool) -> dict[str, str]:
    complete = member.commits in (Commits.ALL, Commits.QUORUM)
    status = "PRI" if member.promoted else ("HS:sync" if complete else "HS:async") if member.streaming else ""
    of_data = {
        "pgha-data": "ready",
        "pgha-role": ("primary" if member.claims_primary else "standby") if with_role else "",
        "postgresql-data-status": member.commits_label,
        "postgresql-status": status,
        "pgha-unreached": "yes" if member.isolated else "",
    }
    found = {
        **(of_data if member.verified else {}),
        "pgha-held": member.hold_reason,
        "pgha-fenced-by-peer": "yes" if member.fenced_before_promotion else "",
    }
    return {name: value for name, value in found.items() if value}


def _node(member: Member) -> dict[str, Any]:
    flags = {flag: member.membership is Membership(flag) for flag in ("standby", "maintenance", "pending", "unclean")}
    return {"name": member.name, "id": member.name, "online": member.connected, **flags, "shutdown": False, "dc": False}


def _of_agent(report: ManagerReport, agent: AgentState) -> dict[str, Any]:
    return {
        **_PACEMAKER_ONLY,
        "changed": False,
        "fencing": [{"action": "off", **asdict(action), "reason": ""} for action in report.fence_actions],
        "properties": report.fencing_properties(),
        "hardware": agent.hardware,
        "decision": dict(agent.decision),
        **({"etcd": dict(agent.etcd)} if agent.etcd else {}),
    }


def crm_keys(report: ManagerReport) -> dict[str, Any]:
    """Return the report in the released shape."""
    notes = report.agent.notes if report.agent else {}

    def attributes(member: Member) -> dict[str, str]:
        return {**notes.get(member.name, {}), **_attributes(member, with_role=bool(report.agent))}

    own = report.own
    return {
        "cluster_running": report.running,
        "with_quorum": report.quorum,
        "votes": {"expected": report.votes.expected, "total": report.votes.present} if report.votes else {},
        "nodes": [_node(member) for member in report.members],
        "node_attributes": {member.name: attributes(member) for member in report.members if member.has_record},
        "itself": {own.name: attributes(own)} if own.has_record else {},
        "promoted": [member.name for member in report.members if member.promoted],
        "synchronous": [member.name for member in report.members if member.streaming and member.has_all_commits],
        "properties": {"maintenance-mode": "true" if report.maintenance else "false"},
        **(_of_agent(report, report.agent) if report.agent else {}),
    }
