# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Proves that commits wait for ``synchronous_standby_names``.

The setting alone does not: backends wait only once the checkpointer has read it.
"""

from __future__ import annotations

import threading
from collections.abc import Callable
from dataclasses import dataclass
from typing import Protocol

from ..gateway import CHECKPOINT_SECONDS
from .link import SqlSession
from .poll import Row
from .processes import Postmaster, Processes

NAMES = "SELECT current_setting('synchronous_standby_names')"
RELOADED = (
    "SELECT pid FROM pg_stat_activity WHERE wait_event IN ('SyncRep', 'CheckpointerMain', 'CheckpointWriteDelay')"
)


def force_reload(session: SqlSession, proceed: Callable[[], None]) -> None:
    """Wait for the checkpointer. It may have been about to start a checkpoint, but reloads before a second one.

    :param proceed: raises if the proof is no longer wanted.
    """
    for _number in range(2):
        proceed()
        session.ask("CHECKPOINT", seconds=CHECKPOINT_SECONDS)


def has_reloaded(session: SqlSession, processes: Processes) -> bool:
    """For a caller that cannot wait: return whether the checkpointer is idle or throttled, or a commit waits.

    A process that is stopped, or gets no CPU, still shows its last wait event. So the kernel must see it asleep.
    """
    return any(processes.state(pid) == "S" for (pid,) in session.ask(RELOADED))


class Quorum(Protocol):
    """What commits are to wait for."""

    @property
    def setting(self) -> str: ...


class SettingProof:
    """Proves that the backends of one postmaster act on ``synchronous_standby_names``.

    :param waits: the postmaster was started with a value that is not empty.
    """

    def __init__(self, *, waits: bool = False) -> None:
        self.waits = waits
        self._quorum: Quorum | None = None
        self._seen = 0
        self.position: int | None = None

    def observe(self, row: Row, quorum: Quorum, checkpointer_has_reloaded: Callable[[], bool]) -> None:
        """Take one poll into account. Two are needed, because each process reloads at its own time."""
        self.waits = self.waits and bool(row.setting)
        if quorum != self._quorum or row.setting != quorum.setting:
            self._quorum, self._seen, self.position = quorum, 0, None
        if row.setting != quorum.setting or self.position is not None:
            return
        self._seen = self._seen + 1 if not row.setting or self.waits or checkpointer_has_reloaded() else 0
        if self._seen >= 2:
            self.waits, self.position = bool(row.setting), row.position


@dataclass(frozen=True)
class SyncProof:
    """The proof that synchronous replication is in effect. It is valid for one postmaster.

    :ivar position: every commit that was acknowledged without waiting lies before this WAL position.
    """

    postmaster: Postmaster
    names: str
    position: int


class SyncProofHolder:
    """Shares the proof between the action that establishes it and the monitor thread."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._proof: SyncProof | None = None

    @property
    def proof(self) -> SyncProof | None:
        """The current proof."""
        with self._lock:
            return self._proof

    def proven(self, proof: SyncProof, preempted: threading.Event | None = None) -> None:
        """Store a proof, unless its action was preempted: synchronous replication may have been turned off since."""
        with self._lock:
            if preempted is None or not preempted.is_set():
                self._proof = proof

    def forget(self) -> None:
        """Discard the proof. Call this before any change that would invalidate it."""
        with self._lock:
            self._proof = None
