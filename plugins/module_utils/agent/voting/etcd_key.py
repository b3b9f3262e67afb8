# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The key in etcd that holds the ledger. Its value is signed, because etcd accepts every certificate of the cluster.

Each enrolment begins a new epoch. A node remembers the last epoch and revision that it has seen, and takes an older key
for a missing one: etcd was rolled back.
"""

from __future__ import annotations

import contextlib
import json
import math
import time
from collections.abc import Callable
from dataclasses import asdict, dataclass
from pathlib import Path

from ...common.errors import PghaError, one_line
from ...etcd.gateway import Gateway
from ...quorum.model import Ledger
from ...quorum.serialization import ledger_of
from ...runtime import records
from ...runtime.loop import Worker
from ..core.protocol import sign, verify
from ..peer.etcd_client import REFRESH_SECONDS, RETRY_SECONDS, ROUTINE_SECONDS, URGENT_SECONDS, Reader

NAME = "/pgha-agent/ledger"


@dataclass(frozen=True, order=True)
class Mark:
    """Orders the values of the key by age."""

    epoch: int = 0
    revision: int = 0


@dataclass(frozen=True)
class Reading:
    """The key at one revision.

    :ivar ledger: None if it is missing or not trusted.
    """

    mark: Mark
    ledger: Ledger | None = None


class EtcdKey:
    """Reads and writes it in a thread of its own. No method blocks.

    :param memory: the file with the newest mark that this node has seen.
    :param news: called when the value has changed.
    :ivar reading: the last one; None before the first.
    :ivar problem: why the key could not decide an election now.
    """

    def __init__(
        self, gateway: Gateway, secret: bytes, memory: Path, news: Callable[[], None], clock: Callable[[], float]
    ) -> None:
        self._gateway, self._secret, self._memory, self._news, self._clock = gateway, secret, memory, news, clock
        stored = records.typed_like(Mark(), records.read_object(memory), memory)
        self._seen = self._saved = stored if isinstance(stored, Mark) else Mark()
        self.reader, self._member = Reader(gateway, NAME), ""
        self._wanted: tuple[Reading, Ledger] | None = None
        self._urgent, self._wrote_at = False, -math.inf
        self.reading: Reading | None = None
        self.answered_at, self.problem = -math.inf, "It has not answered yet."
        self.worker = Worker("etcd", self._step)

    @property
    def decides(self) -> bool:
        """Whether the key was usable a moment ago. One failed request does not show that it no longer is."""
        known = self.reading is not None and self.reading.ledger is not None
        return known and (not self.problem or self._clock() - self.answered_at < 2 * ROUTINE_SECONDS)

    def ask(self, reading: Reading | None, ledger: Ledger | None, *, urgent: bool) -> None:
        """Have a value written if the key is still as in that reading.

        :param ledger: None to only read. An unchanged one is written now and then, which proves that etcd can write.
        :param urgent: read often.
        """
        wanted = (reading, ledger) if reading and ledger else None
        changes = wanted is not None and wanted != self._wanted and wanted[1] != wanted[0].ledger
        self._wanted, was_urgent, self._urgent = wanted, self._urgent, urgent
        if changes or (urgent and not was_urgent):
            self.worker.wake()

    def _read(self) -> Reading:
        self._member, _cluster, value = self.reader.read()
        with contextlib.suppress(ValueError, KeyError, TypeError):
            raw = verify(value.content, self._secret, len(value.content)) or {}
            if (mark := Mark(raw["epoch"], value.revision)) >= self._seen:
                return Reading(mark, ledger_of(raw))
        return Reading(Mark(0, value.revision))

    def _write(self) -> Reading | None:
        """Return the new reading; None if nothing is due, or another node was first."""
        if (wanted := self._wanted) is None or wanted[0] != self.reading or not self._member:
            return None
        before, ledger = wanted
        if ledger == before.ledger and self._clock() - self._wrote_at < REFRESH_SECONDS:
            return None
        epoch = before.mark.epoch or max(self._seen.epoch + 1, int(time.time()))
        content = sign({**asdict(ledger), "epoch": epoch}, self._secret)
        if not (revision := self._gateway.swap(self._member, NAME, before.mark.revision, content)):
            return None
        self._wrote_at = self._clock()
        return Reading(Mark(epoch, revision), ledger)

    def _step(self) -> float:
        before = self.reading, self.problem
        try:
            self.reading = self._write() or self._read()
        except (PghaError, KeyError, ValueError) as error:
            # A write may have taken effect, which only the next read shows.
            self._member, self.problem = "", one_line(error)
        else:
            self.answered_at, self._seen = self._clock(), max(self._seen, self.reading.mark)
            self.problem = "" if self.reading.ledger else "Its key is not enrolled, or was wiped or rolled back."
        if (self.reading, self.problem) != before:
            self._news()
        # An election must not wait for this disk, and a full one must not disable it.
        with contextlib.suppress(OSError):
            if self._seen != self._saved and not self._urgent:
                records.write(self._memory, json.dumps(asdict(self._seen)))
                self._saved = self._seen
        if not self._member or (self._wanted and self._wanted[1] != self._wanted[0].ledger):
            return RETRY_SECONDS if self._urgent else URGENT_SECONDS
        return URGENT_SECONDS if self._urgent else ROUTINE_SECONDS
