# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state collector: combines the PostgreSQL monitor and the network probes into one snapshot."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any

from ...postgres.local.disk_probe import are_sound
from ..core.model import Observation, Postgres, Snapshot
from .postgres_monitor import PostgresMonitor
from .probes import Probes


class StateCollector:
    """Polls and probes in background threads, so that taking a snapshot never blocks."""

    def __init__(
        self,
        monitor: Callable[[Callable[[], None]], PostgresMonitor],
        probes: Callable[[Callable[[], None], Callable[[], float]], Probes],
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._wake: Callable[[], None] = lambda: None
        self._clock, self._last_heartbeat_at = clock, clock()
        self.monitor = monitor(self.wake)
        self.probes = probes(self.wake, self.silent_for)

    def wake(self) -> None:
        """Wake the main loop because something has changed."""
        self._wake()

    def silent_for(self) -> float:
        """Return the seconds since the peer's last heartbeat."""
        return self._clock() - self._last_heartbeat_at

    def start(self, wake: Callable[[], None]) -> None:
        """Start polling PostgreSQL. Network probes are started by each snapshot, when they are due."""
        self._wake = wake
        for worker in self.monitor.workers:
            worker.start()

    def close(self) -> None:
        """Stop polling."""
        for worker in self.monitor.workers:
            worker.stop()
        self.probes.stop()

    def vrrp_changed(self, instance: str, state: str) -> None:
        """Record a VRRP state change."""
        self.probes.note_vrrp(instance, state)

    def collect(self, last: Observation | None) -> Snapshot:
        """Return the current state, without the fields that only the main loop knows.

        :param last: the previous observation, which has the age of the peer's last heartbeat.
        """
        if last is not None:
            self._last_heartbeat_at = self._clock() - last.silent_for
            self.probes.missed_by_peer = last.peer_state is not None and last.peer_state.clients_reachable is False
            peer = last.peer_state if last.fresh and not last.paused else None
            self.monitor.peer_is_standby = peer is not None and peer.postgres is Postgres.STANDBY
            if peer is not None and peer.eligible:
                self.monitor.note_flushed(peer.received)
            if peer is not None and peer.offered:
                # The handover waits until the last WAL is known to have arrived.
                self.monitor.poll_now()
        self.probes.run_once()
        # In this order, because the first poll may finish in between.
        polled, local, sound = self.monitor.polled, self.monitor.local, are_sound(self.monitor.disks)
        able = last is not None and last.may_take_over and sound and local.postgres is Postgres.STANDBY
        paused = last is not None and (last.paused or (last.peer_state is not None and last.peer_state.paused))
        return Snapshot(
            postgres=local.postgres,
            healthy=local.healthy,
            slow=local.slow,
            clients_reachable=self.probes.clients_reachable,
            streaming=local.streaming,
            sync_active=local.sync_active,
            caught_up=local.caught_up,
            received=local.received,
            clean=local.clean,
            ran_as_primary=local.ran_as_primary,
            answers=self.probes.answers,
            witness=self.probes.witness,
            polled=polled,
            stalled_for=local.stalled_for,
            problem="" if local.healthy else local.problem,
            disk_trouble=not sound,
            peer_hangs_for=self.monitor.upstream.observe(local.received if able and not paused else None),
            lagging=local.lagging,
            orphaned=local.orphaned,
            late=local.late,
            was_standby=local.was_standby,
            connected=local.connected,
        )

    def facts(self) -> dict[str, Any]:
        """Return further details for ``status``."""
        local = self.monitor.local
        return {
            "behind_bytes": local.behind,
            "complaint": local.problem,
            "vrrp": self.probes.vrrp,
            "fence_device": self.probes.fence_device,
        }
