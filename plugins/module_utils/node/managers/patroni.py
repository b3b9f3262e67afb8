# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Patroni as the cluster manager of a node.

This module util is private to the collection.
"""

from __future__ import annotations

import threading
import time
from collections.abc import Collection, Mapping
from dataclasses import replace
from http import HTTPStatus
from pathlib import Path
from typing import Any

from ...common.errors import PghaError
from ...common.runner import output_of
from ...patroni.gateway import VERIFIED, Gateway
from ...patroni.report import is_paused, leader_of, roles_of
from ...patroni.store import CONNECT_SECONDS, LEADER, SYNCHRONOUS, Store
from ...postgres.config import process_limits
from ...postgres.pooler import checkpoints
from ...runtime import records
from ..config import SWITCHOVER, NodeConfig
from ..rejoin.plan import Situation
from ..state.snapshot import PRIMARY, STANDBY, ManagerView
from .base import Manager, Switchover, systemctl

SWITCHOVER_SECONDS = 900
STORE_SECONDS = 0.5


def view_of(
    own: Mapping[str, Any], cluster: Mapping[str, Any], *, name: str, nodes: Collection[str], leads: bool
) -> ManagerView:
    """Convert this member's ``/patroni`` and ZooKeeper's state.

    :param cluster: empty without ZooKeeper.
    :param leads: this member holds the lease, or continues without ZooKeeper in failsafe mode.
    """
    roles, running = roles_of(cluster), own.get("state") == "running"
    streaming = [one["name"] for one in cluster.get("members") or () if one.get("state") in ("running", "streaming")]
    standbys = [one for one in streaming if roles[one] != LEADER]
    return ManagerView(
        running=True,
        quorum=bool(roles),
        paused=is_paused(own, cluster),
        primary=name if leads else leader_of(cluster),
        role="" if not running else STANDBY if own.get("role") == "replica" else PRIMARY if leads else "",
        synchronous=roles.get(name) == SYNCHRONOUS,
        candidates=standbys,
        members={one: "online" if one in roles or one == name else "offline" if roles else "lost" for one in nodes},
    )


def _switching() -> bool:
    try:
        return time.time() - SWITCHOVER.stat().st_mtime < SWITCHOVER_SECONDS
    except FileNotFoundError:
        return False


class PatroniManager(Manager):
    """Implements :class:`.base.Manager` over the REST API. Patroni rewinds a former primary itself."""

    idle_seconds = 2.0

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
        view = view_of(own, cluster, name=gateway.name, nodes=gateway.nodes, leads=status == HTTPStatus.OK)
        roles, switching = roles_of(cluster), _switching()
        eligible = [one for one in view.candidates if self._config.mode == "async" or roles[one] == SYNCHRONOUS]
        return replace(view, candidates=eligible, switchover=switching, planned=switching, etcd=self._etcd), Situation()

    def is_paused(self) -> bool:
        """Return whether the cluster is paused."""
        return bool(Gateway.load().configuration().get("pause"))

    def set_paused(self, paused: bool) -> str:
        """Pause or resume all members."""
        Gateway.load().configuration({"pause": paused or None})
        return f"Patroni is {'paused' if paused else 'resumed'} on all nodes."

    def leave(self) -> None:
        """Never called, because :meth:`read` reports no former primary."""
        raise PghaError("Patroni rejoins a former primary itself.")

    join = leave

    def hand_over(self, switchover: Switchover) -> None:
        """Request the switchover, which Patroni completes by itself."""
        gateway, poolers = Gateway.load(), switchover.poolers.checked()
        checkpoints(self._config.instance.login())
        with poolers.paused():
            switchover.report(gateway.switch_over(switchover.target))

    def take_over(self, switchover: Switchover) -> None:
        """Patroni promotes this member."""

    def restart_primary(self) -> None:
        """Patroni keeps running, and so keeps its lease."""
        main = ["systemctl", "show", "--value", "--property=MainPID", "patroni.service"]
        process_limits.apply(int(output_of(main, "The process of Patroni is unknown.", timeout=30)))
        Gateway.load().restart_primary()

    def let_go(self) -> None:
        """Stop Patroni, which shuts PostgreSQL down."""
        records.remove(VERIFIED)
        systemctl("stop", "--no-block", "patroni.service")

    def stopped(self, unit: str) -> None:
        """Wait for its end."""
        systemctl("stop", "patroni.service")

    def begin(self) -> None:
        """Start Patroni, without the source's copy of the dynamic configuration."""
        if not VERIFIED.exists():
            Path(self._config.instance.data_directory, "patroni.dynamic.json").unlink(missing_ok=True)
            records.write(VERIFIED, "", 0o644)
        systemctl("start", "patroni.service")
