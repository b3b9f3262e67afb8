# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The peer protocol: each agent sends its complete state a few times a second in a signed datagram, the heartbeat.

A datagram can be lost, duplicated, delayed or replayed, and clocks can differ. So each one names the newest datagram
that its sender has received. The receiver accepts it only if it sent that datagram recently, by its own clock and in
its own session. Session numbers grow with each start of an agent, so an old session is rejected once a newer one has
been seen.
"""

from __future__ import annotations

import hashlib
import hmac
import json
from collections import OrderedDict
from dataclasses import fields, replace
from typing import Any

from .model import PeerState, Postgres, Role
from .serialization import json_key, to_json_fields

MAX_DATAGRAM_BYTES = 2048
_TYPES: dict[str, tuple[type, ...]] = {
    "reign": (int,),
    "received": (int,),
    "admission": (int,),
    "store": (str,),
    "sickness": (str,),
    "role": (str,),
    "postgres": (str,),
    "reach": (bool, type(None)),
}


def sign(payload: dict[str, Any], secret: bytes) -> bytes:
    """Return a datagram: the signature, then the JSON payload."""
    body = json.dumps(payload, separators=(",", ":"), sort_keys=True).encode()
    return hmac.new(secret, body, hashlib.sha256).hexdigest().encode() + body


def verify(datagram: bytes, secret: bytes, limit: int = MAX_DATAGRAM_BYTES) -> dict[str, Any] | None:
    """Return the payload of a datagram; None if the signature is wrong."""
    signature, body = datagram[:64], datagram[64:limit]
    if not hmac.compare_digest(hmac.new(secret, body, hashlib.sha256).hexdigest().encode(), signature):
        return None
    payload = json.loads(body)
    return payload if isinstance(payload, dict) else None


def _parse(payload: dict[str, Any]) -> PeerState:
    """Parse a payload. Another version of the agent may send more or fewer keys."""
    # Every version sends this one, and its default would acknowledge a revocation.
    known: dict[str, Any] = {"eligible": payload["eligible"]}
    for one in fields(PeerState):
        key = json_key(one.name)
        if key in payload and one.name != "revocation_acked":
            if not isinstance(payload[key], _TYPES.get(key, (bool,))):
                raise ValueError(f"{key} is {payload[key]!r}")
            known[one.name] = payload[key]
    return PeerState(**{**known, "role": Role(known["role"]), "postgres": Postgres(known["postgres"])})


class PeerSession:
    """One agent's end of the protocol.

    :param session: higher than at any earlier start of this agent.
    :param window: the maximum age in seconds of the datagram that a heartbeat acknowledges.
    """

    def __init__(self, name: str, peer: str, secret: bytes, session: int, window: float) -> None:
        self._name, self._peer, self._secret, self._session, self._window = name, peer, secret, session, window
        self._number = 0
        self._sent: OrderedDict[int, float] = OrderedDict()
        self._newest = (0, 0)
        self._accepted = (0, 0)
        self._without_grant = 1

    def mark_revoked(self) -> None:
        """Note that heartbeats from now on carry no grant."""
        self._without_grant = self._number + 1

    def encode(self, state: PeerState, now: float) -> bytes:
        """Return the next datagram of a pair."""
        return self.seal(to_json_fields(state), now)

    def seal(self, payload: dict[str, Any], now: float) -> bytes:
        """Return the next datagram."""
        self._number += 1
        self._sent[self._number] = now
        while self._sent and next(iter(self._sent.values())) < now - self._window:
            self._sent.popitem(last=False)
        header = {"from": self._name, "at": [self._session, self._number], "answers": list(self._newest)}
        return sign(payload | header, self._secret)

    def decode(self, datagram: bytes, now: float) -> PeerState | None:
        """Return the state of the peer in a pair; None if the datagram does not count."""
        if (payload := self.open(datagram, now)) is None:
            return None
        return replace(_parse(payload), revocation_acked=payload["answers"][1] >= self._without_grant)

    def open(self, datagram: bytes, now: float) -> dict[str, Any] | None:
        """Return the payload; None for a datagram that is foreign, unsigned, stale or a duplicate."""
        payload = verify(datagram, self._secret)
        if payload is None or payload.get("from") != self._peer:
            return None
        session, number = payload["at"]
        self._newest = max(self._newest, (session, number))
        acked_session, acked = payload["answers"]
        sent = self._sent.get(acked)
        if acked_session != self._session or sent is None or now - sent > self._window:
            return None
        if (session, number) <= self._accepted:
            return None
        self._accepted = (session, number)
        return payload
