# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pauses the PgBouncer instances in front of the cluster during a switchover.

PAUSE waits for running transactions, closes the server connections and queues clients until RESUME (PgBouncer
documentation, "Admin console"). The risk is a pool that is never resumed, so both nodes send RESUME, whatever the
outcome of the switchover. On its own host, ``proxy.pause_expiry`` ends any pause of our PgBouncer.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from ..common.calls import Result, acts
from ..common.errors import PghaError
from ..common.wait import listens, wait_until
from .gateway import SUPERUSER, PoolerConsole, Session
from .local.link import SqlSession

CONSOLE = "pgbouncer"
WITHOUT = 'without pausing it: -e \'{"pgha_poolers": [], "pgha_pgbouncer": false}\', or pgha switchover --no-pause'
LOGIN = ("host", "port", "user", "password")
OPTIONS: dict[str, Any] = {
    "host": {"type": "str", "required": True},
    "port": {"type": "int", "default": 6432},
    "user": {"type": "str", "required": True},
    "password": {"type": "str", "required": True, "no_log": True},
    "optional": {"type": "bool", "default": False},
    "upstream_host": {"type": "str"},
    "upstream_port": {"type": "int"},
}
"""The argument spec of one instance."""
UPSTREAM_SECONDS = 5.0
RESTART_SECONDS = 30.0
"""HAProxy finds a restarted primary only once the health service has started too."""
PAUSE_SECONDS = 5.0
"""How long running transactions may take to finish. Clients of an already paused pool wait just as long."""


def checkpoints(login: Mapping[str, Any], seconds: float = 900.0) -> None:
    """Shorten the shutdown before clients wait. The second checkpoint writes what changed during the first."""
    with closing(Session(owner=SUPERUSER, **login)) as local:
        for _checkpoint in range(2):
            local.ask("CHECKPOINT", seconds=seconds)


@dataclass(frozen=True)
class Poolers:
    """All PgBouncer instances of one cluster.

    :ivar logins: the connection parameters of each, including the password.
    """

    logins: Sequence[Mapping[str, Any]]
    connect: Callable[..., SqlSession] = PoolerConsole
    listens: Callable[[str, int], bool] = listens

    @classmethod
    def of(cls, logins: Sequence[Mapping[str, Any]]) -> Poolers:
        """Read the value of ``pgha_config.all_poolers``."""
        return cls([{**login, "port": int(login.get("port") or OPTIONS["port"]["default"])} for login in logins])

    @contextmanager
    def _console(self, login: Mapping[str, Any], **overrides: Any) -> Iterator[SqlSession]:
        parameters = {"dbname": CONSOLE, **{key: login[key] for key in LOGIN}, **overrides}
        with closing(self.connect(**parameters)) as console:
            yield console

    def checked(self) -> Poolers:
        """Check that every admin console accepts the login, before anything depends on it.

        :return: all but the optional instances that are down, or in session mode, which PAUSE would wait for in vain.
        :raises PghaError: a login failed.
        """
        logins = []
        for login in (one for one in self.logins if not one.get("optional") or self.listens(one["host"], one["port"])):
            try:
                with self._console(login) as console:
                    settings = {row[0]: row[1] for row in console.ask("SHOW CONFIG")}
            except PghaError as failed:
                raise PghaError(
                    f"Cannot log in to the PgBouncer admin console on {login['host']} port {login['port']}.",
                    said=failed.said or str(failed),
                    expected=f"{login['user']} in PgBouncer's admin_users",
                    next_step=f"correct pgha_poolers or the PgBouncer configuration, or switch over {WITHOUT}",
                ) from failed
            if not login.get("optional") or settings.get("pool_mode") != "session":
                logins.append(login)
        return replace(self, logins=logins)

    def _leads_to_primary(self, login: Mapping[str, Any]) -> bool:
        upstream = {"host": login.get("upstream_host") or login["host"], "port": login["upstream_port"]}
        wanted = {"dbname": "postgres", "target_session_attrs": "read-write", "patience": 1.0}
        with suppress(PghaError), self._console(login, **upstream, **wanted):
            return True
        return False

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

    @contextmanager
    def paused(self) -> Iterator[None]:
        """Pause all pools, and resume them whatever happens meanwhile."""
        self.pause()
        try:
            yield
        finally:
            self.resume()

    def resume(self, seconds: float = UPSTREAM_SECONDS) -> None:
        """Resume all pools. Errors are ignored: such a pool was not paused, or is down and has no clients."""
        deadline = time.monotonic() + seconds
        for login in self.logins:
            # After one failed connection to the server, PgBouncer disconnects its clients instead of queueing them.
            if login.get("upstream_port"):
                with suppress(PghaError):
                    wait_until(partial(self._leads_to_primary, login), deadline, "it leads to the primary", 0.02)
            with suppress(PghaError), self._console(login) as console:
                console.ask("RESUME")


@acts
def pause(poolers: list[dict[str, Any]]) -> Result:
    """Pause all pools for a restart of the primary."""
    Poolers.of(poolers).checked().pause()
    return {"changed": True}


@acts
def resume(poolers: list[dict[str, Any]]) -> Result:
    """Resume them after it."""
    Poolers.of(poolers).resume(RESTART_SECONDS)
    return {"changed": True}
