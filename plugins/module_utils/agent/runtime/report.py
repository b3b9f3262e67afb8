# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's status as plain data, which ``status``, ``check`` and the playbooks read.

Pure: everything comes from the last observation and the state record. The keys are a public interface.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ..config import Config
from ..core.decide import handover_blocker
from ..core.model import Decision, Observation, PeerState, Role, StateRecord
from ..core.serialization import non_default_fields
from ..core.state import serves_writes


def lag_bytes(o: Observation) -> int | None:
    """Return the standby's lag in bytes of WAL; None if a node has not reported its position."""
    peer_state = o.peer_state
    if peer_state is None or not o.fresh or not (o.received and peer_state.received):
        return None
    if o.record.role is Role.PRIMARY and peer_state.role is Role.STANDBY:
        return max(o.received - peer_state.received, 0)
    if o.record.role is Role.STANDBY and peer_state.role is Role.PRIMARY:
        return max(peer_state.received - o.received, 0)
    return None


def takeover_agreed(o: Observation) -> bool:
    """Return whether the protocol would let the standby take over now: the key ``redundant`` of the status.

    That is only part of the evidence from which :func:`...status.report.assess` calls a cluster redundant.
    """
    peer_state = o.peer_state
    if peer_state is None or not o.fresh or peer_state.term != o.record.term or o.paused or peer_state.paused:
        return False
    if o.record.role is Role.PRIMARY:
        return o.takeover_granted and o.streaming and not handover_blocker(o)
    # Without fencing or etcd, this node takes over only from a primary in strict mode.
    proof = o.fencing or bool(o.record.store) or (o.strict and peer_state.strict)
    return o.may_take_over and o.streaming and peer_state.role is Role.PRIMARY and peer_state.grants_takeover and proof


def of_cluster(config: Config) -> dict[str, Any]:
    """Return the configuration, without secrets."""
    return {
        "name": config.name,
        "peer": config.peer,
        "stack": config.stack,
        "strict": config.strict,
        "fencing": config.fencing,
        # A strict primary never fences, so there is no race.
        "fence_delay_seconds": 0.0 if config.strict else config.timing.fence_delay,
        "lag_limit_bytes": config.lag_limit_bytes,
    }


def of_server(record: StateRecord, o: Observation) -> dict[str, Any]:
    """Return the state of this node."""
    return {
        "role": record.role.value,
        "reign": record.term,
        "waits": record.sync_required,
        "eligible": record.eligible and record.boot == o.boot,
        "offered": record.offered,
        "yielded": record.yielded,
        "was_primary": record.was_primary,
        "may_rejoin": record.may_rejoin,
        "postgres": o.postgres.value,
        "healthy": o.healthy,
        "reach": o.clients_reachable,
        "follows": o.streaming,
        "waiting": o.sync_active,
        "caught_up": o.caught_up,
        "received": o.received,
        "clean": o.clean,
        "arbiter": o.witness.value,
        "fenced": o.fenced.value,
        "write": serves_writes(replace(o, record=record)),
        "lag_bytes": lag_bytes(o),
        "redundant": takeover_agreed(o),
    }


def of_etcd(facts: dict[str, Any], o: Observation) -> dict[str, Any]:
    """Return the state of etcd, without which no node could take over."""
    problem = facts["problem"] or ("" if o.record.store else "The nodes have not enrolled it yet.")
    return {"etcd": {**facts, "problem": problem}, "redundant": takeover_agreed(o) and not problem}


def of_peer(peer_state: PeerState | None, o: Observation, silent_for: float) -> dict[str, Any]:
    """Return the peer's last heartbeat and its age."""
    heard = None
    if peer_state is not None:
        heard = non_default_fields(peer_state) | {"role": peer_state.role.value, "postgres": peer_state.postgres.value}
    fresh = heard is not None and silent_for <= o.timing.message_max_age
    return {"fresh": fresh, "silent_for": round(silent_for, 3), "heard": heard}


def of_decision(decision: Decision, seconds: float) -> dict[str, Any]:
    """Return the last decision and its age."""
    return {
        "action": decision.action.value,
        "reason": decision.reason,
        "text": decision.text,
        "proof": decision.proof.value if decision.proof else None,
        "for_seconds": round(seconds, 3),
    }
