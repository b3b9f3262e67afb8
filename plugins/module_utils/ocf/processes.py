# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The processes of the local PostgreSQL, by their working directory. Needs root, and no connection.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import os
import signal
import time
from collections.abc import Callable, Collection
from pathlib import Path

from ..postgres.shutdown import Shutdown, has_shutdown_checkpoint, send_signal, text_of

POLL_SECONDS = 0.005
QUIT_SECONDS, KILL_SECONDS = 5.0, 10.0


def _within(seconds: float, condition: Callable[[], bool]) -> bool:
    ends = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > ends:
            return False
        time.sleep(POLL_SECONDS)
    return True


class Processes:
    """Those of one data directory."""

    def __init__(self, data: Path) -> None:
        self._data, self._real = data, os.path.realpath(data)

    def _is_ours(self, pid: int) -> bool:
        # A PID file survives a crash, and PIDs are reused.
        if text_of(Path(f"/proc/{pid}/comm")).strip() not in ("postgres", "postmaster"):
            return False
        try:
            return str(Path(f"/proc/{pid}/cwd").readlink()) in (self._real, f"{self._real} (deleted)")
        except (FileNotFoundError, ProcessLookupError):
            return False

    def all(self) -> list[int]:
        """Return every process, including those that have outlived their postmaster."""
        return [int(one.name) for one in os.scandir("/proc") if one.name.isdigit() and self._is_ours(int(one.name))]

    def _pid_file(self) -> list[str]:
        return [line.strip() for line in text_of(self._data / "postmaster.pid").split("\n")]

    def postmaster(self) -> int | None:
        """Return the postmaster; None if there is none."""
        first = self._pid_file()[0]
        return int(first) if first.isdigit() and self._is_ours(int(first)) else None

    def has_single_user(self) -> bool:
        """Return whether a backend runs in single-user mode, which writes a negative PID."""
        first = self._pid_file()[0]
        return first.startswith("-") and first[1:].isdigit() and self._is_ours(int(first[1:]))

    def status(self) -> str:
        """Return ``starting``, ``standby``, ``ready`` or ``stopping``; empty at the very beginning."""
        return "".join(self._pid_file()[7:8])

    def started_at(self) -> float:
        """Return when the postmaster started, in whole seconds of the wall clock."""
        text = "".join(self._pid_file()[2:3])
        return float(text) if text.isdigit() else 0.0

    def has_receiver(self) -> bool:
        """Return whether a WAL receiver runs."""
        return any("walreceiver" in text_of(Path(f"/proc/{pid}/cmdline")) for pid in self.all())

    def is_standby(self) -> bool:
        """Return whether a running server is in recovery: a promotion removes the file before it accepts writes."""
        return (self._data / "standby.signal").exists()

    def was_shut_down(self) -> bool:
        """Return whether a stopped server has written its shutdown checkpoint."""
        with contextlib.suppress(OSError):
            return has_shutdown_checkpoint(self._data)
        return False

    def reload(self) -> None:
        """Make the server read its configuration."""
        if pid := self.postmaster():
            send_signal(pid, signal.SIGHUP)

    def shut_down(self, seconds: float, spared: Collection[int] | None) -> None:
        """Try a fast shutdown.

        :param spared: the WAL senders of the standbys. If they are known, other clients cannot delay the shutdown.
        """
        if (pid := self.postmaster()) is None:
            return
        shutdown = Shutdown(self._data, spared or ())
        supervised = spared is not None and shutdown.spared_are_running()

        def stopped() -> bool:
            if supervised:
                shutdown.step()
            return not shutdown.runs()

        send_signal(pid, signal.SIGINT)
        _within(seconds, stopped)

    def kill(self) -> bool:
        """End whatever still runs; return whether nothing is left.

        A backend in a long computation does not notice the death of its postmaster, and would block the next start.
        """
        if pid := self.postmaster():
            send_signal(pid, signal.SIGQUIT)
            _within(QUIT_SECONDS, lambda: self.postmaster() is None)

        def none_left() -> bool:
            left = self.all()
            for one in left:
                send_signal(one, signal.SIGKILL)
            return not left

        return _within(KILL_SECONDS, none_left)
