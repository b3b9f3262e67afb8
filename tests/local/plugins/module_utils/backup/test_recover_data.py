# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tables and databases come back from a real repository, beside a PostgreSQL that keeps running."""

import math
import re
import time
from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup import pruning, restore, transactions
from ansible_collections.pgha.cluster.plugins.module_utils.backup.database import Database
from ansible_collections.pgha.cluster.plugins.module_utils.backup.pgbackrest import PgBackRest
from ansible_collections.pgha.cluster.plugins.module_utils.backup.recover_data import Request
from ansible_collections.pgha.cluster.plugins.module_utils.backup.target import LSN, NAME, TIME, XID, Target
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import as_owner
from ansible_collections.pgha.cluster.tests.support.local import busy_postgres as busy
from ansible_collections.pgha.cluster.tests.support.local.backups import (
    archiving,
    back_up,
    back_up_and_wait,
    now,
    quiet,
    recover_data,
)
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres

SHOP = """
CREATE ROLE clerk; CREATE ROLE reader; CREATE SCHEMA kinds; CREATE SCHEMA "Old Stuff";
CREATE TYPE kinds.state AS ENUM ('open', 'paid'); CREATE DOMAIN picture AS oid;
CREATE FUNCTION inner_key(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1';
CREATE FUNCTION outer_key(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN public.inner_key($1); END';
CREATE TABLE customers (id serial PRIMARY KEY); INSERT INTO customers DEFAULT VALUES;
CREATE TABLE address (city text); CREATE TABLE numbers (shared serial);
CREATE TABLE orders (id bigint GENERATED ALWAYS AS IDENTITY, part int, state kinds.state, customer int REFERENCES
    customers, photo picture, place address, number int DEFAULT nextval('numbers_shared_seq')) PARTITION BY LIST (part);
CREATE TABLE orders_0 PARTITION OF orders FOR VALUES IN (0);
CREATE TABLE kinds.orders_1 PARTITION OF orders FOR VALUES IN (1) TABLESPACE far;
CREATE INDEX ON orders (outer_key(part)); ALTER TABLE orders OWNER TO clerk; GRANT SELECT ON orders TO reader;
INSERT INTO orders (part, state, customer, photo) SELECT n % 2, 'paid', 1, lo_from_bytea(0, n::text::bytea)
    FROM generate_series(1, 100) AS n;
SELECT lo_from_bytea(0, 'of no order'); CREATE VIEW paid AS TABLE orders;
CREATE TABLE "Old Stuff"."A.b" AS SELECT 1 AS n; CREATE UNLOGGED TABLE "Old Stuff".cache AS SELECT 1 AS n;
CREATE FUNCTION no_ddl() RETURNS event_trigger LANGUAGE plpgsql AS
    $$BEGIN ASSERT current_setting('port') <> '50432'; END$$;
CREATE EVENT TRIGGER no_ddl ON ddl_command_start EXECUTE FUNCTION no_ddl(); ALTER EVENT TRIGGER no_ddl ENABLE ALWAYS;
"""
ROWS = "SELECT md5(string_agg(o::text || lo_get(photo)::text, '' ORDER BY id)), count(*) FROM orders AS o"
TABLES = "SELECT string_agg(tablename, ' ' ORDER BY tablename) FROM pg_tables WHERE schemaname !~ '^pg_|^inf'"
DATABASES = "SELECT string_agg(datname, ' ' ORDER BY datname) FROM pg_database WHERE oid >= 16384"


def _search(config, since, until):
    assert restore.archive_now(config, PgBackRest("main")) == []
    return transactions.search(config, PgBackRest("main"), since, until, quiet)


def search(config, since, until=math.inf):
    return as_owner(_search, config, since, until)


def line_with(text, lines):
    (line,) = (line for line in lines if text in line)
    return Target(XID, re.search(r"transaction (\d+)", line)[1]), Target(LSN, re.search(r"_to=(\S+)\)", line)[1])


def refusal(config, request, into="back", *more):
    with pytest.raises(PghaError) as refused:
        as_owner(recover_data, config, request, into, *more)
    assert not list(config.data.parent.glob("*.pgha-verify"))
    return refused.value.as_result()["msg"]


@pytest.fixture
def shop(monkeypatch, request):
    """The parameter is the number of rows in the other database."""
    rows = getattr(request, "param", 1)
    with archiving(monkeypatch) as (primary, config):
        primary.must("/bin/mkdir", "far")
        primary.sql(f"CREATE TABLESPACE far LOCATION '{primary.directory}/far'", "CREATE DATABASE shop")
        primary.sql("CREATE DATABASE other", "ALTER DATABASE shop SET work_mem = '7MB'")
        primary.sql(f"CREATE TABLE big AS SELECT repeat('x', 900) FROM generate_series(1, {rows})", database="other")
        primary.sql(SHOP, database="shop")
        back_up_and_wait(config)
        yield primary, config


@pytest.mark.parametrize("shop", [30000], indirect=True)
def test_a_dropped_partitioned_table_is_found_across_a_failover_and_comes_back(shop):
    primary, config = shop
    since, rows = time.time(), primary.sql(ROWS, database="shop")
    primary.sql("UPDATE big SET repeat = 'y' WHERE ctid < '(9,1)'", database="other")
    primary.sql("DROP TABLE orders CASCADE; DROP OWNED BY clerk; DROP ROLE clerk", database="shop")
    primary.stop()
    primary.must("/usr/bin/touch", primary.data / "standby.signal")
    primary.start()
    primary.sql("SELECT pg_promote()", "DELETE FROM ledger", "CREATE TABLE later AS SELECT 1", "DROP TABLE later")
    found = search(config, since)
    assert [line.split("  ")[2] for line in found if "dropped" in line] == [
        "dropped public.orders in shop",
        "dropped public.later in postgres",
    ]
    before, position = line_with("public.orders", found)
    said = as_owner(recover_data, config, Request(before, "Shop", ["ORDERS"]), "back")
    assert primary.sql(ROWS, database="back") == rows
    assert primary.sql(TABLES, database="back") == "address orders orders_0 orders_1"
    following = "INSERT INTO orders (part) VALUES (1) RETURNING id, number"
    facts = "SELECT tablespace, has_table_privilege('reader', 'orders', 'select') FROM pg_tables WHERE tablename ~ '_1'"
    assert primary.sql(following, facts, "SHOW work_mem", database="back").split() == ["101|101", "far|t", "7MB"]
    assert all(word in said for word in ("orders_customer_fkey", "1 large objects", "no longer exist: clerk")), said
    assert int(re.search(r"(\d+) MB of", said)[1]) < as_owner(PgBackRest("main").catalog).backups[0].size / 2**20 - 25

    assert "never overwritten" in refusal(config, Request(position, "shop"))
    as_owner(recover_data, config, Request(position, "shop", ["orders_0"], ["old stuff"]), 'it\'s 100% "new"')
    assert primary.sql(TABLES, database='it\'s 100% "new"') == "A.b address cache orders orders_0"


@pytest.mark.slow
def test_a_dropped_database_comes_back_from_a_time_before_which_nothing_else_was_committed(shop):
    primary, config = shop
    rows, moment = primary.sql(ROWS, database="shop"), now()
    primary.sql("DROP DATABASE shop")
    file = primary.directory / "shop.dump"
    said = as_owner(recover_data, config, Request(moment, "shop"), "", str(file))
    assert 'EMPTY, because no backup has unlogged tables: "Old Stuff".cache' in said
    assert "never overwritten" in refusal(config, Request(moment, "shop"), "", str(file))
    _before, position = line_with("dropped the database shop", search(config, moment.moment))
    assert position.value in refusal(config, Request(now(), "shop"))
    as_owner(recover_data, config, Request(position, "shop"), "back")
    primary.must("pg_restore", "--create", "--exit-on-error", "--dbname=postgres", file)
    for database in ("shop", "back"):
        assert primary.sql(ROWS, "SELECT evtenabled FROM pg_event_trigger", database=database) == f"{rows}\nA"


@pytest.mark.slow_variants
@pytest.mark.parametrize("story", ["new", "copied from a template", "renamed", "new and dropped"])
def test_a_database_that_the_backup_does_not_have_under_its_name(shop, story):
    primary, config = shop
    rows = primary.sql(ROWS, database="shop")
    strategy = "STRATEGY file_copy" * (story == "copied from a template" and primary.version >= 15)
    primary.sql(
        "ALTER DATABASE shop RENAME TO young"
        if story == "renamed"
        else f"CREATE DATABASE young TEMPLATE shop {strategy}"
    )
    primary.sql("SELECT pg_create_restore_point('the point')")
    target = now() if story == "new and dropped" else Target(NAME, "the point")
    primary.sql("DROP DATABASE young" if story == "new and dropped" else "CREATE TABLE later ()")
    as_owner(recover_data, config, Request(target, "young", ["public.orders"]), "back")
    assert primary.sql(ROWS, database="back") == rows


def test_what_cannot_work_is_refused_with_what_there_is_and_leaves_nothing(shop):
    primary, config = shop
    primary.sql("SELECT pg_create_restore_point('early')")
    request = Request(now(), "shop")
    assert "one of shop, " in refusal(config, replace(request, database="shopp"))
    assert "one of early" in refusal(config, replace(request, target=Target(NAME, "late")))
    assert "no commit of transaction 99999" in refusal(config, replace(request, target=Target(XID, "99999")))
    assert "after the oldest backup" in refusal(config, replace(request, target=Target(TIME, "2020-01-01 00:00+00:00")))
    assert "one of public.orders, " in refusal(config, replace(request, tables=["order"]))
    assert "disk space in /data on db2" in refusal(config, request, "back", "", {"db2": {"/data": 1000}})
    assert primary.sql(DATABASES) == "other shop"


def test_a_view_brings_its_tables_and_an_heir_its_parent():
    with local_postgres() as server, Database(server.login, "postgres") as copy:
        server.sql(
            "CREATE TABLE base (n int); CREATE TABLE heir () INHERITS (base); CREATE TABLE sibling () INHERITS (base);"
            "CREATE TABLE whole (n int) PARTITION BY LIST (n); CREATE TABLE part PARTITION OF whole DEFAULT;"
            'CREATE MATERIALIZED VIEW summary AS TABLE whole; CREATE TABLE "100%" ()'
        )
        pruner = pruning.Pruning(copy, "now", quiet)
        assert pruner.keep_only(pruner.choose(["heir", "summary"], [])) == []
        assert server.sql(TABLES) == "base heir part whole"


@pytest.mark.slow
def test_a_transaction_is_counted_whole_without_what_it_rolled_back(monkeypatch):
    with archiving(monkeypatch, "max_prepared_transactions = 1") as (primary, config):
        primary.sql(*(f"CREATE TABLE {name} AS SELECT generate_series(1, 5000) AS n" for name in "abc"))
        as_owner(back_up, config)
        primary.sql("DELETE FROM c WHERE n > 4000")
        primary.sql(
            "BEGIN; DELETE FROM a WHERE n <= 3000; SAVEPOINT s; UPDATE b SET n = 0 WHERE n <= 7; SAVEPOINT t;"
            "DELETE FROM b; ROLLBACK TO t; PREPARE TRANSACTION 'after lunch'"
        )
        for _round in range(3):
            busy.advance(primary, 3, checkpoint=True)
            primary.sql("INSERT INTO ledger DEFAULT VALUES")
        monkeypatch.setattr(transactions, "SLACK_SECONDS", 0)
        since = time.time()
        primary.sql("COMMIT PREPARED 'after lunch'", "BEGIN; DELETE FROM c; ROLLBACK", "TRUNCATE c", "ANALYZE")
        until = time.time()
        primary.sql("DROP TABLE b")
        assert [line.split("  ")[-2:][0] for line in search(config, since, until)[1:]] == [
            "Dropped or truncated:",
            "truncated public.c in postgres",
            "Most rows deleted or updated:",
            "deleted 3000 rows of public.a in postgres, updated 7 rows of public.b in postgres",
        ]
        with pytest.raises(PghaError, match="WAL begins at"):
            search(config, 0, 1)
        with pytest.raises(PghaError, match="WAL ends at"):
            search(config, until + 3600)
