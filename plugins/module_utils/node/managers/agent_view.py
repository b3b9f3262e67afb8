# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derives a node's view of the cluster, and whether it may rejoin, from the status of pgha-agent. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...agent.control import facts
from ...model.config import Mode
from ..rejoin.plan import Situation
from ..state.snapshot import PRIMARY, STANDBY, ManagerView

_FENCING = {"off": "fenced", "failed": "failed"}


def _heard(status: Mapping[str, Any]) -> Mapping[str, Any]:
    return (status["peer_state"]["heard"] or {}) if status["peer_state"]["fresh"] else {}


def _primary(status: Mapping[str, Any]) -> str:
    heard = _heard(status)
    if status["write"]:
        return str(status["name"])
    peer_is_primary = heard.get("role") == heard.get("postgres") == PRIMARY and not heard.get("offered")
    return str(status["peer"]) if peer_is_primary else ""


def _paused(status: Mapping[str, Any]) -> bool:
    """In an election, a paused standby suspends nothing for the others."""
    heard = _heard(status)
    return bool(status["paused"] or (heard.get("paused") and ("nodes" not in status or heard["role"] == PRIMARY)))


def view_of(status: Mapping[str, Any]) -> ManagerView:
    """Convert the agent's status."""
    peer, heard, standby = status["peer"], _heard(status), status["role"] == STANDBY
    sickness = (status["peer_state"]["heard"] or {}).get("sickness")
    return ManagerView.of(
        facts.view_of(status),
        Mode.SYNC,
        quorum=bool(heard) or status["arbiter"] != "silent",
        paused=_paused(status),
        switchover=status["wanted"] == "switchover" or bool(heard.get("switchover")),
        planned=bool(status.get("switched_over")),
        primary=_primary(status),
        role=PRIMARY if status["write"] else STANDBY if standby else "",
        synchronous=standby and bool(status["eligible"]),
        fencing={peer: _FENCING[status["fenced"]]} if status["fenced"] in _FENCING else {},
        etcd=(status.get("etcd") or {}).get("members", {}),
        sick={peer: sickness} if sickness and not heard else {},
    )


def situation_of(status: Mapping[str, Any]) -> Situation:
    """Return whether this node is a former primary that may rejoin. The agent has stored the proof."""
    if status["role"] != "out" or not status.get("was_primary"):
        return Situation()
    obstacle = ""
    if _paused(status):
        obstacle = "pgha-agent is paused"
    elif status["postgres"] != "stopped" and "nodes" in status:
        obstacle = "PostgreSQL is still shutting down"
    elif not _primary(status) or _heard(status).get("reign") != status["reign"]:
        obstacle = "there is no primary to stream from"
    doubt = "this node or the primary was promoted by the operator, so only this node may have some commits"
    return Situation(needed=True, doubt="" if status.get("may_rejoin") else doubt, obstacle=obstacle)
