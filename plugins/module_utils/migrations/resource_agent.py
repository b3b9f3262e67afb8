# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes a running Pacemaker cluster over from an earlier release."""

from __future__ import annotations

import os
import re
from pathlib import Path

from ..common.errors import PghaError
from ..common.runner import Runner, output_of
from ..common.unknown import Unknown
from ..ocf import requests
from ..ocf.cluster import Cluster
from ..ocf.monitor import Monitor
from ..ocf.operator import REFRESH_SECONDS, read
from ..ocf.settings import PATH, Settings
from ..ocf.store import Store
from ..quorum import election
from ..quorum.model import ALONE, Configuration, Quorum, Record

FORMER_UNIT = Path("/etc/systemd/system/pgha-watch.service")
FORMER_STATE = Path("/var/lib/pgha")
FORMER_PROGRAMS = "pg-ctl psql is-followed is-overtaken is-superseded"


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
    """Remove the helpers of ocf:heartbeat:pgsql, and the unit pgha-watch; return whether any was left."""
    programs = (Path(f"/usr/local/sbin/pgha-{name}") for name in FORMER_PROGRAMS.split())
    libraries = (Path("/usr/local/lib/pgha", name) for name in ("ocf-shellfuncs", "shutdown.py"))
    notes = (FORMER_STATE / "rep_mode.in_force", FORMER_STATE / "complete")
    found = [path for path in (*programs, *libraries, *notes, FORMER_UNIT) if os.path.lexists(path)]
    if FORMER_UNIT in found and not check:
        output_of(["systemctl", "disable", "--now", FORMER_UNIT.name], "pgha-watch did not stop.", timeout=120)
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
    """Return ``Record.last_standby``; before the migration, as the former resource agent noted it."""
    own = read(path)
    return own.last_standby if own.config.term else _former_standby(former)
