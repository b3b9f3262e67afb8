# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha-guard's view of the local PostgreSQL, over one connection that it keeps open."""

from __future__ import annotations

import contextlib
import sys
import time
from collections.abc import Callable

from ..common.errors import PghaError
from ..common.runner import Runner, as_user
from ..common.system.users import acting_as
from ..common.unknown import Unknown
from ..postgres import pgdata
from ..postgres.instance import Instance
from ..postgres.local import promotion
from ..postgres.local.link import QUERY_SECONDS, SqlSession, open_session
from ..postgres.local.locks import LoginLockedError, noticing_locks
from ..postgres.local.poll import Poller, Row
from ..postgres.local.processes import Processes
from ..postgres.local.sync_proof import has_reloaded
from ..postgres.model import Position
from ..postgres.wal import wal_extent
from . import overtaken
from .settings import Settings


class Monitor:
    """Queries one PostgreSQL.

    :ivar connect: opens a session.
    :ivar locked: a lock has kept the last poll out.
    """

    def __init__(
        self, settings: Settings, instance: Instance, runner: Runner, clock: Callable[[], float] = time.monotonic
    ) -> None:
        self._settings, self._instance, self._clock = settings, instance, clock
        self._tools = as_user(runner, instance.owner)
        self.processes = Processes(instance.data)
        self.connect = noticing_locks(self._connect, self.processes, instance.socket)
        self.link, self.locked = Poller(self.connect), False
        self.close = self.link.close
        self._scanned: tuple[object, float, wal_extent.Extent | None] = (None, 0.0, None)

    def _connect(self, options: str = "", patience: float = QUERY_SECONDS, **more: str) -> SqlSession:
        service = "pgha-agent" if self._settings.etcd else "pgha-guard"
        login = {**self._instance.owner_login(), "application_name": service, **more}
        return open_session({**login, "patience": patience, "options": options})

    def row(self) -> Row | None:
        """Return the state; None while PostgreSQL starts, stops or hangs."""
        row, locked = None, False
        try:
            if self.processes.status() == "ready":
                row = self.link.poll()
            else:
                self.close()
        except PghaError as error:
            locked = isinstance(error, LoginLockedError)
        self.locked = locked
        return row

    def receives_unseen(self) -> bool:
        """For a standby whose poll has failed: return whether it is open, and has a WAL receiver."""
        return self.processes.status() == "ready" and self.processes.has_receiver()

    def checkpointer_has_reloaded(self) -> bool:
        """Return whether that is proven."""
        with contextlib.suppress(PghaError):
            return has_reloaded(self.link, self.processes)
        return False

    def _extent(self, key: object, max_age: float) -> wal_extent.Extent | None:
        if self._scanned[0] != key or self._clock() - self._scanned[1] > max_age:
            control = pgdata.control(self._instance.data, self._instance.binaries, self._tools)
            found = (
                wal_extent.read(self._instance.data, self._instance.binaries, control, self._tools, search=False)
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
        with contextlib.suppress(OSError), acting_as(self._instance.owner):
            if identifier := int.from_bytes(control.read_bytes()[:8], sys.byteorder):
                return str(identifier)
        return Unknown(f"{control} cannot be read")

    def start_of_timeline(self) -> int | Unknown:
        """Return where the timeline of the local primary begins."""
        if (row := self.row()) is None or row.recovering or (timeline := row.timeline) is None:
            return Unknown("PostgreSQL does not answer")
        if timeline == 1:
            return 1
        history = pgdata.history(self._instance.data, timeline)
        if history is None or not history.switches:
            return Unknown(f"the history file of timeline {timeline} cannot be read")
        return history.switches[-1].lsn.value

    def request_promotion(self, *, connected: bool) -> None:
        """Promote the standby, even if it accepts no connections. It finishes its replay first."""
        with contextlib.suppress(PghaError):
            if connected:
                promotion.request(self.link, lambda: self.link.ask(promotion.TERMINATE_BLOCKERS))
                return
        if self.processes.is_standby():
            promotion.signal(self._instance, self._tools)
