# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the agents of a cluster that elects its primary tell each other, and how that travels."""

from __future__ import annotations

import base64
import contextlib
import json
import math
import socket
import zlib
from collections.abc import Callable
from dataclasses import asdict, dataclass, replace

from ...common.settings_file import known_fields
from ...quorum.model import Report
from ...quorum.serialization import report_of
from ...runtime.loop import Worker
from ..config import Config
from ..core.protocol import PeerSession
from ..peer.transport import Transport

INTERVAL_SECONDS = 0.3
SUSPENDED_SECONDS = 2.0
"""After a longer pause of this process, the missing heartbeats prove nothing about the others."""


@dataclass(frozen=True)
class Beat:
    """A heartbeat. Safety rests on the report alone. The rest decides who acts, and when.

    :ivar role: with ``term``, that of its state file; ``out`` while its data is not a verified copy.
    :ivar state: its PostgreSQL, in the words of the status.
    :ivar write: it is the primary for its clients.
    :ivar fit: it could become the primary, or is a healthy one.
    :ivar misses: why it takes the primary for lost.
    :ivar failure: why its PostgreSQL has failed, although that may still run.
    :ivar successor: the target of the switchover for which it is stopping.
    :ivar yielding: its PostgreSQL has written its shutdown checkpoint.
    :ivar restarting: it is starting PostgreSQL as the primary, in its own term.
    :ivar reads: it is a standby that has the read VIP.
    :ivar reach: it reaches the client network; None without ping targets.
    :ivar received: its WAL position in bytes.
    """

    report: Report
    role: str = "standby"
    term: int = 0
    state: str = "standby"
    write: bool = False
    fit: bool = False
    priority: int = 1
    paused: bool = False
    misses: str = ""
    failure: str = ""
    successor: str = ""
    yielding: bool = False
    restarting: bool = False
    streaming: bool = False
    reads: bool = False
    reach: bool | None = None
    received: int = 0

    def packed(self) -> str:
        """Return it compressed, so that seven long host names fit into one packet."""
        return base64.b64encode(zlib.compress(json.dumps(asdict(self)).encode())).decode()

    @classmethod
    def unpacked(cls, text: str) -> Beat:
        """Undo :meth:`packed`. Another release may send more or fewer keys."""
        raw = known_fields(cls, json.loads(zlib.decompress(base64.b64decode(text))))
        return cls(report_of(raw.pop("report")), **raw)


def _differ(one: Beat | None, other: Beat) -> bool:
    """The WAL position changes constantly, and is no reason to hurry."""
    return one is None or replace(one, received=0) != replace(other, received=0)


class Heartbeats:
    """Sends and receives them in a thread of its own, which needs no disk.

    :param session: higher than at any earlier start of this agent.
    :param news: called when another node says something new.
    """

    def __init__(self, config: Config, session: int, news: Callable[[], None], clock: Callable[[], float]) -> None:
        peers = {name: node.endpoints for name, node in config.nodes.items() if name != config.name}
        self._max_age, self._news, self._clock = config.timing.message_max_age, news, clock
        secret = config.secret.encode()
        self._sessions = {name: PeerSession(config.name, name, secret, session, self._max_age) for name in peers}
        self.transport, self._sockets = Transport(config.listen, *peers.values()), list[socket.socket]()
        self._heard: dict[str, tuple[Beat, float]] = {}
        self._own: Beat | None = None
        self._sent: Beat | None = None
        self._sent_at, self._awake_since, self._ran_at = -math.inf, clock(), clock()
        self.worker = Worker("heartbeats", self._step, lambda: [one.fileno() for one in self._sockets])

    def say(self, beat: Beat) -> None:
        """Set this node's heartbeat."""
        self._own = beat
        if _differ(self._sent, beat):
            self.worker.wake()

    def last(self) -> dict[str, Beat]:
        """Return the last heartbeat of each node, however old."""
        return {name: beat for name, (beat, _at) in self._heard.items()}

    def fresh(self) -> dict[str, Beat]:
        """Return those that count as the node's current state."""
        now = self._clock()
        return {name: beat for name, (beat, at) in self._heard.items() if now - at <= self._max_age}

    def silences(self) -> dict[str, float]:
        """Return for how many seconds each other node is known to have been silent."""
        now, heard = self._clock(), self._heard
        since = now if now - self._ran_at > SUSPENDED_SECONDS else self._awake_since
        return {name: now - max(since, heard[name][1] if name in heard else since) for name in self._sessions}

    def _take(self, datagram: bytes, now: float) -> None:
        for name, session in self._sessions.items():
            # The agent of a pair signs with the same secret.
            with contextlib.suppress(ValueError, KeyError, TypeError, zlib.error):
                if payload := session.open(datagram, now):
                    beat, before = Beat.unpacked(payload["beat"]), self.fresh().get(name)
                    self._heard = {**self._heard, name: (beat, now)}
                    if _differ(before, beat):
                        self._news()

    def _step(self) -> float:
        now = self._clock()
        if now - self._ran_at > SUSPENDED_SECONDS:
            self._awake_since = now
        self._ran_at = now
        self._sockets += self.transport.bind(now)
        for source in self._sockets:
            for datagram in self.transport.receive(source):
                self._take(datagram, now)
        if (own := self._own) is None:
            return INTERVAL_SECONDS
        if _differ(self._sent, own) or now - self._sent_at >= INTERVAL_SECONDS:
            self._sent, self._sent_at, payload = own, now, {"beat": own.packed()}
            for place, session in enumerate(self._sessions.values()):
                self.transport.send(session.seal(payload, now), place)
        return self._sent_at + INTERVAL_SECONDS - now
