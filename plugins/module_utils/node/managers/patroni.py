# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Patroni as the cluster manager of a node."""

from __future__ import annotations

import threading
import time
from dataclasses import replace
from http import HTTPStatus
from pathlib import Path

from ...common.errors import PghaError
from ...common.runner import output_of, run
from ...patroni import quorum, waiting
from ...patroni.gateway import VERIFIED, Gateway
from ...patroni.report import is_paused, leader_of
from ...patroni.store import CONNECT_SECONDS, Store
from ...postgres.config import process_limits
from ...postgres.pooler import checkpoints
from ...runtime import records
from ..config import SWITCHOVER, NodeConfig
from ..rejoin.plan import Situation
from ..state.snapshot import ManagerView
from .base import Manager, Report, Switchover, promoted_meanwhile, systemctl, wait_for
from .patroni_view import view_of

UNIT = "patroni.service"
PATRONICTL = ("/usr/bin/patronictl", "--config-file", "/etc/patroni/config.yml")
SWITCHOVER_SECONDS = 900
STORE_SECONDS = 0.5


def _switching() -> bool:
    try:
        return time.time() - SWITCHOVER.stat().st_mtime < SWITCHOVER_SECONDS
    except FileNotFoundError:
        return False


class PatroniManager(Manager):
    """Implements :class:`.base.Manager` over the REST API. Patroni rewinds a former primary itself."""

    idle_seconds, wait_seconds = 2.0, 300.0

    def __init__(self, config: NodeConfig) -> None:
        self._config = config
        self._store: Store | None = None
        self._etcd: dict[str, bool] = {}
        self._probe: threading.Thread | None = None

    def _probe_etcd(self, gateway: Gateway) -> None:
        """In the background, because a lost member would delay the health endpoints."""

        def probe() -> None:
            self._etcd = gateway.etcd_gateway.serving()

        if gateway.etcd and not (self._probe and self._probe.is_alive()):
            self._probe = threading.Thread(target=probe, daemon=True)
            self._probe.start()

    def hint(self) -> object:
        """Return whether a switchover has been announced."""
        return _switching()

    def read(self, *, resuming: bool = False) -> tuple[ManagerView, Situation]:
        """Query the state."""
        # Each time, because a deploy may have added a node or renewed the certificate.
        gateway = Gateway.load()
        self._probe_etcd(gateway)
        status, own = gateway.request("/primary")
        # The health endpoints do not wait for ZooKeeper, and the loss of one server is not that of the quorum.
        seconds, self._store = (STORE_SECONDS, self._store) if self._store else (CONNECT_SECONDS, Store(gateway))
        cluster = self._store.read(seconds, max_age=2 * CONNECT_SECONDS)
        view = view_of(gateway, own, cluster, mode=self._config.mode, leads=status == HTTPStatus.OK, etcd=self._etcd)
        switching = _switching()
        return replace(view, switchover=switching, planned=switching), Situation()

    def is_paused(self) -> bool:
        """Return whether the cluster is paused."""
        return bool(Gateway.load().configuration().get("pause"))

    def set_paused(self, paused: bool) -> str:
        """Pause or resume all members."""
        Gateway.load().configuration({"pause": paused or None})
        return f"Patroni is {'paused' if paused else 'resumed'} on all nodes."

    def _connected(self) -> Store:
        self._store = self._store or Store(Gateway.load())
        return self._store

    def _wait_for(self, until: str, standby: str = "") -> str:
        return waiting.wait_for(Gateway.load(), self._connected(), until, self.wait_seconds, standby)

    def _refuse_pause(self) -> None:
        if is_paused(Gateway.load().get("/patroni"), self._connected().read()):
            raise PghaError("Patroni is paused, and would neither stop nor start PostgreSQL.", next_step="pgha resume")

    def leave(self, *, automatic: bool) -> None:
        """Stop Patroni, which shuts PostgreSQL down. Its unit does not start without the mark of verified data."""
        if leader_of(self._connected().read()) == self._config.name:
            raise promoted_meanwhile(self._config.name)
        self.suspend()

    def join(self) -> None:
        """Mark the data as verified, and run Patroni now and at boot."""
        records.write(VERIFIED, "", 0o644)
        systemctl("enable", "--now", UNIT)

    def wait_until_admitted(self, standby: str) -> None:
        """Wait until it streams, and some standby can take over. Its version may change the synchronous mode."""
        self._wait_for("standby", standby)
        if quorum.choose(check_mode=False)["changed"]:
            self._wait_for("standby", standby)

    def wait_for_primary(self) -> str:
        """Wait until the leader accepts writes."""
        return self._wait_for("leader")

    def hand_over(self, switchover: Switchover) -> None:
        """Request the switchover, which Patroni completes by itself."""
        gateway, poolers = Gateway.load(), switchover.poolers.checked()
        checkpoints(self._config.instance.login())
        with poolers.paused():
            switchover.report(gateway.switch_over(switchover.target))

    def take_over(self, switchover: Switchover) -> None:
        """Patroni promotes this member."""

    def force_promote(self, report: Report, *, peer_is_off: bool = False) -> None:
        """patronictl exits with 0 after a refusal. With "status unknown" it has only stopped waiting."""
        argv = [*PATRONICTL, "failover", "--force", "--candidate", self._config.name]
        records.write(quorum.FORCED, "", 0o644)
        try:
            answer = output_of(argv, "patronictl failover failed.", timeout=self.wait_seconds)
            if any("failed, details:" in line and "status unknown" not in line for line in answer.splitlines()):
                raise PghaError("Patroni did not promote this node.", said=answer, next_step="journalctl -u patroni")
            self._wait_for("primary")
        finally:
            records.remove(quorum.FORCED)

    def stop_standby(self, *, whole_node: bool) -> None:
        """Patroni hands the synchronous role to another standby, or ends it, before it stops PostgreSQL."""
        self._refuse_pause()
        waiting.wait_for(Gateway.load(), self._connected(), "standby", 30)
        systemctl("stop", UNIT)

    def start_standby(self) -> None:
        """Start Patroni."""
        systemctl("start", UNIT)

    def suspend(self) -> None:
        """Stop Patroni, and mark the data as not verified."""
        self._refuse_pause()
        records.remove(VERIFIED)
        systemctl("stop", UNIT)

    def halt(self) -> None:
        """Remove the cluster from ZooKeeper or etcd, or Patroni would reject any data but the old.

        patronictl refuses while a member holds the leader lease, and that of a lost node has to expire first.
        """
        argv, answers = [*PATRONICTL, "remove", self._config.cluster], f"{self._config.cluster}\nYes I am aware\n"
        failure = "patronictl cannot remove the cluster: a member still leads it, or ZooKeeper or etcd has no quorum"
        wait_for(lambda: run(argv, timeout=60, stdin=answers).rc == 0, self.wait_seconds, failure, "patronictl list")

    def resume(self, *, restored: bool) -> None:
        """The other nodes have no verified data."""
        if restored:
            self.begin()

    def forget(self, node: str) -> None:
        """Its member key expires."""

    def restart_primary(self) -> None:
        """Patroni keeps running, and so keeps its lease."""
        main = ["systemctl", "show", "--value", "--property=MainPID", UNIT]
        process_limits.apply(int(output_of(main, "The process of Patroni is unknown.", timeout=30)))
        Gateway.load().restart_primary()

    def let_go(self) -> None:
        """Stop Patroni, which shuts PostgreSQL down."""
        records.remove(VERIFIED)
        systemctl("stop", "--no-block", UNIT)

    def stopped(self, unit: str) -> None:
        """Wait for its end."""
        systemctl("stop", UNIT)

    def begin(self) -> None:
        """Start Patroni, without the copy of the dynamic configuration that came with the data."""
        if not VERIFIED.exists():
            Path(self._config.instance.data_directory, "patroni.dynamic.json").unlink(missing_ok=True)
        self.join()
