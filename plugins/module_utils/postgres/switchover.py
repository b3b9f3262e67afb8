# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The two halves of a switchover, as far as PostgreSQL goes: one server stops in order, the other one takes over.

They run at the same time, each on its server, and need nobody between them. Each keeps a connection to the other one:
the primary sees that the standby is ready, and afterwards that it is promoted. What the standby acts upon is the log
itself: it promotes when the last record that it has is the primary's shutdown checkpoint, which a primary writes last
of all and after which it takes no commit (S1). What the primary's half says can only hold it back.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import os
import re
import signal
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Protocol

from ..common.errors import PghaError
from ..common.runner import Runner, run
from ..common.wait import wait_until
from . import pgdata
from .model import Lsn
from .shutdown import Shutdown

APPLICATION = "pgha switchover"
INFORMED = f"{APPLICATION}, left behind"
"""What the primary's half calls itself once its server has the record that it is left behind."""
PROMOTE_RETRY_SECONDS = 0.1
MAX_FLUSH_LAG_BYTES = 16 * 1024 * 1024
"""A standby farther behind than one WAL file makes the pause longer than the copy of what is missing."""
MAX_REPLAY_LAG_BYTES = 4 * MAX_FLUSH_LAG_BYTES
"""A standby that has written more than this and not replayed it takes writes only seconds after its promotion."""

ARCHIVER_SECONDS = 20.0
"""For the old primary's archiver. The standby is promoted meanwhile, and waits 30 seconds for this server to end."""
SENDERS = "SELECT pid, application_name, flush_lsn IS NULL FROM pg_stat_replication"
STANDBY_STATE = """
SELECT pg_is_in_recovery(), state, sync_state, pg_wal_lsn_diff(pg_current_wal_lsn(), flush_lsn)::bigint,
       pg_wal_lsn_diff(flush_lsn, replay_lsn)::bigint
FROM (VALUES (%s)) AS wanted (name) LEFT JOIN pg_stat_replication ON application_name = wanted.name
"""
SLOT = (
    "SELECT pg_create_physical_replication_slot(%s, true) "
    "WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = %s)"
)
PRESENT = (
    "SELECT EXISTS (SELECT FROM pg_stat_activity WHERE starts_with(application_name, %s) AND client_addr IS NOT NULL)"
)
LOOK_OVER = "SELECT pg_is_in_recovery(), set_config('application_name', %s, false)"
WATCH = """
SELECT pg_last_wal_replay_lsn()::text, pg_last_wal_receive_lsn()::text,
       EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming'), received_tli
FROM (VALUES (1)) AS always LEFT JOIN pg_stat_wal_receiver ON true
"""
BLOCKED = """EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'startup'
AND (starts_with(wait_event, 'RecoveryConflict') OR wait_event_type IN ('Lock', 'BufferPin')))"""
"""Whether readers keep a standby from replaying the rest of the log.

They may do that for max_standby_streaming_delay, 30 seconds (PostgreSQL's documentation, "Handling Query Conflicts"),
and until all is replayed nobody takes writes.
"""
TERMINATE_BLOCKERS = f"""SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity
WHERE backend_type = 'client backend' AND (xact_start IS NOT NULL OR state = 'disabled') AND pid <> pg_backend_pid()
AND NOT starts_with(application_name, 'pgha') AND {BLOCKED}"""
"""Ends them: all, as PostgreSQL does not say whom the log waits for. Not what watches a promotion.

With track_activities off a session's state is ``disabled``, and its transaction is not shown.
"""
PROMOTE = f"SELECT pg_promote(false), ({TERMINATE_BLOCKERS})"
RECORD = re.compile(r"^rmgr: XLOG .*, lsn: ([0-9A-F]+/[0-9A-F]+), .* desc: CHECKPOINT_SHUTDOWN ")


class SqlSession(Protocol):
    """An open session."""

    def ask(self, statement: str, values: tuple[Any, ...] = (), *, seconds: float = 5) -> list[Any]: ...

    def close(self) -> None: ...


def complaint(row: Any, standby: str, mode: str) -> str:
    """Return what forbids to stop this primary for that standby now; nothing when all is well."""
    in_recovery, state, sync_state, behind, unreplayed = row
    if in_recovery:
        return "this server is no primary any more"
    if state != "streaming":
        return f"{standby} does not stream from here"
    if mode == "sync" and sync_state not in ("sync", "quorum"):
        return f"{standby} is no synchronous standby ({sync_state})"
    if behind is None or behind > MAX_FLUSH_LAG_BYTES:
        return f"{standby} is {behind if behind is not None else 'an unknown number of'} bytes behind"
    if unreplayed is None or unreplayed > MAX_REPLAY_LAG_BYTES:
        return f"{standby} has {unreplayed if unreplayed is not None else 'an unknown number of'} bytes still to replay"
    return ""


def senders(session: SqlSession, standby: str) -> tuple[list[int], list[int]]:
    """Return the WAL senders of a standby, and those of other clients that have never confirmed anything."""
    rows = session.ask(SENDERS)
    spared = [pid for pid, name, _silent in rows if name == standby]
    return spared, [pid for pid, name, silent in rows if silent and name != standby]


@dataclass
class OldPrimary:
    """The primary that hands over.

    :ivar local: a session of a superuser here.
    :ivar peer: a session on the standby.
    """

    local: SqlSession
    peer: SqlSession
    standby: str
    mode: str
    data_directory: Path
    _shutdown: Shutdown | None = field(default=None, init=False)

    def check(self) -> None:
        """Derive anew that the standby may take over."""
        wrong = complaint(self.local.ask(STANDBY_STATE, (self.standby,))[0], self.standby, self.mode)
        if wrong:
            raise PghaError(
                f"Nothing was stopped: {wrong}.", next_step="run the status playbook, then the switchover again"
            )

    def checkpoint(self, seconds: float) -> None:
        """Write everything to disk now, while clients go on: the checkpoint of the shutdown is small then."""
        self.local.ask("CHECKPOINT", seconds=seconds)

    def standby_is_ready(self) -> bool:
        """Return whether the other half is connected to here."""
        return bool(self.local.ask(PRESENT, (APPLICATION,))[0][0])

    def stop(self) -> None:
        """Begin to stop in order; clients are disconnected, and refused from then on."""
        pid = pgdata.postmaster_pid(self.data_directory)
        if pid is None:
            raise PghaError("PostgreSQL does not run here any more.", next_step="run the status playbook")
        self._shutdown = Shutdown(self.data_directory, *senders(self.local, self.standby), ARCHIVER_SECONDS)
        os.kill(pid, signal.SIGINT)

    def has_stopped(self) -> bool:
        """Return whether nothing of PostgreSQL runs here any more, and end what holds the shutdown up."""
        if self._shutdown is not None:
            self._shutdown.step()
        return pgdata.postmaster_pid(self.data_directory) is None

    def standby_is_promoted(self, informed: bool) -> bool:
        """Return whether the other server takes writes; no answer is a no.

        :param informed: this server has the record that it is left behind. The other half waits until it is told so.
        """
        try:
            return not self.peer.ask(LOOK_OVER, (INFORMED if informed else APPLICATION,))[0][0]
        except PghaError:
            return False

    def leave(self) -> None:
        """End the connection to the other half, which tells it that nothing is left to wait for."""
        self.peer.close()


def ends_in_shutdown(text: str, end: Lsn) -> bool:
    """Return whether the last record of what pg_waldump printed is a shutdown checkpoint that reaches to the end.

    :param end: how far the standby has received and replayed; a record begins before.
    """
    lines = [line for line in text.splitlines() if line.startswith("rmgr:")]
    found = RECORD.match(lines[-1]) if lines else None
    return found is not None and Lsn.parse(found.group(1)) < end


class Candidate:
    """The standby that takes over.

    :param local: a session of a superuser here.
    :ivar streamed_at: when the primary was last seen to send, on the monotonic clock.
    """

    def __init__(self, local: SqlSession, data_directory: Path, bin_directory: Path, runner: Runner = run) -> None:
        self._local = local
        self._data_directory = data_directory
        self._bin_directory = bin_directory
        self._runner = runner
        self._timeline = 0
        # Two places, because the last look at a running stream may have found its very end already.
        self._seen = self._before = self._end = Lsn(0)
        self.streamed_at = 0.0

    def old_primary_is_connected(self) -> bool:
        """Return whether the other half is connected to here."""
        return bool(self._local.ask(PRESENT, (APPLICATION,))[0][0])

    def old_primary_is_informed(self) -> bool:
        """Return whether the other half has said that its server knows itself to be left behind."""
        return bool(self._local.ask(PRESENT, (INFORMED,))[0][0])

    def stream_has_ended(self) -> bool:
        """Return whether the primary sends no more; remembers how far the log reached while it did."""
        replayed, received, streaming, timeline = self._local.ask(WATCH)[0]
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
        argv = [str(self._bin_directory / "pg_waldump"), "--path", str(self._data_directory / "pg_wal")]
        argv += ["--timeline", str(self._timeline), "--start", str(self._before)]
        # It ends with an error where the log ends, and that is what is wanted here.
        return ends_in_shutdown(self._runner(argv, timeout=20).stdout, self._end)

    def promote(self, deadline: float) -> None:
        """Become primary, and wait until writes are taken."""
        told = 0.0

        def promoted() -> bool:
            nonlocal told
            if not self._local.ask("SELECT pg_is_in_recovery()")[0][0]:
                return True
            # Told again and again: a request that arrives while the server gets over the loss of the stream is taken
            # note of and then slept upon, for seconds (seen). Not waited for there: it looks ten times a second only.
            if time.monotonic() - told > PROMOTE_RETRY_SECONDS:
                told = time.monotonic()
                with contextlib.suppress(PghaError):
                    self._local.ask(PROMOTE)
            return False

        wait_until(promoted, deadline, "this server is promoted")

    def make_slots(self, names: list[str]) -> None:
        """Keep WAL for the standbys from now on."""
        for name in names:
            self._local.ask(SLOT, (name, name))


Giver, Taker, Asks, WAY, AGAIN_SECONDS = (
    OldPrimary,
    Candidate,
    SqlSession,
    TERMINATE_BLOCKERS,
    PROMOTE_RETRY_SECONDS,
)  # FORMER
FAR_BYTES, MUCH_BYTES, STANDING = MAX_FLUSH_LAG_BYTES, MAX_REPLAY_LAG_BYTES, STANDBY_STATE  # FORMER
