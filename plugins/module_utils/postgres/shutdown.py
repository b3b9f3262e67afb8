# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps clients and the archiver from delaying a fast shutdown, which remains a clean shutdown.

PostgreSQL waits, without a limit, until every replication client has confirmed all WAL, until the archiver has run out
of files, and (before 18) for connections that have not sent their startup packet. It accepts no session by then, so
this works with signals. It never starts a shutdown, and does nothing to a server that is not shutting down.
"""

from __future__ import annotations

import fcntl
import os
import re
import signal
import struct
import subprocess
import sys
import time
from collections.abc import Collection, Sequence
from pathlib import Path

from ..common.system.proc import pids, send_signal, stat_of, text_of

GRACE_SECONDS = 0.5
"""A replication client that keeps up receives the last commits in this time."""
REPEAT_SECONDS = 0.1
"""A backend whose client does not read blocks while sending its final error; only a second SIGTERM ends it."""
KILL_SECONDS = 0.2
"""From SIGTERM to SIGKILL, for the archiver."""
POLL_SECONDS = 0.02
ARCHIVER = re.compile(r"postgres: (.*: )?archiver\b")
CONTROL_STATE = struct.Struct("=16xi")
"""In pg_control, after the system identifier and two version numbers."""
SHUT_DOWN = (1, 2)
"""DB_SHUTDOWNED and DB_SHUTDOWNED_IN_RECOVERY."""


def _parent(pid: int) -> int | None:
    """Return the parent of a process; None when it has ended."""
    stat = stat_of(pid)
    return stat.parent if stat and stat.state != "Z" else None


def has_shutdown_checkpoint(data: Path) -> bool:
    """Return whether the control file records a completed shutdown."""
    with (data / "global" / "pg_control").open("rb") as control:
        return CONTROL_STATE.unpack(control.read(CONTROL_STATE.size))[0] in SHUT_DOWN


class Shutdown:
    """One shutdown of a data directory's current postmaster.

    :param spared: the WAL senders of the cluster's own standbys, which must receive the shutdown checkpoint.
    :param first: WAL senders that get no grace period, because their clients have never confirmed any WAL.
    :param archiver_seconds: how long the archiver may take; None for as long as it needs.
    """

    def __init__(
        self, data: Path, spared: Collection[int], first: Collection[int] = (), archiver_seconds: float | None = None
    ) -> None:
        self._data, self._spared, self._first, self._archiver_seconds = data, set(spared), set(first), archiver_seconds
        pid = text_of(data / "postmaster.pid").partition("\n")[0]
        self.postmaster = int(pid) if pid.isdigit() else 0
        self.began: float | None = None
        self._next = 0.0
        self._kill_at: float | None = None

    @property
    def archiver_ended(self) -> bool:
        """Whether the archiver was terminated, which may leave WAL files unarchived."""
        return self._kill_at is not None

    def runs(self) -> bool:
        """Return whether the postmaster is still running."""
        return _parent(self.postmaster) is not None

    def spared_are_running(self) -> bool:
        """Return whether all spared WAL senders are still running."""
        return all(_parent(pid) == self.postmaster for pid in self._spared)

    def _is_stopping(self) -> bool:
        lines = text_of(self._data / "postmaster.pid").split("\n")
        return lines[0] == str(self.postmaster) and [line.strip() for line in lines[7:8]] == ["stopping"]

    def step(self) -> None:
        """Terminate overdue processes. Call this often; it does not block."""
        now = time.monotonic()
        if now < self._next or not self._is_stopping():
            return
        self._next = now + REPEAT_SECONDS
        self.began = now if self.began is None else self.began
        waited = now - self.began
        candidates = self._first if waited < GRACE_SECONDS else pids()
        children = {pid for pid in candidates if _parent(pid) == self.postmaster}
        archivers = {pid for pid in children if ARCHIVER.match(text_of(Path(f"/proc/{pid}/cmdline")))}
        # The checkpointer, the logger and the I/O workers ignore SIGTERM; the others have already been signalled.
        for pid in children - archivers - self._spared:
            send_signal(pid, signal.SIGTERM)
        overdue = self._archiver_seconds is not None and waited >= self._archiver_seconds
        # The postmaster treats a killed archiver as a crash, so wait until the standbys have the shutdown checkpoint.
        if overdue and archivers and not children & self._spared and has_shutdown_checkpoint(self._data):
            self._kill_at = self._kill_at or now + KILL_SECONDS
            for pid in archivers:
                # Its process group, with the archive command.
                send_signal(-pid, signal.SIGTERM if now < self._kill_at else signal.SIGKILL)


def _archive_command(postmaster: int) -> str:
    """Return the server's archive_command if it would not run on a standby; otherwise an empty string."""
    program, *words = text_of(Path(f"/proc/{postmaster}/cmdline")).rstrip("\0").split("\0")

    def setting(name: str) -> str:
        return subprocess.run([program, "-C", name, *words], capture_output=True, text=True, check=False).stdout.strip()

    return setting("archive_command") if program and setting("archive_mode") == "on" else ""


def archive_remaining(data: Path, command: str) -> bool:
    """Run archive_command for the files that the archiver has left; return whether that succeeded.

    The server comes back as a standby, and a standby archives only with archive_mode = always.
    """
    for ready in sorted((data / "pg_wal" / "archive_status").glob("*.ready")):
        places = {"%p": f"pg_wal/{ready.stem}", "%f": ready.stem, "%%": "%"}
        line = "".join(places.get(part, part) for part in re.split("(%[pf%])", command))
        if subprocess.run(["/bin/sh", "-c", line], cwd=data, check=False).returncode != 0:
            sys.stderr.write(f"archive_command failed for {ready.stem}\n")
            return False
        ready.rename(ready.with_suffix(".done"))
    return True


def command() -> list[str]:
    """Return the command that runs :func:`main` in another process, from the same release as this one."""
    root = str(Path(__file__).parents[__name__.count(".")])
    code = f"import sys; sys.path.insert(0, {root!r}); from {__name__} import main; sys.exit(main(sys.argv[1:]))"
    return [sys.executable, "-ISB", "-c", code]


def main(words: Sequence[str]) -> int:
    """Supervise one shutdown, as PostgreSQL's user, until the postmaster exits."""
    import argparse  # noqa: PLC0415  # the resource agent imports this module at each start

    parser = argparse.ArgumentParser(description="Keep clients from holding up a fast shutdown of PostgreSQL.")
    parser.add_argument("data", type=Path, help="the data directory")
    parser.add_argument("--spare", type=int, nargs="*", default=[], help="WAL senders of the cluster's standbys")
    parser.add_argument("--first", type=int, nargs="*", default=[], help="WAL senders that get no grace period")
    parser.add_argument("--archiver-seconds", type=float, help="terminate the archiver after this many seconds")
    parser.add_argument("--archive-rest", action="store_true", help="archive the remaining WAL files afterwards")
    parser.add_argument("--begins-within", type=float, default=2.0, help="seconds to wait for the shutdown to begin")
    parser.add_argument("--seconds", type=float, default=600.0, help="maximum seconds to supervise the shutdown")
    given = parser.parse_args(words)
    shutdown, started = Shutdown(given.data, given.spare, given.first, given.archiver_seconds), time.monotonic()
    command = None
    while shutdown.runs() and time.monotonic() - started < given.seconds:
        # A standby that has reconnected has another WAL sender, which would not be spared.
        stale = shutdown.began is None and not shutdown.spared_are_running()
        shutdown.step()
        if shutdown.began is None and (stale or time.monotonic() - started > given.begins_within):
            return 0
        slow = shutdown.began is not None and time.monotonic() - shutdown.began > GRACE_SECONDS
        # Read it now: the start guard makes the configuration unreadable once the server has stopped.
        if given.archive_rest and slow and command is None:
            command = _archive_command(shutdown.postmaster)
        time.sleep(POLL_SECONDS)
    if command and shutdown.archiver_ended and not shutdown.runs():
        # Two instances may supervise the same shutdown.
        fcntl.flock(os.open(given.data / "pg_wal" / "archive_status", os.O_RDONLY), fcntl.LOCK_EX)
        return 0 if archive_remaining(given.data, command) else 1
    return 0
