# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The health query and the interpretation of its result. No I/O.

This module util is private to the collection.
"""

from __future__ import annotations

import threading
from dataclasses import dataclass
from typing import Any

from ..core.model import Postgres
from .processes import Postmaster

STALL_SECONDS = 2.0
"""The write probe commits every second, so replication that transfers nothing for longer is stalled."""

HEALTH_QUERY = """
SELECT me.recovering,
       current_setting('synchronous_standby_names'),
       (CASE WHEN me.recovering THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
             ELSE pg_current_wal_flush_lsn() END - '0/0')::bigint,
       peer.state, peer.sync_state, (peer.flush_lsn - '0/0')::bigint,
       receiver.status, receiver.last_msg_receipt_time::text,
       (CASE WHEN me.recovering THEN pg_last_wal_replay_lsn() END - '0/0')::bigint
FROM (SELECT pg_is_in_recovery() AS recovering) AS me
LEFT JOIN (SELECT state, sync_state, flush_lsn FROM pg_stat_replication WHERE application_name = %s
           ORDER BY state = 'streaming' DESC, flush_lsn DESC NULLS LAST LIMIT 1) AS peer ON true
LEFT JOIN pg_stat_wal_receiver AS receiver ON true
"""
"""A standby's receive LSN is flushed, but is unknown until it streams; until then its replay LSN counts."""


@dataclass(frozen=True)
class Row:
    """The result of :data:`HEALTH_QUERY`. WAL positions are in bytes.

    :ivar position: the local WAL position.
    :ivar peer_flush: the position that the peer has flushed.
    :ivar arrived: the local time of the last message from the primary; only compared for equality.
    """

    recovering: bool
    names: str
    position: int
    peer_state: str | None = None
    peer_sync: str | None = None
    peer_flush: int | None = None
    receiver: str | None = None
    arrived: str | None = None
    replayed: int | None = None


def row_of(values: Any) -> Row:
    """Convert a result tuple to a row."""
    recovering, names, position, *rest = values
    return Row(bool(recovering), str(names), int(position or 0), *rest)


def standby_names(peer: str) -> str:
    """Return the synchronous_standby_names that makes every commit wait for the peer."""
    return f'"{peer}"'


@dataclass(frozen=True)
class SyncProof:
    """The proof that synchronous replication is in effect. It is valid for one postmaster.

    :ivar position: every commit that was acknowledged without waiting lies before this WAL position.
    """

    postmaster: Postmaster
    names: str
    position: int


class SyncProofHolder:
    """Shares the proof between the action that establishes it and the monitor thread."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._proof: SyncProof | None = None

    @property
    def proof(self) -> SyncProof | None:
        """The current proof."""
        with self._lock:
            return self._proof

    def proven(self, proof: SyncProof, preempted: threading.Event | None = None) -> None:
        """Store a proof, unless its action was preempted: synchronous replication may have been turned off since."""
        with self._lock:
            if preempted is None or not preempted.is_set():
                self._proof = proof

    def forget(self) -> None:
        """Discard the proof. Call this before any change that would invalidate it."""
        with self._lock:
            self._proof = None


@dataclass(frozen=True)
class LocalState:
    """The state of the local PostgreSQL. Each field means the same as in :class:`..core.model.Observation`.

    :ivar behind: the standby's lag in bytes as this node sees it; None if unknown.
    :ivar problem: why the state is unhealthy or unknown, for the operator.
    """

    postgres: Postgres
    healthy: bool = True
    streaming: bool = False
    sync_active: bool | None = None
    caught_up: bool = False
    received: int = 0
    clean: bool = False
    behind: int | None = None
    problem: str = ""
    slow: bool = False
    ran_as_primary: bool = False


class Progress:
    """Tracks the progress of replication between polls."""

    def __init__(self) -> None:
        self._value: object = None
        self._at = float("-inf")
        self._began: int | None = None

    def moves(self, value: object, now: float) -> bool:
        """Return whether the value has changed recently."""
        if value != self._value:
            self._value, self._at = value, now
        return now - self._at <= STALL_SECONDS

    def began(self, streaming: bool, position: int) -> int:
        """Return the WAL position at which the standby started streaming.

        A commit that was cancelled while it waited for an absent standby is durable here, before that position.
        """
        self._began = (position if self._began is None else self._began) if streaming else None
        return position if self._began is None else self._began


def sync_active(row: Row, postmaster: Postmaster, proof: SyncProof | None) -> bool | None:
    """Return whether synchronous replication is in effect; None while neither is proven."""
    if not row.names:
        return False
    if proof is not None and proof.postmaster == postmaster and proof.names == row.names:
        return True
    return None


def of_primary(row: Row, postmaster: Postmaster, proof: SyncProof | None, progress: Progress, now: float) -> LocalState:
    """Interpret a primary's row. Its health comes from the write probe."""
    streams = row.peer_state == "streaming"
    flushed = row.peer_flush if row.peer_flush is not None else 0
    # A frozen standby stays connected until wal_sender_timeout, but its flush position stops advancing.
    moves = progress.moves(row.peer_flush, now) or flushed >= row.position
    active = sync_active(row, postmaster, proof)
    began = progress.began(streams and moves, row.position)
    has_older = active is True and proof is not None and flushed >= max(proof.position, began)
    return LocalState(
        Postgres.PRIMARY,
        streaming=streams and moves,
        sync_active=active,
        caught_up=streams and has_older and row.peer_sync in ("sync", "quorum"),
        received=row.position,
        behind=max(row.position - flushed, 0) if row.peer_flush is not None else None,
    )


def of_standby(row: Row, progress: Progress, now: float) -> LocalState:
    """Interpret a standby's row."""
    arrives = progress.moves((row.position, row.arrived), now)
    return LocalState(
        Postgres.STANDBY,
        streaming=row.receiver == "streaming" and arrives,
        received=row.position,
        behind=max(row.position - row.replayed, 0) if row.replayed is not None else None,
    )
