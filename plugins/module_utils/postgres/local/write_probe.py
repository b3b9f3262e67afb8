# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The write probe: a primary proves that it accepts a new connection and makes a commit durable.

The commit waits only for the local disk, so that a lost standby is not mistaken for a dead disk.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable
from dataclasses import dataclass

from ...common.errors import PghaError
from ...runtime.loop import Worker
from .link import Connect, SqlSession, code_of, is_timeout

PROBE_QUERY = "SELECT tablespace, code, said FROM pgha.beat(%s)"
"""Writes a file in every tablespace. The function is in ``roles/failover_agent/files/pgha.sql``."""
PLAIN_QUERY = "SELECT '', '', '' WHERE lo_unlink(lo_create(0)) IS NULL"
"""Needs no table, fires no event trigger, and shows no change to logical replication."""
INTERVAL_SECONDS = 1.0
MAX_INTERVAL_SECONDS = 30.0
RECONNECT_EVERY = 5
STATEMENT_MILLISECONDS = 2000
LOCK_MILLISECONDS = 1000
LATE_SECONDS = 2.5
"""Longer than the statement timeout, because a backend that waits for a dead disk cannot be cancelled."""
OPTIONS = " ".join(
    f"-c {setting}"
    for setting in (
        "synchronous_commit=local",
        f"statement_timeout={STATEMENT_MILLISECONDS}",
        f"lock_timeout={LOCK_MILLISECONDS}",
        "default_transaction_read_only=off",
    )
)
LOCKED, CANCELLED = "55P03", "57014"


@dataclass(frozen=True)
class WriteResult:
    """The result of one write probe.

    :ivar works: whether PostgreSQL can write.
    :ivar message: the error, which may concern only the probe itself.
    :ivar answered: the backend responded, so none was left hanging.
    :ivar slow: it ran into a timeout rather than a disk error.
    """

    works: bool
    message: str = ""
    answered: bool = True
    slow: bool = False


def of_rows(rows: list[tuple[str, str, str]]) -> WriteResult:
    """Interpret the errors that the function returns per tablespace."""
    failures = [f"tablespace {name}: {message}" for name, code, message in rows if code != LOCKED]
    harmless = [f"tablespace {name}: {message}" for name, code, message in rows if code == LOCKED]
    return WriteResult(not failures, "; ".join(failures or harmless))


def of_error(error: PghaError, before: WriteResult) -> WriteResult:
    """Interpret a probe that failed entirely.

    Only disk and resource errors make PostgreSQL unhealthy. A missing database or privilege is a setup error that a new
    primary would have too, so it leaves the health unchanged.
    """
    code, message = code_of(error), error.said or error.message
    if is_timeout(error):
        return WriteResult(False, message, answered=False, slow=True)
    if code == CANCELLED:
        return WriteResult(False, message, slow=True)
    if code in ("53100", "53200") or code[:2] in ("58", "XX"):
        return WriteResult(False, message)
    return WriteResult(before.works, message, slow=before.slow)


def pause_after(before: float, result: WriteResult) -> float:
    """Return the delay before the next probe. Each one that hangs leaves a backend behind, so back off."""
    return INTERVAL_SECONDS if result.answered else min(max(before, INTERVAL_SECONDS) * 2, MAX_INTERVAL_SECONDS)


class WriteProbe:
    """Runs the write probe while this node is primary.

    :param query: a statement that returns one row for each error, and its values.
    :param connect: opens a session, given its ``options``.
    :param is_primary: returns whether to probe now.
    :param changed: called when the health changes.
    :param slow_seconds: for how long a primary may be slow. Until then the end of a stall must be noticed immediately.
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
        self._slow_seconds, self._clock = slow_seconds, clock
        self._asked_at: float | None = None
        self._query, self._connect, self._is_primary, self._changed = query, connect, is_primary, changed
        self._session: SqlSession | None = None
        self._count = 0
        self._interval, self._pause, self._answered_at = interval, interval, clock()
        self.worker = Worker("write probe", self._step)
        self._last = WriteResult(True)

    @property
    def last(self) -> WriteResult:
        """The result of the last probe, or a failure if the current one is late."""
        asked_at, last = self._asked_at, self._last
        if last.works and asked_at is not None and self._clock() - asked_at > LATE_SECONDS:
            return WriteResult(False, f"a test write has not returned within {LATE_SECONDS:g} seconds", slow=True)
        return last

    @property
    def silent_for(self) -> float:
        """The seconds since a probe was last answered, if only with an error."""
        return self._clock() - self._answered_at

    def _step(self) -> float:
        if (result := self.run_once()).answered:
            self._answered_at = self._clock()
        tolerated = self.silent_for <= self._slow_seconds + 2 * LATE_SECONDS
        self._pause = self._interval if tolerated else pause_after(self._pause, result)
        return self._pause

    def run_once(self) -> WriteResult:
        """Probe once, if this node is primary."""
        result = self._probe() if self._is_primary() else WriteResult(True)
        before, self._last, self._asked_at = self.last, result, None
        if before.works != result.works:
            self._changed()
        return result

    def _probe(self) -> WriteResult:
        before, self._asked_at = self._last, self._clock()
        try:
            # One backend waits out the stall. A second one would only hit its locks, which counts as harmless.
            seconds = self._slow_seconds + 2 * LATE_SECONDS
            return of_rows(self._renewed().ask(*self._query, seconds=seconds))
        except PghaError as error:
            self._drop()
            return of_error(error, before)

    def _renewed(self) -> SqlSession:
        """Return the session, reconnecting periodically: existing sessions keep working while the postmaster hangs."""
        self._count += 1
        if self._session is not None and self._count % RECONNECT_EVERY:
            return self._session
        try:
            fresh = self._connect(options=OPTIONS)
        except PghaError as refused:
            # The server refused the connection, for example for lack of slots. The old session still works.
            if self._session is None or is_timeout(refused):
                raise
            return self._session
        self._drop()
        self._session = fresh
        return fresh

    def _drop(self) -> None:
        if self._session is not None:
            with contextlib.suppress(Exception):
                self._session.close()
        self._session = None
