# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Talks to Patroni's REST API and to ZooKeeper, with the node's client certificate."""

from __future__ import annotations

import contextlib
import http.client
import json
import socket
import ssl
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from http import HTTPStatus
from pathlib import Path
from typing import Any

from ..common.calls import Result, acts
from ..common.errors import PghaError
from ..common.settings_file import load_settings
from ..common.tls import client_context
from ..etcd.gateway import Gateway as EtcdGateway
from .settings import merged

CONFIG = Path("/etc/pgha/patroni.json")
VERIFIED = Path("/var/lib/pgha/patroni/verified")
"""Exists while the node's data is the cluster's. Without it, systemd does not start Patroni."""
QUERY_SECONDS, CHANGE_SECONDS, REOPEN_SECONDS = 2.0, 30.0, 3.0


@dataclass(frozen=True)
class Gateway:
    """The content of ``patroni.json``, and the requests that it allows.

    :ivar nodes: the address of each member's REST API.
    :ivar zookeeper: the address of each server of the ensemble.
    :ivar znode: where Patroni keeps the cluster in ZooKeeper or etcd.
    :ivar etcd: the address of each member of etcd, if that replaces ZooKeeper.
    :ivar tls: the directory of ``ca.crt``, ``node.crt`` and ``node.key``.
    :ivar quorum: the quorum mode is used if every member has it.
    """

    name: str
    nodes: Mapping[str, str]
    port: int
    zookeeper: Mapping[str, str]
    zookeeper_port: int
    tls: str
    data_directory: str
    znode: str
    etcd: Mapping[str, str] = field(default_factory=dict)
    etcd_port: int = 0
    quorum: bool = False

    @classmethod
    def load(cls, path: Path = CONFIG) -> Gateway:
        """Read the file that the role patroni has written."""
        return load_settings(cls, path)

    @property
    def _files(self) -> tuple[str, str, str]:
        return f"{self.tls}/ca.crt", f"{self.tls}/node.crt", f"{self.tls}/node.key"

    @cached_property
    def _context(self) -> ssl.SSLContext:
        return client_context(*self._files)

    @cached_property
    def etcd_gateway(self) -> EtcdGateway:
        """The way to etcd, which has no members if the cluster uses ZooKeeper."""
        return EtcdGateway(self.etcd, self.etcd_port, *self._files)

    def request(self, path: str, *, node: str = "", patch: Mapping[str, Any] | None = None) -> tuple[int, Any]:
        """Return the status and the JSON body of a GET, or of a PATCH.

        :param node: by default this one.
        :raises PghaError: there is no answer in time, or it is not JSON.
        """
        return self._send("GET" if patch is None else "PATCH", path, node or self.name, patch, json.loads)

    def _send(
        self, method: str, path: str, name: str, body: Mapping[str, Any] | None, parse: Callable[[bytes], Any]
    ) -> tuple[int, Any]:
        seconds = QUERY_SECONDS if body is None else CHANGE_SECONDS
        try:
            connection = http.client.HTTPSConnection(
                self.nodes[name], self.port, timeout=seconds, context=self._context
            )
            with contextlib.closing(connection):
                connection.request(method, path, None if body is None else json.dumps(body))
                response = connection.getresponse()
                return response.status, parse(response.read())
        except (OSError, ValueError, KeyError, http.client.HTTPException) as error:
            raise PghaError(
                f"Patroni on {name} does not answer {method} {path}.",
                said=str(error),
                next_step=f"on {name}: journalctl -u patroni -u pgha-zookeeper -u 'pgha-etcd-*'",
            ) from error

    def get(self, path: str, node: str = "") -> dict[str, Any]:
        """Return a resource; empty if it is not available. Never ask for ``/cluster``: see :mod:`.store`."""
        try:
            status, body = self.request(path, node=node)
        except PghaError:
            return {}
        return dict(body) if status == HTTPStatus.OK else {}

    def request_config(self, patch: Mapping[str, Any] | None = None) -> tuple[int, Any]:
        """Request ``/config``, and repeat that if the connection is dropped.

        Patroni closes and opens its port when it applies a reload, which it does up to one loop after the signal.
        """
        deadline = time.monotonic() + REOPEN_SECONDS
        while True:
            try:
                return self.request("/config", patch=patch)
            except PghaError as failed:
                if not isinstance(failed.__cause__, ConnectionError | ssl.SSLEOFError) or time.monotonic() > deadline:
                    raise
            time.sleep(0.1)

    def configuration(self, patch: Mapping[str, Any] | None = None) -> dict[str, Any]:
        """Return the dynamic configuration, after changing the given keys for all members."""
        status, body = self.request_config(patch)
        if status != HTTPStatus.OK:
            raise PghaError(f"Patroni has answered {status} for its dynamic configuration.", said=str(body))
        return dict(body)

    def switch_over(self, candidate: str) -> str:
        """Hand this member's lease to another, and return Patroni's answer."""
        request = {"leader": self.name, "candidate": candidate}
        status, answer = self._send("POST", "/switchover", self.name, request, bytes.decode)
        # With "status unknown" it has only stopped waiting, and the promotion may follow.
        if (status != HTTPStatus.OK and "status unknown" not in answer) or "instead of" in answer:
            raise PghaError(f"Patroni did not promote {candidate}.", said=answer, next_step="pgha why")
        return str(answer)

    def restart_primary(self) -> None:
        """Restart PostgreSQL on this member, if it is the primary."""
        # Patroni 4 has renamed that role.
        request = {"role": "master" if self.get("/patroni").get("role") == "master" else "primary"}
        status, answer = self._send("POST", "/restart", self.name, request, bytes.decode)
        if status != HTTPStatus.OK:
            raise PghaError(f"Patroni did not restart {self.name}.", said=answer, next_step="pgha why")

    def applied(self) -> dict[str, Any] | None:
        """Return the dynamic configuration that this member has saved, which it does after applying it."""
        try:
            return dict(json.loads(Path(self.data_directory, "patroni.dynamic.json").read_text(encoding="utf-8")))
        except (OSError, ValueError):
            return None

    def serves(self, server: str) -> bool:
        """Return whether a ZooKeeper server is part of a quorum."""
        address = self.zookeeper[server]
        try:
            with (
                socket.create_connection((address, self.zookeeper_port), QUERY_SECONDS) as plain,
                self._context.wrap_socket(plain, server_hostname=address) as connection,
            ):
                connection.sendall(b"srvr")
                return any(line.startswith(b"Mode: ") for line in connection.makefile("rb"))
        except OSError:
            return False


@acts
def configure(*, settings: dict[str, Any], check_mode: bool) -> Result:
    """Set keys of the dynamic configuration of all members. Other keys stay, and so do further entries of a list."""
    gateway = Gateway.load()
    before = gateway.configuration()
    after = merged(before, settings)
    if after != before and not check_mode:
        gateway.configuration({key: after[key] for key in settings})
    old, new = (
        json.dumps({key: one.get(key) for key in settings}, indent=2, sort_keys=True) for one in (before, after)
    )
    return {"changed": after != before, "diff": {"before": f"{old}\n", "after": f"{new}\n"}}
