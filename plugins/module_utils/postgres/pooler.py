# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pauses the PgBouncer instances in front of the cluster during a switchover.

PAUSE waits for running transactions, closes the server connections and queues clients until RESUME (PgBouncer
documentation, "Admin console"). The risk is a pool that is never resumed, so both nodes send RESUME, whatever the
outcome of the switchover.

This module util is private to the collection.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass
from typing import Any, Protocol

from ..common.errors import PghaError
from .gateway import PoolerConsole

CONSOLE = "pgbouncer"
WITHOUT = "without pausing it: -e '{\"pgha_poolers\": []}'"
PAUSE_SECONDS = 5.0
"""How long running transactions may take to finish. Clients of an already paused pool wait just as long."""


class SqlSession(Protocol):
    """An open connection."""

    def ask(self, statement: str, values: tuple[Any, ...] = (), *, seconds: float = 5.0) -> list[Any]: ...
    def close(self) -> None: ...


@dataclass(frozen=True)
class Poolers:
    """All PgBouncer instances of one cluster.

    :ivar logins: the connection parameters of each, including the password.
    """

    logins: Sequence[Mapping[str, Any]]
    connect: Callable[..., SqlSession] = PoolerConsole

    @contextmanager
    def _console(self, login: Mapping[str, Any]) -> Iterator[SqlSession]:
        with closing(self.connect(dbname=CONSOLE, **login)) as console:
            yield console

    def check(self) -> None:
        """Check that every admin console accepts the login, before anything depends on it.

        :raises PghaError: a login failed.
        """
        for login in self.logins:
            try:
                with self._console(login) as console:
                    console.ask("SHOW VERSION")
            except PghaError as failed:
                raise PghaError(
                    f"Cannot log in to the PgBouncer admin console on {login['host']} port {login['port']}.",
                    said=failed.said or str(failed),
                    expected=f"{login['user']} in PgBouncer's admin_users",
                    next_step=f"correct pgha_poolers or the PgBouncer configuration, or switch over {WITHOUT}",
                ) from failed

    def pause(self) -> None:
        """Pause all pools.

        :raises PghaError: transactions did not finish in time. All pools are then resumed.
        """
        deadline = time.monotonic() + PAUSE_SECONDS
        for login in self.logins:
            try:
                with self._console(login) as console:
                    console.ask("PAUSE", seconds=max(deadline - time.monotonic(), 0.1))
            except PghaError as failed:
                self.resume()
                raise PghaError(
                    f"PgBouncer PAUSE on {login['host']} port {login['port']} failed or timed out "
                    f"after {PAUSE_SECONDS:g} s.",
                    said=failed.said or str(failed),
                    expected=f"transactions shorter than {PAUSE_SECONDS:g} s, and pool_mode transaction or statement",
                    next_step="look for long transactions or pool_mode = session and run this again, "
                    f"or switch over {WITHOUT}",
                ) from failed

    def resume(self) -> None:
        """Resume all pools. Errors are ignored: such a pool was not paused, or is down and has no clients."""
        for login in self.logins:
            with suppress(PghaError), self._console(login) as console:
                console.ask("RESUME")
