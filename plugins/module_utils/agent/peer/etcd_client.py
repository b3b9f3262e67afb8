# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's client of etcd. It runs the engine's current request in a thread of its own, again and again.

The value of the key is signed with the agents' secret, because etcd accepts every certificate of the cluster.
"""

from __future__ import annotations

import contextlib
import json
import math
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor, as_completed
from dataclasses import asdict
from pathlib import Path
from typing import Any

from ...common.errors import PghaError, one_line
from ...etcd.gateway import Gateway, Value
from ...runtime.loop import Worker
from ...runtime.records import read_object, typed_like, write
from ..core import arbitration
from ..core.arbitration import Entry, Key, Outcome, Reply, Request, Seen
from ..core.protocol import sign, verify

NAME = "/pgha-agent/arbitration"
ROUTINE_SECONDS, URGENT_SECONDS, RETRY_SECONDS = 3.0, 0.5, 0.1
REFRESH_SECONDS = 30.0
"""The primary rewrites the key this often. That proves that etcd can write, and makes an older snapshot detectable."""


class Reader:
    """Reads one key from all members at once, so that a lost one costs no time.

    :ivar serving: whether each member has answered its last read.
    """

    def __init__(self, gateway: Gateway, name: str) -> None:
        self._gateway, self._name = gateway, name
        self._pool = ThreadPoolExecutor(len(gateway.members), thread_name_prefix="etcd")
        self._reads: dict[str, Future[tuple[str, str, Value]]] = {}
        self.serving = dict.fromkeys(gateway.members, False)

    def _read(self, member: str) -> tuple[str, str, Value]:
        try:
            cluster, values = self._gateway.read(member, self._name)
        except PghaError:
            self.serving[member] = False
            raise
        self.serving[member] = True
        return member, cluster, values.get("", Value())

    def read(self) -> tuple[str, str, Value]:
        """Return the first member that answers, the cluster ID and the value. A read of an earlier round is too old."""
        idle = [one for one in self._gateway.members if one not in self._reads or self._reads[one].done()]
        self._reads |= {one: self._pool.submit(self._read, one) for one in idle}
        for read in as_completed(self._reads[one] for one in idle):
            with contextlib.suppress(PghaError):
                return read.result()
        raise PghaError("It has no quorum, or is unreachable.")


class EtcdClient:
    """No method blocks.

    :param memory: the file with the newest revision that this node has seen.
    :ivar reply: the last reply.
    """

    def __init__(self, gateway: Gateway, secret: bytes, memory: Path) -> None:
        self._gateway, self._secret, self._memory = gateway, secret, memory
        self._seen = self._saved = typed_like(Seen(), read_object(memory), memory)
        self._reader = Reader(gateway, NAME)
        self._asked: tuple[Request, bool] | None = None
        self._wake: Callable[[], None] = lambda: None
        self._worker = Worker("etcd", self._step)
        self._wrote_at = -math.inf
        self._problem = "It has not answered yet."
        self.reply: Reply | None = None

    def start(self, wake: Callable[[], None]) -> None:
        """Start the thread. It calls ``wake`` when the reply has changed."""
        self._wake = wake
        self._worker.start()

    def close(self) -> None:
        """Stop asking."""
        self._worker.stop()

    def ask(self, request: Request, *, urgent: bool) -> None:
        """Set the request. It is ``urgent`` while the peer is silent or has lost its state."""
        if self._asked != (request, urgent):
            self._asked = (request, urgent)
            self._worker.wake()

    def facts(self) -> dict[str, Any]:
        """Return which members have a quorum, and why the key could not decide now, if that is so."""
        return {"members": dict(self._reader.serving), "problem": self._problem}

    def _step(self) -> float:
        if self._asked is None:
            return math.inf
        (request, urgent), before = self._asked, self.reply
        self.reply = self.execute(request, in_contact=not urgent)
        if self.reply != before:
            self._wake()
        # Only now: a failover must not wait for this disk. And a full one must not disable it.
        with contextlib.suppress(OSError):
            if isinstance(self._seen, Seen) and self._seen != self._saved:
                write(self._memory, json.dumps(asdict(self._seen)))
                self._saved = self._seen
        if self.reply.outcome is Outcome.UNKNOWN:
            return RETRY_SECONDS if urgent else URGENT_SECONDS
        return URGENT_SECONDS if urgent else ROUTINE_SECONDS

    def _first_answer(self) -> tuple[str, Entry]:
        member, cluster, value = self._reader.read()
        key = None
        with contextlib.suppress(ValueError, TypeError):
            key = Key(**(verify(value.content, self._secret) or {}))
        return member, Entry(cluster, value.revision, key)

    def execute(self, request: Request, *, in_contact: bool = False) -> Reply:
        """Run a request once, and wait for its outcome."""
        try:
            member, entry = self._first_answer()
            seen = arbitration.baseline(request.store, self._seen, in_contact=in_contact)
            reply, wanted = arbitration.resolve(request, entry, seen)
            revision, now = entry.revision, time.monotonic()
            if wanted is not None and (wanted != entry.key or now - self._wrote_at > REFRESH_SECONDS):
                revision = self._gateway.swap(member, NAME, entry.revision, sign(asdict(wanted), self._secret))
                if not revision:
                    return Reply(request, Outcome.UNKNOWN)
                self._wrote_at = now
        except (PghaError, KeyError, ValueError) as error:
            self._problem = one_line(error)
            return Reply(request, Outcome.UNKNOWN)
        self._seen = arbitration.after_reply(reply, revision, self._seen)
        distrusted = reply.outcome is Outcome.DISTRUSTED
        self._problem = "Its key is not enrolled, or was wiped or rolled back." if distrusted else ""
        return reply
