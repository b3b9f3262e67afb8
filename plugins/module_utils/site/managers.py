# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes PostgreSQL away from the cluster manager of a node, and gives it back as the primary.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import signal
import time
from pathlib import Path
from typing import Protocol

from ..agent.control import client
from ..common.files import sync, write_atomically
from ..common.runner import output_of, run
from ..common.wait import wait_until
from ..ocf import operator
from ..pacemaker.forced_promotion import READY, promotion_change
from ..pacemaker.gateway import Gateway
from ..postgres import pgdata
from ..postgres.shutdown import send_signal
from .config import SiteConfig

AGENT_RECORD = Path("/var/lib/pgha-agent/record.json")
PATRONI_VERIFIED = Path("/var/lib/pgha/patroni/verified")
STOP_SECONDS, PROMOTE_SECONDS = 600.0, 300.0
_AGENT_ERRORS = (client.NoResponseError, client.RefusedError, client.DeniedError)


class Manager(Protocol):
    """Each method can be repeated, and raises PghaError if it fails."""

    def let_go(self) -> None:
        """Record durably that PostgreSQL must not run here, and begin a clean shutdown."""

    def stopped(self) -> None:
        """Wait until nothing acts on that shutdown any more."""

    def begin(self) -> None:
        """Start the stopped primary in a new term. The stack's operation ``halt`` has run on all nodes."""


def _systemctl(*words: str) -> None:
    output_of(["systemctl", *words], f"systemctl {words[0]} failed.", timeout=STOP_SECONDS)


def _remove(path: Path) -> None:
    if path.exists():
        path.unlink()
        sync(path.parent)


def shut_down(config: SiteConfig) -> None:
    """Begin a fast shutdown."""
    if pid := pgdata.postmaster_pid(config.data):
        send_signal(pid, signal.SIGINT)


class Agent:
    """pgha-agent. A node without a term is never started."""

    def __init__(self, config: SiteConfig) -> None:
        self._config = config

    def let_go(self) -> None:
        """A standby leaves, which tells its primary at once. A primary cannot, and loses its state file."""
        try:
            client.ask(client.RUN_DIRECTORY, "leave")
        except _AGENT_ERRORS:
            _systemctl("stop", "pgha-agent.service")
            _remove(AGENT_RECORD)
        shut_down(self._config)

    def stopped(self) -> None:
        """The unit's stop command would hit the next postmaster. The restarted agent removes the VIPs."""
        _systemctl("start", "--no-block", "pgha-agent.service")
        _systemctl("stop", self._config.unit)

    def begin(self) -> None:
        """Begin the first term."""

        def begun() -> bool:
            with contextlib.suppress(*_AGENT_ERRORS):
                if not client.ask(client.RUN_DIRECTORY, "status")["reign"]:
                    client.ask(client.RUN_DIRECTORY, "init")
                return not client.ask(client.RUN_DIRECTORY, "resume")["paused"]
            return False

        wait_until(begun, time.monotonic() + 30, "pgha-agent has begun its first term", 0.1)


class Pacemaker:
    """Pacemaker. It starts PostgreSQL only on a node with the attribute ``pgha-data``."""

    def __init__(self, config: SiteConfig) -> None:
        self._name, self._gateway = config.name, Gateway(run)

    def let_go(self) -> None:
        """Remove the attribute."""
        self._gateway.set_attribute(self._name, READY, None, "forever")

    def stopped(self) -> None:
        """The resource agent ignores a standby cluster's PostgreSQL."""

    def begin(self) -> None:
        """Force the promotion, as after a restore."""
        if settings := operator.installed():
            operator.force(settings, run)
        if change := promotion_change(self._gateway.query_cib(), "postgresql", self._name):
            self._gateway.modify(change)
        locate = ["crm_resource", "--locate", "--resource=postgresql"]
        wait_until(
            lambda: f"{self._name} Promoted" in run(locate, timeout=30).stdout,
            time.monotonic() + PROMOTE_SECONDS,
            "Pacemaker has promoted this node",
            0.5,
        )


class Patroni:
    """Patroni. Its unit does not start without the file ``verified``."""

    def __init__(self, config: SiteConfig) -> None:
        self._data = config.data

    def let_go(self) -> None:
        """Stop Patroni, which shuts PostgreSQL down."""
        _remove(PATRONI_VERIFIED)
        _systemctl("stop", "--no-block", "patroni.service")

    def stopped(self) -> None:
        """Wait for its end."""
        _systemctl("stop", "patroni.service")

    def begin(self) -> None:
        """Start Patroni, without the source's copy of the dynamic configuration."""
        if not PATRONI_VERIFIED.exists():
            (self._data / "patroni.dynamic.json").unlink(missing_ok=True)
            write_atomically(PATRONI_VERIFIED, "", 0o644)
        _systemctl("start", "patroni.service")


def manager_of(config: SiteConfig) -> Manager:
    """Return the cluster manager of this node."""
    managers: dict[str, type[Agent | Pacemaker | Patroni]] = {"agent": Agent, "pacemaker": Pacemaker}
    return managers.get(config.manager, Patroni)(config)
