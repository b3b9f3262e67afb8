# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notices that this node was frozen, or that pgha-guard was not running.

With two nodes and a witness, the primary drops a standby that Corosync has lost, without telling it. A standby that
missed its own loss of quorum must therefore give up its admission.

This module util is private to the collection.
"""

from __future__ import annotations

import os
import threading
import time
from pathlib import Path

PERIOD_SECONDS = 0.25


def _now() -> float:
    return time.clock_gettime(time.CLOCK_BOOTTIME)


class StallDetector:
    """A heartbeat in a thread of its own, because the main loop may wait for a tool.

    :param file: keeps the last heartbeat across a restart of the service.
    :param seconds: the longest silence that Corosync tolerates.
    """

    def __init__(self, file: Path, seconds: float) -> None:
        self._descriptor, self._seconds = os.open(file, os.O_RDWR | os.O_CREAT, 0o600), seconds + PERIOD_SECONDS
        self._last, self._stalled = float(os.pread(self._descriptor, 20, 0) or 0), False
        self._lock = threading.Lock()

    def start(self) -> None:
        """Start the heartbeat."""
        threading.Thread(target=self._run, name="heartbeat", daemon=True).start()

    def _run(self) -> None:
        while True:
            with self._lock:
                self._beat()
            time.sleep(PERIOD_SECONDS)

    def _beat(self) -> None:
        before, self._last = self._last, _now()
        self._stalled = self._stalled or self._last - before > self._seconds
        if not self._stalled:
            os.pwrite(self._descriptor, f"{self._last:20.3f}".encode(), 0)

    def has_stalled(self) -> bool:
        """Return whether there was a longer gap since the last call."""
        with self._lock:
            self._beat()
            stalled, self._stalled = self._stalled, False
        return stalled
