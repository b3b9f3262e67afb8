# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the agent's status to the result of the ``agent_info`` module, which has the shape of ``crm_info``.

Pure. Only a recent heartbeat counts as the peer's state, and a silent peer is never reported as off (S3).

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

PRIMARY, STANDBY = "primary", "standby"
OUT = "out"
# The two nodes and the witness, which is a separate host or VRRP with the ping targets.
VOTES = 3

EMPTY: dict[str, Any] = {
    "changed": False,
    "cluster_running": False,
    "dc": "",
    "with_quorum": False,
    "nodes": [],
    "node_attributes": {},
    "itself": {},
    "promoted": [],
    "votes": {},
    "resources": [],
    "failures": [],
    "fencing": [],
    "unfencing": [],
    "constraints": [],
    "properties": {},
    "hardware": "",
    "window": "",
    "configured_nodes": {},
    "configured_resources": [],
    "decision": {},
}


def stopped(
    name: str, record: Mapping[str, Any], notes: Mapping[str, Mapping[str, str]], hardware: str
) -> dict[str, Any]:
    """Return the result for a node whose agent does not respond: its state file, and nothing about the peer.

    :param record: the content of the state file; empty if there is none.
    """
    role = _verified_role(record)
    known = {} if role is None else {name: {**notes.get(name, {}), "pgha-data": "ready", "pgha-role": role}}
    return {**EMPTY, "itself": known, "hardware": hardware}


def _verified_role(server: Mapping[str, Any]) -> str | None:
    """Return the node's role, or None if its data is not a verified copy."""
    role = server.get("role", OUT)
    return str(role) if server.get("reign") and role != OUT else None


def _data_status(server: Mapping[str, Any], heard: Mapping[str, Any]) -> str:
    """Return whether a node has every acknowledged commit, in the resource agent's terms.

    A primary without a synchronous standby is the only node that has them. One with a synchronous standby has them
    only while the peer is known not to have started a newer term, which a peer without a state file may have.
    """
    if server["role"] == PRIMARY:
        behind = 0 < int(heard.get("reign", 0)) <= int(server["reign"])
        return "LATEST" if not server.get("waits") or behind else "DISCONNECT"
    return "STREAMING|SYNC" if server.get("eligible") else "DISCONNECT"


def _attributes(server: Mapping[str, Any], heard: Mapping[str, Any]) -> dict[str, str]:
    role = _verified_role(server)
    if role is None:
        return {}
    found = {"pgha-data": "ready", "pgha-role": role, "postgresql-data-status": _data_status(server, heard)}
    if role == PRIMARY and server.get("postgres") == PRIMARY:
        found["postgresql-status"] = "PRI"
    elif role == STANDBY and server.get("follows"):
        found["postgresql-status"] = "HS:sync" if server.get("eligible") else "HS:async"
    if server.get("reach") is False:
        found["pgha-unreached"] = "yes"
    return found


def _held(status: Mapping[str, Any]) -> dict[str, str]:
    """Return why the agent keeps PostgreSQL stopped, or commits waiting, until the operator decides."""
    decision = status.get("decision") or {}
    waits = status.get("postgres") == "stopped" and decision.get("action") == "nothing"
    waits = waits or (_is_active_primary(status) and decision.get("reason") == "doubtful")
    return {"pgha-held": str(decision.get("text", ""))} if waits and status.get("role") != OUT else {}


def _node(name: str, **flags: bool) -> dict[str, Any]:
    plain = dict.fromkeys(("online", "standby", "maintenance", "pending", "unclean", "shutdown", "dc"), False)
    return {"name": name, "id": name, **plain, **flags}


def _peer_node(status: Mapping[str, Any], heard: Mapping[str, Any], fresh: bool) -> dict[str, Any]:
    name = str(status["peer"])
    if fresh:
        return _node(name, online=True, maintenance=bool(heard.get("paused")))
    if status.get("fenced") == "off":
        return _node(name)
    if status.get("follows"):
        # Its agent is silent but its PostgreSQL is running, so it is neither lost nor in service.
        return _node(name, pending=True)
    return _node(name, unclean=True)


def _fencing(status: Mapping[str, Any]) -> list[dict[str, str]]:
    result = {"under way": "pending", "failed": "failed", "off": "success"}.get(str(status.get("fenced")))
    return [] if result is None else [{"action": "off", "target": str(status["peer"]), "status": result, "reason": ""}]


def _with_notes(
    attributes: Mapping[str, Mapping[str, str]], notes: Mapping[str, Mapping[str, str]]
) -> dict[str, dict[str, str]]:
    names = {*attributes, *notes}
    return {name: {**notes.get(name, {}), **attributes.get(name, {})} for name in sorted(names)}


def view_of(
    status: Mapping[str, Any], notes: Mapping[str, Mapping[str, str]] | None = None, hardware: str = ""
) -> dict[str, Any]:
    """Return the cluster as one node's agent sees it.

    :param status: the output of ``pgha-agent status --json``.
    :param notes: the locally recorded attributes of each node: its hardware, and the fence device that was tested.
    """
    peer_state = status.get("peer_state") or {}
    fresh = bool(peer_state.get("fresh"))
    heard: Mapping[str, Any] = (peer_state.get("heard") or {}) if fresh else {}
    name, peer, notes = str(status["name"]), str(status["peer"]), notes or {}
    itself = {**_attributes(status, heard), **_held(status)}
    # Streaming is symmetric, so this node's value also holds for the peer.
    other = _attributes({**heard, "follows": status.get("follows")}, status) if fresh else {}
    if status.get("fencing"):
        other["pgha-fenced-by-peer"] = "yes"
    votes = 1 + fresh + (status.get("arbiter") in ("alive", "gone"))
    promoted = [one for one, state in ((name, status), (peer, heard)) if _is_active_primary(state)]
    return {
        **EMPTY,
        "cluster_running": True,
        "with_quorum": votes * 2 > VOTES,
        "votes": {"expected": VOTES, "total": votes},
        "nodes": [_node(name, online=True, maintenance=bool(status.get("paused"))), _peer_node(status, heard, fresh)],
        "node_attributes": _with_notes({name: itself, peer: other}, notes),
        "itself": {name: {**notes.get(name, {}), **itself}},
        "promoted": promoted,
        "fencing": _fencing(status),
        "properties": {
            "stonith-enabled": "true" if status.get("fencing") else "false",
            "priority-fencing-delay": f"{round(status.get('fence_delay_seconds', 0) * 1000)}ms",
        },
        "hardware": hardware,
        "decision": dict(status.get("decision") or {}),
    }


def _is_active_primary(state: Mapping[str, Any]) -> bool:
    return state.get("role") == PRIMARY and state.get("postgres") == PRIMARY
