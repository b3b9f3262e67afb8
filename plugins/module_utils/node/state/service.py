# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Queries the local PostgreSQL over one connection that stays open, or systemd about the service that replaces it."""

from __future__ import annotations

import os
from pathlib import Path

from ...common.errors import PghaError
from ...postgres.gateway import SUPERUSER
from ...postgres.local.link import QUERY_SECONDS, is_timeout, open_session
from ...postgres.local.locks import noticing_locks
from ...postgres.local.poll import Poller, Row
from ...postgres.local.processes import Processes
from ...postgres.model import Lsn
from ..config import NodeConfig
from .snapshot import PRIMARY, STANDBY, STARTING, STOPPED, ServiceView

UNITS = Path("/run/systemd/units")


class PostgresProbe:
    """The local PostgreSQL.

    :param owner: the operating system user to connect as; empty for the current one.
    :ivar row: the result of the last successful poll.
    :ivar role: the role that the data directory showed at the last failed one.
    :ivar kept_out: that one has met a refusal or a lock, which is no hang, on a standby that has a WAL receiver.
    """

    def __init__(self, config: NodeConfig, owner: str = SUPERUSER) -> None:
        data, login = (
            config.instance.data,
            {**config.instance.login(), "owner": owner, "patience": QUERY_SECONDS},
        )
        self._signal, self._pid_file = str(data / "standby.signal"), str(data / "postmaster.pid")
        self.processes = Processes(data)
        login["application_name"] = "pgha-observer"
        self.link = Poller(noticing_locks(lambda: open_session(login), self.processes, config.instance.socket))
        self.role, self.kept_out = "", False
        self.close, self.ask = self.link.close, self.link.ask
        self.row: Row | None = None

    def hint(self) -> object:
        """Return a value that changes at a start, a promotion and a stop, without a query."""
        if self.link.session is not None:
            return os.access(self._signal, os.F_OK), self.link.has_pending_input()
        return os.access(self._pid_file, os.F_OK)

    def _without_connection(self) -> str:
        """Return the state of a server that would refuse a connection and log that; else an empty string."""
        if self.link.session is not None and not self.link.has_pending_input():
            return ""
        self.close()
        if self.processes.postmaster() is None:
            return STOPPED
        return "" if self.processes.status() in ("ready", "standby") else STARTING

    def read(self, nodes: list[str]) -> ServiceView:
        """Query the state.

        :param nodes: the names of the cluster's nodes, to tell its standbys from other replication clients.
        :raises PghaError: PostgreSQL is running but does not answer.
        """
        try:
            if state := self._without_connection():
                return ServiceView(state)
            self.row = self.link.poll()
            return _view(self.row, nodes)
        except PghaError as error:
            if state := self._without_connection():
                return ServiceView(state)
            self.role = STANDBY if self.processes.is_standby() else PRIMARY
            self.kept_out = not is_timeout(error) and self.processes.has_receiver()
            raise


def _view(row: Row, nodes: list[str]) -> ServiceView:
    def lag(ahead: int | None, behind: int | None) -> int | None:
        return None if ahead is None or behind is None else max(ahead - behind, 0)

    replicas = [
        {"name": name, "state": one.state, "sync_state": one.sync_state, "lag_bytes": lag(row.position, one.replayed)}
        for name in nodes
        if (one := row.senders.get(name.lower())) and one.state in ("streaming", "catchup")
    ]
    state, own = (
        STANDBY if row.recovering else PRIMARY,
        lag(row.upstream_end or 0, row.position) if row.streaming else None,
    )
    synchronous = bool(row.setting) and not row.recovering
    return ServiceView(state, row.timeline, str(Lsn(row.position)), row.streaming, own, replicas, synchronous)


class UnitProbe:
    """A systemd service. systemd keeps a link for each unit that is active."""

    def __init__(self, config: NodeConfig, units: Path = UNITS) -> None:
        self._link = units / f"invocation:{config.unit}.service"

    def hint(self) -> object:
        """Return whether it is active."""
        return self._link.is_symlink()

    def read(self, nodes: list[str]) -> ServiceView:
        """Return the state; a service that runs is the primary."""
        return ServiceView(PRIMARY if self.hint() else STOPPED)
