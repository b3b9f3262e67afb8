# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The write probe: a primary proves that it accepts a new connection and makes a commit durable.

The commit waits only for the local disk, so that a lost standby is not mistaken for a dead disk.
"""

from __future__ import annotations

import contextlib
import math
import time
from collections.abc import Callable
from dataclasses import dataclass

from ...common.errors import PghaError
from ...runtime.loop import Worker
from .link import LOCKED, QUERY_SECONDS, Connect, SqlSession, code_of, is_timeout, leaves_session_open

PROBE_QUERY = "SELECT tablespace, code, said FROM pgha.beat(%s)"
"""Extends a file in every tablespace. The function is in ``roles/failover_agent/files/pgha.sql``."""
PLAIN_QUERY = "SELECT '', '', '' WHERE lo_unlink(lo_create(0)) IS NULL"
"""Needs no table, fires no event trigger, and shows no change to logical replication."""
INTERVAL_SECONDS = 1.0
MAX_PATIENCE_SECONDS = 300.0
"""Each probe that times out leaves a backend behind, so the next one waits longer. A pause would miss the recovery."""
RECONNECT_SECONDS = 4.5
LOCK_MILLISECONDS = 1000
LATE_SECONDS = 2.5
HARMLESS = (LOCKED, "40P01", "53000", "53200", "54000")
"""A lock, a deadlock, and the lack of what clients can use up: open files, memory, the lock table, transaction IDs."""
OPTIONS = " ".join(
    f"-c {setting}"
    for setting in (
        "synchronous_commit=local",
        f"lock_timeout={LOCK_MILLISECONDS}",
        "default_transaction_read_only=off",
    )
)


@dataclass(frozen=True)
class WriteResult:
    """The result of one write probe.

    :ivar works: whether PostgreSQL can write.
    :ivar message: the error, which may concern only the probe itself.
    :ivar answered: the backend responded, so none was left hanging.
    :ivar stalled_for: the seconds without progress, if that is the failure, rather than an error.
    """

    works: bool
    message: str = ""
    answered: bool = True
    stalled_for: float = 0.0

    @property
    def slow(self) -> bool:
        """Whether it is stalled."""
        return self.stalled_for > 0


def of_rows(rows: list[tuple[str, str, str]]) -> WriteResult:
    """Interpret the errors that the function returns per tablespace."""
    failures = [f"tablespace {name}: {message}" for name, code, message in rows if code not in HARMLESS]
    harmless = [f"tablespace {name}: {message}" for name, code, message in rows if code in HARMLESS]
    return WriteResult(not failures, "; ".join(failures or harmless))


def of_error(error: PghaError, before: WriteResult) -> WriteResult:
    """Interpret a probe that failed entirely.

    Only disk and internal errors make PostgreSQL unhealthy. A missing database or privilege is a setup error that a new
    primary would have too, so it leaves the health unchanged.
    """
    code, message = code_of(error), error.said or error.message
    if code == "53100" or code[:2] in ("58", "XX"):
        return WriteResult(False, message)
    return WriteResult(before.works, message, answered=not is_timeout(error))


class WriteProbe:
    """Runs the write probe while this node is primary.

    :param query: a statement that returns one row for each error, and its values.
    :param connect: opens a session, given its ``options`` and ``patience``; see :func:`.locks.noticing_locks`.
    :param is_primary: returns whether to probe now.
    :param changed: called when the health changes.
    :param slow_seconds: for how long a primary may be slow.
    """

    def __init__(
        self,
        query: tuple[str, tuple[str, ...]],
        connect: Connect,
        is_primary: Callable[[], bool],
        changed: Callable[[], None],
        *,
        slow_seconds: float,
        interval: float = INTERVAL_SECONDS,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._patience = self._least_patience = slow_seconds + 2 * LATE_SECONDS
        self._interval, self._clock = interval, clock
        self._query, self._connect, self._is_primary, self._changed = query, connect, is_primary, changed
        self._session: SqlSession | None = None
        self._connecting_since = self._committing_since = math.inf
        self._connected_at = self._advanced_at = -math.inf
        self._position = 0
        self.worker = Worker("write probe", self._step)
        self._last = WriteResult(True)

    def note_flushed(self, position: int) -> None:
        """Take a WAL position into account that is durable here. While that advances, a late commit is only slow."""
        if position > self._position:
            self._position, self._advanced_at = position, self._clock()

    @property
    def last(self) -> WriteResult:
        """The result of the last probe, or a failure if the current one is stalled."""
        since, what = min(
            (self._connecting_since, "accepts no new connection"),
            (max(self._committing_since, self._advanced_at), "completes no commit"),
        )
        if (last := self._last).works and (seconds := self._clock() - since) > LATE_SECONDS:
            return WriteResult(False, f"PostgreSQL {what}", stalled_for=seconds)
        return last

    def _step(self) -> float:
        longer = max(min(2 * self._patience, MAX_PATIENCE_SECONDS), self._least_patience)
        self._patience = self._least_patience if self.run_once().answered else longer
        return self._interval

    def run_once(self) -> WriteResult:
        """Probe once, if this node is primary."""
        before = self.last
        if self._is_primary():
            self._last = self._probe()
        else:
            self._connecting_since = self._committing_since = math.inf
            self._last, self._position = WriteResult(True), 0
        if before.works != self.last.works:
            self._changed()
        return self._last

    def _probe(self) -> WriteResult:
        try:
            session = self._renewed()
        except PghaError as error:
            return of_error(error, self._last)
        self._committing_since = min(self._committing_since, self._clock())
        try:
            # One backend waits out the stall. A second one would only hit its locks, which counts as harmless.
            result = of_rows(session.ask(*self._query, seconds=self._patience))
        except PghaError as error:
            result = of_error(error, self._last)
            if not leaves_session_open(error):
                self._drop()
        if result.answered:
            self._committing_since = math.inf
        return result

    def _open(self) -> SqlSession:
        """Return a new session. The first attempt is short, because only its end shows a lock as the cause."""
        try:
            return self._connect(options=OPTIONS, patience=QUERY_SECONDS)
        except PghaError as error:
            if not is_timeout(error):
                raise
        return self._connect(options=OPTIONS, patience=self._patience)

    def _renewed(self) -> SqlSession:
        """Return the session, reconnecting periodically: existing sessions keep working while the postmaster hangs."""
        if self._session is not None and self._clock() - self._connected_at < RECONNECT_SECONDS:
            return self._session
        self._connecting_since = min(self._connecting_since, self._clock())
        try:
            fresh = self._open()
        except PghaError as refused:
            if is_timeout(refused):
                raise
            # A lock or the lack of slots keeps new sessions out. The old one still works.
            self._connecting_since = math.inf
            if self._session is None:
                raise
            fresh = self._session
        if fresh is not self._session:
            self._drop()
        self._session, self._connected_at, self._connecting_since = fresh, self._clock(), math.inf
        return fresh

    def _drop(self) -> None:
        if self._session is not None:
            with contextlib.suppress(Exception):
                self._session.close()
        self._session = None
