# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Proves the latest backup: restores it to a scratch directory, replays the archive, and runs pg_amcheck."""

from __future__ import annotations

import re
import time
from pathlib import Path

from ..common.errors import PghaError
from ..common.runner import run
from ..postgres import pgdata
from ..postgres.config import private_instance
from ..postgres.contents import verification
from ..postgres.gateway import Session
from ..runtime.records import stored, write_json
from . import health
from .config import BackupConfig
from .pgbackrest import PgBackRest, Progress, brief
from .restore_plan import plan
from .scratch import Scratch, roll_back_prepared, workplace
from .target import Target

CHECK_SECONDS = 7 * 86400
_NO_DAMAGE = re.compile(
    "out of (shared )?memory|No space left|canceling|terminating|Too many open|permission denied|must be (pre)?loaded"
    "|preload|could not (load library|access file)|does not exist|cannot be used|not supported"
)


def reports_damage(output: str) -> bool:
    """Return whether pg_amcheck's standard output does. It also has the errors of queries that failed otherwise."""
    errors = re.findall(r"(?m)^ +(?:ERROR|FATAL): +(.*)", output)
    return bool(re.search(r'(?m)^heap table ".*", block', output)) or not all(map(_NO_DAMAGE.search, errors))


def _disarm(socket_directory: Path) -> None:
    """Remove from the copy what would block the check: locks, event triggers, settings, and an older amcheck."""
    login = private_instance.login(socket_directory)
    with Session(**login) as session:
        databases = session.ask(verification.DATABASES)
        session.ask("DELETE FROM pg_db_role_setting")
    for (database,) in databases:
        with Session(**login, dbname=database) as session:
            roll_back_prepared(session)
            session.ask("UPDATE pg_event_trigger SET evtenabled = 'D'")
            session.ask("DROP EXTENSION IF EXISTS amcheck CASCADE", seconds=CHECK_SECONDS)


def _amcheck(config: BackupConfig, socket_directory: Path) -> None:
    argv = [config.instance.program("pg_amcheck"), "--all", "--install-missing", f"--jobs={config.processes}"]
    version = pgdata.major_version(config.instance.binaries) or 0
    environment = private_instance.environment(socket_directory, private_instance.PORT, version)
    done = run(argv, timeout=CHECK_SECONDS, env=environment)
    if done.rc != 0:
        found = "found damage" if reports_damage(done.stdout) else "could not complete its check"
        raise PghaError(f"pg_amcheck {found}.", ran=argv, said=(done.stdout + done.stderr)[:2000])


def _verify(config: BackupConfig, tool: PgBackRest, place: Path, progress: Progress) -> str:
    planned = plan(config, tool, Target())
    backup, timeline = planned.backups[0], planned.timeline
    if backup.damaged:
        raise PghaError(f"{backup.label} has pages with bad checksums, in {', '.join(tool.damage(backup)[1][:5])}.")
    scratch = Scratch.within(place, config, tool, backup, progress)
    scratch.restore(backup, timeline)
    with scratch.recovered(timeline, {"fsync": "off"}) as socket_directory:
        planned.refuse_early_end(scratch.place)
        progress("pg_amcheck")
        _disarm(socket_directory)
        _amcheck(config, socket_directory)
    return backup.label


def verify(config: BackupConfig, tool: PgBackRest, progress: Progress) -> list[str]:
    """Verify, record the result, and remove the copy."""
    began, path = time.time(), config.state_file(health.VERIFIED)
    try:
        with workplace(config, progress) as place:
            label = _verify(config, tool, place, progress)
    except (PghaError, OSError) as error:
        write_json(path, stored(path) | {"attempted": time.time(), "error": brief(error)})
        raise
    now = time.time()
    write_json(path, {"attempted": now, "succeeded": now, "label": label, "error": ""})
    return [f"{label} was restored, recovered to the end of the archive and checked in {now - began:.1f} s."]
