# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Untidy databases are recovered, and the script that puts their tables back is run."""

import re
import uuid

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup.recover_data import Request
from ansible_collections.pgha.cluster.plugins.module_utils.backup.target import LSN, Target
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import as_owner
from ansible_collections.pgha.cluster.tests.support.clients import legacy
from ansible_collections.pgha.cluster.tests.support.local.backups import back_up, recover_data, settings_of
from ansible_collections.pgha.cluster.tests.support.local.legacy import legacy_on, settings, sql_of
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres

REFERRED_TO = """
ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO "Auditors"; CREATE EXTENSION lo;
CREATE SCHEMA "Old Stuff" AUTHORIZATION shop; GRANT CREATE ON SCHEMA public TO shop; SET ROLE shop;
CREATE TABLE "Old Stuff"."it's 100%" (id serial PRIMARY KEY, "a""b" text, photo lo);
INSERT INTO "Old Stuff"."it's 100%" ("a""b", photo) VALUES (E'x\\n\\\\.\\n', lo_from_bytea(0, 'me')), ('$sh$', NULL);
COMMENT ON COLUMN "Old Stuff"."it's 100%".id IS 'the key'; GRANT SELECT (id) ON "Old Stuff"."it's 100%" TO "Auditors";
CREATE FUNCTION label("Old Stuff"."it's 100%") RETURNS text LANGUAGE sql AS 'SELECT $1.id::text';
CREATE TABLE lines (id int DEFAULT nextval('"Old Stuff"."it''s 100%_id_seq"'),
    head int REFERENCES "Old Stuff"."it's 100%");
CREATE TABLE parts (head int REFERENCES "Old Stuff"."it's 100%") PARTITION BY LIST (head);
CREATE TABLE parts_all PARTITION OF parts DEFAULT; INSERT INTO lines VALUES (1, 1); INSERT INTO parts VALUES (2);
CREATE VIEW labels AS SELECT label(t), count(*) FROM "Old Stuff"."it's 100%" AS t JOIN lines ON head = t.id GROUP BY 1;
CREATE VIEW grouped AS SELECT id, "a""b" FROM "Old Stuff"."it's 100%" GROUP BY id;
CREATE MATERIALIZED VIEW second AS SELECT 1 AS n; CREATE MATERIALIZED VIEW first AS TABLE labels;
CREATE MATERIALIZED VIEW last AS SELECT * FROM first, second;
CREATE POLICY known ON lines USING (head IN (SELECT id FROM "Old Stuff"."it's 100%"));
"""
PARTITIONED = """
CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.note = NEW.note || ''!''; RETURN NEW; END';
CREATE TABLE kinds (id int PRIMARY KEY); INSERT INTO kinds VALUES (1);
CREATE TABLE events (id int GENERATED ALWAYS AS IDENTITY, year int, kind int REFERENCES kinds, note text,
    at date CHECK (at < now()), PRIMARY KEY (id, year)) PARTITION BY RANGE (year);
CREATE TABLE old PARTITION OF events FOR VALUES FROM (0) TO (2) PARTITION BY LIST (year);
CREATE TABLE old_0 PARTITION OF old FOR VALUES IN (0); CREATE TABLE old_1 PARTITION OF old FOR VALUES IN (1);
CREATE TABLE new PARTITION OF events DEFAULT; CREATE INDEX ON events (note);
CREATE TRIGGER stamp BEFORE INSERT ON events FOR EACH ROW EXECUTE FUNCTION stamp();
INSERT INTO events (year, kind, note) SELECT n % 3, 1, n FROM generate_series(1, 30) AS n;
CREATE TABLE base (n int CHECK (n > 0), at date CHECK (at < now())); CREATE TABLE heir (own int) INHERITS (base);
ALTER TABLE base ADD later int; CREATE TABLE plain () INHERITS (base);
INSERT INTO heir VALUES (1, NULL, 2, 3); INSERT INTO plain VALUES (4, NULL, 500);
ALTER TABLE base ADD CONSTRAINT small CHECK (later < 100) NOT VALID;
"""
CIRCLE = """
CREATE TABLE teams (id serial PRIMARY KEY, name text, boss int);
CREATE TABLE people (id int PRIMARY KEY, team int REFERENCES teams ON DELETE CASCADE); CREATE TABLE log (id int);
INSERT INTO teams (name, boss) VALUES ('a', 1), ('b', 2), ('c', NULL); INSERT INTO people VALUES (1, 1), (2, 2);
ALTER TABLE teams ADD FOREIGN KEY (boss) REFERENCES people; CREATE INDEX by_name ON teams (name);
CREATE RULE logged AS ON INSERT TO people DO ALSO INSERT INTO log VALUES (NEW.id);
"""
UNLOADABLE = """
REVOKE ALL ON SCHEMA public FROM PUBLIC; SET ROLE shop;
CREATE FUNCTION inner_key(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1';
CREATE FUNCTION outer_key(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN inner_key($1); END';
CREATE TABLE keyed (n int, twice int GENERATED ALWAYS AS (outer_key(n) * 2) STORED); INSERT INTO keyed VALUES (1);
CREATE FUNCTION outer_too(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN public.inner_key($1); END';
CREATE INDEX by_key ON keyed (outer_too(n));
CREATE DOMAIN future AS timestamptz CHECK (VALUE > now()); CREATE TABLE due (at future[]);
INSERT INTO due VALUES (ARRAY[now() + '1 ms']);
CREATE TABLE z_codes AS SELECT 1 AS n;
CREATE FUNCTION known(int) RETURNS bool LANGUAGE sql AS 'SELECT $1 IN (TABLE z_codes)';
CREATE TABLE a_uses (n int CHECK (known(n))); INSERT INTO a_uses VALUES (1);
CREATE TABLE twins AS SELECT generate_series(1, 2) AS n; CREATE FUNCTION once(int) RETURNS int IMMUTABLE RETURN $1;
CREATE UNIQUE INDEX twins_once ON twins (once(n)); CREATE OR REPLACE FUNCTION once(int) RETURNS int IMMUTABLE RETURN 0;
CREATE TABLE tight (n int, note varchar); INSERT INTO tight VALUES (NULL, 'secret');
CREATE MATERIALIZED VIEW days AS SELECT date '2020-03-01'::text AS day, timestamptz '2020-01-01 23:00Z'::date::text;
RESET ROLE; UPDATE pg_attribute SET atttypmod = 5 WHERE attrelid = 'tight'::regclass AND attname = 'note';
"""


class Site:
    """One server with a backup, for all cases."""

    def __init__(self, server, config):
        self.server, self.config, self.said, self.copy = server, config, "", ""

    def database(self, *statements, options=""):
        name = f"app {uuid.uuid4().hex[:8]}"
        self.server.sql(f'CREATE DATABASE "{name}" OWNER shop {options}')
        self.server.sql(*statements, database=name)
        return name

    def contents(self, database):
        """All of a dump but the values of sequences, which a recovery advances, and the order of rows."""
        lines = self.server.must("pg_dump", "--encoding=UTF8", database).splitlines()
        return sorted(line for line in lines if not re.match(r"SELECT pg_catalog.setval|\\(un)?restrict", line))

    def recover(self, database, mistake, *tables, schemas=(), dump=""):
        position = self.server.sql("SELECT pg_current_wal_insert_lsn()")
        self.server.sql(mistake, "SELECT txid_current()", database=database)
        self.copy = "" if dump else f"it's ä={uuid.uuid4().hex[:8]}"
        request = Request(Target(LSN, position), database, tables, schemas)
        self.said = as_owner(recover_data, self.config, request, self.copy, dump)
        return self.said

    def in_copy(self, *statements):
        with_name = self.server.spawn("psql", "-XAtq", *(f"-c{one}" for one in statements), PGDATABASE=self.copy)
        output, errors = with_name.communicate()
        return (output + errors).strip()

    def put_back(self, *options, status=0):
        """Run the script as the runbook says, and return its output and its errors."""
        script = re.search(r"read (.*) on this node", self.said)
        assert script, self.said
        with self.server.spawn("psql", "-XAt", *options, "-f", script[1]) as psql:
            output, errors = psql.communicate()
        assert psql.returncode == status, errors
        return output, re.findall(r"ERROR: +(.*)", errors)


@pytest.fixture(scope="module")
def site():
    with pytest.MonkeyPatch.context() as patch, local_postgres(*settings()) as server:
        config = settings_of(server, patch, *settings())
        with legacy_on(server):
            as_owner(back_up, config)
            yield Site(server, config)


def test_the_untidy_database_answers_as_before_and_admits_only_superusers(site):
    before = legacy.answers(sql_of(site.server))
    sql_of(site.server)("CREATE MATERIALIZED VIEW remote AS TABLE branches")
    log, said = sql_of(site.server)("TABLE ddl_log"), site.recover("legacy", "SELECT")
    assert legacy.answers(sql_of(site.server, site.copy)) == before
    assert site.in_copy("TABLE ddl_log") == log
    assert sorted(re.findall(r"FAILED: the [\w ]+ (\w+) of public.vouchers stays NOT VALID", said)) == [
        "holder",
        "not_due",
    ]
    assert said.count("FAILED") == 3 and "the materialized views: public.daily" in said, said
    assert "unreachable from this copy" in site.in_copy("DELETE FROM branches")
    assert site.in_copy("TABLE " + re.search(r"public.remote are in (\S+),", said)[1]).split() == ["1", "2", "3"]
    assert site.in_copy("SELECT count(*) FROM pg_proc WHERE proname = 'is_code' AND proconfig IS NULL") == "1"

    def as_shop(database, statement):
        return "".join(site.server.spawn("psql", "-XAtc", statement, PGUSER="shop", PGDATABASE=database).communicate())

    assert "too many connections" in as_shop(site.copy, "SELECT 1")
    assert "must be owner" in as_shop("postgres", f'ALTER DATABASE "{site.copy}" CONNECTION LIMIT -1')
    site.server.sql(re.search("run: (ALTER DATABASE .*)", said)[1])
    assert as_shop(site.copy, "CREATE TABLE mine ()") == "CREATE TABLE\n"


@pytest.mark.slow_variants
@pytest.mark.parametrize(
    ("mistake", "tables"),
    [
        (
            'TRUNCATE "user", entries RESTART IDENTITY CASCADE; DELETE FROM notes;'
            "DELETE FROM tags WHERE ctid IN ('(0,2)', '(0,5)')",
            "user order vouchers entries tags notes",
        ),
        (
            'DROP TABLE "user", "order", vouchers, entries, tags, notes CASCADE',
            "user order vouchers entries tags notes",
        ),
    ],
    ids=["deleted", "dropped"],
)
def test_its_tables_are_put_back(site, mistake, tables):
    sql = sql_of(site.server)
    before = legacy.answers(sql)
    site.recover("legacy", mistake, *tables.split())
    _output, errors = site.put_back()
    assert legacy.answers(sql) == before
    assert all(re.search("not_due|holder", error) for error in errors), errors
    assert (
        sql("SELECT string_agg(conname, ' ' ORDER BY conname) FROM pg_constraint WHERE NOT convalidated")
        == "holder not_due positive"
    )
    assert sql("""BEGIN; INSERT INTO "user" (name) VALUES ('new') RETURNING id > 40; ROLLBACK""") == "t"


def test_partitions_heirs_and_a_table_that_others_refer_to_come_back_with_all_that_went_with_them(site):
    name = site.database(PARTITIONED, REFERRED_TO)
    before = site.contents(name)
    unlink = "SELECT lo_unlink(oid) FROM pg_largeobject_metadata"
    mistake = f"""DROP TABLE events, base, "Old Stuff"."it's 100%" CASCADE; {unlink}"""
    site.recover(name, mistake, "events", "base", "it's 100%")
    assert site.put_back()[1] == []
    assert site.contents(name) == before
    assert site.server.sql("TABLE last", database=name) == "1|1|1"
    assert site.server.sql("TABLE heir", database=name) == site.in_copy("TABLE heir") == "1||2|3"
    assert "already exists" in site.put_back(status=3)[1][0]


@pytest.mark.slow
def test_so_do_a_schema_and_single_partitions_and_heirs_from_a_dump_file(site):
    name = site.database(PARTITIONED, REFERRED_TO)
    before, dump = site.contents(name), str(site.server.directory / "it's.dump")
    mistake = 'DROP SCHEMA "Old Stuff" CASCADE; DROP TABLE old, heir, plain; DELETE FROM new WHERE id > 9'
    site.recover(name, mistake, "events", "heir", "plain", schemas=["Old Stuff"], dump=dump)
    assert site.put_back()[1] == []
    assert site.contents(name) == before
    assert site.server.sql("TABLE last", "TABLE heir", database=name).split() == ["1|1|1", "1||2|3"]


@pytest.mark.slow
def test_what_needs_a_table_that_was_not_chosen_is_named(site):
    name = site.database(REFERRED_TO, "DROP POLICY known ON lines")
    said = site.recover(name, 'DROP TABLE lines, "Old Stuff"."it\'s 100%" CASCADE', "lines")
    assert re.search("which use tables that were not chosen: .*function public.label", said), said
    assert re.search("for lack of a table that was not chosen, are: .*lines_head_fkey .*public.labels", said), said
    assert site.put_back()[1] == []
    assert site.server.sql("TABLE lines", database=name) == "1|1"


@pytest.mark.slow
def test_a_table_that_still_exists_keeps_what_was_written_since(site):
    name = site.database(CIRCLE)
    since = (
        "UPDATE teams SET name = 'C' WHERE id = 3; INSERT INTO teams VALUES (4, 'd'); SELECT setval('teams_id_seq', 99)"
    )
    mistake = f"DELETE FROM teams WHERE id < 3; {since}; DROP INDEX by_name"
    assert "were not chosen: public.people" in site.recover(name, mistake, "teams")
    assert "teams_boss_fkey" in site.put_back(status=3)[1][0]

    name = site.database(CIRCLE)
    assert "definitions=on it creates: public.by_name" in site.recover(name, mistake, "teams", "people")
    facts = "SELECT string_agg(name, '' ORDER BY id), (SELECT count(*) FROM log), to_regclass('by_name') FROM teams"
    assert "public.people|2|0\npublic.teams|2|1" in site.put_back()[0]
    assert site.server.sql(facts, "SELECT nextval('teams_id_seq')", database=name) == "abCd|0|\n100"
    assert "public.teams|0|1" in site.put_back("-v", "changed_rows=on", "-v", "definitions=on")[0]
    assert site.server.sql(facts, database=name) == "abcd|0|by_name"


@pytest.mark.slow_variants
@pytest.mark.parametrize("mistake", ["DELETE FROM lax", "DROP TABLE lax"])
def test_rows_come_back_that_a_constraint_has_never_checked(site, mistake):
    newer = ("NOT NULL n NOT VALID", "CHECK (id > 1) NOT ENFORCED")
    rules = newer if site.server.version >= 18 else ("CHECK (n IS NOT NULL) NOT VALID",)
    name = site.database(
        "CREATE TABLE lax (id int PRIMARY KEY, n int)",
        "INSERT INTO lax VALUES (1, NULL)",
        *(f"ALTER TABLE lax ADD {rule}" for rule in rules),
    )
    before = site.contents(name)
    site.recover(name, mistake, "lax")
    assert site.put_back()[1] == []
    assert site.contents(name) == before


def test_rows_are_delivered_whatever_cannot_be_rebuilt(site):
    name = site.database(UNLOADABLE)
    own = f'ALTER ROLE shop IN DATABASE "{name}" SET'
    site.server.sql(f"{own} timezone = 'Asia/Tokyo'", f"{own} datestyle = German")
    said = site.recover(name, "SELECT")
    assert sorted(re.findall(r"FAILED: (?:the check |INDEX |TABLE DATA )?(\w+)", said)) == [
        "future_check",
        "tight",
        "twins_once",
    ], said
    spare = re.search(r"public.tight are in (\S+), as text", said)[1]
    rows = site.in_copy(
        "TABLE keyed", "TABLE a_uses", "SELECT count(*) FROM due, twins", f"TABLE {spare}", "TABLE days"
    )
    assert rows.split() == ["1|2", "1", "2", "|secret", "01.03.2020|02.01.2020"]
    assert "secret" not in said

    site.recover(name, "DROP TABLE keyed, a_uses, twins; DELETE FROM due", "keyed", "a_uses", "twins", "due")
    assert [re.search("twins_once|future", error)[0] for error in site.put_back()[1]] == ["twins_once", "future"]
    assert site.server.sql("SELECT count(*) FROM twins", database=name) == "2"
    plain = "SELECT count(*) FROM pg_proc WHERE oid >= 16384 AND proconfig IS NOT NULL"
    assert site.server.sql("SELECT n, twice FROM keyed NATURAL JOIN a_uses, due", plain, database=name) == "1|2\n0"


@pytest.mark.slow_variants
@pytest.mark.parametrize("encoding", ["SQL_ASCII", "LATIN1"])
def test_bytes_that_are_no_utf8(site, encoding):
    create = r"""CREATE TABLE "t\344" ("c\344" text DEFAULT ''\344''); INSERT INTO "t\344" DEFAULT VALUES;
        CREATE FUNCTION f("t\344") RETURNS text LANGUAGE sql AS ''SELECT $1."c\344"''"""
    run = f"DO $do$ BEGIN EXECUTE convert_from('{create}', '{encoding}'); END $do$"
    name = site.database(run, options=f"TEMPLATE template0 ENCODING {encoding} LOCALE 'C'")

    def contents():
        return site.server.must(
            "/bin/sh", "-c", f"{site.server.bin}/pg_dump | grep -av restrict | md5sum", PGDATABASE=name
        )

    before, table = contents(), "SELECT quote_ident(tablename) FROM pg_tables WHERE schemaname = 'public'"
    site.recover(
        name,
        f"SET client_min_messages = error; DO $$ BEGIN EXECUTE 'DROP TABLE ' || ({table}) || ' CASCADE'; END $$",
        schemas=["public"],
    )
    assert site.put_back()[1] == []
    assert contents() == before


def test_a_damaged_page_costs_only_its_rows(site):
    name = site.database(
        "CREATE TABLE torn WITH (autovacuum_enabled = off) AS SELECT generate_series(1, 1000) AS n;"
        "CREATE TABLE wide (n int, body text) WITH (autovacuum_enabled = off);"
        "ALTER TABLE wide ALTER body SET STORAGE EXTERNAL;"
        "INSERT INTO wide SELECT n, repeat('x', 20000) FROM generate_series(1, 5) AS n"
    )
    files = "SELECT pg_relation_filepath(greatest(reltoastrelid, oid)) FROM pg_class WHERE relname IN ('torn', 'wide')"
    for file in site.server.sql("CHECKPOINT", files, database=name).split():
        with (site.server.data / file).open("r+b") as pages:
            pages.seek(4000)
            pages.write(b"damage")
    as_owner(back_up, site.config)
    said = site.recover(name, "SELECT")
    assert "rows are missing, are: public.torn, public.wide." in said, said
    assert site.in_copy("SELECT count(*) FROM torn", "SELECT count(md5(body)) FROM wide").split() == ["774", "4"]
