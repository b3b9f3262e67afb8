# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A local PostgreSQL with a pgBackRest repository."""

import contextlib
import datetime
import time
from collections.abc import Iterator
from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup import health, job_state, restore, take
from ansible_collections.pgha.cluster.plugins.module_utils.backup.config import BackupConfig
from ansible_collections.pgha.cluster.plugins.module_utils.backup.delivery import Delivery, Rooms
from ansible_collections.pgha.cluster.plugins.module_utils.backup.pgbackrest import PgBackRest
from ansible_collections.pgha.cluster.plugins.module_utils.backup.recover_data import Recovery, Request
from ansible_collections.pgha.cluster.plugins.module_utils.backup.target import TIME, Target
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import as_owner

from ..servers.lab import wait_until
from . import busy_postgres as busy
from .postgres import LocalPostgres


def settings_of(primary: LocalPostgres, monkeypatch: pytest.MonkeyPatch, *settings: str) -> BackupConfig:
    """Give a primary a repository that keeps one full backup, and return the settings of pgha-backup."""
    path, place = busy.archive_to_repository(primary), str(primary.directory)
    path.write_text(path.read_text() + "repo1-retention-full=1\nrepo1-bundle=y\n")
    monkeypatch.setenv("PGBACKREST_CONFIG", str(path))
    primary.must("/bin/mkdir", "main", "conf.d")
    (primary.directory / "conf.d/own.conf").write_text("\n".join([*settings, "fsync = off"]))
    (primary.directory / "postgresql.conf").write_text("include_dir = 'conf.d'\n")
    return BackupConfig("main", replace(primary.instance, config_directory=place), state_directory=place, max_age=3600)


@contextlib.contextmanager
def archiving(monkeypatch: pytest.MonkeyPatch, *settings: str) -> Iterator[tuple[LocalPostgres, BackupConfig]]:
    """Yield such a primary, with small WAL segments."""
    with busy.small_segments(*settings) as primary:
        yield primary, settings_of(primary, monkeypatch, *settings)


def quiet(_text: str) -> None:
    """Ignore progress."""


def back_up(config: BackupConfig, kind: str = "full") -> tuple[list[str], list[str]]:
    """Take a backup and check the repository, as the playbook does; return the lines and the warnings."""
    tool = PgBackRest(config.stanza)
    with job_state.recording(config, quiet) as progress:
        lines = take.take(config, tool, kind, progress)
    health.check(config, PgBackRest(config.stanza))
    return lines, tool.warnings


def recover_data(config: BackupConfig, request: Request, into: str, dump: str = "", rooms: Rooms | None = None) -> str:
    """Do what recover_data.yml does on the primary, and return its lines."""
    tool = PgBackRest(config.stanza)
    assert restore.archive_now(config, tool) == []
    return "\n".join(Recovery(tool, request, Delivery(config, into, dump, rooms or {}, quiet)).run())


def back_up_and_wait(config: BackupConfig) -> float:
    """Take a backup, wait for the next second, and return its end, which is known only to the second."""
    as_owner(back_up, config)
    finished = as_owner(PgBackRest(config.stanza).catalog).backups[-1].finished
    wait_until(lambda: time.time() > finished + 1, 5, "the next second has begun")
    return finished


def now() -> Target:
    """Return this moment as the target of a recovery."""
    return Target(TIME, datetime.datetime.now(datetime.UTC).isoformat(" "))
