# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the CIB and writes the node attributes for pgha-guard, so that no election waits for either."""

from __future__ import annotations

import math
import queue
from collections.abc import Callable
from dataclasses import replace

from ..common.unknown import Unknown
from ..quorum.model import Membership, Observation
from ..runtime.loop import Worker
from . import attributes
from .cluster import Cluster, View
from .lease import Absence

FRESH_SECONDS = 2.5


class CibWorker:
    """Works on the latest order.

    :param changed: called when the membership has changed.
    """

    def __init__(
        self, cluster: Cluster, absence: Absence, clock: Callable[[], float], changed: Callable[[], None]
    ) -> None:
        self._cluster, self._absence, self._clock, self._changed = cluster, absence, clock, changed
        self._view: View | Unknown = Unknown("it has not been read yet")
        self._written: dict[tuple[str, str], str | None] = {}
        self._order: tuple[Observation | None, float] = (None, math.inf)
        self._waiting: queue.SimpleQueue[Callable[[], None]] = queue.SimpleQueue()
        self._token = ""
        self.reading = (-math.inf, Membership())
        self.worker = Worker("CIB", self._step)

    @property
    def quorate(self) -> bool:
        """Whether the last reading has shown that."""
        return isinstance(view := self._view, View) and view.votes.quorate

    @property
    def membership(self) -> Membership:
        """Empty if it is stale, which must not let the primary drop a standby that has come back since."""
        at, membership = self.reading
        return membership if self._clock() - at < FRESH_SECONDS else Membership()

    def order(self, o: Observation | None, max_age: float, *then: Callable[[], None]) -> None:
        """Have the CIB read if the last reading is older, and the attributes of an observation written."""
        self._order = o, max_age
        for one in then:
            self._waiting.put(one)
        self.worker.wake()

    def _read(self) -> None:
        began, before, membership = self._clock(), self.membership, Membership()
        self._view = self._cluster.view()
        alone_for = self._absence.observe(self._view, began, self._clock())
        if isinstance(self._view, View):
            membership, known = replace(self._view.membership, alone_for=alone_for), self._view.attributes
            self._written = {(node, name): value for node in known for name, value in known[node].items()}
        self.reading = began, membership
        if membership != before:
            self._changed()

    def _write_attributes(self, o: Observation) -> None:
        wanted = {(o.name, name): value for name, value in attributes.of_node(o).items()}
        wanted |= {(name, attributes.DATA_STATUS): attributes.DISCONNECTED for name in attributes.outdated(o)}
        for (node, name), value in wanted.items():
            known = isinstance(self._view, View) and node in self._view.attributes
            if known and self._written.get((node, name)) != value:
                if not self._cluster.set_attribute(node, name, value):
                    return
                self._written[node, name] = value

    def _step(self) -> float:
        # Taken first, so that the order is at least as new as theirs.
        waiting = [self._waiting.get() for _number in range(self._waiting.qsize())]
        o, max_age = self._order
        # A start changes attributes.
        started, self._token = (o.own.token != self._token, o.own.token) if o else (False, self._token)
        try:
            if started or self._clock() - self.reading[0] >= max_age:
                self._read()
            if o := self._order[0] or o:
                self._write_attributes(o)
        finally:
            for one in waiting:
                one()
        return math.inf
