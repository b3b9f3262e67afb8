# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads Patroni's state from ZooKeeper or etcd, with a connection of its own.

Patroni's ``/cluster`` has the same data, but must not be polled. Each call is a request in the session that holds the
lease, and kazoo notices a dead server only when a session is idle. An isolated primary would never demote itself.
"""

from __future__ import annotations

import contextlib
import importlib
import json
import logging
import math
import threading
import time
from collections.abc import Mapping
from typing import Any

from ..common.errors import PghaError
from ..common.text.endpoint import endpoint
from ..etcd.gateway import PROBE_SECONDS
from .gateway import Gateway

LEADER, SYNCHRONOUS, REPLICA = "leader", "sync_standby", "replica"
SESSION_SECONDS = 6.0
CONNECT_SECONDS = 8.0
"""Long enough to skip a dead server: kazoo gives each a third of the session timeout."""


def cluster_of(leader: str, members: Mapping[str, Any], sync: Mapping[str, Any], config: Any) -> dict[str, Any]:
    """Return the ``members``, the dynamic ``configuration``, and in ``sync`` the record of who has the commits.

    That names the ``leader`` that wrote it and its ``standbys``. Any ``quorum`` + 1 of them have every commit together.
    """
    standbys = [name for name in (sync.get("sync_standby") or "").split(",") if name]
    roles = dict.fromkeys(standbys, SYNCHRONOUS) | {leader: LEADER}
    listed = [
        {"name": name, "role": roles.get(name, REPLICA), "state": one.get("state"), "version": one.get("version", "")}
        for name, one in members.items()
    ]
    record = {"leader": sync.get("leader") or "", "standbys": standbys, "quorum": sync.get("quorum") or 0}
    return {"members": listed, "configuration": config, "sync": record}


class _ZooKeeper:
    """A session that reconnects by itself."""

    def __init__(self, gateway: Gateway) -> None:
        self._path = gateway.znode
        self._errors = importlib.import_module("kazoo.exceptions")
        logging.getLogger("kazoo").setLevel(logging.CRITICAL)
        self._client = importlib.import_module("kazoo.client").KazooClient(
            ",".join(endpoint(one, gateway.zookeeper_port) for one in gateway.zookeeper.values()),
            timeout=SESSION_SECONDS,
            connection_retry={"max_tries": -1, "max_delay": 1},
            use_ssl=True,
            ca=f"{gateway.tls}/ca.crt",
            certfile=f"{gateway.tls}/node.crt",
            keyfile=f"{gateway.tls}/node.key",
        )
        self._connected = self._client.start_async()

    def _text(self, key: str) -> str:
        try:
            return bytes(self._client.get(f"{self._path}/{key}")[0] or b"").decode()
        except self._errors.NoNodeError:
            return ""

    def keys(self) -> dict[str, str]:
        self._connected.wait()
        with contextlib.suppress(self._errors.KazooException):
            members = [f"members/{name}" for name in self._client.get_children(f"{self._path}/members")]
            return {key: self._text(key) for key in (*members, "sync", "config", "leader")}
        return {}


class _Etcd:
    """Asks the members in turn, beginning with the one that answered last."""

    def __init__(self, gateway: Gateway) -> None:
        self._gateway, self._prefix = gateway.etcd_gateway, f"{gateway.znode}/"
        self._order = sorted(gateway.etcd, key=lambda name: name != gateway.name)

    def keys(self) -> dict[str, str]:
        for _attempt in range(len(self._order)):
            with contextlib.suppress(PghaError):
                values = self._gateway.read(self._order[0], self._prefix, PROBE_SECONDS)[1]
                return {key: value.content.decode() for key, value in values.items()}
            self._order.append(self._order.pop(0))
        return {}


class Store:
    """At most one read is in progress, so that a ZooKeeper session can become idle."""

    def __init__(self, gateway: Gateway) -> None:
        self._source = _Etcd(gateway) if gateway.etcd else _ZooKeeper(gateway)
        self._reader: threading.Thread | None = None
        self._last: tuple[float, dict[str, Any]] = (-math.inf, {})

    def _fetch(self) -> None:
        with contextlib.suppress(ValueError):
            if keys := self._source.keys():
                named = {key.removeprefix("members/"): text for key, text in keys.items() if key.startswith("members/")}
                members = {name: json.loads(text) for name, text in sorted(named.items()) if text}
                sync, config = (json.loads(keys.get(key) or "{}") for key in ("sync", "config"))
                self._last = (time.monotonic(), cluster_of(keys.get("leader", ""), members, sync, config))

    def read(self, seconds: float = CONNECT_SECONDS, max_age: float = 0.0) -> dict[str, Any]:
        """Return :func:`cluster_of`; empty if the store has no quorum, or does not know the cluster.

        :param max_age: without an answer within ``seconds``, an earlier one of up to this age is returned.
        """
        asked = time.monotonic()
        if self._reader is None or not self._reader.is_alive():
            self._reader = threading.Thread(target=self._fetch, daemon=True)
            self._reader.start()
        self._reader.join(seconds)
        answered, cluster = self._last
        return cluster if answered >= asked - max_age else {}
