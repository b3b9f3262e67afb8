# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The one query by which our services learn the role and the replication state of the local PostgreSQL."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from ...common.errors import PghaError
from .link import QUERY_SECONDS, Connect, Link, SqlSession, is_timeout

PREPARE = """
SET lock_timeout = '500ms';
PREPARE pgha_state AS
SELECT recovering, current_setting('synchronous_standby_names'), current_setting('primary_conninfo') = '',
       coalesce(lsn - '0/0', 0)::bigint, (pg_last_wal_receive_lsn() - '0/0')::bigint,
       receiver.pid, coalesce(receiver.status = 'streaming', false), receiver.last_msg_receipt_time::text,
       receiver.sender_host, (greatest(receiver.latest_end_lsn, receiver.flushed_lsn) - '0/0')::bigint,
       CASE WHEN recovering THEN receiver.received_tli ELSE ('x' || left(pg_walfile_name(lsn), 8))::bit(32)::int END,
       ARRAY(SELECT slot_name::text FROM pg_get_replication_slots() WHERE slot_type = 'physical'),
       (SELECT json_object_agg(coalesce(lower(application_name), ''),
                               json_build_array(pid, flush_lsn - '0/0', sender.state, sync_state, replay_lsn - '0/0',
                                                extract(epoch FROM flush_lag))
                               ORDER BY sender.state = 'streaming', flush_lsn NULLS FIRST)
        FROM pg_stat_get_wal_senders() AS sender JOIN pg_stat_get_activity(NULL) USING (pid))
FROM pg_is_in_recovery() AS recovering
CROSS JOIN LATERAL (SELECT CASE WHEN recovering THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END)
    AS now (lsn)
LEFT JOIN pg_stat_wal_receiver AS receiver ON true
"""
"""Planning it costs several times as much as running it.

A lock on a shared catalog keeps new sessions out, on the standbys too, so this one must last (S7). The query therefore
avoids the views that join pg_authid or pg_database, and any other statement gives up before the session is closed.
"""
STATE = "EXECUTE pgha_state"


class WalSender(NamedTuple):
    """A row of ``pg_stat_replication``."""

    pid: int
    flushed: int | None
    state: str = "streaming"
    sync_state: str = "async"
    replayed: int | None = None
    flush_seconds: float | None = None


@dataclass(frozen=True)
class Row:
    """The result of a poll. WAL positions are in bytes.

    :ivar setting: ``synchronous_standby_names``.
    :ivar position: how far a primary has flushed, or a standby has replayed.
    :ivar received: how far a standby has flushed; None until it has tried to stream.
    :ivar receiver: the WAL receiver.
    :ivar arrived: the local time of its last message; only compared for equality.
    :ivar upstream: the host that it streams from, whose WAL ends at ``upstream_end``.
    :ivar senders: by the lower-case name of the client. Of two with one name, the one that is further ahead.
    """

    recovering: bool
    setting: str
    has_no_upstream: bool
    position: int
    received: int | None = None
    receiver: int | None = None
    streaming: bool = False
    arrived: str | None = None
    upstream: str | None = None
    upstream_end: int | None = None
    timeline: int | None = None
    slots: Sequence[str] = ()
    senders: Mapping[str, WalSender] = field(default_factory=dict)

    @property
    def flushed(self) -> int:
        """How far the WAL is known to be on this node's disk."""
        return max(self.position, self.received or 0) if self.recovering else self.position

    def confirmed(self, name: str) -> int | None:
        """Return how far a standby has flushed; None unless it streams."""
        sender = self.senders.get(name.lower())
        return sender.flushed if sender and sender.state == "streaming" else None


class Poller(Link):
    """A link that can poll."""

    def __init__(self, connect: Connect, seconds: float = QUERY_SECONDS) -> None:
        def prepared() -> SqlSession:
            session = connect()
            try:
                session.ask(PREPARE, seconds=seconds)
            except PghaError:
                session.close()
                raise
            return session

        super().__init__(prepared, seconds)

    def poll(self) -> Row:
        """Query the state. A session that the server has ended is replaced, but a server that hangs is asked once."""
        fresh = self.session is None
        try:
            *first, senders = self.ask(STATE)[0]
        except PghaError as failed:
            if fresh or is_timeout(failed) or self.session is not None:
                raise
            return self.poll()
        values: list[Any] = [*first, {name: WalSender(*one) for name, one in (senders or {}).items()}]
        return Row(*values)
