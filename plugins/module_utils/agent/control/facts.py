# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the agent's status to a report in the terms of the model.

Pure. Only a recent heartbeat counts as the peer's state, and a silent peer is never reported as off (S3).
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from ...model.manager import Admission, Commits, Member, Membership, Votes
from ...model.report import AgentState, FenceAction, ManagerReport

PRIMARY, STANDBY = "primary", "standby"
OUT = "out"
# The two nodes and the witness, which is a separate host or VRRP with the ping targets.
VOTES = 3
Notes = Mapping[str, Mapping[str, str]]


def _recorded(name: str, state: Mapping[str, Any]) -> Member:
    """Return what a node's term and role say about its data."""
    verified = bool(state.get("reign")) and state.get("role", OUT) != OUT
    return Member(
        name,
        has_record=verified,
        admission=Admission.VERIFIED if verified else Admission.NONE,
        claims_primary=verified and state["role"] == PRIMARY,
    )


def stopped(name: str, record: Mapping[str, Any], notes: Notes, hardware: str) -> ManagerReport:
    """Return the report of a node whose agent does not respond: its state file, and nothing about the peer.

    :param record: the content of the state file; empty if there is none.
    """
    return ManagerReport(_recorded(name, record), agent=AgentState(notes, hardware))


def _commits(state: Mapping[str, Any], other: Mapping[str, Any]) -> Commits:
    """Return whether a node has every acknowledged commit.

    A primary without a synchronous standby is the only node that has them. One with a synchronous standby has them
    only while the peer is known not to have started a newer term, which a peer without a state file may have.
    """
    if state["role"] == PRIMARY:
        complete = not state.get("waits") or 0 < int(other.get("reign", 0)) <= int(state["reign"])
    else:
        complete = bool(state.get("eligible"))
    return Commits.ALL if complete else Commits.BEHIND


def _is_active_primary(state: Mapping[str, Any]) -> bool:
    return state.get("role") == PRIMARY and state.get("postgres") == PRIMARY


def _responding(name: str, state: Mapping[str, Any], other: Mapping[str, Any], *, streaming: bool) -> Member:
    member = replace(
        _recorded(name, state),
        membership=Membership.MAINTENANCE if state.get("paused") else Membership.ONLINE,
        connected=True,
        promoted=_is_active_primary(state),
        has_record=True,
    )
    if not member.verified:
        return member
    return replace(
        member,
        commits=_commits(state, other),
        streaming=streaming and state["role"] == STANDBY,
        isolated=state.get("reach") is False,
    )


def _hold_reason(status: Mapping[str, Any]) -> str:
    """Return why the agent keeps PostgreSQL stopped, or commits waiting, until the operator decides."""
    decision = status.get("decision") or {}
    waits = status.get("postgres") == "stopped" and decision.get("action") == "nothing"
    waits = waits or (_is_active_primary(status) and decision.get("reason") == "doubtful")
    return str(decision.get("text", "")) if waits and status.get("role") != OUT else ""


def cannot_commit(status: Mapping[str, Any]) -> bool:
    """Return whether the silent peer is proven unable to acknowledge a commit: by its fence device, or by etcd."""
    alone = status.get("etcd") and status["role"] == PRIMARY and not status["waits"] and not status.get("follows")
    return status.get("fenced") == "off" or bool(alone)


def _silent(status: Mapping[str, Any]) -> Membership:
    if cannot_commit(status):
        return Membership.OFFLINE
    # While its PostgreSQL streams, it is neither lost nor in service.
    return Membership.PENDING if status.get("follows") else Membership.LOST


def _of_election(status: Mapping[str, Any], notes: Notes, hardware: str) -> ManagerReport:
    members, serving = tuple(map(Member.of, status["members"])), status["etcd"]["members"]
    votes = Votes(len(serving), sum(serving.values()))
    return ManagerReport(
        members[0],
        running=True,
        # A member answers only while etcd has a quorum. A primary needs no etcd while its standbys hear it.
        quorum=bool(votes.present) or 2 * sum(member.connected for member in members) > len(members),
        votes=votes,
        members=members,
        agent=AgentState(notes, hardware, decision=status["decision"], etcd=status["etcd"]),
    )


def view_of(status: Mapping[str, Any], notes: Notes | None = None, hardware: str = "") -> ManagerReport:
    """Return the cluster as one node's agent sees it.

    :param status: the output of ``pgha-agent status --json``.
    """
    if "members" in status:
        return _of_election(status, notes or {}, hardware)
    peer_state = status.get("peer_state") or {}
    fresh = bool(peer_state.get("fresh"))
    heard: Mapping[str, Any] = (peer_state.get("heard") or {}) if fresh else {}
    # Streaming is symmetric, so this node's value also holds for the peer.
    name, streaming, fencing = str(status["peer"]), bool(status.get("follows")), bool(status.get("fencing"))
    own = _responding(str(status["name"]), status, heard, streaming=streaming)
    own = replace(own, hold_reason=_hold_reason(status))
    peer = _responding(name, heard, status, streaming=streaming) if fresh else Member(name, _silent(status))
    # The protocol's own conditions for a takeover hold for the pair.
    own, peer = (replace(member, vetoed=not status.get("redundant")) for member in (own, peer))
    votes = 1 + fresh + (status.get("arbiter") in ("alive", "gone"))
    result = {"under way": "pending", "failed": "failed", "off": "success"}.get(str(status.get("fenced")))
    return ManagerReport(
        own,
        running=True,
        # One that cannot write its state file hears nothing of a later term, so the peer's view must win.
        quorum=votes * 2 > VOTES and (fresh or not status.get("error")),
        votes=Votes(VOTES, votes),
        members=(own, replace(peer, has_record=True, fenced_before_promotion=fencing)),
        fencing_enabled=fencing,
        fence_actions=(FenceAction(name, result),) if result else (),
        agent=AgentState(
            notes or {},
            hardware,
            fence_delay_seconds=status.get("fence_delay_seconds", 0),
            decision=status.get("decision") or {},
            etcd=status.get("etcd") or {},
            fence_device_answers={"ok": True, "failed": False}.get(str(status.get("fence_device"))),
        ),
    )
