# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports a postmaster crash to Pacemaker immediately, as the service pgha-watch or inside pgha-guard.

Pacemaker runs the resource agent's monitor every few seconds. Each run starts dozens of processes, so a shorter
interval costs more than it gains. This service waits on a pidfd for the postmaster to exit and, unless it was shut
down, reports a resource failure. Pacemaker then recovers as after a failed monitor. The service makes no failover
decisions; without it the monitor finds the same failure a little later.
"""

from __future__ import annotations

import contextlib
import functools
import logging
import math
from collections.abc import Callable, Sequence
from pathlib import Path

from ..common.errors import PghaError
from ..common.runner import run
from ..postgres.local.processes import ExitWatcher, Processes
from ..runtime.loop import Worker, run_workers

LOG = logging.getLogger("pgha-watch")
"""Logs to standard error, which systemd sends to the journal."""
POLL_SECONDS = 0.5
REPORT_SECONDS = 30
USAGE = "usage: pgha-watch DATA_DIRECTORY RESOURCE SERVER"


class Watch:
    """Watches the current postmaster, across restarts.

    :param directory: returns the data directory, once it is known.
    :param report: called with the description of a failure.
    """

    def __init__(self, directory: Callable[[], Path | None], report: Callable[[str], None]) -> None:
        self._directory, self._report, self._exits = directory, report, ExitWatcher()
        self.workers = [Worker("postmaster", self.step, self._exits.handles)]

    def step(self) -> float:
        """Report the last postmaster if it has crashed, and look for the next."""
        if (directory := self._directory()) is None:
            return POLL_SECONDS
        processes, before = Processes(directory), self._exits.followed
        if self._exits.postmaster(processes) != before and before and processes.has_crashed(before.pid):
            self._report(f"PostgreSQL (process {before.pid}) died")
        return math.inf if self._exits.handles() else POLL_SECONDS


def fail_command(resource: str, server: str) -> list[str]:
    """Return the command that reports a resource failure on a node."""
    return ["crm_resource", "--fail", "--resource", resource, "--node", server]


def report_failure(resource: str, server: str, why: str) -> None:
    """Report the failure to Pacemaker, and log the result."""
    LOG.warning("%s: reporting %s as failed on %s", why, resource, server)
    # If Pacemaker is down, it probes every resource when it starts.
    with contextlib.suppress(PghaError, OSError):
        done = run(fail_command(resource, server), timeout=REPORT_SECONDS)
        LOG.warning("%s", (done.stdout + done.stderr).strip() if done.rc else "failure reported to Pacemaker")


def main(arguments: Sequence[str]) -> int:
    """Run until killed; the exit status is 2 for invalid arguments."""
    logging.basicConfig(format="%(message)s")
    if len(arguments) != 3:
        LOG.error(USAGE)
        return 2
    directory, resource, server = arguments
    watch = Watch(lambda: Path(directory), functools.partial(report_failure, resource, server))
    return run_workers(watch.workers)
