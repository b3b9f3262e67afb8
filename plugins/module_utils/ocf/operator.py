# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What playbooks and the automatic rejoin change in a node's record, and read from it.

Each function does nothing on a node that still has the resource agent of release 0.2.0.

This module util is private to the collection.
"""

from __future__ import annotations

import os
import re
import time
from pathlib import Path

from ..common.errors import PghaError
from ..common.runner import Runner
from ..common.unknown import Unknown
from . import requests
from .cluster import Cluster
from .core import decide, election
from .core.model import ALONE, Configuration, Data, Quorum, Record
from .monitor import Monitor
from .processes import Processes
from .settings import PATH, Settings
from .store import Store

REFRESH_SECONDS = 10.0
FORMER_STATE = Path("/var/lib/pgha")
FORMER_PROGRAMS = "pg-ctl psql is-followed is-overtaken is-superseded"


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


def seeded(name: str, peers: list[str], setting: str, start: int) -> Record:
    """Return the first record of a running primary. Commits keep waiting for the standby that they wait for now."""
    # This resource agent has written no other kind of setting, so no admission depends on one.
    quorum = ALONE if isinstance(in_effect := Quorum.of(setting, peers), Unknown) else in_effect
    return election.adopted(Record(), Configuration(1, primary=name, start=start), quorum)


def take_over(settings: Settings, runner: Runner, *, check: bool = False) -> bool:
    """Begin the first term on the primary of a cluster that the former resource agent has run.

    :return: whether there was anything to do.
    :raises PghaError: the primary does not answer.
    """
    store = Store(settings)
    if store.record().config.term or any(one.record.config.term for one in Cluster(runner).reports().values()):
        return False
    if check:
        return True
    # A probe tells pgha-guard where PostgreSQL is.
    runner(["crm_resource", "--force-check", "--resource=postgresql"], timeout=60)
    instance = store.instance()
    monitor = instance and Monitor(settings, instance, runner)
    row = monitor and monitor.row()
    if not monitor or not row or row.recovering:
        raise PghaError("This node is no longer a primary that answers.", next_step="run the deploy playbook again")
    # The first term has no earlier one from whose WAL its own would have to be told apart.
    start = monitor.start_of_timeline()
    record = seeded(settings.name, settings.peers, row.setting, 1 if isinstance(start, Unknown) else start)
    monitor.close()
    changed = store.update(lambda now: now if now.config.term else record)
    requests.ask(store.socket, requests.REFRESH, REFRESH_SECONDS)
    return changed


def remove_former_files(*, check: bool = False) -> bool:
    """Remove what release 0.2.0 kept around ocf:heartbeat:pgsql; return whether there was any."""
    programs = (Path(f"/usr/local/sbin/pgha-{name}") for name in FORMER_PROGRAMS.split())
    libraries = (Path("/usr/local/lib/pgha", name) for name in ("ocf-shellfuncs", "shutdown.py"))
    notes = (FORMER_STATE / "rep_mode.in_force", FORMER_STATE / "complete")
    found = [path for path in (*programs, *libraries, *notes) if os.path.lexists(path)]
    for path in () if check else found:
        path.unlink()
    return bool(found)


def _former_standby(directory: Path) -> str | None:
    try:
        named = re.search(r'"([^"]+)"', (directory / "rep_mode.in_force").read_text(encoding="utf-8"))
        complete = directory / "complete"
        return named[1] if named and complete.exists() and complete.read_text(encoding="utf-8").strip() == "yes" else ""
    except OSError:
        return None


def last_synchronous_standby(path: Path = PATH, former: Path = FORMER_STATE) -> str | None:
    """Return :attr:`.core.model.Record.last_standby`; before the migration, as the former resource agent noted it."""
    own = read(path)
    return own.last_standby if own.config.term else _former_standby(former)


def doubt(record: Record) -> str:
    """Return why a node that has diverged may hold acknowledged commits that the primary lacks; empty if it cannot."""
    if record.stray or record.data is Data.NEW:
        return "this node was a primary outside the cluster's terms, so only it may have some commits"
    if record.config.lossy_term > record.last_followed:
        return "the primary was promoted by the operator or in async mode, so only this node may have some commits"
    return ""
