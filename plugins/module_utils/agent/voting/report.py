# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The status of an agent that takes part in elections. Pure.

It has the keys of a pair's status. Its ``peer`` is the primary, and on the primary the best successor.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ...model.manager import Admission, Commits, Member, Membership
from ...quorum import election
from ...quorum.model import Data, Postgres
from ..core.model import Role, StateRecord
from . import conduct
from .conduct import View
from .heartbeats import Beat


def _commits(view: View, beat: Beat) -> Commits:
    config, report = view.o.config, beat.report
    if not config.term:
        return Commits.ALL if beat.role == Role.PRIMARY else Commits.UNKNOWN
    if report.record.data is not Data.COMPLETE or beat.role == Role.OUT:
        return Commits.BEHIND
    if config.primary == report.name:
        return Commits.ALL
    if not election.is_admitted(config, report) or not config.synchronous:
        return Commits.BEHIND
    if not config.includes(report.name):
        return Commits.CANDIDATE
    return Commits.ALL if all(len(quorum.voters) == 1 for quorum in config.quorums) else Commits.QUORUM


def _member(view: View, beat: Beat) -> Member:
    name, verified = beat.report.name, beat.role != Role.OUT
    primary = view.o.config.primary == name if view.o.config.term else beat.role == Role.PRIMARY
    return Member(
        name,
        Membership.MAINTENANCE if beat.paused else Membership.ONLINE,
        connected=True,
        promoted=beat.write,
        has_record=True,
        admission=Admission.VERIFIED if verified else Admission.NONE,
        commits=_commits(view, beat),
        streaming=beat.streaming and verified,
        claims_primary=verified and primary,
        isolated=beat.reach is False,
        priority=beat.priority,
        vetoed=not beat.fit,
    )


def _silent(view: View, name: str) -> Member:
    """A node that the primary has gone on without can acknowledge no commit."""
    o = view.o
    leads = view.own.write or any(beat.write for beat in view.fresh.values())
    state = Membership.PENDING if name in o.config.admitted else Membership.OFFLINE
    return Member(name, state if leads and name != o.config.primary else Membership.LOST, has_record=True)


def members(view: View, hold_reason: str) -> list[Member]:
    """Return the record of each node, this one's first."""
    others = (_member(view, view.fresh[name]) if name in view.fresh else _silent(view, name) for name in view.silences)
    return [replace(_member(view, view.own), hold_reason=hold_reason), *others]


def _is_redundant(view: View) -> bool:
    """Return whether the loss of the primary would be followed by an election, and by commits."""
    config, beats = view.o.config, {**view.fresh, view.o.name: view.own}
    ready = {
        name
        for name, beat in beats.items()
        if beat.streaming and not beat.paused and election.is_admitted(config, beat.report)
    }
    leader = beats.get(config.primary)
    if leader is None or not leader.write or leader.paused or not any(beats[name].fit for name in ready):
        return False
    return config.synchronous and all(
        len(ready.intersection(quorum.voters)) > len(quorum.voters) - quorum.size and len(ready) > quorum.size
        for quorum in config.quorums
    )


def _term(beat: Beat) -> int:
    return max(beat.report.record.config.term, beat.term) if beat.term else 0


def _role(beat: Beat) -> str:
    """The state file follows the election with a delay."""
    if beat.role == Role.OUT or not (config := beat.report.record.config).term:
        return beat.role
    return Role.PRIMARY if config.primary == beat.report.name else Role.STANDBY


def _heard(beat: Beat) -> dict[str, Any]:
    return {
        "role": _role(beat),
        "reign": _term(beat),
        "postgres": beat.state,
        "paused": beat.paused,
        "switchover": bool(beat.successor),
        "offered": _role(beat) == Role.PRIMARY and not beat.write,
        "sickness": beat.failure,
        "received": beat.received,
    }


def _state_of(view: View, name: str) -> dict[str, Any]:
    heard = _heard(view.last[name]) if name in view.last else None
    return {"fresh": name in view.fresh, "silent_for": round(view.silences.get(name, 0), 3), "heard": heard}


def _peer(view: View) -> str:
    writers = [name for name, beat in view.fresh.items() if beat.write]
    best = [beat.report.name for beat in conduct.successors(view)]
    return next(
        (name for name in (*writers, view.o.config.primary, *best, *view.silences) if name in view.silences), ""
    )


def status(view: View, standing: StateRecord) -> dict[str, Any]:
    """Return the keys that follow from the heartbeats."""
    o, own, peer = view.o, view.own, _peer(view)
    other = view.fresh.get(peer)
    leader, follower = (own, other) if own.write else (other, own)
    known = leader and follower and leader.write and leader.received and follower.received
    return {
        "name": o.name,
        "peer": peer,
        "peer_state": _state_of(view, peer),
        "nodes": {name: _state_of(view, name) for name in view.silences},
        **{key: value for key, value in _heard(own).items() if key not in ("sickness", "switchover")},
        "waits": o.own.postgres is Postgres.PRIMARY and o.record.enforced.waits,
        "quorum": o.config.quorums[-1].setting,
        "eligible": _commits(view, own) in (Commits.ALL, Commits.QUORUM) and o.own.postgres is Postgres.STANDBY,
        "offered": bool(own.successor),
        "yielded": own.yielding,
        "was_primary": standing.was_primary,
        "may_rejoin": standing.may_rejoin,
        "healthy": not own.failure,
        "complaint": own.failure,
        "reach": own.reach,
        "follows": own.streaming or bool(own.write and other and other.streaming),
        "write": own.write,
        "lag_bytes": max(leader.received - follower.received, 0) if leader and follower and known else None,
        "redundant": _is_redundant(view),
    }
