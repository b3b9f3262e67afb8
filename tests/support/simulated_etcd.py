# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd and one client per node, in simulated time: slow and lost messages, lost quorum, and a store that goes back."""

from __future__ import annotations

import random
from collections.abc import Callable
from dataclasses import dataclass, field, replace

from ansible_collections.pgha.cluster.plugins.module_utils.agent.core import arbitration
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.arbitration import (
    Entry,
    Key,
    Reply,
    Request,
    Seen,
)

REFRESH_SECONDS = 3.0
"""Much shorter than on a node, so that a history has several revisions."""


@dataclass
class Client:
    """The client of one node. ``seen`` is on its disk, and the rest ends with its agent."""

    seen: Seen = field(default_factory=Seen)
    reply: Reply | None = None
    run: int = 0
    busy_until: float = 0.0
    wrote_at: float = 0.0

    def restart(self) -> None:
        """Forget the running request. Its compare-and-swap may still arrive."""
        self.reply, self.run, self.busy_until = None, self.run + 1, 0.0


@dataclass
class Etcd:
    """The store.

    :ivar past: every state of the key, the current one last.
    :ivar loss: the share of requests and of replies that are lost.
    :ivar latency: the longest time that a write takes.
    """

    rng: random.Random
    past: list[Entry] = field(default_factory=lambda: [Entry("cluster")])
    clients: dict[str, Client] = field(default_factory=lambda: {"n1": Client(), "n2": Client()})
    due: list[tuple[float, Callable[[], None]]] = field(default_factory=list)
    on: bool = True
    loss: float = 0.05
    latency: float = 0.1

    def wipe(self) -> None:
        """Start again from nothing. The same member list gives the same cluster ID."""
        self.past, self.due = [Entry("cluster")], []

    def roll_back(self) -> None:
        """Restore a snapshot from before a revision that both nodes have seen. A later one is a documented limit."""
        seen = min(one.seen.revision for one in self.clients.values())
        if older := [one for one in self.past if one.revision < seen]:
            self.past, self.due = self.past[: self.past.index(self.rng.choice(older)) + 1], []

    def step(self, now: float) -> None:
        """Deliver the writes and replies that are due."""
        for one in [one for one in self.due if one[0] <= now]:
            self.due.remove(one)
            one[1]()

    def ask(self, name: str, request: Request, now: float) -> None:
        """Start a request of a node that reaches a quorum, unless it is waiting for an earlier one."""
        client, entry = self.clients[name], self.past[-1]
        if now < client.busy_until or not self.on:
            return
        reply, wanted = arbitration.resolve(request, entry, client.seen)
        writes = wanted is not None and (wanted != entry.key or now - client.wrote_at > REFRESH_SECONDS)
        run, arrives = client.run, now + self.rng.random() * (self.latency if writes else 0.1)
        # It gives up after a second, although the write may yet succeed.
        client.busy_until = min(arrives, now + 1) + 0.1
        answered = arrives <= now + 1 and self.rng.random() >= self.loss

        def finish() -> None:
            if writes and wanted is not None and not self._swap(entry, wanted):
                return
            if answered and client.run == run:
                result = self.past[-1] if writes else entry
                client.reply, client.wrote_at = reply, now if writes else client.wrote_at
                client.seen = arbitration.after_reply(reply, result.revision, client.seen)

        if self.rng.random() >= self.loss:
            self.due.append((arrives, finish))

    def _swap(self, expected: Entry, key: Key) -> bool:
        current = self.past[-1]
        if current.revision != expected.revision:
            return False
        self.past.append(replace(current, revision=current.revision + 1, key=key))
        return True
