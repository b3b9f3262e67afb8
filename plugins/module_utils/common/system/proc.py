# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and signals processes, any of which may end at any moment."""

from __future__ import annotations

import contextlib
import os
import signal
from pathlib import Path
from typing import NamedTuple

PROC = Path("/proc")


class Stat(NamedTuple):
    """Part of ``/proc/<pid>/stat``.

    :ivar state: the kernel's letter, such as ``Z`` for a zombie, which has exited, or ``T`` after a SIGSTOP.
    :ivar started: in clock ticks since the boot.
    """

    state: str
    parent: int
    group: int
    started: int


def text_of(path: Path) -> str:
    """Return a file's text, or an empty string: processes and PID files come and go while they are read."""
    with contextlib.suppress(OSError):
        return path.read_text(encoding="utf-8", errors="replace")
    return ""


def pids(proc: Path = PROC) -> list[int]:
    """Return every process."""
    return [int(entry.name) for entry in os.scandir(proc) if entry.name.isdigit()]


def stat_of(pid: int, proc: Path = PROC) -> Stat | None:
    """Return the status of a process; None when it is gone or hidden."""
    try:
        # pathlib would cost several times as much for each process of the host.
        with open(f"{proc}/{pid}/stat", "rb", buffering=0) as file:  # noqa: PTH123
            # The name before it may contain spaces and parentheses.
            fields = file.read(4096).rpartition(b")")[2].split(maxsplit=20)
    except OSError:
        return None
    return Stat(fields[0].decode(), int(fields[1]), int(fields[2]), int(fields[19])) if fields else None


def send_signal(pid: int, number: signal.Signals) -> None:
    """Signal a process, unless it has ended."""
    with contextlib.suppress(ProcessLookupError):
        os.kill(pid, number)
