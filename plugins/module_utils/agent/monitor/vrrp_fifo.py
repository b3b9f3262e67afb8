# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads VRRP state changes from keepalived's FIFO (``vrrp_notify_fifo`` in keepalived.conf(5)).

A FIFO preserves order and buffers unread changes. Notify scripts do neither: keepalived starts one per change without
waiting, so on a busy node an older state can arrive last and stick.
"""

from __future__ import annotations

import contextlib
import os
import re
from collections.abc import Sequence
from pathlib import Path

from ...runtime.records import write

FIFO = "vrrp"
LAST = "vrrp."
UNKNOWN = ""
LINE = re.compile(rb'^INSTANCE "([\w-]+)" ([A-Z]+)\b', re.MULTILINE)
CHUNK = 65536
"""The capacity of a Linux pipe (pipe(7))."""
FULL = CHUNK - 4096
"""keepalived drops what does not fit, so the last state in a full pipe may be stale."""

VrrpChange = tuple[str, str]
"""An instance and its state."""


class VrrpFifo:
    """The read end of the FIFO. It saves the last states, because keepalived does not repeat them for a new agent."""

    def __init__(self, run_directory: Path) -> None:
        self._directory = run_directory
        with contextlib.suppress(FileExistsError):
            os.mkfifo(run_directory / FIFO, 0o600)
        # Opened for writing too, so that there is no EOF when keepalived exits and the next keepalived can reuse it.
        self.pipe = os.open(run_directory / FIFO, os.O_RDWR | os.O_NONBLOCK | os.O_CLOEXEC)

    def last(self) -> list[VrrpChange]:
        """Return the states saved before this start."""
        found = []
        for path in sorted(self._directory.glob(f"{LAST}*")):
            with contextlib.suppress(OSError, ValueError):
                found.append((path.name.removeprefix(LAST), path.read_text(encoding="utf-8").strip()))
        return found

    def read(self) -> list[VrrpChange]:
        """Return the changes since the last call, in order. Lines are written atomically, so none is partial."""
        message = b""
        with contextlib.suppress(BlockingIOError):
            while True:
                message += os.read(self.pipe, CHUNK)
        found = [(name.decode(), state.decode()) for name, state in LINE.findall(message)]
        if len(message) >= FULL:
            found = [(name, UNKNOWN) for name in dict(found)]
        return found

    def keep(self, found: Sequence[VrrpChange]) -> None:
        """Save the last states for the next start.

        :raises OSError: they cannot be written.
        """
        # First, so that a failed write leaves no outdated state.
        for name in dict(found):
            (self._directory / f"{LAST}{name}").unlink(missing_ok=True)
        for name, state in dict(found).items():
            write(self._directory / f"{LAST}{name}", state + "\n")

    def close(self) -> None:
        """Close the FIFO."""
        os.close(self.pipe)
