# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a logical copy carries over, what it refuses, and what it does to the application."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.text.sql import quoted
from ansible_collections.pgha.cluster.plugins.module_utils.model.move import MoveView
from ansible_collections.pgha.cluster.plugins.module_utils.move import (
    contents,
    definitions,
    follow,
    gate,
    obstacles,
    run,
    shared_objects,
    view,
)
from ansible_collections.pgha.cluster.tests.support.local.moves import HEALTHY, error_of, pair_with, refusal
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

ODD = 'a "b"; %s \'c'
OBSTACLES = {
    "CREATE TABLE keyless (n int)": "table public.keyless has no replica identity",
    "CREATE TABLE late (n int PRIMARY KEY DEFERRABLE)": "table public.late has no replica identity",
    "CREATE DOMAIN page AS json; CREATE TABLE pages (body page[])": "column public.pages.body has no equality",
    "CREATE TABLE twice (n int, m int GENERATED ALWAYS AS (n) STORED)": "public.twice has a generated column",
    "SELECT lo_create(0)": "1 large objects",
    "CREATE UNLOGGED TABLE carts (n int PRIMARY KEY)": "unlogged table public.carts",
    "CREATE MATERIALIZED VIEW totals AS SELECT 1": "materialized view public.totals",
    "CREATE TABLE added (n int PRIMARY KEY); ALTER EXTENSION plpgsql ADD TABLE added": "added belongs to an extension",
    "CREATE TRIGGER again BEFORE UPDATE ON ledger FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();"
    "ALTER TABLE ledger ENABLE ALWAYS TRIGGER again": "trigger again on public.ledger",
    "ALTER TABLE balance ADD CONSTRAINT positive CHECK (amount > 0) NOT VALID": "constraint positive on",
    "CREATE SUBSCRIPTION feed CONNECTION '' PUBLICATION p WITH (connect = false)": "subscription feed",
    "SELECT pg_create_logical_replication_slot('cdc', 'pgoutput')": "slot cdc",
    "SET password_encryption = md5; CREATE ROLE legacy LOGIN PASSWORD 'x'": "legacy has an MD5 password",
    "ALTER DATABASE shop SET default_transaction_read_only = on": "sets default_transaction_read_only",
}
SCHEMA = (
    "CREATE TYPE mood AS ENUM ('good', 'bad')",
    "CREATE TABLE kinds (id int PRIMARY KEY, mood mood, at timestamptz, span interval, price money, real float8, "
    "word varchar(9) CHECK (word IN ('Ä', 'a')), twice int GENERATED ALWAYS AS (id * 2) STORED, body json, t bytea)",
    "INSERT INTO kinds VALUES (1, 'bad', now(), '1 mon -2 s', 1.5, 0.1 + 0.2, 'Ä', DEFAULT, '{ }', '\\x00')",
    "CREATE TABLE parts (id int PRIMARY KEY, kind int REFERENCES kinds) PARTITION BY RANGE (id)",
    "CREATE TABLE parts_low PARTITION OF parts DEFAULT; INSERT INTO parts VALUES (1, 1); CREATE INDEX ON parts (kind)",
    "CREATE TABLE parent (a int PRIMARY KEY); CREATE TABLE child (b int) INHERITS (parent)",
    "ALTER TABLE parent ADD c int",
    "INSERT INTO child VALUES (1, 2, 3), (1, 2, 3)",
    "CREATE TABLE hidden (id int PRIMARY KEY); INSERT INTO hidden VALUES (1)",
    "CREATE POLICY none ON hidden USING (false)",
    "ALTER TABLE hidden ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY",
    'CREATE TABLE "100% odd" ("%s" text COLLATE "C"); INSERT INTO "100% odd" VALUES (NULL)',
    "CREATE SEQUENCE down INCREMENT -1; SELECT nextval('down'), nextval('down'); CREATE SEQUENCE unused START 7",
    "CREATE SEQUENCE last AS smallint; SELECT setval('last', 32767)",
    "CREATE UNLOGGED TABLE carts (n int PRIMARY KEY); INSERT INTO carts VALUES (1)",
    "CREATE VIEW moods AS SELECT mood FROM kinds; GRANT ALL ON moods TO PUBLIC",
    "CREATE MATERIALIZED VIEW z AS SELECT count(*) FROM moods; CREATE MATERIALIZED VIEW a AS TABLE z",
    "CREATE FUNCTION one() RETURNS int RETURN 1; CREATE EXTENSION citext",
    "RESET ROLE; CREATE ROLE readers; GRANT readers TO app WITH ADMIN OPTION; GRANT pg_monitor TO app",
    "ALTER ROLE app IN DATABASE shop SET search_path = \"$user\", 'a; b', public",
    "ALTER ROLE app SET app.tenant = 'x''y'",
    "ALTER DATABASE shop SET timezone = 'Asia/Tokyo'; REVOKE TEMPORARY ON DATABASE shop FROM PUBLIC",
)
ACCEPT = ("replica_identity_full", "left_behind")
SHARED = """SELECT rolname, rolpassword, rolcanlogin, pg_has_role(oid, 'readers', 'MEMBER WITH ADMIN OPTION'),
has_database_privilege(oid, 'shop', 'TEMP'), ARRAY(SELECT setconfig::text FROM pg_db_role_setting WHERE setrole = a.oid
ORDER BY 1) FROM pg_authid AS a WHERE rolname !~ '^(pg_|pgha_|postgres)' ORDER BY 1"""


def view_of(pair):
    return view.read(pair.new.login, MoveView("old"))


def test_every_obstacle_of_every_database_is_named_and_nothing_is_changed():
    with pair_with() as pair:
        pair.old.sql(
            "CREATE DATABASE second", "CREATE TABLE stray (n int)", "ALTER SYSTEM SET max_slot_wal_keep_size = -1"
        )
        pair.old.sql("SELECT pg_reload_conf()", "CREATE TABLE bare (n int)", database="second")
        pair.old.sql(*OBSTACLES, database="shop")
        pair.new.sql("CREATE DATABASE second")
        pair.new.sql("CREATE TABLE precious (n int)", database="second")
        before = pair.old.must("pg_dumpall", "--schema-only").splitlines()
        said = refusal(pair.move().follow)
        further = ("in second, the table public.bare", "stray is in the database postgres", "[ddl_freeze]", "unlimited")
        for text in (*OBSTACLES.values(), *further, "new has a database second of its own"):
            assert text in said, said
        assert "large objects" in refusal(pair.follow, *ACCEPT, "copy_again")
        after = pair.old.must("pg_dumpall", "--schema-only").splitlines()
        assert {line for line in {*before} ^ {*after} if "restrict" not in line} == set()


@pytest.fixture(name="pair", scope="module")
def following():
    with pair_with(*SCHEMA) as pair:
        pair.old.sql(f"CREATE DATABASE {quoted(ODD)} TEMPLATE template0 ENCODING LATIN1 LOCALE 'C'")
        pair.old.sql("CREATE TABLE words AS SELECT 'é' AS word", database=ODD)
        pair.new.sql("CREATE DATABASE shop")
        assert pair.follow(*ACCEPT, check=True)["changed"] and "app" not in pair.new.sql("TABLE pg_user")
        assert pair.follow(*ACCEPT)["copied"] == [ODD, "shop"]
        yield pair


def test_roles_settings_and_rows_arrive_and_a_second_run_changes_nothing(pair):
    assert pair.new.sql(SHARED) == pair.old.sql(SHARED)
    assert pair.new.sql("SHOW server_encoding", "SELECT count(*) FROM words", database=ODD).split() == ["LATIN1", "1"]
    assert not pair.follow()["changed"] and not pair.follow(check=True)["changed"]
    assert pair.compare()
    wait_until(lambda: view_of(pair).streaming, 30, "the status shows it")


def test_each_comparison_finds_the_sides_equal_and_shows_its_progress(pair):
    said = []
    with pair.sides() as (source, copy):
        assert not [*contents.differences(source, copy, "shop", said.append)] and "table 1 of" in said[0]
        assert not [*definitions.differences(source, copy, "shop"), *follow.defects(source, copy, "shop")]
        assert not shared_objects.steps(source, copy, ["shop", ODD], ())
        assert {obstacle.risk for obstacle in obstacles.of_contents(source)} == {obstacles.LEFT_BEHIND}


def test_a_table_that_stays_in_use_is_given_up_by_name(pair, monkeypatch):
    monkeypatch.setattr(gate, "LOCK_MILLISECONDS", (10, 10))
    with pair.sides() as (source, _copy), source.connect("shop") as holder:
        holder.run("BEGIN; UPDATE public.balance SET id = 1")
        said = refusal(gate.lock, source.session("shop"), "public.balance", "SHARE")
        assert "public.balance could not be locked: pgha_move (PID" in said
        assert not error_of(pair.old, "SET lock_timeout = 100; DELETE FROM balance WHERE false")


def test_a_problem_in_the_status_of_the_copy_is_an_obstacle():
    findings = [{"code": "x", "severity": level, "message": level} for level in ("warning", "problem")]
    assert [one.text for one in run.weaknesses({**HEALTHY, "findings": findings})] == [
        "the status of new says: problem"
    ]


def test_the_copy_takes_no_write_and_clients_pass_it_by(pair):
    assert pair.writable() == ["old"]
    hosts = f"host={pair.new.directory},{pair.old.directory} dbname=shop user=app target_session_attrs=read-write"
    assert pair.old.must("psql", "-XAtc", "SHOW unix_socket_directories", hosts) == str(pair.old.directory)


def test_only_lasting_ddl_fails(pair):
    allowed = (
        'UPDATE child SET b = 5; DELETE FROM "100% odd"; TRUNCATE hidden; REFRESH MATERIALIZED VIEW z',
        "CREATE TEMP TABLE t (n serial PRIMARY KEY, m int DEFAULT 1); CREATE INDEX ON t (m);"
        "ALTER TABLE t ADD k int; DROP TABLE t",
        "CREATE TEMP TABLE t ON COMMIT DROP AS SELECT 1; ANALYZE t",
        "VACUUM FULL kinds",
    )
    assert [error_of(pair.old, statement) for statement in allowed] == [""] * len(allowed)
    frozen = (
        "CREATE TABLE parts_high PARTITION OF parts FOR VALUES FROM (9) TO (99)",
        "ALTER TABLE kinds ADD n int",
        "DROP VIEW moods CASCADE",
        "CREATE INDEX CONCURRENTLY ON kinds (mood)",
        "GRANT SELECT ON kinds TO readers",
        "CREATE SCHEMA further",
    )
    for statement in frozen:
        assert "is frozen" in error_of(pair.old, statement), statement
    assert pair.compare()


@pytest.mark.slow_variants
@pytest.mark.parametrize(
    ("change", "named"),
    [
        ("UPDATE kinds SET real = real + 1e-16", "the rows of public.kinds in shop differ"),
        ("ALTER TABLE kinds ALTER id SET DEFAULT 1", "column public.kinds.id in shop differs"),
        ("CREATE OR REPLACE VIEW public.moods AS SELECT mood FROM kinds LIMIT 1", "on public.moods in shop differs"),
        ("ALTER SUBSCRIPTION pgha_move DISABLE", "subscription of shop on new is disabled"),
    ],
)
def test_a_change_by_hand_blocks_the_promotion_until_a_new_copy(pair, change, named):
    pair.by_hand(pair.new, change)
    assert named in refusal(pair.promote)
    assert pair.writable() == ["old"]
    assert "[copy_again]" in refusal(pair.follow)
    assert pair.follow("copy_again")["copied"] == ["shop"]


def test_the_promotion_completes_what_is_not_replicated(pair):
    pair.old.sql("ALTER ROLE app PASSWORD 'later'", "CREATE ROLE newcomer", "REVOKE ADMIN OPTION FOR readers FROM app")
    pair.promote()
    assert pair.new.sql(SHARED) == pair.old.sql(SHARED)
    values = (
        "SELECT nextval('down'), nextval('unused'), last_value FROM last",
        "TABLE a",
        "SELECT count(*) FROM carts",
    )
    assert pair.new.sql(*values, database="shop").split() == ["-3|7|32767", "1", "0"]


def test_the_end_leaves_nothing_but_a_closed_copy(pair):
    with pair.sides() as (old, _new):
        run.clean(old, print)
    # That was the first half of an interrupted run.
    pair.move().end()
    assert "not currently accepting connections" in error_of(pair.old, "SELECT")
    assert not error_of(pair.new, "CREATE TABLE further (n int); UPDATE child SET b = 6")
    pair.old.sql("UPDATE pg_database SET datallowconn = true WHERE datname <> 'template0'")
    for server in (pair.old, pair.new):
        dump = server.must("pg_dumpall", "--schema-only", "--encoding=UTF8")
        assert "pgha" not in dump and "REPLICA IDENTITY" not in dump and "read_only = 'on'" not in dump
        assert server.sql("TABLE pg_replication_slots", "TABLE pg_replication_origin") == ""
    assert not pair.move().end()["changed"]
