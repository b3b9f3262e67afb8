# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The progress of long work, as the last line of a file that another process reads."""

from __future__ import annotations

import contextlib
import time
from pathlib import Path

INTERVAL_SECONDS = 1.0


def last_line(path: Path) -> str:
    """Return it; empty if there is none."""
    with contextlib.suppress(OSError), path.open("rb") as file:
        file.seek(max(path.stat().st_size - 1000, 0))
        return "".join(file.read().decode(errors="replace").splitlines()[-1:]).strip()
    return ""


class ProgressFile:
    """Writes it, at most once a second."""

    def __init__(self, path: Path) -> None:
        self._path, self._written = path, float("-inf")

    def __call__(self, text: str) -> None:
        """Replace the text."""
        if time.monotonic() - self._written >= INTERVAL_SECONDS:
            self._written = time.monotonic()
            self._path.write_text(f"{text}\n", encoding="utf-8")
