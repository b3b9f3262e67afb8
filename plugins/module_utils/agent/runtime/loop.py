# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The daemon's main loop around the engine. It blocks only while waiting for the next event.

Monitoring and actions run in their own threads and wake the loop. Stopping the daemon changes nothing:
PostgreSQL, the VIPs and the state file stay as they are, and the next start resumes from there. So an upgrade of the
agent causes no failover.
"""

from __future__ import annotations

import contextlib
import functools
import signal
import socket
import time
from collections.abc import Callable, Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any, Protocol

from ...runtime.journal import ERROR
from ...runtime.loop import Loop
from ...runtime.records import Flag
from ...runtime.sd_notify import SystemdNotifier
from ..actions.scheduler import Executor, Scheduler
from ..config import Config
from ..core.engine import Engine
from ..core.model import Action, Decision, Observation, PeerState, Role, Snapshot
from ..monitor.vrrp_fifo import VrrpFifo
from ..peer.etcd_client import EtcdClient
from ..peer.transport import Transport
from .control_socket import ControlService, ControlSocket
from .events import EventLog
from .handlers import Handlers

TICK_SECONDS = 0.3
"""The interval between ticks when idle. A shorter one would cost CPU time permanently."""
MIN_TICK_SECONDS = 0.005
"""The minimum interval between ticks, so that a burst of events cannot load the node."""
ALIVE_SECONDS = 0.5
WRITE_SECONDS = 5.0
"""A write that takes longer than this, and than the failure tolerance, has failed."""
SICK_WRITE_SECONDS = 0.4
"""A sick primary must have stopped taking clients when the standby notices its silence."""
STOP_DETECTION_SECONDS = 0.7
HANDOVER_SECONDS = 3.0
"""Shorter than the unit's TimeoutStopSec."""
FILES = {
    "record": "its state file",
    "record heard": "its state file",
    "notices": "its VRRP state files",
    "address files": "the VIP track files",
}
"""The ``what`` of a ``failed`` event, and its name in the message."""


class Collector(Protocol):
    """Collects the state of both nodes in background threads. No method blocks."""

    def start(self, wake: Callable[[], None]) -> None:
        """Start polling. ``wake`` may be called from any thread when something has changed."""

    def collect(self, last: Observation | None) -> Snapshot:
        """Return the latest results. The service fills in ``fenced``, ``paused`` and ``requested``.

        :param last: the previous observation; more probes are needed while the peer is silent.
        """

    def vrrp_changed(self, instance: str, state: str) -> None:
        """Record a VRRP state change."""

    def facts(self) -> dict[str, Any]:
        """Return further plain data for ``status``, such as ``fence_device``."""

    def close(self) -> None:
        """Stop polling."""


class VipPlacement(Protocol):
    """Places the VIPs, either directly or through keepalived's track files."""

    def update(self, o: Observation) -> None:
        """Move the VIPs to where they belong, without blocking."""

    def stop(self) -> None:
        """Stop, and leave the VIPs where they are."""


class Service:
    """The main loop and its components."""

    def __init__(
        self,
        config: Config,
        engine: Engine,
        *,
        collector: Collector,
        executor: Executor,
        vips: VipPlacement,
        event_log: EventLog,
        notifier: SystemdNotifier | None = None,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._engine, self._collector, self._vips, self._event_log, self._clock = (
            engine,
            collector,
            vips,
            event_log,
            clock,
        )
        self._notifier = notifier or SystemdNotifier({})
        self._transport = Transport(config.listen, config.peers)
        self._loop = Loop()
        self.wake = self._loop.wake
        state = Path(config.state_directory)
        self._scheduler = Scheduler(executor, self.wake, clock, Flag(state, "power_owed", self.wait_for))
        self._pause = Flag(state, "paused", self.wait_for)
        self._etcd = EtcdClient(config.etcd, config.secret.encode(), state / "etcd.json") if config.etcd else None
        self.handlers = Handlers(
            config,
            engine,
            pause=self._pause,
            scheduler=self._scheduler,
            event_log=event_log,
            collector=collector,
            transport=self._transport,
            etcd=self._etcd,
            clock=clock,
        )
        run_directory = Path(config.run_directory)
        self._vrrp_fifo = VrrpFifo(run_directory) if config.uses_vrrp else None
        self._control = ControlSocket(run_directory, self.handlers.read_verbs(), self.handlers.write_verbs())
        self._clients, self._changes = ControlService(self._control, self._loop, clock, self._served), 0
        self._soon = self._stopping = self._polled = self._heartbeats_stopped = False
        self._errors: dict[str, str] = {}
        self._ticked_at = self._alive_at = float("-inf")
        self._stop_requested_at = float("inf")

    def wait_for(self, write: Callable[[], None]) -> None:
        """Write to the disk, and answer queries meanwhile. Heartbeats wait, because each acknowledges the peer's last.

        :raises OSError: the write has failed or is late.
        """

        sick = (o := self._engine.observation) is not None and o.record.role is Role.PRIMARY and o.is_sick()

        def late(seconds: float) -> None:
            self._notifier.alive()
            limit = SICK_WRITE_SECONDS if sick else max(WRITE_SECONDS, self._notifier.watchdog)
            if seconds > limit:
                raise TimeoutError(f"the disk has not answered for {limit:g} seconds")

        self._loop.wait_for(write, late)

    def stop(self, *_signal: Any) -> None:
        """End the loop after the current iteration."""
        self._stopping = True
        self.wake()

    def handle_signals(self) -> None:
        """Shut down cleanly on SIGTERM and SIGINT."""
        for number in (signal.SIGTERM, signal.SIGINT):
            signal.signal(number, self.stop)

    def run(self) -> None:
        """Loop until :meth:`stop`."""
        try:
            self._collector.start(self.wake)
            if self._etcd:
                self._etcd.start(self.wake)
            if self._vrrp_fifo is not None:
                self._loop.watch(self._vrrp_fifo.pipe, self._read_vrrp_fifo)
                for instance, state in self._vrrp_fifo.last():
                    self._collector.vrrp_changed(instance, state)
            self._notifier.ready()
            while not self._may_end():
                self._iterate()
        finally:
            self._notifier.stopping()
            self._event_log.log("stopped", "pgha-agent stopped; PostgreSQL and the VIPs are unchanged")
            self._close()

    def _may_end(self) -> bool:
        """At system shutdown PostgreSQL stops first, and the agent gets a moment to hand over cleanly."""
        if not self._stopping:
            return False
        self._scheduler.ending, self._stop_requested_at = True, min(self._stop_requested_at, self._clock())
        # The monitor needs a moment to notice that PostgreSQL has stopped.
        return self._clock() - self._stop_requested_at > (
            HANDOVER_SECONDS if self._engine.handover_pending else STOP_DETECTION_SECONDS
        )

    def _iterate(self) -> None:
        now = self._clock()
        for fresh in self._transport.bind(now):
            self._loop.watch(fresh.fileno(), functools.partial(self._receive, fresh))
        if self._loop.sleep(self._due() - now):
            self._soon = True
        self._clients.drop_late()
        now = self._clock()
        if now >= self._due():
            self._tick(now)
        if now - self._alive_at >= ALIVE_SECONDS:
            self._alive_at = now
            self._notifier.alive()

    def _due(self) -> float:
        pause = MIN_TICK_SECONDS if self._soon else TICK_SECONDS
        return self._ticked_at + (min(pause, STOP_DETECTION_SECONDS) if self._stopping else pause)

    def _read_vrrp_fifo(self) -> None:
        if self._vrrp_fifo is not None:
            found = self._vrrp_fifo.read()
            for instance, state in found:
                text = f"VRRP instance {instance} is {state or 'unknown'}"
                self._event_log.log("notice", text, instance=instance, state=state)
                self._collector.vrrp_changed(instance, state)
            with self._reporting_errors("notices"):
                self._vrrp_fifo.keep(found)
        self._soon = True

    def _receive(self, source: socket.socket) -> None:
        for datagram in self._transport.receive(source):
            before = self._engine.peer_state
            with self._reporting_errors("record heard"):
                if self._engine.receive(datagram, self._clock()):
                    self._scheduler.peer_responded()
            if self._engine.peer_state is not before:
                self._soon = self._soon or _significant(self._engine.peer_state) != _significant(before)

    def _served(self) -> None:
        before, self._changes = self._changes, self.handlers.changed
        self._soon = self._soon or self._changes != before

    def _tick(self, now: float) -> None:
        self._ticked_at, self._soon = now, False
        for end in self._scheduler.ended():
            self.handlers.action_finished(end)
        with self._reporting_errors("record"):
            decision = self._engine.tick(self._snapshot(now), now)
            self._event_log.decided(decision, self._engine.observation)
            self._start_action(decision)
            if self._etcd:
                self._etcd.ask(self._engine.claims.request, urgent=not self._engine.claims.in_contact)
            if decision.action is not Action.FENCE and not self._pause.on:
                self._scheduler.restore_peer_power()
            self.handlers.ticked(now)
            # Send only now that the state is durable. An agent that cannot write it sends no heartbeat, but still
            # executes a stop.
            self._send_heartbeat(now)
        with self._reporting_errors("address files"):
            self._place_vips()
        self._notifier.status(self.handlers.headline())

    def _send_heartbeat(self, now: float) -> None:
        if self._engine.rebooted_standby and not self._polled:
            return
        before, self._heartbeats_stopped = self._heartbeats_stopped, self._engine.stuck
        if not self._heartbeats_stopped:
            self._transport.send(self._engine.message(now))
        elif not before:
            text = "PostgreSQL cannot be stopped: pgha-agent sends no heartbeats, so that the peer fences this node"
            self._event_log.log("stuck", text, level=ERROR, alert=True)

    def _snapshot(self, now: float) -> Snapshot:
        self.handlers.expire_request(now)
        snapshot = self._scheduler.correct(self._collector.collect(self._engine.observation))
        self._polled = snapshot.polled
        return replace(
            snapshot,
            fenced=self._scheduler.fenced,
            paused=self._pause.on,
            requested=self.handlers.due_request,
            reply=self._etcd.reply if self._etcd else None,
        )

    def _start_action(self, decision: Decision) -> None:
        o = self._engine.observation
        if o is not None and self._scheduler.begin(decision, o):
            self._event_log.log("begun", f"{decision.action.value}: {decision.text}", action=decision.action.value)

    def _place_vips(self) -> None:
        """Place the VIPs by the current state record, so that an offer releases the write VIP immediately.

        They stay until the first poll has finished, or a restarted agent would briefly remove them from a primary.
        """
        o = self._engine.observation
        if o is not None and self._polled:
            self._vips.update(replace(o, record=self._engine.record))

    @contextlib.contextmanager
    def _reporting_errors(self, what: str) -> Iterator[None]:
        """Log a write error once and skip the rest of the block (no heartbeat, no action). The loop continues."""
        try:
            yield
        except OSError as error:
            text = f"pgha-agent cannot write {FILES[what]}: {error}"
            if self._errors.get(what) != text:
                self._event_log.log("failed", text, level=ERROR, alert=True, what=what)
            self._errors[what] = text
        else:
            self._errors.pop(what, None)
        self.handlers.error = next(iter(self._errors.values()), "")

    def _close(self) -> None:
        self._collector.close()
        if self._etcd:
            self._etcd.close()
        self._vips.stop()
        self._control.close()
        if self._vrrp_fifo is not None:
            self._vrrp_fifo.close()
        self._transport.close()
        self._notifier.close()


def _significant(peer_state: PeerState | None) -> dict[str, Any] | None:
    """Return a heartbeat without the WAL position, which changes constantly and is no reason for an immediate tick."""
    return {**peer_state.__dict__, "received": 0} if peer_state is not None else None
