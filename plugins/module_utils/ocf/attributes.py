# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The node attributes by which a node shows its state to Pacemaker and to status.

They are hints. A wrong score can delay a failover, but only an election permits a promotion. Pure.
"""

from __future__ import annotations

from ..quorum import decide, election
from ..quorum.model import Data, Observation, Postgres

SCORE, STATUS, DATA_STATUS = "master-postgresql", "postgresql-status", "postgresql-data-status"
CURRENT, PRIORITY = "pgha-current", "pgha-priority"
NEVER, PRIMARY_SCORE, STANDBY_SCORE = "-INFINITY", "1000", 100
LATEST, SYNC, QUORUM, ASYNC = "LATEST", "STREAMING|SYNC", "STREAMING|QUORUM", "STREAMING|ASYNC"
DISCONNECTED = "DISCONNECT"


def _is_admitted(o: Observation) -> bool:
    return o.config.includes(o.name) and election.holds_admission(o) and o.record.data is Data.COMPLETE


def _could_win(o: Observation) -> bool:
    """Predict an election. A failed promotion would stop this node for the failure timeout."""
    voters = [one for one in o.others.values() if one.record.data is not Data.NEW]
    mine, covered = o.own.position, set()
    for one in (one for one in voters if one.record.data is Data.COMPLETE):
        if mine is None or one.position is None:
            # An admitted standby is close to the others. Its score must be there before the primary fails.
            known = _is_admitted(o) and one.postgres in (Postgres.STANDBY, Postgres.PRIMARY)
        else:
            theirs = election.comparable_position(o, one)
            known = (theirs is not None and theirs <= mine) or election.can_supply(o, one)
        covered |= {one.name} if known else set()
    return election.is_elected(o, {one.name for one in voters}, covered)


def _gives_way(o: Observation) -> bool:
    """After a restart of both, the last primary continues, which needs no rewind."""
    last = o.others.get(o.config.primary)
    runs = last is not None and last.postgres is Postgres.STANDBY and last.record.data is Data.COMPLETE
    return runs and not _is_admitted(o)


def score(o: Observation) -> str:
    """Return the promotion score: by priority, and among equals by the newest WAL."""
    postgres, was_primary = o.own.postgres, o.config.primary == o.name
    if postgres is Postgres.PRIMARY:
        return PRIMARY_SCORE if decide.may_be_primary(o.record, o.name) else NEVER
    priority = o.policy.priority
    if postgres is not Postgres.STANDBY or not (priority or was_primary) or _gives_way(o):
        return NEVER
    if decide.is_locked_out(o.record, o.name, locked=o.locked) or not _could_win(o):
        return NEVER
    behind = any(election.can_supply(o, one) for one in o.others.values())
    return str(STANDBY_SCORE + 4 * priority + 2 * (not behind) + was_primary)


def _status(o: Observation) -> str:
    if o.own.postgres is not Postgres.STANDBY:
        return "PRI" if score(o) == PRIMARY_SCORE else "STOP"
    if not o.streaming:
        return "HS:alone"
    if _is_admitted(o):
        return "HS:sync" if o.config.synchronous else "HS:async"
    return "HS:connected" if o.policy.mode == "async" else "HS:async"


def _data_status(o: Observation) -> str:
    config = o.config
    if config.primary == o.name and o.record.data is Data.COMPLETE:
        return LATEST
    if _is_admitted(o) and config.synchronous:
        return SYNC if election.is_elected(o) else QUORUM
    return ASYNC if _is_admitted(o) or _status(o) == "HS:async" else DISCONNECTED


def _is_current(o: Observation) -> bool:
    """Return whether this node's data status cannot date from before it was away."""
    majority = 2 * (1 + len(o.others)) > len(o.policy.nodes)
    return majority or election.is_elected(o) or o.own.postgres is Postgres.PRIMARY


def of_node(o: Observation) -> dict[str, str | None]:
    """Return this node's attributes in the order in which to write them; None for one that must not exist."""
    if not o.config.term:
        # During a migration, the others still belong to the former resource agent.
        return {CURRENT: "yes"} if _is_current(o) else {}
    return {
        SCORE: score(o),
        STATUS: _status(o),
        DATA_STATUS: _data_status(o),
        CURRENT: "yes" if _is_current(o) else None,
        PRIORITY: str(o.policy.priority),
    }


def outdated(o: Observation) -> list[str]:
    """Return the absent nodes that a primary must mark as lacking commits, because they cannot do that themselves."""
    absent = (name for name in o.policy.nodes if name != o.name and name not in o.others)
    return [name for name in absent if score(o) == PRIMARY_SCORE and name not in o.config.admitted]
