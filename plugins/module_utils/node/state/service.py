# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Queries the local PostgreSQL over one connection that stays open, or systemd about the service that replaces it.

This module util is private to the collection.
"""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any

from ...common.errors import PghaError
from ...postgres import pgdata
from ...postgres.gateway import SUPERUSER, Session
from ..config import NodeConfig
from .snapshot import PRIMARY, STANDBY, STARTING, STOPPED, ServiceView

QUERY_SECONDS = 2.0
PREPARE = """
PREPARE pgha_state (text[]) AS
SELECT standby, lsn::text,
       CASE WHEN standby THEN receiver.received_tli ELSE ('x' || left(pg_walfile_name(lsn), 8))::bit(32)::int END,
       coalesce(receiver.status = 'streaming', false),
       CASE WHEN receiver.status = 'streaming'
            THEN greatest(greatest(receiver.latest_end_lsn, receiver.flushed_lsn) - lsn, 0)::bigint END,
       (SELECT json_agg(json_build_object('name', node, 'state', state, 'sync_state', sync_state,
                                          'lag_bytes', (greatest(lsn, replay_lsn) - replay_lsn)::bigint))
        FROM pg_stat_replication JOIN unnest($1) AS node ON lower(node) = lower(application_name)
        WHERE state IN ('streaming', 'catchup'))
FROM pg_is_in_recovery() AS standby
CROSS JOIN LATERAL (SELECT CASE WHEN standby THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END) AS now (lsn)
LEFT JOIN pg_stat_wal_receiver AS receiver ON true
"""
UNITS = Path("/run/systemd/units")


class PostgresProbe:
    """The local PostgreSQL.

    :param owner: the operating system user to connect as; empty for the current one.
    """

    def __init__(self, config: NodeConfig, owner: str = SUPERUSER) -> None:
        self._data, self._owner = Path(config.data_directory), owner
        self._login = config.login(SUPERUSER)
        self._signal, self._pid_file = str(self._data / "standby.signal"), str(self._data / "postmaster.pid")
        self._session: Session | None = None

    def hint(self) -> object:
        """Return a value that changes at a start, a promotion and a stop, without a query."""
        if self._session is not None:
            return os.access(self._signal, os.F_OK), self._session.has_pending_input()
        return os.access(self._pid_file, os.F_OK)

    def close(self) -> None:
        """Close the connection; the next query opens another."""
        if self._session is not None:
            self._session.close()
        self._session = None

    def ask(self, statement: str) -> list[Any]:
        """Run a statement over the connection of the last :meth:`read`."""
        if self._session is None:
            raise PghaError("PostgreSQL is not connected.")
        try:
            return self._session.ask(statement, seconds=QUERY_SECONDS)
        except PghaError:
            self.close()
            raise

    def _without_connection(self) -> str:
        """Return the state of a server that would refuse a connection and log that; else an empty string."""
        if pgdata.postmaster_pid(self._data) is None:
            return STOPPED
        return "" if pgdata.postmaster_status(self._data) in ("ready", "standby") else STARTING

    def read(self, nodes: list[str]) -> ServiceView:
        """Query the state.

        :param nodes: the names of the cluster's nodes, to tell its standbys from other replication clients.
        :raises PghaError: PostgreSQL is running but does not answer.
        """
        if self._session is not None and self._session.has_pending_input():
            self.close()
        try:
            if self._session is None:
                if state := self._without_connection():
                    return ServiceView(state)
                self._session = Session(
                    owner=self._owner, patience=QUERY_SECONDS, application_name="pgha-observer", **self._login
                )
                self._session.ask(PREPARE, seconds=QUERY_SECONDS)
            rows = self._session.ask("EXECUTE pgha_state(%s)", (nodes,), seconds=QUERY_SECONDS)
        except PghaError:
            self.close()
            if state := self._without_connection():
                return ServiceView(state)
            raise
        standby, lsn, timeline, streaming, lag, replicas = rows[0]
        return ServiceView(STANDBY if standby else PRIMARY, timeline, lsn, streaming, lag, replicas or [])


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
