# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Passes the agent's events to the alert hooks. Each has its own thread, so none blocks the agent or another."""

from __future__ import annotations

import queue
import threading
from collections.abc import Callable
from dataclasses import asdict

from ...common.hooks import SENDMAIL, Data, deliver, targets_of
from ..config import Hooks

WAITING = 100
"""The most events queued behind a slow hook. Further ones are dropped: an alert that is an hour late is useless."""
CRITICAL_KINDS = ("failed", "stuck")


class Alerts:
    """One node's hooks, and the threads that run them.

    :param failed: called from those threads with an error message.
    """

    def __init__(
        self, hooks: Hooks, server: str, failed: Callable[[str], None], *, cluster: str = "", sendmail: str = SENDMAIL
    ) -> None:
        self._failed, self._sendmail, self._proxy = failed, sendmail, hooks.webhook_proxy
        self._origin = {"cluster": cluster, "server": server, "node": server}
        targets = targets_of(asdict(hooks))
        self._queues: dict[str, queue.Queue[Data]] = {name: queue.Queue(WAITING) for name in targets}
        for name, target in targets.items():
            # A daemon thread, so that shutdown does not wait for a web server.
            threading.Thread(target=self._work, args=(name, target), name=f"alerts-{name}", daemon=True).start()

    def __call__(self, event: Data) -> None:
        """Queue an event without blocking."""
        severity = "critical" if event["kind"] in CRITICAL_KINDS else "info"
        for name, waiting in self._queues.items():
            try:
                waiting.put_nowait({**self._origin, "severity": severity, **event})
            except queue.Full:
                self._failed(f"{WAITING} alerts are already queued for the hook {name}; this one is dropped")

    def _work(self, name: str, target: str) -> None:
        while True:
            event = self._queues[name].get()
            try:
                deliver(name, target, event, self._sendmail, proxy=self._proxy)
            except Exception as error:
                # No failure of an operator's program or a web server may end this thread.
                self._failed(f"the alert hook {name} failed: {error}")
