# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The archive command with the real pgBackRest: asynchronous, and with a limit that holds without a repository."""

import shutil
from types import SimpleNamespace

from ansible_collections.pgha.cluster.plugins.module_utils.backup import health
from ansible_collections.pgha.cluster.plugins.module_utils.backup.config import BackupConfig
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.instance import Instance
from ansible_collections.pgha.cluster.tests.support.local import busy_postgres as busy
from ansible_collections.pgha.cluster.tests.support.local.rendering import render
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until


def test_a_queue_is_archived_in_one_run_and_dropped_only_beyond_its_limit(tmp_path):
    with busy.small_segments() as primary:
        place, config = primary.directory, busy.archive_to_repository(primary)
        given = f"__pgbackrest_state: {place}\n__pgbackrest_config: {config}\n"
        text = render(tmp_path, "pgbackrest", "pgha-pgbackrest-archive.j2", given)
        (place / "archive").write_text(text)
        primary.sql("ALTER SYSTEM SET archive_command = ''", "SELECT pg_reload_conf()")
        wait_until(lambda: not primary.sql("SHOW archive_command"), 30, "PostgreSQL leaves the queue alone")
        busy.advance(primary, 6, checkpoint=False)
        queue = sorted(path.stem for path in (primary.data / "pg_wal/archive_status").glob("*.ready"))

        def push(name):
            with primary.spawn(
                "/usr/bin/env", f"--chdir={primary.data}", "sh", place / "archive", f"pg_wal/{name}"
            ) as process:
                return process.communicate(timeout=120)[1], process.returncode

        def archived():
            return {path.name[:24] for path in (place / "repository").rglob("*.lz4")}

        (place / "queue-limit").write_text(f"{4 * busy.SEGMENT}\n")
        said, status = push(queue[0])
        assert ("dropped WAL file" in said, status) == (True, 0)
        assert not archived() & set(queue)

        (place / "queue-limit").write_text(f"{64 * busy.SEGMENT}\n")
        assert push(queue[0])[1] == 0
        wait_until(lambda: archived() >= set(queue), 60, "one call has archived the whole queue")


def test_the_default_limit_is_half_of_what_the_disk_could_hold(tmp_path, monkeypatch):
    for directory in ("data/pg_wal", "main"):
        (tmp_path / directory).mkdir(parents=True)
    for queue_bytes, expected in ((0, 50 * 2**30), (10**9, 10**9)):
        config = BackupConfig(
            "main", Instance(str(tmp_path / "data")), queue_bytes=queue_bytes, state_directory=str(tmp_path)
        )
        monkeypatch.setattr(shutil, "disk_usage", lambda _path: SimpleNamespace(free=100 * 2**30))
        health.limit_queue(config)
        assert health.read(config).queue_bytes == expected
