# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore to just before a statement that no rollback undoes ends without any part of it."""

import contextlib
import math
import os
import re
import signal
from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup import half_done, new_cluster, restore, transactions
from ansible_collections.pgha.cluster.plugins.module_utils.backup.pgbackrest import PgBackRest
from ansible_collections.pgha.cluster.plugins.module_utils.backup.target import LSN, NAME, Target
from ansible_collections.pgha.cluster.plugins.module_utils.backup.wal_reader import Record
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import as_owner
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import pgdata
from ansible_collections.pgha.cluster.tests.support.local.backups import (
    archiving,
    back_up_and_wait,
    now,
    quiet,
)
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

LIMIT = "SELECT datconnlimit FROM pg_database WHERE datname = '{}'"


@contextlib.contextmanager
def dropping(primary, database):
    """Hold DROP DATABASE in its checkpoint, which comes after it has marked the database as invalid."""
    checkpointer = int(primary.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'"))
    os.kill(checkpointer, signal.SIGSTOP)
    with primary.spawn("psql", "-Xc", f"DROP DATABASE {database}", PGAPPNAME="drop"):
        try:
            waits = "SELECT 1 FROM pg_stat_activity WHERE application_name = 'drop' AND wait_event ~ 'Checkpoint'"
            wait_until(lambda: primary.sql(waits), 30, "the drop waits")
            yield
        finally:
            os.kill(checkpointer, signal.SIGCONT)


@pytest.fixture(scope="module")
def story():
    """The settings, the primary, and the target before each mistake."""
    with pytest.MonkeyPatch.context() as monkeypatch, archiving(monkeypatch) as (primary, config):
        for name in ("idle", "busy", "abandoned"):
            primary.sql(f"CREATE DATABASE {name} CONNECTION LIMIT 7")
            primary.sql("CREATE TABLE t AS SELECT 42 AS n", database=name)
        with dropping(primary, "abandoned"):
            primary.sql("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE application_name = 'drop'")
        primary.must("/bin/mkdir", "far")
        primary.sql(f"CREATE TABLESPACE far LOCATION '{primary.directory}/far'", "CREATE SEQUENCE s START 100")
        finished = back_up_and_wait(config)
        targets = {}
        for statement in ("SELECT setval('s', 1)", "DROP TABLESPACE far", "DROP DATABASE idle"):
            targets[statement] = now()
            primary.sql(statement)
        with dropping(primary, "busy"):
            primary.sql("INSERT INTO ledger DEFAULT VALUES", "SELECT pg_create_restore_point('during')")
            targets["name"] = Target(NAME, "during")
        assert as_owner(restore.archive_now, config, PgBackRest("main")) == []
        found = as_owner(transactions.search, config, PgBackRest("main"), finished, math.inf, quiet)
        targets["listed"] = Target(LSN, re.search(r"database busy .*_to=(\S+)\)", "\n".join(found))[1])
        yield config, primary, targets


@contextlib.contextmanager
def started(primary, name):
    copy = primary.beside(name)
    copy.start("archive_mode = off")
    try:
        yield copy
    finally:
        copy.stop()


@contextlib.contextmanager
def restored(story, target):
    config, primary, targets = story
    lines = as_owner(restore.recover, config, PgBackRest("main"), targets[target], quiet)
    with started(primary, pgdata.beside(config.data, "checked").name) as copy:
        yield copy, "\n".join(lines)


def test_a_time_before_drop_database_keeps_the_database_as_it_was(story):
    with restored(story, "DROP DATABASE idle") as (copy, said):
        assert copy.sql("TABLE t", LIMIT.format("idle"), database="idle").split() == ["42", "7"]
        assert copy.sql(LIMIT.format("abandoned")) == "-2" and "abandoned is INVALID" in said


@pytest.mark.slow_variants
@pytest.mark.parametrize("target", ["name", "listed"])
def test_a_target_within_drop_database_keeps_the_database_and_the_commits_meanwhile(story, target):
    with restored(story, target) as (copy, said):
        assert (copy.sql("TABLE t", database="busy"), copy.sql("SELECT count(*) FROM ledger")) == ("42", "1")
        assert "busy was being dropped" in said


@pytest.mark.slow
def test_a_time_before_setval_keeps_the_sequence(story):
    with restored(story, "SELECT setval('s', 1)") as (copy, _said):
        assert copy.sql("SELECT nextval('s')") == "100"


@pytest.mark.slow
def test_a_time_before_drop_tablespace_keeps_the_tablespace(story):
    with restored(story, "DROP TABLESPACE far") as (copy, _said):
        assert copy.sql("CREATE TABLE t TABLESPACE far AS SELECT 42", "TABLE t") == "42"


@pytest.mark.slow
def test_a_new_cluster_from_before_drop_database_has_it(story):
    config, primary, targets = story
    primary.must("/bin/mkdir", "--mode=700", "copy")
    empty = type(config)("main", replace(config.instance, data_directory=str(primary.directory / "copy")))
    as_owner(new_cluster.copy, empty, {"repo1-path": f"{primary.directory}/repository"}, targets["DROP DATABASE idle"])
    with started(primary, "copy") as copy:
        assert copy.sql("TABLE t", database="idle") == "42"


@pytest.mark.parametrize(("outcome", "end"), [("COMMIT", 10), ("ABORT", None), ("", None)])
def test_only_a_drop_that_commits_later_moves_the_target_back(outcome, end):
    drop, other = Record("Database", 7, 10, "DROP dir 1663/9"), Record("Transaction", 8, 20, "COMMIT", 1.0)
    last = Record("Transaction", 7 if outcome else 9, 30, outcome or "COMMIT", 2.0 * (outcome != "ABORT"))
    record, commits = half_done.earlier_end([drop, other, last], Target(LSN, "0/1E"))
    assert (record and record.lsn, commits) == (end, 1 if end else 0)
