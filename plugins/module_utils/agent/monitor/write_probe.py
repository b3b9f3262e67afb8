# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The write probe: every second a primary proves that it can write to each tablespace.

A function in the ``pgha`` database (``roles/failover_agent/files/pgha.sql``) creates a file in every tablespace and
writes to it. Its commit waits only for the local disk, so that a lost standby is not mistaken for a dead disk.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass

from ...common.errors import PghaError
from ...postgres.switchover import SqlSession
from ..core.model import Timing
from .sessions import DATABASE, Connect, code_of

PROBE_QUERY = "SELECT tablespace, code, said FROM pgha.beat(%s)"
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
    if error.__cause__ is None:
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

    :param name: this node's name, stored in ``pgha.heartbeat``.
    :param is_primary: returns whether to probe now.
    :param changed: called when the health changes.
    :param slow_seconds: for how long a primary may be slow. Until then the end of a stall must be noticed immediately.
    """

    def __init__(
        self,
        name: str,
        connect: Connect,
        is_primary: Callable[[], bool],
        changed: Callable[[], None],
        *,
        slow_seconds: float = Timing.slow_write_timeout,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._slow_seconds, self._clock = slow_seconds, clock
        self._asked_at: float | None = None
        self._name, self._connect, self._is_primary, self._changed = name, connect, is_primary, changed
        self._session: SqlSession | None = None
        self._count = 0
        self._stopped_event = threading.Event()
        self._thread = threading.Thread(target=self._run, name="heartbeat", daemon=True)
        self._last = WriteResult(True)

    @property
    def last(self) -> WriteResult:
        """The result of the last probe, or a failure if the current one is late."""
        asked_at, last = self._asked_at, self._last
        if last.works and asked_at is not None and self._clock() - asked_at > LATE_SECONDS:
            return WriteResult(False, f"a test write has not returned within {LATE_SECONDS:g} seconds", slow=True)
        return last

    def start(self) -> None:
        """Start probing."""
        self._thread.start()

    def stop(self) -> None:
        """Stop probing."""
        self._stopped_event.set()

    def _run(self) -> None:
        pause, answered_at = INTERVAL_SECONDS, self._clock()
        while not self._stopped_event.wait(pause):
            result = self.run_once()
            if result.answered:
                answered_at = self._clock()
            tolerated = self._clock() - answered_at <= self._slow_seconds + 2 * LATE_SECONDS
            pause = INTERVAL_SECONDS if tolerated else pause_after(pause, result)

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
            return of_rows(self._renewed().ask(PROBE_QUERY, (self._name,), seconds=seconds))
        except PghaError as error:
            self._drop()
            return of_error(error, before)

    def _renewed(self) -> SqlSession:
        """Return the session, reconnecting periodically: existing sessions keep working while the postmaster hangs."""
        self._count += 1
        if self._session is not None and self._count % RECONNECT_EVERY:
            return self._session
        try:
            fresh = self._connect(DATABASE, OPTIONS)
        except PghaError as refused:
            # The server refused the connection, for example for lack of slots. The old session still works.
            if self._session is None or refused.__cause__ is None:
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
