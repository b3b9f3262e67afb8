# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The reader: repeats a small query on the read VIP and records each result.

PGPASSWORD=… python -m ansible_collections.pgha.cluster.tests.support.clients.reader --address 10.86.0.101 --record …
"""

import argparse
import signal
import time
from pathlib import Path
from types import FrameType

from ansible_collections.pgha.cluster.plugins.module_utils.drill.client import Client, Timeouts, reason_of
from ansible_collections.pgha.cluster.plugins.module_utils.drill.history import to_line

from .client import login
from .records import Reading

QUERY = "SELECT pg_is_in_recovery(), (SELECT coalesce(max(id), 0) FROM written)"


def read(client: Client) -> Reading:
    """Query once, reconnecting if necessary."""
    started = time.monotonic()
    try:
        if not client.connected:
            client.connect()
        ((in_recovery, rows),) = client.execute(QUERY)
    except client.errors as problem:
        client.close()
        return Reading(started, time.monotonic(), False, reason=reason_of(problem))
    return Reading(started, time.monotonic(), True, in_recovery, rows)


def main() -> None:
    """Run the reader as a program."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--address", required=True)
    parser.add_argument("--port", type=int, default=5432)
    parser.add_argument("--record", type=Path, required=True)
    parser.add_argument("--interval", type=float, default=0.05)
    parser.add_argument("--seconds", type=float, default=600.0)
    arguments = parser.parse_args()
    stopped = False

    def stop(_signal: int, _frame: FrameType | None) -> None:
        nonlocal stopped
        stopped = True

    signal.signal(signal.SIGTERM, stop)
    client = Client(arguments.address, login(arguments.port), Timeouts(), "reader")
    end = time.monotonic() + arguments.seconds
    with arguments.record.open("x", encoding="utf-8") as record:
        while not stopped and time.monotonic() < end:
            reading = read(client)
            record.write(to_line(reading))
            record.flush()
            time.sleep(max(0.0, reading.started + arguments.interval - time.monotonic()))


if __name__ == "__main__":
    main()
