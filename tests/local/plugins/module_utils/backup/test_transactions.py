# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A search of real WAL says what each statement did to which table."""

import math
import time
from functools import partial

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup import restore, transactions
from ansible_collections.pgha.cluster.plugins.module_utils.backup.pgbackrest import PgBackRest
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import as_owner
from ansible_collections.pgha.cluster.tests.support.local.backups import archiving, back_up, quiet

TABLES = [
    *("vacuumed", "altered", "moved", "emptied", "first", "second", "kept", "lost", "old", "job", "indexed"),
    *("emptied_early", "dropped_late", "pgha_move.marker"),
]
SCHEMA = """
CREATE SCHEMA pgha_move; CREATE UNLOGGED TABLE cache (n int PRIMARY KEY, words text);
CREATE TABLE parts (n int) PARTITION BY LIST (n); CREATE TABLE part_1 PARTITION OF parts FOR VALUES IN (1);
CREATE TABLE part_2 PARTITION OF parts FOR VALUES IN (2); CREATE TABLE part_3 PARTITION OF parts FOR VALUES IN (3);
CREATE TABLE hollow (n int) PARTITION BY LIST (n);
"""
STORY = {
    "VACUUM FULL vacuumed": "rewrote public.vacuumed",
    "VACUUM (FULL) vacuumed": "rewrote public.vacuumed",
    "DROP TABLE vacuumed": "dropped public.vacuumed",
    "ALTER TABLE altered ALTER n TYPE bigint": "rewrote public.altered",
    "ALTER TABLE moved SET TABLESPACE far": "rewrote public.moved",
    "VACUUM FULL pg_class, pg_type, pg_authid": "",
    "TRUNCATE cache": "truncated public.cache",
    "TRUNCATE emptied": "truncated public.emptied",
    "TRUNCATE TABLE emptied": "truncated public.emptied",
    "REINDEX TABLE emptied": "",
    "DROP TABLE emptied": "dropped public.emptied",
    "TRUNCATE second, first": "truncated public.first, public.second",
    "DROP TABLE first": "dropped public.first",
    "TRUNCATE kept; DROP TABLE lost": "dropped public.lost; truncated public.kept",
    "CREATE TABLE young (n int PRIMARY KEY); DROP TABLE old": "dropped public.old",
    "ALTER TABLE indexed DROP CONSTRAINT indexed_pkey": "",
    "TRUNCATE emptied_early": "truncated public.emptied_early",
    "DROP TABLE dropped_late": "dropped public.dropped_late",
    "DROP TABLE part_1": "dropped public.part_1 (a partition of public.parts)",
    "TRUNCATE part_2": "truncated public.part_2 (a partition of public.parts)",
    "DROP TABLE parts": "dropped public.parts",
    "DROP TABLE hollow": "dropped public.hollow",
    "; ".join(f'CREATE TABLE "T{n}" (words text)' for n in range(7)): "",
    "; ".join(f'DROP TABLE "T{n}"' for n in range(7)): "dropped " + ", ".join(f'public."T{n}"' for n in range(7)),
    "CREATE DATABASE brief": "",
    "DROP DATABASE brief": "dropped the database brief",
    "TRUNCATE pgha_move.marker": "",
}
EARLIER_PROBE = "TRUNCATE pgha.alive_1663; UPDATE pgha.heartbeat SET n = 1"
RUNS = 120


@pytest.fixture(scope="module")
def search():
    with pytest.MonkeyPatch.context() as monkeypatch, archiving(monkeypatch) as (primary, config):
        primary.must("/bin/mkdir", "far")
        primary.sql(f"CREATE TABLESPACE far LOCATION '{primary.directory}/far'", "CREATE DATABASE pgha", SCHEMA)
        primary.sql(*(f"CREATE TABLE {name} (n int PRIMARY KEY, words text)" for name in TABLES))
        own = "CREATE SCHEMA pgha CREATE UNLOGGED TABLE alive_1663 (n int) CREATE TABLE heartbeat (n int)"
        primary.sql(own, "INSERT INTO pgha.heartbeat VALUES (0)", database="pgha")
        # After the names were recorded, these get files that no search sees being created.
        as_owner(back_up, config)
        primary.sql("TRUNCATE emptied_early, dropped_late", "SELECT pg_switch_wal()", "CHECKPOINT")
        primary.sql("INSERT INTO job VALUES (1)", "CHECKPOINT", "INSERT INTO job VALUES (2)")
        monkeypatch.setattr(transactions, "SLACK_SECONDS", 0)
        since = time.time()
        primary.sql(*STORY, *["TRUNCATE job"] * RUNS)
        primary.sql(*[EARLIER_PROBE] * RUNS, database="pgha")
        primary.sql("INSERT INTO job SELECT generate_series(1, 3)", *(f"DELETE FROM job WHERE n = {n}" for n in "123"))
        assert as_owner(restore.archive_now, config, PgBackRest("main")) == []

        def texts(**limit):
            lines = as_owner(partial(transactions.search, **limit), config, PgBackRest("main"), since, math.inf, quiet)
            return [line.split("  ")[-2:][0].replace(" in postgres", "") for line in lines[1:]]

        yield texts


def test_each_statement_has_its_name_and_verb_and_neither_a_job_nor_the_probe_hides_one(search):
    told, found = [text for text in STORY.values() if text], search()
    assert found[1:] == [
        *told,
        *["truncated public.job"] * (100 - len(told)),
        "Most rows deleted or updated:",
        *["deleted 1 rows of public.job"] * 3,
    ]
    assert f"pgha_search_limit={len(told) + RUNS}" in found[0]


def test_the_limit_is_stated_and_can_be_lifted(search):
    assert search(limit=0).count("truncated public.job") == RUNS
    assert "(2 of 3; " in search(limit=2)[3]
