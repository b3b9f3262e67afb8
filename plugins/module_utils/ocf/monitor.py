# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha-guard's view of the local PostgreSQL, over one connection that it keeps open.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import sys
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ..agent.monitor.sessions import QUERY_SECONDS, open_session
from ..common.errors import PghaError
from ..common.runner import Completed, Runner
from ..common.system.identity import acting_as
from ..common.unknown import Unknown
from ..postgres import pgdata
from ..postgres.model import Position
from ..postgres.switchover import SqlSession
from ..postgres.wal import wal_extent
from . import overtaken
from .processes import Processes
from .settings import Instance, Settings

STATE = """
SELECT recovering, current_setting('synchronous_standby_names'), current_setting('primary_conninfo') = '',
       (CASE WHEN recovering THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END - '0/0')::bigint,
       (pg_last_wal_receive_lsn() - '0/0')::bigint, receiver.pid, receiver.status = 'streaming',
       ARRAY(SELECT ARRAY[application_name, pid::text, (flush_lsn - '0/0')::text] FROM pg_stat_replication
             WHERE state = 'streaming' AND flush_lsn IS NOT NULL ORDER BY flush_lsn)
FROM pg_is_in_recovery() AS recovering LEFT JOIN pg_stat_wal_receiver AS receiver ON true
"""
CHECKPOINTER_HAS_RELOADED = """
SELECT EXISTS (SELECT FROM pg_stat_activity WHERE wait_event IN ('SyncRep', 'CheckpointerMain', 'CheckpointWriteDelay'))
"""
"""Commits wait only once the checkpointer has read the setting. It has if it is idle or throttled, or if one waits."""


@dataclass(frozen=True)
class Row:
    """The result of :data:`STATE`.

    :ivar position: how far a primary has flushed, or a standby has replayed.
    :ivar received: None until the standby has tried to stream.
    :ivar receiver: the WAL receiver.
    :ivar senders: the WAL sender and the flushed position of each streaming client, by its name.
    """

    recovering: bool
    setting: str
    has_no_upstream: bool
    position: int
    received: int | None = None
    receiver: int | None = None
    streaming: bool = False
    senders: Mapping[str, tuple[int, int]] = field(default_factory=dict)

    @classmethod
    def of(cls, values: Any) -> Row:
        """Convert a result tuple."""
        recovering, setting, no_upstream, position, received, receiver, streaming, senders = values
        by_name = {name: (int(pid), int(flushed)) for name, pid, flushed in senders}
        return cls(recovering, setting, no_upstream, position or 0, received, receiver, bool(streaming), by_name)


def as_owner(runner: Runner, owner: str) -> Runner:
    """Return a runner for the tools that parse the files of PostgreSQL's user."""

    def run(argv: Any, **options: Any) -> Completed:
        return runner(["setpriv", f"--reuid={owner}", f"--regid={owner}", "--init-groups", "--", *argv], **options)

    return run


class Monitor:
    """Queries one PostgreSQL.

    :ivar silent_since: when queries began to time out; None while it answers, if only with an error.
    """

    def __init__(
        self, settings: Settings, instance: Instance, runner: Runner, clock: Callable[[], float] = time.monotonic
    ) -> None:
        self._settings, self._instance, self._clock = settings, instance, clock
        self._tools, self._binaries = as_owner(runner, settings.owner), Path(settings.bin_directory)
        self.processes = Processes(instance.data)
        self.silent_since: float | None = None
        self._session: SqlSession | None = None
        self._scanned: tuple[object, float, wal_extent.Extent | None] = (None, 0.0, None)

    def close(self) -> None:
        """Close the connection."""
        if self._session is not None:
            self._session.close()
        self._session, self.silent_since = None, None

    def ask(self, statement: str, values: tuple[Any, ...] = ()) -> list[Any] | None:
        """Run a statement; None if that fails."""
        owner, one, since = self._settings.owner, self._instance, self.silent_since
        try:
            if self._session is None:
                login = {"host": one.socketdir, "port": one.pgport, "user": owner, "application_name": "pgha-guard"}
                self._session = open_session({**login, "owner": owner, "patience": QUERY_SECONDS})
            rows = self._session.ask(statement, values, seconds=QUERY_SECONDS)
        except PghaError as failed:
            with contextlib.suppress(Exception):
                self.close()
            # An error without a cause from the driver is a timeout.
            self.silent_since = (since or self._clock()) if failed.__cause__ is None else None
            return None
        self.silent_since = None
        return rows

    def row(self) -> Row | None:
        """Return the state; None while PostgreSQL starts, stops or hangs."""
        if self.processes.status() != "ready":
            self.close()
            return None
        rows = self.ask(STATE)
        return Row.of(rows[0]) if rows else None

    def checkpointer_has_reloaded(self) -> bool:
        """See :data:`CHECKPOINTER_HAS_RELOADED`."""
        return self.ask(CHECKPOINTER_HAS_RELOADED) == [(True,)]

    def _extent(self, key: object, max_age: float) -> wal_extent.Extent | None:
        if self._scanned[0] != key or self._clock() - self._scanned[1] > max_age:
            control = pgdata.control(self._instance.data, self._binaries, self._tools)
            found = (
                wal_extent.read(self._instance.data, self._binaries, control, self._tools, search=False)
                if control
                else None
            )
            self._scanned = key, self._clock(), found
        return self._scanned[2]

    def end_of_wal(self, row: Row | None, key: object) -> int | None:
        """Return the end of the last complete record.

        What a standby has received may end inside a record, and is unknown after a restart.

        :param key: changes whenever the WAL may have changed.
        """
        if row is not None and row.received is not None and row.position >= row.received:
            return row.position
        extent = self._extent((key, row and row.received), 10.0)
        return max(extent.end.value, row.position if row else 0) if extent else None

    def is_on_timeline_of(self, name: str, key: object) -> bool | None:
        """Return whether the local WAL is a prefix of that of a primary; None if either cannot be read."""
        extent = self._extent((key, name), 1.0)
        source = extent and name in self._settings.addresses and overtaken.source(self._settings, self._instance, name)
        if not extent or not source or not source.primary:
            return None
        end = Position(extent.history.timeline, extent.end)
        return source.history.contains(end) and source.history.shares_history(extent.history)

    def system_identifier(self) -> str | Unknown:
        """Return that of the data directory, without starting a program."""
        control = self._instance.data / "global" / "pg_control"
        with contextlib.suppress(OSError), acting_as(self._settings.owner):
            if identifier := int.from_bytes(control.read_bytes()[:8], sys.byteorder):
                return str(identifier)
        return Unknown(f"{control} cannot be read")

    def start_of_timeline(self) -> int | Unknown:
        """Return where the timeline of the local primary begins."""
        rows = self.ask("SELECT pg_walfile_name(pg_current_wal_lsn())")
        if not rows:
            return Unknown("PostgreSQL does not answer")
        if (timeline := int(rows[0][0][:8], 16)) == 1:
            return 1
        history = pgdata.history(self._instance.data, timeline)
        if history is None or not history.switches:
            return Unknown(f"the history file of timeline {timeline} cannot be read")
        return history.switches[-1].lsn.value

    def request_promotion(self) -> None:
        """Promote a standby that accepts no connections. It finishes its replay first."""
        argv = [str(self._binaries / "pg_ctl"), "promote", "--no-wait", "-D", self._instance.pgdata]
        self._tools(argv, timeout=QUERY_SECONDS * 5)
