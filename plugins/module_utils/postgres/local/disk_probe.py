# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The disk probe, which also works on a standby.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import os
import threading
from collections.abc import Callable
from pathlib import Path

HANG_SECONDS = 60.0
"""A busy disk may need half of this during a checkpoint."""


class DiskProbe:
    """Writes to the data disk, and reports a write that hangs.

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
