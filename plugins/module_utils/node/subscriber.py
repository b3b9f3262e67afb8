# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a subscription from confirming a change that no standby has. See docs/adr/subscriptions.md."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from ..common.system.proc import text_of
from ..postgres.local.processes import SUBSCRIBES, Processes
from .config import NodeConfig
from .monitoring.events import Event, Kind
from .state.snapshot import PRIMARY, STANDBY, STOPPED, ServiceView

WATCH_SECONDS, IDLE_SECONDS = 0.05, 1.0
BRIEFLY = "SET LOCAL lock_timeout = 100; SET LOCAL synchronous_commit = local"
"""DROP SUBSCRIPTION locks the catalog while it waits for the publisher, and the standby may be away."""
IS_OFF = "lower(subsynccommit) IN ('off', 'false', 'no', '0')"
"""That is the default. Any other value is the user's choice."""
LISTED = f"""{BRIEFLY}; SELECT quote_ident(subname) || ' in the database ' || quote_ident(datname), subenabled, {IS_OFF}
FROM pg_subscription JOIN pg_database ON pg_database.oid = subdbid ORDER BY 1"""
TURN_ON = f"{BRIEFLY}; UPDATE pg_subscription SET subsynccommit = 'on' WHERE {IS_OFF} RETURNING oid"
"""The catalog is shared. ALTER SUBSCRIPTION would need a session in each database, and fire its event triggers."""
INTERRUPT = """SELECT pg_terminate_backend(pid) FROM pg_stat_subscription JOIN pg_stat_activity USING (pid)
WHERE subid = ANY (%s::oid[]) AND relid IS NULL AND (xact_start IS NOT NULL OR backend_xid IS NOT NULL)"""
"""A worker reads the option only between transactions. A table's copy may go on: a successor would repeat it."""


class Subscriber:
    """The subscriptions of the local PostgreSQL.

    :param wake: has :meth:`protect` called at once.
    :ivar due: a worker has started since the last call of that.
    """

    def __init__(self, config: NodeConfig, run_directory: Path, wake: Callable[[], None]) -> None:
        self._name, self._mark, self._wake = config.name, run_directory / SUBSCRIBES.name, wake
        self._needed = config.streaming and config.mode != "async" and not config.unit
        self._processes = Processes(config.instance.data)
        self._postmaster: int | None = None
        self._known: set[str] = set()
        self._streamed = self.due = False

    def watch(self) -> float:
        """Look for a new worker among the postmaster's children, which needs no query."""
        if not (pid := self._postmaster):
            return IDLE_SECONDS
        children = set(text_of(Path(f"/proc/{pid}/task/{pid}/children")).split())
        titles = {child: self._processes.title(int(child)) for child in children - self._known}
        # Until it has set its title, a child has that of the postmaster.
        self._known = children - {child for child, title in titles.items() if not title.startswith("postgres: ")}
        if any("logical replication" in title for title in titles.values()):
            self.due = True
            self._wake()
        return WATCH_SECONDS

    def protect(self, ask: Callable[..., list[Any]] | None, service: ServiceView) -> Iterator[Event]:
        """Make each subscription wait for the standbys, and tell the cluster manager whether there is one.

        :param ask: None if PostgreSQL does not answer, or is not under the cluster manager.
        """
        self.due, self._postmaster = False, None
        if service.state == STOPPED:
            self._streamed = False
        if not self._needed:
            self._mark.unlink(missing_ok=True)
        elif ask and service.state == STANDBY:
            self._streamed |= service.streaming
        elif ask and service.state == PRIMARY:
            self._postmaster = self._processes.postmaster()
            yield from self._protect(ask)

    def _protect(self, ask: Callable[..., list[Any]]) -> Iterator[Event]:
        found = ask(LISTED)
        if any(enabled for _name, enabled, _off in found):
            self._mark.touch()
        else:
            self._mark.unlink(missing_ok=True)
        if names := ", ".join(name for name, _enabled, off in found if off):
            ask(INTERRUPT, ([oid for (oid,) in ask(TURN_ON)],))
            text = f"set synchronous_commit = on for the subscription {names}, so that a failover skips no row"
            yield Event(Kind.SUBSCRIPTION_PROTECTED, self._name, text)
        promoted, self._streamed = self._streamed, False
        if promoted and (names := ", ".join(name for name, enabled, off in found if enabled and off)):
            text = (
                f"the subscription {names} did not wait for {self._name} before its promotion, and may have skipped "
                "rows: compare its tables with the publisher's, and see docs/guides/logical-replication.md"
            )
            yield Event(Kind.SUBSCRIPTION_DOUBTFUL, self._name, text)
