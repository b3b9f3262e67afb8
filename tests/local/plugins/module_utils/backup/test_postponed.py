# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of a recovery that need no backup: a database stands for the private copy of its template."""

import contextlib

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup import postponed, put_back, put_back_rows, selection
from ansible_collections.pgha.cluster.plugins.module_utils.backup.database import Database
from ansible_collections.pgha.cluster.plugins.module_utils.backup.pruning import Pruning
from ansible_collections.pgha.cluster.plugins.module_utils.backup.schema_dump import SchemaDump
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config.private_instance import environment
from ansible_collections.pgha.cluster.tests.support.local.backups import quiet
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres


@pytest.fixture(scope="module")
def server():
    with local_postgres() as server:
        yield server


@contextlib.contextmanager
def copy_and_live(server, schema, since=""):
    server.sql("DROP DATABASE IF EXISTS copy (FORCE)", "DROP DATABASE IF EXISTS live (FORCE)", "CREATE DATABASE live")
    server.sql(schema, database="live")
    server.sql("CREATE DATABASE copy TEMPLATE live")
    server.sql(since, database="live")
    with Database(server.login, "copy") as copy, Database(server.login, "live") as live:
        yield copy, live, postponed.Postponed(copy, dict(live.rows(postponed.SERVER_SETTINGS)))


def test_a_dump_file_loads_every_row_and_its_differences_are_named(server):
    schema = """CREATE TABLE p (id int PRIMARY KEY, due timestamptz CHECK (due > now()), CHECK (id > 0));
        CREATE TABLE c (debit int REFERENCES p) INHERITS (p); ALTER TABLE p ADD credit int;
        INSERT INTO c VALUES (1, now() + '1 us'); CREATE MATERIALIZED VIEW m AS TABLE c"""
    with copy_and_live(server, schema) as (_copy, _live, taken_out):
        _steps, lines = taken_out.for_a_file()
    assert [line.rpartition(": ")[2] for line in lines] == ["p_due_check on public.p.", "public.c.", "public.m."]
    server.must("pg_dump", "--format=custom", "--file=copy.dump", "copy")
    server.must("pg_restore", "--exit-on-error", "--dbname=postgres", "copy.dump")
    unproven = "SELECT DISTINCT conname FROM pg_constraint WHERE NOT convalidated"
    assert server.sql("SELECT count(*) FROM p, m", unproven).split() == ["1", "p_due_check"]


def test_what_the_script_cannot_put_back_is_named(server):
    schema = """CREATE TABLE a (n int); CREATE TABLE holder (whole a); CREATE TABLE b (id int PRIMARY KEY, gone int);
        CREATE TABLE c (n int); CREATE FUNCTION helper() RETURNS int RETURN 1"""
    since = "DROP TABLE a, c CASCADE; ALTER TABLE b DROP gone; CREATE VIEW c AS SELECT 1; DROP FUNCTION helper"
    with copy_and_live(server, schema, since) as (copy, live, taken_out):
        dump = SchemaDump(server.bin, {**environment(server.directory, server.port, 0), "PGDATABASE": "copy"}, "utf-8")
        script = put_back.Script(dump, copy, live, Pruning(copy, "", quiet).choose(["a", "b", "c"], []), taken_out)
    assert all(note.startswith("NOT PUT BACK") for note in script.notes)
    for name in ("public.c,", "public.holder.whole", "public.helper()", "public.b no longer has: gone"):
        assert any(name in note for note in script.notes), script.notes


@pytest.mark.parametrize(("since", "following"), [("RESTART", -4), ("RESTART -50", -50)])
def test_a_sequence_only_moves_on(server, since, following):
    schema = "CREATE SEQUENCE s INCREMENT -1; SELECT setval('s', -3)"
    with copy_and_live(server, schema, f"ALTER SEQUENCE s {since}") as (copy, live, _taken_out):
        live.rows(put_back_rows.set_sequence(copy, "public.s", new=False))
        assert live.column("SELECT nextval('public.s')") == [following]


def test_a_circle_of_dependencies_ends():
    assert selection.reachable([1], {1: [2], 2: [1], 3: [1]}.__getitem__) == {1, 2}
