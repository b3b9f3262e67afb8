# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a program that copies data: with its output as progress, and never until a disk is full."""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import IO

from ..common.errors import PghaError
from ..common.system.proc import pids, send_signal, stat_of
from ..common.wait import wait_until
from ..postgres.disk_space import spare_bytes

WATCH_SECONDS, KILL_SECONDS = 0.2, 60.0
WITH_PARENT = ("setpriv", "--pdeathsig", "TERM")


def _kill_group(group: int) -> bool:
    """Kill the processes of a process group; return whether there were any. A zombie has already exited."""
    members = [pid for pid in pids() if (stat := stat_of(pid)) and stat.state != "Z" and stat.group == group]
    for pid in members:
        send_signal(pid, signal.SIGKILL)
    return bool(members)


@contextlib.contextmanager
def _with_workers(process: subprocess.Popen[str]) -> Iterator[None]:
    """Wait for the leader of a process group, and end the rest. pgBackRest's workers would finish their files."""
    try:
        with process:
            yield
    finally:
        wait_until(lambda: not _kill_group(process.pid), time.monotonic() + KILL_SECONDS, "the copy has ended")


@contextlib.contextmanager
def _watching(process: subprocess.Popen[str], directories: Sequence[Path]) -> Iterator[list[Path]]:
    """Yield a list that gets the directory for whose lack of space the process was ended."""
    full, ended = list[Path](), threading.Event()

    def watch() -> None:
        while not full and not ended.wait(WATCH_SECONDS):
            full.extend(directory for directory in directories if spare_bytes(directory) < 0)
        if full:
            process.terminate()

    thread = threading.Thread(target=watch, daemon=True)
    thread.start()
    try:
        yield full
    except BaseException:
        process.terminate()
        raise
    finally:
        ended.set()
        thread.join()


def follow(
    argv: Sequence[str],
    on_line: Callable[[str], None],
    watched: Sequence[Path],
    environment: Mapping[str, str] | None = None,
    stdin: IO[bytes] | None = None,
) -> int:
    """Run it for as long as it takes, and return its exit status.

    :param watched: it is ended before it fills the file system of one of these directories.
    """
    process = subprocess.Popen(
        [*WITH_PARENT, *argv],
        stdin=stdin or subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        env={**os.environ, **(environment or {})},
        text=True,
        errors="replace",
        start_new_session=True,
    )
    with _with_workers(process), _watching(process, watched) as full:
        for line in process.stdout or ():
            on_line(line)
    if full:
        raise PghaError(f"The copy was ended because the disk of {full[0]} is nearly full. The live data is unchanged.")
    return process.returncode
