# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Proves the latest backup: restores it to a scratch directory, replays the archive, and runs pg_amcheck.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import re
import shutil
import time
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from ..common.files import file_lock
from ..common.runner import run
from ..postgres import pgdata
from ..postgres.config import private_instance
from ..postgres.contents import verification
from ..postgres.gateway import SUPERUSER, Session
from ..runtime.records import stored, write_json
from . import health
from .config import BackupConfig
from .pgbackrest import PgBackRest, Progress, brief
from .restore_plan import plan
from .scratch import Scratch, refuse_without_space, tablespaces_of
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
    login: dict[str, Any] = {"host": str(socket_directory), "port": private_instance.PORT, "user": SUPERUSER}
    with Session(**login) as session:
        databases = session.ask(verification.DATABASES)
        session.ask("DELETE FROM pg_db_role_setting")
    for (database,) in databases:
        with Session(**login, dbname=database) as session:
            for (name,) in session.ask("SELECT gid FROM pg_prepared_xacts WHERE database = current_database()"):
                session.ask("ROLLBACK PREPARED %s", (name,), seconds=CHECK_SECONDS)
            session.ask("UPDATE pg_event_trigger SET evtenabled = 'D'")
            session.ask("DROP EXTENSION IF EXISTS amcheck CASCADE", seconds=CHECK_SECONDS)


def _amcheck(config: BackupConfig, socket_directory: Path) -> None:
    argv = [str(config.binaries / "pg_amcheck"), "--all", "--install-missing", f"--jobs={config.processes}"]
    version = pgdata.major_version(config.binaries) or 0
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
    refuse_without_space(backup, place.parent, {})
    place.mkdir(mode=0o700)
    private = {live: place / f"tablespace-{n}" for n, live in enumerate(tablespaces_of(config, tool, backup))}
    scratch = Scratch(config, tool, place / "data", private, progress)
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
    place = Path(config.verify_directory or config.data.parent, pgdata.beside(config.data, "verify").name)
    with file_lock(config.state_file("verify.lock")):
        try:
            with contextlib.suppress(FileNotFoundError):
                shutil.rmtree(place)
            label = _verify(config, tool, place, progress)
        except (PghaError, OSError) as error:
            said = brief(error)
            write_json(path, stored(path) | {"attempted": time.time(), "error": said})
            raise
        finally:
            shutil.rmtree(place, ignore_errors=True)
        now = time.time()
        write_json(path, {"attempted": now, "succeeded": now, "label": label, "error": ""})
    return [f"{label} was restored, recovered to the end of the archive and checked in {now - began:.1f} s."]
