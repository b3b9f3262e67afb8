# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores the attempts of the automatic rejoin, and holds the lock that keeps it and rebuild_standby.yml apart."""

from __future__ import annotations

import contextlib
import json
import time
from dataclasses import asdict
from pathlib import Path

from ...common.files import file_lock
from ...common.unknown import Unknown
from ...runtime import records
from ..config import STATE_DIRECTORY
from .plan import HELD, Ledger


class LedgerFile:
    """The ledger of one node. Only the holder of the lock changes it."""

    def __init__(self, directory: Path = STATE_DIRECTORY) -> None:
        self._path, self._lock = directory / "rejoin.json", directory / "rejoin.lock"

    def read(self) -> Ledger | Unknown:
        """Return the ledger. A working member has none."""
        values = records.read_object(self._path)
        if isinstance(values, Unknown) and not self._path.exists():
            return Ledger()
        # Release 0.4.0 has stored no "since".
        values = values if isinstance(values, Unknown) else {"since": 0.0, **values}
        return records.typed_like(Ledger(), values, self._path)

    def write(self, attempts: int, outcome: str, message: str = "") -> None:
        """Replace the ledger durably."""
        before, now = self.read(), time.time()
        since = before.since if isinstance(before, Ledger) and before.since else now
        records.write(self._path, json.dumps(asdict(Ledger(attempts, outcome, message, now, since))), 0o644)

    def locked(self, *, wait: bool = True) -> contextlib.AbstractContextManager[None]:
        """Hold the lock."""
        return file_lock(self._lock, wait=wait)

    def is_locked(self) -> bool:
        """Return whether a run is in progress."""
        with contextlib.suppress(BlockingIOError), self.locked(wait=False):
            return False
        return True

    def hold(self, doubt: str = "") -> None:
        """Wait for a run that is in progress, and prevent another until the node works again.

        :param doubt: why only this node may have some commits. The cluster manager forgets that when the node leaves.
        """
        if self._path.parent.is_dir():
            with self.locked():
                self.write(0, HELD, doubt or self.held_doubt())

    def held_doubt(self) -> str:
        """Return the doubt that :meth:`hold` has stored, or may have stored."""
        ledger = self.read()
        if isinstance(ledger, Unknown):
            return f"{self._path} is unreadable, and may have said that only this node has some commits"
        return ledger.message if ledger.outcome == HELD else ""

    def clear(self) -> None:
        """Forget the attempts, unless a run is in progress."""
        with contextlib.suppress(BlockingIOError), self.locked(wait=False):
            records.remove(self._path)
