# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The application's load: pgbench with the scripts in shop/, started again whenever it ends."""

import contextlib
import subprocess
import threading
import time
from collections.abc import Iterator, Mapping
from pathlib import Path

SCRIPTS = Path(__file__).with_name("shop")
MIX = (
    "--builtin=tpcb-like@60",
    f"--file={SCRIPTS / 'order.sql'}@40",
    f"--file={SCRIPTS / 'document.sql'}@150",
    f"--file={SCRIPTS / 'vacuum.sql'}@1",
)
RATE = 25
"""Transactions a second. Three in five rewrite a document of 200 kB, which makes over 3 MB of WAL a second.

Many small transactions would write the same with several times the CPU time, which two labs on two cores do not have.
"""
CLIENTS = 4
SESSION_SECONDS = 10
HUNG_SECONDS = 5
"""A frozen server keeps its connections open, so a run is killed this long after it should have ended."""
RETRY_SECONDS = 0.5
LIMIT_SECONDS = 24 * 3600


def _run(environment: Mapping[str, str], log: Path, mix: tuple[str, ...], stopped: threading.Event) -> None:
    argv = ["pgbench", "--no-vacuum", f"--client={CLIENTS}", f"--rate={RATE}", f"--time={SESSION_SECONDS}", *mix]
    limit = time.monotonic() + LIMIT_SECONDS
    with log.open("ab") as errors:
        while not stopped.is_set() and time.monotonic() < limit:
            hung = time.monotonic() + SESSION_SECONDS + HUNG_SECONDS
            with subprocess.Popen(argv, env=environment, stdout=subprocess.DEVNULL, stderr=errors) as pgbench:
                while not stopped.wait(RETRY_SECONDS) and pgbench.poll() is None and time.monotonic() < hung:
                    pass
                pgbench.kill()


@contextlib.contextmanager
def running(environment: Mapping[str, str], log: Path, mix: tuple[str, ...] = MIX) -> Iterator[None]:
    """Run the load.

    :param environment: with libpq's variables for the primary.
    :param log: receives pgbench's errors.
    """
    stopped = threading.Event()
    thread = threading.Thread(target=_run, args=(environment, log, mix, stopped), daemon=True)
    thread.start()
    try:
        yield
    finally:
        stopped.set()
        thread.join()
