# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Interprets a poll of PostgreSQL. No I/O."""

from __future__ import annotations

from dataclasses import dataclass

from ...postgres.local.poll import Row, WalSender
from ...postgres.local.processes import Postmaster
from ...postgres.local.sync_proof import SyncProof
from ..core.model import Postgres

STALL_SECONDS = 2.0
"""The write probe commits every second, so replication that transfers nothing for longer is stalled."""


def standby_names(peer: str) -> str:
    """Return the synchronous_standby_names that makes every commit wait for the peer."""
    return f'"{peer}"'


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
    stalled_for: float | None = None
    lagging: bool = False
    orphaned: bool = False
    late: bool = False
    was_standby: bool = False
    connected: bool = False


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
    if not row.setting:
        return False
    if proof is not None and proof.postmaster == postmaster and proof.names == row.setting:
        return True
    return None


def of_primary(
    row: Row, postmaster: Postmaster, proof: SyncProof | None, progress: Progress, now: float, *, peer: str
) -> LocalState:
    """Interpret a primary's row. Its health comes from the write probe."""
    sender = row.senders.get(peer.lower(), WalSender(0, None, ""))
    streams, flushed = sender.state == "streaming", sender.flushed or 0
    # A frozen standby stays connected until wal_sender_timeout, but its flush position stops advancing.
    moves = progress.moves(sender.flushed, now) or flushed >= row.position
    active = sync_active(row, postmaster, proof)
    began = progress.began(streams and moves, row.position)
    has_older = active is True and proof is not None and flushed >= max(proof.position, began)
    return LocalState(
        Postgres.PRIMARY,
        streaming=streams and moves,
        sync_active=active,
        caught_up=streams and has_older and sender.sync_state in ("sync", "quorum"),
        received=row.position,
        behind=max(row.position - flushed, 0) if sender.flushed is not None else None,
    )


def of_standby(row: Row, progress: Progress, now: float) -> LocalState:
    """Interpret a standby's row."""
    arrives = progress.moves((row.flushed, row.arrived), now)
    return LocalState(
        Postgres.STANDBY,
        streaming=row.streaming and arrives,
        received=row.flushed,
        behind=row.flushed - row.position,
        connected=row.streaming,
    )
