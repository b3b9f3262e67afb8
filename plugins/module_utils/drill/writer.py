# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The writer: commits one row at a time at a given rate, and keeps a ledger of the outcomes.

It reconnects at once, tries each row once and has a time limit. Its table is ``written``, key (writer, number).
"""

from __future__ import annotations

import time
from typing import TextIO

from .client import Client, reason_of
from .history import Attempt, Outcome, to_line

TABLE = """
CREATE TABLE IF NOT EXISTS written (
    id bigserial PRIMARY KEY,
    writer text NOT NULL,
    number bigint NOT NULL,
    at timestamptz NOT NULL DEFAULT clock_timestamp(),
    UNIQUE (writer, number)
)
"""
INSERT = "INSERT INTO written (writer, number) VALUES (%s, %s)"


def classify(error: BaseException | None, *, sent: bool, still_connected: bool, warnings: str) -> Outcome:
    """Return what the client can conclude about an attempt.

    :param error: what ended the attempt, if anything did.
    :param sent: whether the statement was sent; without a connection it was not.
    :param still_connected: whether the connection survived the attempt. A server that returns an error and keeps the
        connection has rolled back; one that closes it may have committed first.
    :param warnings: the server's warnings. One of them reports a canceled wait for the standby; the commit is then only
        local, which does not count as acknowledged.
    """
    if error is None:
        return Outcome.UNKNOWN if warnings else Outcome.ACKNOWLEDGED
    if not sent:
        return Outcome.FAILED
    refused = still_connected and getattr(error, "pgcode", None) is not None
    return Outcome.FAILED if refused else Outcome.UNKNOWN


class Writer:
    """Writes rows sequentially and keeps the ledger."""

    def __init__(self, client: Client, name: str, ledger: TextIO) -> None:
        self.client = client
        self.name = name
        self.ledger = ledger
        self.number = 0
        self.stopped = False

    def stop(self, *_: object) -> None:
        """Finish the current attempt and stop."""
        self.stopped = True

    def attempt(self) -> Attempt:
        """Try to commit the next row, reconnecting if necessary."""
        self.number += 1
        started = time.monotonic()
        sent, error, warnings = False, None, ""
        try:
            if not self.client.connected:
                self.client.connect()
            sent = True
            self.client.execute(INSERT, (self.name, self.number))
            warnings = self.client.take_warnings()
        except self.client.errors as problem:
            error = problem
        ended = time.monotonic()
        outcome = classify(error, sent=sent, still_connected=self.client.connected, warnings=warnings)
        # Reconnect, or the connection might stay on a standby forever.
        if error is not None:
            self.client.close()
        return Attempt(self.number, outcome, started, ended, reason_of(error) if error else warnings)

    def run(self, interval: float, seconds: float) -> None:
        """Write at a fixed rate until stopped or the time limit is reached."""
        end = time.monotonic() + seconds
        due = time.monotonic()
        while not self.stopped and time.monotonic() < end:
            self.ledger.write(to_line(self.attempt()))
            self.ledger.flush()
            # The rate is bounded: time lost in an outage is not made up.
            due = max(due + interval, time.monotonic())
            time.sleep(max(0.0, due - time.monotonic()))
