# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the processes of the local PostgreSQL through ``/proc``, as an unprivileged user.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import os
import select
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from ...common.errors import PghaError

NAMES = frozenset({"postgres", "postmaster"})


@dataclass(frozen=True)
class Postmaster:
    """The postmaster of a data directory.

    :ivar started: its start time in ticks since boot, which distinguishes processes with a reused PID.
    """

    pid: int
    started: int


def started_of(stat: str) -> int:
    """Parse the start time from ``/proc/<pid>/stat``. The process name may contain spaces and parentheses."""
    return int(stat.rpartition(")")[2].split()[19])


def belongs(command: str, groups: str, *, unit: str, data_directory: str) -> bool:
    """Return whether a postgres process belongs to this instance rather than another one on the machine.

    :param command: its NUL-separated command line. Child processes change theirs.
    :param groups: its control groups. An orphaned child is still in the unit's.
    """
    ours = any(unit in line.split("/") for line in groups.split("\n"))
    return ours or data_directory in command.split("\0") or f"--pgdata={data_directory}" in command.split("\0")


def contained(status: str) -> bool:
    """Return from ``/proc/<pid>/status`` whether a process runs in a container on this node.

    A system container can have units with the same names as the host.
    """
    numbers = next((line.split()[1:] for line in status.split("\n") if line.startswith("NSpid:")), [])
    return len(numbers) > 1


def _text(path: Path) -> str:
    # A process can exit while it is being read.
    with contextlib.suppress(OSError):
        return path.read_text(encoding="utf-8", errors="replace")
    return ""


def require_visible_processes(proc: Path = Path("/proc")) -> None:
    """Refuse to run if other users' processes are hidden: a running primary would count as stopped, and be replaced.

    :raises PghaError: they are hidden.
    """
    if not _text(proc / "1" / "stat"):
        raise PghaError(
            "pgha-agent cannot see the processes of other users: /proc is mounted with hidepid.",
            next_step="run the deploy playbook, which grants the access",
        )


class Processes:
    """Finds the processes of one PostgreSQL instance.

    :param pid_file: the world-readable one (``external_pid_file``).
    """

    def __init__(self, pid_file: Path, unit: str, data_directory: str, proc: Path = Path("/proc")) -> None:
        self._pid_file, self._unit, self._data_directory, self._proc = pid_file, unit, data_directory, proc

    def postmaster(self) -> Postmaster | None:
        """Return the process of the PID file; None if it is not running, since a crash leaves the file behind."""
        text = _text(self._pid_file).strip()
        return self._postgres(int(text)) if text.isdigit() else None

    def _postgres(self, pid: int) -> Postmaster | None:
        directory = self._proc / str(pid)
        if _text(directory / "comm").strip() not in NAMES or contained(_text(directory / "status")):
            return None
        stat = _text(directory / "stat")
        # A zombie has already exited.
        if not stat or stat.rpartition(")")[2].split()[0] == "Z":
            return None
        if not belongs(
            _text(directory / "cmdline"),
            _text(directory / "cgroup"),
            unit=self._unit,
            data_directory=self._data_directory,
        ):
            return None
        return Postmaster(pid, started_of(stat))

    def running(self) -> list[int]:
        """Return every process of this instance, including orphans and a manually started server."""
        numbers: Iterable[str] = (entry.name for entry in self._proc.iterdir() if entry.name.isdigit())
        return [int(number) for number in numbers if self._postgres(int(number)) is not None]


class ExitWatcher:
    """A sleep that ends early when the postmaster exits or :meth:`wake` is called."""

    def __init__(self) -> None:
        self._read, self._write = os.pipe2(os.O_NONBLOCK | os.O_CLOEXEC)
        self._followed: Postmaster | None = None
        self._handle = -1

    @property
    def living(self) -> Postmaster | None:
        """The watched process while it is alive. A pidfd is immune to PID reuse."""
        if self._handle >= 0 and not select.select([self._handle], [], [], 0)[0]:
            return self._followed
        return None

    def follow(self, postmaster: Postmaster | None) -> None:
        """Watch this process from now on; None for no process."""
        if postmaster == self._followed:
            return
        self._drop()
        if postmaster is not None:
            # It may have exited already; the next poll detects that.
            with contextlib.suppress(OSError):
                self._handle = os.pidfd_open(postmaster.pid)
                self._followed = postmaster

    def _drop(self) -> None:
        if self._handle >= 0:
            os.close(self._handle)
        self._handle, self._followed = -1, None

    def wait(self, seconds: float) -> None:
        """Sleep for at most this long."""
        vips = [self._read] + ([self._handle] if self._handle >= 0 else [])
        ready = select.select(vips, [], [], seconds)[0]
        if self._read in ready:
            with contextlib.suppress(BlockingIOError):
                os.read(self._read, 4096)
        if self._handle in ready:
            self._drop()

    def wake(self) -> None:
        """Interrupt another thread's wait."""
        with contextlib.suppress(BlockingIOError):
            os.write(self._write, b"!")

    def close(self) -> None:
        """Close the descriptors."""
        self._drop()
        os.close(self._read)
        os.close(self._write)
