# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The observer of one node. Five times a second it records whether the node is up, in recovery, or writable.

It tries each of the node's addresses in turn, so that a cut cable does not blind it. The write is a real, locally
committed row: a primary that waits for its standby is also writable, and a blocked commit would reveal nothing.
"""

from __future__ import annotations

import time
from typing import TextIO

from .client import Client, Login, NoAnswerError, Timeouts, reason_of
from .history import Sample, State, to_line

TABLE = "CREATE TABLE IF NOT EXISTS observed (server text PRIMARY KEY, at timestamptz NOT NULL)"
STATE_QUERY = """
SELECT pg_is_in_recovery(),
       pg_postmaster_start_time()::text,
       CASE WHEN pg_is_in_recovery() THEN '' ELSE left(pg_walfile_name(pg_current_wal_insert_lsn()), 8) END
"""
WRITE = """
BEGIN;
SET LOCAL synchronous_commit = local;
INSERT INTO observed VALUES (%s, clock_timestamp()) ON CONFLICT (server) DO UPDATE SET at = excluded.at;
COMMIT
"""
TIMEOUTS = Timeouts(connect=0.5, answer=0.5)


class Observer:
    """Observes one node over whichever of its addresses responds."""

    def __init__(self, server: str, addresses: list[str], login: Login) -> None:
        self.server = server
        self.addresses = addresses
        self.client = Client(addresses[0], login, TIMEOUTS, f"observer of {server}")
        self.stopped = False

    def _connect(self) -> State | None:
        """Connect; if that fails, return the node's state."""
        worst = State.SILENT
        for address in self.addresses:
            try:
                self.client.connect(address)
            except NoAnswerError:
                continue
            except self.client.driver.OperationalError as problem:
                if "No route to host" not in str(problem) and "unreachable" not in str(problem):
                    worst = State.DOWN
                continue
            return None
        return worst

    def poll(self) -> Sample:
        """Take one sample."""
        started = time.monotonic()

        def sample(state: State, term: str = "", reason: str = "") -> Sample:
            return Sample(self.server, state, started, time.monotonic(), term, reason)

        if not self.client.connected and (unreachable := self._connect()):
            return sample(unreachable)
        term = ""
        try:
            ((in_recovery, postmaster, timeline),) = self.client.execute(STATE_QUERY)
            term = f"{postmaster} {timeline}"
            if in_recovery:
                return sample(State.STANDBY)
            self.client.execute(WRITE, (self.server,))
        except self.client.errors as problem:
            self.client.close()
            if term:
                return sample(State.REFUSES, term, reason_of(problem))
            silent = isinstance(problem, NoAnswerError)
            return sample(State.SILENT if silent else State.DOWN, "", reason_of(problem))
        return sample(State.ACCEPTS, term)

    def stop(self, *_: object) -> None:
        """Finish the current sample and stop."""
        self.stopped = True

    def run(self, record: TextIO, interval: float, seconds: float) -> None:
        """Take samples until stopped or the time limit is reached."""
        end = time.monotonic() + seconds
        while not self.stopped and time.monotonic() < end:
            seen = self.poll()
            record.write(to_line(seen))
            record.flush()
            time.sleep(max(0.0, seen.started + interval - time.monotonic()))
