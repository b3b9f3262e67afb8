# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Logging that never blocks: journald stops reading while its disk hangs."""

from __future__ import annotations

import logging
import os

INFO, WARNING, ERROR = 6, 4, 3


class JournalWriter:
    """Writes lines to the journal. A line that would block is dropped, so that the main loop never waits."""

    def __init__(self, descriptor: int = 1) -> None:
        self._descriptor = descriptor
        self._dropped = 0
        # Only systemd's stream belongs to the agent; a terminal or an operator's file keeps its blocking mode.
        if "JOURNAL_STREAM" in os.environ:
            os.set_blocking(descriptor, False)

    def __call__(self, level: int, line: str) -> None:
        """Write one line, prefixed with its syslog level."""
        text = f"<{level}>{line}\n"
        if self._dropped:
            text = f"<{WARNING}>dropped lines={self._dropped}\n{text}"
        try:
            os.write(self._descriptor, text.encode("utf-8", "replace"))
            self._dropped = 0
        except OSError:
            self._dropped += 1


class _Handler(logging.Handler):
    def __init__(self) -> None:
        super().__init__()
        self._write = JournalWriter(2)

    def emit(self, record: logging.LogRecord) -> None:
        self._write(ERROR if record.levelno >= logging.ERROR else INFO, self.format(record))


def configure_logging() -> None:
    """Log to standard error."""
    logging.basicConfig(format="%(message)s", handlers=[_Handler()] if "JOURNAL_STREAM" in os.environ else None)
