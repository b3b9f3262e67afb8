# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What playbooks and the automatic rejoin change in a node's record, and read from it.

Each function does nothing on a node that still has the resource agent of release 0.2.0.
"""

from __future__ import annotations

import time
from pathlib import Path

from ..common.errors import PghaError
from ..common.runner import Runner
from ..pacemaker.gateway import Gateway
from ..pacemaker.maintenance import MaintenanceWindow
from ..postgres.local.processes import Processes
from ..quorum import decide, election
from ..quorum.model import Data, Record
from . import requests
from .cluster import Cluster
from .settings import PATH, Settings
from .store import Store

REFRESH_SECONDS, SHUTDOWN_SECONDS = 10.0, 120.0


def installed(path: Path = PATH) -> Settings | None:
    """Return the settings; None if the resource agent is not installed."""
    return Settings.load(path) if path.exists() else None


def read(path: Path = PATH) -> Record:
    """Return this node's record."""
    settings = installed(path)
    return Store(settings).record() if settings else Record()


def force(settings: Settings, runner: Runner, *, check: bool = False) -> bool:
    """Make this node the primary of a new term without an election; return whether it was not already."""
    highest = max((one.record.term for one in Cluster(runner).reports().values()), default=0)

    def change(record: Record) -> Record:
        config = record.config
        pending = config.primary == settings.name and not config.start and config.lossy_term == config.term
        if pending and max(highest, record.term) <= config.term and record.data is Data.COMPLETE:
            return record
        # A lost node may have been forced too, from the same term. The clock lets the later decision win.
        return election.forced(record, settings.name, max(highest, int(time.time())))

    store = Store(settings)
    processes = Processes(instance.data) if (instance := store.instance()) else None
    runs = processes is not None and processes.postmaster() is not None and not processes.is_standby()
    if runs and decide.may_be_primary(store.record(), settings.name):
        return False
    changed = store.update(change, check=check)
    requests.wake(store.socket)
    return changed


def forget(settings: Settings, *, check: bool = False) -> bool:
    """Note that the data directory is about to be replaced or rewound; return whether that is new."""
    return Store(settings).update(decide.rebuilt, check=check)


def restart_primary(settings: Settings, runner: Runner) -> None:
    """Restart the primary in its term. The resource agent starts it, so that it runs in Pacemaker's service."""
    store, window = Store(settings), MaintenanceWindow(Gateway(runner), runner, ["postgresql"])
    if (instance := store.instance()) is None:
        raise PghaError("Pacemaker has not started PostgreSQL on this node.")
    processes = Processes(instance.data)
    window.open(2 * SHUTDOWN_SECONDS)
    try:
        if processes.postmaster() is None or processes.is_standby():
            raise PghaError("This node is no longer the primary.", next_step="run the status playbook")
        store.restarting.touch()
        processes.shut_down(SHUTDOWN_SECONDS, store.sender_pids())
    finally:
        window.close()
        store.restarting.unlink(missing_ok=True)
