# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The PostgreSQL side of a switchover: the old primary shuts down cleanly and the candidate is promoted.

Both sides run concurrently, each on its own node, without a coordinator. Each keeps a connection to the other, over
which the old primary sees that the candidate is ready and, later, promoted. The candidate acts on the WAL itself: it
promotes when its last record is the shutdown checkpoint, after which the old primary accepts no commit (S1). Signals
from the old primary can only delay the promotion.
"""

from __future__ import annotations

import os
import re
import signal
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ...common.errors import PghaError
from ...common.runner import Runner, run
from .. import pgdata
from ..model import Lsn
from ..shutdown import Shutdown
from ..wal.wal_files import waldump
from .link import SqlSession

APPLICATION = "pgha switchover"
MAX_FLUSH_LAG_BYTES = 16 * 1024 * 1024
"""If the standby lags by more than one WAL segment, catching up would dominate the write outage."""
MAX_REPLAY_LAG_BYTES = 4 * MAX_FLUSH_LAG_BYTES
"""A standby with more unreplayed WAL than this accepts writes only seconds after its promotion."""
LAG_POLL_SECONDS = 0.05

ARCHIVER_SECONDS = 20.0
"""For the old primary's archiver. The candidate is promoted meanwhile, and waits 30 seconds for this shutdown."""
SENDERS = "SELECT pid, application_name, flush_lsn IS NULL FROM pg_stat_replication"
STANDBY_STATE = """
SELECT pg_is_in_recovery(), state, sync_state, pg_wal_lsn_diff(pg_current_wal_lsn(), flush_lsn)::bigint,
       pg_wal_lsn_diff(flush_lsn, replay_lsn)::bigint
FROM (VALUES (%s)) AS wanted (name) LEFT JOIN pg_stat_replication ON lower(application_name) = lower(wanted.name)
"""
PEER_CONNECTED = (
    "SELECT EXISTS (SELECT FROM pg_stat_activity WHERE starts_with(application_name, %s) AND client_addr IS NOT NULL)"
)
STREAM_STATE = """
SELECT pg_last_wal_replay_lsn()::text, pg_last_wal_receive_lsn()::text,
       EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming'), received_tli,
       pg_size_bytes(current_setting('wal_segment_size'))
FROM (VALUES (1)) AS always LEFT JOIN pg_stat_wal_receiver ON true
"""
RECORD = re.compile(r"^rmgr: XLOG .*, lsn: ([0-9A-F]+/[0-9A-F]+), .* desc: CHECKPOINT_SHUTDOWN ")


def stop_blocker(row: Any, standby: str, mode: str) -> str:
    """Return why this primary must not be stopped for that standby now, or "" if it may be."""
    in_recovery, state, sync_state, behind, unreplayed = row
    if in_recovery:
        return "this node is no longer the primary"
    if state != "streaming":
        return f"{standby} is not streaming from this node"
    if mode != "async" and sync_state not in ("sync", "quorum"):
        return f"{standby} is not a synchronous standby ({sync_state})"
    if behind is None or behind > MAX_FLUSH_LAG_BYTES:
        return f"{standby} is {behind if behind is not None else 'an unknown number of'} bytes behind"
    if unreplayed is None or unreplayed > MAX_REPLAY_LAG_BYTES:
        return f"{standby} has {unreplayed if unreplayed is not None else 'an unknown number of'} bytes still to replay"
    return ""


def senders(session: SqlSession, standby: str) -> tuple[list[int], list[int]]:
    """Return the WAL senders of a standby, and those of other clients that have never confirmed any WAL."""
    rows = session.ask(SENDERS)
    spared = [pid for pid, name, _unconfirmed in rows if name.lower() == standby.lower()]
    return spared, [pid for pid, name, unconfirmed in rows if unconfirmed and name.lower() != standby.lower()]


@dataclass
class OldPrimary:
    """The primary's side of a switchover.

    :ivar local: a superuser session on this node.
    :ivar peer: a session on the standby.
    """

    local: SqlSession
    peer: SqlSession
    standby: str
    mode: str
    data_directory: Path
    _shutdown: Shutdown | None = field(default=None, init=False)

    def check(self, seconds: float = 0.0) -> None:
        """Check again that the standby can be promoted.

        :param seconds: how long to wait for one that only lags. Each checkpoint is followed by a burst of full-page
            writes, and a switchover runs two.
        """
        deadline = time.monotonic() + seconds
        while True:
            row = self.local.ask(STANDBY_STATE, (self.standby,))[0]
            if not (blocker := stop_blocker(row, self.standby, self.mode)):
                return
            only_lags = not stop_blocker((*row[:3], 0, 0), self.standby, self.mode)
            if not only_lags or time.monotonic() >= deadline:
                raise PghaError(
                    f"Nothing was stopped: {blocker}.", next_step="run the status playbook, then the switchover again"
                )
            time.sleep(LAG_POLL_SECONDS)

    def checkpoint(self, seconds: float) -> None:
        """Run a checkpoint while clients are still connected, so that the shutdown checkpoint is short."""
        self.local.ask("CHECKPOINT", seconds=seconds)

    def standby_is_ready(self) -> bool:
        """Return whether the candidate is connected to this server."""
        return bool(self.local.ask(PEER_CONNECTED, (APPLICATION,))[0][0])

    def stop(self) -> None:
        """Start a fast shutdown, which disconnects clients and refuses new ones."""
        pid = pgdata.postmaster_pid(self.data_directory)
        if pid is None:
            raise PghaError("PostgreSQL is no longer running on this node.", next_step="run the status playbook")
        self._shutdown = Shutdown(self.data_directory, *senders(self.local, self.standby), ARCHIVER_SECONDS)
        os.kill(pid, signal.SIGINT)

    def has_stopped(self) -> bool:
        """Return whether PostgreSQL has stopped, and terminate processes that delay the shutdown."""
        if self._shutdown is not None:
            self._shutdown.step()
        return pgdata.postmaster_pid(self.data_directory) is None

    def standby_is_promoted(self) -> bool:
        """Return whether the candidate accepts writes. No response counts as no."""
        try:
            return not self.peer.ask("SELECT pg_is_in_recovery()")[0][0]
        except PghaError:
            return False

    def leave(self) -> None:
        """Close the connection to the candidate, which signals that this side is done."""
        self.peer.close()


def ends_in_shutdown(text: str, end: Lsn) -> bool:
    """Return whether the last record in pg_waldump's output is a shutdown checkpoint within the received WAL.

    :param end: how far the standby has received and replayed. The record must start before it.
    """
    lines = [line for line in text.splitlines() if line.startswith("rmgr:")]
    found = RECORD.match(lines[-1]) if lines else None
    return found is not None and Lsn.parse(found.group(1)) < end


class Candidate:
    """The standby's side of a switchover.

    :param local: a superuser session on this node.
    :ivar streamed_at: when streaming was last observed, on the monotonic clock.
    """

    def __init__(self, local: SqlSession, data_directory: Path, bin_directory: Path, runner: Runner = run) -> None:
        self._local = local
        self._data_directory = data_directory
        self._bin_directory = bin_directory
        self._runner = runner
        self._timeline = 0
        self._segment_bytes = 16 * 1024 * 1024
        # Two positions, because the last poll of the stream may already have seen the end of the WAL.
        self._seen = self._before = self._end = Lsn(0)
        self.streamed_at = 0.0

    def old_primary_is_connected(self) -> bool:
        """Return whether the old primary's side is connected to this server."""
        return bool(self._local.ask(PEER_CONNECTED, (APPLICATION,))[0][0])

    def stream_has_ended(self) -> bool:
        """Return whether streaming has stopped. While it runs, remember the replay position."""
        replayed, received, streaming, timeline, self._segment_bytes = self._local.ask(STREAM_STATE)[0]
        if streaming:
            self.streamed_at = time.monotonic()
            now = Lsn.parse(replayed)
            self._timeline = int(timeline)
            if now != self._seen:
                self._before, self._seen = self._seen if self._seen.value else now, now
            return False
        self._end = max(Lsn.parse(replayed), Lsn.parse(received))
        return bool(self._timeline)

    def has_shutdown_checkpoint(self) -> bool:
        """Return whether the last record that arrived is the primary's shutdown checkpoint (S1)."""
        if not self.stream_has_ended():
            return False
        where = self._bin_directory, self._data_directory, self._timeline
        argv = waldump(*where, self._before, self._end, segment_bytes=self._segment_bytes)
        # pg_waldump exits with an error at the end of the WAL, which is expected here.
        return ends_in_shutdown(self._runner(argv, timeout=20).stdout, self._end)
