# SPDX-License-Identifier: GPL-3.0-or-later
"""The decisions of pgha-backup on a node. The scenario backup runs them with pgBackRest and PostgreSQL."""

import os
from dataclasses import asdict, replace
from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup import (
    archive_repair,
    config,
    health,
    pgbackrest,
    restore,
    scratch,
    staging,
    standby_copy,
    take,
    verify,
)
from ansible_collections.pgha.cluster.plugins.module_utils.backup.target import Target
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config import private_instance
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.instance import Instance
from ansible_collections.pgha.cluster.plugins.module_utils.runtime.records import write_json
from ansible_collections.pgha.cluster.tests.support.fakes.backup_repository import (
    NOON,
    Repository,
    backup,
    segment,
    segments,
)

FORK = "1\t0/5000100\tno recovery target specified\n"


@pytest.fixture
def node(tmp_path, monkeypatch):
    for directory in ("data/pg_wal/archive_status", "state/main"):
        (tmp_path / directory).mkdir(parents=True)
    monkeypatch.setattr(pgdata, "major_version", lambda _binaries: 15)
    monkeypatch.setattr(health, "is_primary", lambda _data: True)
    return config.BackupConfig(
        "main", Instance(str(tmp_path / "data")), queue_bytes=2**20, state_directory=str(tmp_path / "state")
    )


def wal(node, status, *names):
    for name in names:
        (node.data / "pg_wal" / name).write_text(FORK)
        (node.data / "pg_wal/archive_status" / f"{name}.{status}").touch()


def test_a_new_primary_archives_only_what_recovery_reads_and_nobody_else_archives(node):
    repository = Repository([backup("A", 2)], segments(1, [2]))
    # 1 precedes the backup, and 5 and 6 of timeline 1 follow the fork.
    wal(node, "done", *segments(1, range(1, 7)), "00000002.history")
    wal(node, "ready", segment(2, 5))
    waits = []

    def old_primary_archives_one(_seconds):
        waits.append(repository.archived.add(segment(1, 3)))

    pushed = archive_repair.repair(node, repository.tool, repository.tool.catalog(), old_primary_archives_one)
    assert pushed == ["00000002.history", segment(1, 4)]
    assert len(waits) == 2
    assert [call[0] for call in repository.calls] == ["archive-push"] * 2


def test_the_state_keeps_the_last_backup_while_the_repository_is_down(node):
    repository = Repository([backup("A", 2)], segments(1, [2, 4]))
    assert not health.read(node).checked
    health.check(node, repository.tool)
    repository.status = 99
    health.check(node, repository.tool)
    wal(node, "ready", segment(1, 5))
    os.utime(node.data / f"pg_wal/archive_status/{segment(1, 5)}.ready", (NOON, NOON))
    state = health.read(node, NOON + 400)
    assert (state.label, state.backup_age, state.lag_seconds, state.lag_bytes) == ("A", 400, 400, len(FORK))
    assert "connection refused" in state.error
    assert segment(1, 3) in state.gap


@pytest.mark.parametrize(("archived", "kind"), [([2, 3], "--type=incr"), ([2, 4], "--type=full")])
def test_the_backup_after_a_gap_is_full_and_falls_back_to_the_primary(node, archived, kind):
    tool, ran = Repository([backup("A", 2)], segments(1, archived)).tool, []

    def copy(words, *_rest):
        ran.append(words[1:])
        if "--backup-standby" in words:
            error = pgbackrest.PgBackRestError("no standby")
            error.code = 56
            raise error

    tool.copy = copy
    assert "no standby was available" in take.take(replace(node, standbys=True), tool, "incremental", print)[-1]
    assert ran == [[kind, "--no-expire-auto", "--backup-standby"], [kind, "--no-expire-auto"], []]


def test_a_failed_verification_is_recorded(node):
    with pytest.raises(PghaError, match="no backup"):
        verify.verify(node, Repository().tool, print)
    state = health.read(node)
    assert "no backup" in state.verify_error
    assert state.verified_age is None


def test_a_copy_that_does_not_fit_is_refused_before_anything_is_written(node):
    tool = Repository([backup("A", 2)]).tool
    huge = replace(tool.catalog().backups[0], size=scratch.spare_bytes(node.data))
    with pytest.raises(PghaError, match="Not enough disk space"), staging.staged(node, tool, huge, print):
        pass
    assert sorted(one.name for one in node.data.parent.iterdir()) == ["data", "state"]


def test_a_standby_is_not_built_from_the_backups_of_another_database(node, monkeypatch):
    tool = Repository([backup("A", 2)], segments(1, [2])).tool
    monkeypatch.setattr(standby_copy, "PgBackRest", lambda _stanza, **_more: tool)
    with pytest.raises(PghaError, match="not of the primary's database"):
        standby_copy.from_repository(node, {"system_identifier": "8"}, None)


def test_an_interrupted_restore_continues_only_with_its_target(node):
    journal = {"phase": "swapped", "target": asdict(Target("lsn", "0/1")), "shown": "LSN 0/1"}
    write_json(pgdata.beside(node.data, health.RESTORE_JOURNAL), journal)
    assert restore.describe(node, None, Target("lsn", "0/1"))["phase"] == "swapped"
    assert health.read(node).restoring == "LSN 0/1"
    assert health.read(node).restore_options == "-e pgha_restore_to=0/1"
    with pytest.raises(PghaError, match="was interrupted"):
        restore.describe(node, None, Target())
    with pytest.raises(PghaError, match="Another restore"):
        restore.recover(node, None, Target(), print)


def test_a_copy_is_not_swapped_in_after_the_cluster_has_taken_its_timeline(node, monkeypatch):
    pgdata.beside(node.data, "checked").mkdir()
    journal = {"phase": "recovered", "timeline": 3, "system_identifier": "7", "shown": "x"}
    write_json(pgdata.beside(node.data, health.RESTORE_JOURNAL), journal)
    control = SimpleNamespace(system_identifier="7", reached_timeline=2)
    monkeypatch.setattr(pgdata, "control", lambda *_paths: control)
    restore.advance(node, "stopping")
    control.reached_timeline = 3
    with pytest.raises(PghaError, match="changed its timeline"):
        restore.advance(node, "stopping")
    assert not restore.journal_of(node)


def test_a_private_instance_has_no_port_and_archives_nothing(tmp_path):
    with private_instance.directory(tmp_path / "it's") as own:
        assert (own / "postgresql.conf").read_text() == f"include_dir = '{tmp_path}/it''s/conf.d'\n"
        assert {"listen_addresses=", "archive_mode=off"} <= set(private_instance.options(own, {}, tmp_path))
    assert not own.exists()
