# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pgha-watch service: reports a postmaster crash to Pacemaker immediately.

Pacemaker runs the resource agent's monitor every few seconds. Each run starts dozens of processes, so a shorter
interval costs more than it gains. This service waits on a pidfd for the postmaster to exit and, unless it was shut
down, reports a resource failure. Pacemaker then recovers as after a failed monitor. The service makes no failover
decisions; without it the monitor finds the same failure a little later.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import logging
import os
import select
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Sequence
from pathlib import Path

from ..runtime.sd_notify import keep_alive

LOG = logging.getLogger("pgha-watch")
"""Logs to standard error, which systemd sends to the journal."""
POLL_SECONDS = 0.5
ALIVE_MILLISECONDS = 10_000
REPORT_SECONDS = 30
PROBE_SECONDS = 10.0
HANG_SECONDS = 60.0
"""A busy disk may need half of this during a checkpoint."""
USAGE = "usage: pgha-watch DATA_DIRECTORY RESOURCE SERVER [HUNG_DISK_MARKER]"


def pid_of(lock: str) -> int | None:
    """Return the PID in the first line of a ``postmaster.pid``; None if there is none."""
    first = lock.split("\n", 1)[0].strip()
    # A single-user backend writes a negative PID; it is not a postmaster.
    return int(first) if first.isdigit() and int(first) > 0 else None


class Watch:
    """Watches the current postmaster of one data directory, across restarts.

    :param report: called with the PID of a postmaster that exited without a shutdown.
    """

    def __init__(self, directory: Path, report: Callable[[int], None], proc: Path = Path("/proc")) -> None:
        self._directory, self._report, self._proc = directory, report, proc

    def _pid(self) -> int | None:
        try:
            return pid_of((self._directory / "postmaster.pid").read_text(encoding="ascii", errors="replace"))
        except OSError:
            return None

    def _runs_in_directory(self, pid: int) -> bool:
        """Return whether a process runs in the data directory: the PID file survives a crash, and PIDs are reused."""
        try:
            return str((self._proc / str(pid) / "cwd").readlink()) == os.path.realpath(self._directory)
        except OSError:
            return False

    def once(self) -> bool:
        """Wait for the current postmaster to exit, and report a crash; False if none is running."""
        pid = self._pid()
        if pid is None:
            return False
        try:
            handle = os.pidfd_open(pid)
        except OSError:
            return False
        try:
            # Checked after pidfd_open: the descriptor cannot refer to a later process with the same PID.
            if not self._runs_in_directory(pid):
                return False
            poll = select.poll()
            poll.register(handle, select.POLLIN)
            while not poll.poll(ALIVE_MILLISECONDS):
                keep_alive()
        finally:
            os.close(handle)
        # Every shutdown mode, including immediate, removes postmaster.pid before the process exits.
        if self._pid() == pid:
            self._report(pid)
        return True

    def run(self) -> None:
        """Watch until killed."""
        while True:
            keep_alive()
            if not self.once():
                time.sleep(POLL_SECONDS)


class DiskProbe:
    """Writes to the data disk periodically, and reports a write that hangs.

    PostgreSQL waits for a hung disk without an error, and answers the monitor's queries from memory. Its commits, or
    those of the primary that waits for it as a synchronous standby, would block forever.

    :param file: a PostgreSQL file that is never written; only its timestamp is changed.
    :param mark: a file for the resource agent that exists while the disk hangs.
    """

    def __init__(self, file: Path, mark: Path, report: Callable[[], None], timeout: float = HANG_SECONDS) -> None:
        self._file, self._mark, self._report, self._timeout = file, mark, report, timeout

    def _write(self) -> None:
        # A full or broken disk returns an error, which PostgreSQL detects itself.
        with contextlib.suppress(OSError):
            descriptor = os.open(self._file, os.O_RDONLY)
            try:
                os.utime(descriptor)
                os.fsync(descriptor)
            finally:
                os.close(descriptor)

    def once(self) -> None:
        """Write once, and report once if that takes too long."""
        writer = threading.Thread(target=self._write, daemon=True)
        writer.start()
        writer.join(self._timeout)
        if writer.is_alive():
            with contextlib.suppress(OSError):
                self._mark.touch()
            self._report()
            writer.join()
        self._mark.unlink(missing_ok=True)

    def run(self) -> None:
        """Probe until the process exits."""
        while True:
            self.once()
            time.sleep(PROBE_SECONDS)


def fail_command(resource: str, server: str) -> list[str]:
    """Return the command that reports a resource failure on a node."""
    return ["crm_resource", "--fail", "--resource", resource, "--node", server]


def report_failure(resource: str, server: str, why: str) -> None:
    """Report the failure to Pacemaker, and log the result."""
    LOG.warning("%s: reporting %s as failed on %s", why, resource, server)
    # If Pacemaker is down, it probes every resource when it starts.
    with contextlib.suppress(subprocess.TimeoutExpired, OSError):
        done = subprocess.run(
            fail_command(resource, server), check=False, capture_output=True, text=True, timeout=REPORT_SECONDS
        )
        LOG.warning("%s", (done.stdout + done.stderr).strip() if done.returncode else "failure reported to Pacemaker")


def main(arguments: Sequence[str]) -> int:
    """Run until killed; the exit status is 2 for invalid arguments."""
    logging.basicConfig(format="%(message)s")
    if len(arguments) not in (3, 4):
        LOG.error(USAGE)
        return 2
    directory, resource, server, *marks = arguments
    if marks:
        hangs = f"the disk of {directory} is not responding"
        probe = DiskProbe(
            Path(directory, "PG_VERSION"), Path(marks[0]), lambda: report_failure(resource, server, hangs)
        )
        threading.Thread(target=probe.run, daemon=True).start()
    Watch(Path(directory), lambda pid: report_failure(resource, server, f"PostgreSQL (process {pid}) died")).run()
    return 0


if __name__ == "__main__":
    raise SystemExit(main(sys.argv[1:]))
