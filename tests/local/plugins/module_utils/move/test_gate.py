# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the application may do during a move, and what the closed side takes."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.move import rehearsal, stream
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.gateway import Session
from ansible_collections.pgha.cluster.tests.support.local.moves import error_of, pair_with
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

SCHEMA = (
    "CREATE TABLE regions (id int PRIMARY KEY); CREATE TABLE customers (id int PRIMARY KEY, r int REFERENCES regions)",
    "CREATE TABLE orders (id int PRIMARY KEY, customer int REFERENCES customers) PARTITION BY RANGE (id)",
    "CREATE TABLE orders_all PARTITION OF orders DEFAULT",
    "CREATE TABLE items (id int PRIMARY KEY); CREATE UNLOGGED TABLE carts (item int REFERENCES items)",
    "CREATE TABLE tree (id int PRIMARY KEY, parent int REFERENCES tree) PARTITION BY RANGE (id)",
    "CREATE TABLE tree_all PARTITION OF tree DEFAULT",
    "CREATE MATERIALIZED VIEW totals AS TABLE balance; CREATE UNIQUE INDEX ON totals (id); CREATE SEQUENCE tickets",
    "RESET ROLE; CREATE EXTENSION postgres_fdw; CREATE TABLE outside (n int PRIMARY KEY)",
    "DO $$BEGIN EXECUTE format('CREATE SERVER far FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host %L, dbname %L)', "
    "current_setting('unix_socket_directories'), 'shop'); END$$",
    "CREATE USER MAPPING FOR postgres SERVER far; GRANT SELECT ON outside TO app",
    "CREATE FOREIGN TABLE remote (n int) SERVER far OPTIONS (table_name 'outside')",
    "CREATE TABLE added (n int); GRANT ALL ON added TO app; ALTER EXTENSION postgres_fdw ADD TABLE added",
    "CREATE ROLE batch LOGIN; ALTER ROLE batch IN DATABASE shop SET default_transaction_read_only = false",
    "CREATE ROLE reader LOGIN; ALTER ROLE reader SET default_transaction_read_only = on",
    "ALTER ROLE app SET default_transaction_read_only = off",
    "REVOKE EXECUTE ON FUNCTION lo_creat FROM PUBLIC; GRANT EXECUTE ON FUNCTION lo_creat TO batch",
)
FILL = """INSERT INTO regions VALUES ({0}); INSERT INTO customers VALUES ({0}, {0});
INSERT INTO orders VALUES ({0}, {0}); INSERT INTO items VALUES ({0}); INSERT INTO tree VALUES ({0}, {0})"""
PRIVILEGES = """SELECT ARRAY(SELECT concat(setrole::regrole, setconfig) FROM pg_db_role_setting
WHERE setrole::regrole::text IN ('app', 'batch', 'reader') AND setdatabase <> 0),
has_function_privilege('app', 'lo_creat(int)', 'EXECUTE'), has_function_privilege('batch', 'lo_creat(int)', 'EXECUTE'),
has_function_privilege('app', 'nextval(regclass)', 'EXECUTE')"""


@pytest.fixture(name="pair", scope="module")
def following():
    with pair_with(*SCHEMA) as pair, pytest.MonkeyPatch.context() as patch:
        patch.setattr(rehearsal, "rehearse", lambda *_arguments, **_options: [])
        pair.follow("left_behind")
        yield pair


def as_owner(server, statement):
    with server.spawn("psql", "-Xqc", statement, "shop", "app") as process:
        errors = process.communicate(timeout=60)[1]
    return errors if process.returncode else ""


@pytest.mark.parametrize(
    "statement",
    [
        "REFRESH MATERIALIZED VIEW CONCURRENTLY totals",
        "DO $$BEGIN REFRESH MATERIALIZED VIEW CONCURRENTLY totals; END$$; CREATE TEMP TABLE t (n int PRIMARY KEY)",
        "CREATE TEMP TABLE t AS SELECT 'concurrently' AS word; CREATE INDEX ON t (word)",
        "CREATE TEMP TABLE t (n int); CREATE TRIGGER same BEFORE UPDATE ON t FOR EACH ROW "
        "EXECUTE FUNCTION suppress_redundant_updates_trigger(); DROP TRIGGER same ON t; CREATE TEMP VIEW v AS TABLE t",
        "REINDEX TABLE CONCURRENTLY balance",
        "CLUSTER balance USING balance_pkey",
        "SELECT nextval('tickets'), lo_unlink(lo_from_bytea(0, 'x'))",
    ],
)
def test_what_changes_no_schema_works(pair, statement):
    assert not as_owner(pair.old, statement)


def test_the_owner_can_dump_and_vacuum_and_a_restored_dump_is_not_frozen(pair):
    dump = pair.old.directory / "dump"
    pair.old.must("vacuumdb", "--analyze", "--username=app", "shop")
    pair.old.must("pg_dump", "--username=app", "--format=custom", f"--file={dump}", "shop")
    pair.old.sql("CREATE DATABASE staging")
    try:
        pair.old.must("pg_restore", "--exit-on-error", "--dbname=staging", dump)
        assert not error_of(pair.old, "ALTER TABLE balance ADD n int; TRUNCATE customers CASCADE", "staging")
    finally:
        pair.old.sql("DROP DATABASE staging")


@pytest.mark.parametrize(
    "statement",
    [
        "SET session_replication_role = replica; ALTER TABLE ledger ALTER writer TYPE int USING writer * 100",
        "/* a migration */ CREATE UNIQUE INDEX -- online\n CONCURRENTLY ON balance (amount)",
        "DROP INDEX CONCURRENTLY totals_id_idx",
        "ALTER TABLE orders DETACH PARTITION orders_all CONCURRENTLY;",
        "CREATE RULE never AS ON DELETE TO balance DO INSTEAD NOTHING",
        "DROP TRIGGER pgha_move ON balance",
    ],
)
def test_ddl_is_frozen_also_for_a_superuser_and_leaves_nothing(pair, statement):
    assert "is frozen" in error_of(pair.old, statement)
    assert not pair.old.sql("SELECT indexrelid FROM pg_index WHERE NOT indisvalid", database="shop")


def test_the_sessions_of_a_deploy_pass_the_freeze(pair):
    with Session(**pair.old.login, dbname="shop", options="-c session_replication_role=replica") as session:
        session.run("GRANT CREATE ON SCHEMA information_schema TO batch")
        assert session.run("SELECT has_schema_privilege('batch', 'information_schema', 'CREATE')") == [(True,)]


def must_follow_truncation(pair, source, *, back):
    for number, truncate in enumerate(("orders, customers", "regions, items CASCADE", "tree", "orders_all"), 10 * back):
        undone = "SAVEPOINT s; TRUNCATE regions CASCADE; ROLLBACK TO s"
        assert not as_owner(source, f"BEGIN; {FILL.format(-number - 1)}; TRUNCATE {truncate}; {undone}; COMMIT")
        assert not as_owner(source, FILL.format(number))
    assert not error_of(
        source, f"SET session_replication_role = replica; TRUNCATE items CASCADE; {FILL.format(99 + back)}"
    )
    assert pair.compare(back=back)


def must_be_closed(closed, other):
    hosts = f"host={closed.directory},{other.directory} dbname=shop target_session_attrs=read-write"
    for role in ("app", "batch"):
        reached = closed.must("psql", "-XAtc", "SELECT pg_postmaster_start_time()", f"{hosts} user={role}")
        assert reached == other.sql("SELECT pg_postmaster_start_time()"), role
    writes = {
        "SELECT nextval('tickets')": "permission denied for function",
        "SELECT setval('tickets', 5)": "permission denied for function",
        "SELECT lo_from_bytea(0, 'x')": "permission denied for function",
        "SELECT pg_logical_emit_message(true, 'outbox', 'x')": "permission denied for function",
        "REFRESH MATERIALIZED VIEW totals": "read-only copy",
        "INSERT INTO carts VALUES (NULL)": "read-only copy",
        "TRUNCATE customers CASCADE": "read-only copy",
    }
    for statement, error in writes.items():
        assert error in as_owner(closed, f"BEGIN READ WRITE; {statement}"), statement
    assert "read-only copy" in error_of(closed, "BEGIN READ WRITE; INSERT INTO remote VALUES (1)")


def test_a_truncation_of_tables_with_foreign_keys_is_replicated(pair):
    must_follow_truncation(pair, pair.old, back=False)


def test_so_is_one_while_only_one_of_them_has_been_copied(monkeypatch):
    monkeypatch.setattr(rehearsal, "rehearse", lambda *_arguments, **_options: [])
    fill = "INSERT INTO items VALUES ({0}); INSERT INTO lines VALUES ({0})"
    tables = "CREATE TABLE items (id int PRIMARY KEY); CREATE TABLE lines (item int PRIMARY KEY REFERENCES items)"
    enable, unready = stream.enable, "SELECT srrelid::regclass FROM pg_subscription_rel WHERE srsubstate <> 'r'"

    def truncate_meanwhile(copy, database):
        with copy.connect(database) as holder:
            holder.run("BEGIN; LOCK public.lines")
            enable(copy, database)
            wait_until(lambda: pair.new.sql(unready, database="shop") == "lines", 60, "the others are copied")
            pair.old.sql("TRUNCATE items, lines", fill.format(2), database="shop")

    monkeypatch.setattr(stream, "enable", truncate_meanwhile)
    with pair_with(tables, fill.format(1)) as pair:
        pair.follow()
        assert pair.compare()


def test_the_copy_takes_no_write_whatever_the_role_sets(pair):
    must_be_closed(pair.new, pair.old)
    assert not pair.follow()["changed"]


def test_the_same_holds_after_the_promotion_and_the_end_restores_the_privileges(pair):
    before = pair.old.sql(PRIVILEGES, database="shop").replace("=false", "=off")
    pair.promote()
    assert pair.new.sql(PRIVILEGES, database="shop") == before
    must_be_closed(pair.old, pair.new)
    assert "read-only copy" in as_owner(pair.old, "BEGIN READ WRITE; INSERT INTO added VALUES (1)")
    must_follow_truncation(pair, pair.new, back=True)
    pair.move().end()
    pair.old.sql("ALTER DATABASE shop ALLOW_CONNECTIONS true")
    assert pair.old.sql(PRIVILEGES, database="shop") == before
    assert "pgha_move" not in pair.old.must("pg_dumpall", "--schema-only")
