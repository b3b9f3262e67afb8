# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Executes decisions on a real node. :mod:`.scheduler` calls it from worker threads."""

from __future__ import annotations

import contextlib
import threading
from collections.abc import Callable

from ...common.errors import PghaError
from ..core.model import Action, Decision, FenceStatus, Observation
from .postgres import LocalPostgres, PostgresAction

FENCE_SECONDS = 120.0
POWER_ON_TRIES = 3


class ActionExecutor:
    """The action executor of one node.

    :param peer_answers: probes whether the peer responds on any address; None if that cannot be determined.
    """

    def __init__(
        self,
        server: LocalPostgres,
        peer_answers: Callable[[], bool | None],
        expect_shutdown: Callable[[], None] = lambda: None,
    ) -> None:
        self._server, self._peer_answers, self._expect_shutdown = server, peer_answers, expect_shutdown

    def execute(self, decision: Decision, observation: Observation, preempted: threading.Event) -> None:
        """Execute an action, and raise on failure. Once preempted, nothing more is started or changed."""
        effect = PostgresAction(self._server, preempted)
        do: dict[Action, Callable[[], None]] = {
            Action.START_PRIMARY: effect.start_primary,
            Action.START_STANDBY: effect.start_standby,
            Action.STOP: effect.stop,
            Action.OFFER: lambda: effect.offer(observation),
            Action.ENABLE_SYNC: effect.enable_sync,
            Action.DISABLE_SYNC: effect.disable_sync,
            Action.PROMOTE: effect.promote,
        }
        try:
            if decision.action in (Action.STOP, Action.OFFER) and observation.slow and observation.is_sick():
                self._server.kill_hung()
            do[decision.action]()
        finally:
            self._server.changed()

    def checkpoint(self) -> None:
        """Prepare a fast shutdown for a switchover."""
        self._expect_shutdown()
        self._server.checkpoint()
        # Without this a replication client may delay the shutdown, but a failure here need not abort the switchover.
        with contextlib.suppress(PghaError):
            self._server.run_helper("expedite")

    def fence(self, observation: Observation) -> FenceStatus:
        """Power the peer off. The proof is the device's status and that the peer no longer responds."""
        if observation.in_fence_delay:
            return self.check_power()
        self._server.run_helper("fence", "off", seconds=FENCE_SECONDS)
        return self._confirm_off()

    def check_power(self) -> FenceStatus:
        """Prove that the peer is off, without switching anything."""
        try:
            self._server.run_helper("fence", "status", seconds=FENCE_SECONDS)
        except PghaError:
            return FenceStatus.ON
        return self._confirm_off()

    def _confirm_off(self) -> FenceStatus:
        answers = self._peer_answers()
        if answers is not False:
            # A device may misreport or control another machine. A probe that cannot be sent proves nothing.
            what = "it still responds" if answers else "it could not be probed"
            raise PghaError(f"The fence device reports {self._server.settings.peer} as off, but {what}.")
        return FenceStatus.OFF

    def power_on(self) -> None:
        """Power the fenced peer on. After its boot it depends on this node's heartbeats to learn its role."""
        for number in range(1, POWER_ON_TRIES + 1):
            try:
                self._server.run_helper("fence", "on", seconds=FENCE_SECONDS)
                return
            except PghaError as failed:
                if number == POWER_ON_TRIES:
                    raise PghaError(
                        f"{self._server.settings.peer} could not be powered on again.",
                        said=failed.said or failed.message,
                        next_step="power it on manually",
                    ) from failed
