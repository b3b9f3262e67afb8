# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Repeats the rehearsal for pgha-observer, and asks the other candidates for theirs. No cluster manager reads them."""

from __future__ import annotations

import contextlib
import json
import socket
from collections.abc import Callable, Sequence
from typing import Any

from ...model.rehearsal import PROMOTION, Obstacle
from ...runtime.loop import Worker
from ..config import NodeConfig
from ..state.vitals import is_deploying
from .run import Rehearsal

PERIOD_SECONDS, PERIODS, CONFIRM_SECONDS, OVERDUE_SECONDS = 13.0, 3, 3.0, 300.0
"""A node rehearses in every third period. So the primary knows of a standby's obstacle within a minute."""
OVERDUE = Obstacle(PROMOTION, "its rehearsal has not finished for 5 minutes", "check its disks, and run 'pgha why'")


def obstacles_of(address: str, port: int) -> list[dict[str, Any]]:
    """Return what another node publishes. The status playbook reports one that does not."""
    with contextlib.suppress(OSError, ValueError, KeyError), socket.create_connection((address, port), 2) as opened:
        opened.sendall(b"GET /status HTTP/1.0\r\n\r\n")
        with opened.makefile("rb") as answer:
            return list(json.loads(answer.read(1 << 20).partition(b"\r\n\r\n")[2])["vitals"]["obstacles"])
    return []


class RehearsalWatch:
    """A worker with its own connection, so that it cannot delay the health endpoints.

    :param others: returns the nodes whose obstacles decide whether the cluster is redundant.
    """

    def __init__(
        self, config: NodeConfig, rehearsal: Rehearsal, others: Callable[[], Sequence[str]], clock: Callable[[], float]
    ) -> None:
        self._config, self._rehearsal, self._others, self._clock = config, rehearsal, others, clock
        self._seen: list[dict[str, Any]] = []
        self._confirmed: list[dict[str, Any]] = []
        self._of_others: dict[str, list[dict[str, Any]]] = {}
        self._steps, self._finished_at = 0, clock()
        self.worker = Worker("rehearsal", self.step)

    @property
    def obstacles(self) -> dict[str, list[dict[str, Any]]]:
        """Those of this node and of the others, by name."""
        overdue = self._clock() - self._finished_at > OVERDUE_SECONDS
        return {**self._of_others, self._config.name: [OVERDUE._asdict()] if overdue else self._confirmed}

    def step(self) -> float:
        """An obstacle counts when two rehearsals in a row have found it: a node may just be changing its role."""
        config = self._config
        if self._seen or not self._steps % PERIODS:
            before, self._seen = self._seen, self._rehearsal.run()
            self._confirmed = [one for one in self._seen if one in before and not is_deploying(config)]
            self._finished_at = self._clock()
            if self._seen and not before:
                return CONFIRM_SECONDS
        self._steps += 1
        others = [
            name for name in self._others() if name != config.name and name in config.peers and config.health_port
        ]
        self._of_others = {name: obstacles_of(config.peers[name], config.health_port) for name in others}
        return PERIOD_SECONDS
