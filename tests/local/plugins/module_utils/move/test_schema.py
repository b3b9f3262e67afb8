# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A move keeps what a plain dump and restore would change, and its comparison sees what an application can."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.move import definitions, schema, shared_objects
from ansible_collections.pgha.cluster.tests.support.local.moves import error_of, pair_with

SCHEMA = (
    "CREATE TABLE parent (id int PRIMARY KEY CHECK (id > 0), gone int); CREATE TABLE other (note text DEFAULT 'x;')",
    "CREATE TABLE child (debit int NOT NULL, PRIMARY KEY (id)) INHERITS (parent, other)",
    "CREATE TABLE grandchild (extra serial, PRIMARY KEY (id)) INHERITS (child)",
    "INSERT INTO child (id, debit) VALUES (1, 100); ALTER TABLE other ADD PRIMARY KEY (note)",
    "ALTER TABLE parent ADD credit int NOT NULL DEFAULT 0, DROP gone; INSERT INTO grandchild (id, debit) VALUES (2, 7)",
    "CREATE VIEW renamed WITH (security_barrier) AS SELECT c.c FROM child AS c (a, b, c)",
    "GRANT SELECT ON child TO PUBLIC",
    'CREATE SCHEMA "system_user"; CREATE SEQUENCE "system_user".json',
    'CREATE TABLE "system_user".json_table (json json, "system_user" int PRIMARY KEY, "merge_action" int UNIQUE)',
    "INSERT INTO \"system_user\".json_table VALUES ('{}', 1, 1)",
    """CREATE FUNCTION "json_value"("json" json) RETURNS json STRICT RETURN $1; COMMENT ON TABLE child IS 'a "b"'""",
    "CREATE EXTENSION citext",
    "CREATE TABLE loose (id int PRIMARY KEY REFERENCES balance, checked int); CREATE TYPE pair AS (a int, b int)",
    "ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO PUBLIC",
    "CREATE PUBLICATION some_rows FOR TABLE loose WHERE (id > 0)",
    "CREATE TABLE parts (id int PRIMARY KEY REFERENCES balance) PARTITION BY RANGE (id)",
    "CREATE TABLE part PARTITION OF parts DEFAULT; RESET ROLE; ALTER TABLE part DISABLE TRIGGER ALL",
    "ALTER TABLE loose DISABLE TRIGGER ALL; CREATE PUBLICATION everything FOR ALL TABLES",
    'CREATE ROLE "system_user" SUPERUSER; GRANT "system_user" TO app',
    'SET ROLE "system_user"; CREATE EXTENSION postgres_fdw',
    'RESET ROLE; ALTER ROLE "system_user" NOSUPERUSER; CREATE SERVER far FOREIGN DATA WRAPPER postgres_fdw',
)
OBSERVED = (
    "TABLE child",
    "TABLE grandchild",
    "TABLE renamed",
    "SELECT attname, attislocal, attinhcount FROM pg_attribute WHERE attrelid = 'child'::regclass AND atttypid <> 0",
    "SELECT extname, pg_get_userbyid(extowner) FROM pg_extension ORDER BY 1",
    "SELECT pg_get_userbyid(proowner) FROM pg_proc WHERE proname IN ('citextin', 'postgres_fdw_handler') ORDER BY 1",
    "SELECT rolname, rolsuper, has_database_privilege(oid, 'shop', 'CREATE') FROM pg_roles "
    "WHERE rolname !~ '^pg' ORDER BY 1",
    "BEGIN; INSERT INTO loose VALUES (99); INSERT INTO parts VALUES (99) RETURNING id; ROLLBACK",
)


@pytest.fixture(name="pair", scope="module")
def following():
    with pair_with(*SCHEMA) as pair:
        pair.old.sql("CREATE DATABASE bytes TEMPLATE template0 ENCODING SQL_ASCII LOCALE 'C'")
        pair.old.sql(
            r"CREATE FUNCTION word() RETURNS text LANGUAGE sql AS E'SELECT ''caf\xe9'''",
            "CREATE TABLE words (word text PRIMARY KEY); INSERT INTO words VALUES (word())",
            database="bytes",
        )
        pair.follow()
        yield pair


def test_an_extension_gets_the_schema_that_its_new_version_insists_on(pair):
    if not pair.new.sql("SELECT name FROM pg_available_extensions WHERE name = 'adminpack'"):
        pytest.skip("NOT RUN: adminpack, which stands in for pg_cron 1.6, has left PostgreSQL with version 17")
    pair.old.sql("CREATE DATABASE pgha_move_tried")
    moved = "UPDATE pg_extension SET extnamespace = 'public'::regnamespace WHERE extname = 'adminpack'"
    pair.old.sql("CREATE EXTENSION adminpack", moved, database="pgha_move_tried")
    with pair.sides() as (source, copy):
        schema.create_database(source, copy, "pgha_move_tried", "pgha_move_tried")
        schema.Transfer(pair.new.bin, source, copy, "pgha_move_tried", "pgha_move_tried").run()
        assert copy.ask("SELECT FROM pg_extension WHERE extname = 'adminpack'", database="pgha_move_tried")


def test_only_the_children_that_need_it_are_created_in_the_other_way(pair):
    names = f"SELECT oid::oid::regclass FROM ({schema.REORDERED}) AS one ORDER BY 1"
    assert pair.old.sql(names, database="shop").split() == ["child", "grandchild"]


def test_a_version_with_other_keywords_is_no_difference(pair):
    with pair.sides() as (source, copy):
        for database in ("postgres", "shop"):
            copy.ask("SET quote_all_identifiers = on", database=database)
        assert not [*definitions.differences(source, copy, "shop"), *shared_objects.steps(source, copy, ["shop"], ())]


def test_the_comparison_sees_what_an_application_can(pair):
    changes = {
        "ALTER TYPE public.pair DROP ATTRIBUTE a, ADD ATTRIBUTE a int": "of the columns of public.pair",
        "ALTER VIEW public.renamed RESET (security_barrier)": "option list of public.renamed",
        "GRANT SELECT (c) ON public.renamed TO PUBLIC": "columns of public.renamed",
        "ALTER TABLE public.balance DISABLE TRIGGER ALL": "state of the trigger",
        """COMMENT ON TABLE public.child IS 'a b'""": "comment of the table public.child",
        'ALTER FUNCTION public."json_value" CALLED ON NULL INPUT': "function public.json_value(",
        "ALTER DEFAULT PRIVILEGES FOR ROLE app REVOKE DELETE ON TABLES FROM PUBLIC": "default acl for role app",
        "ALTER SERVER far OPTIONS (host 'elsewhere')": "server far",
        "ALTER PUBLICATION some_rows SET TABLE public.loose": "public.loose in publication some_rows",
    }
    with pair.sides() as (source, copy):
        # The comparison rolls them back.
        copy.ask("; ".join(["BEGIN", *changes]), database="shop")
        said = "\n".join(definitions.differences(source, copy, "shop"))
    for named in changes.values():
        assert named in said, said


def test_a_role_that_is_renamed_or_replaced_is_carried_over(pair):
    pair.old.sql("CREATE ROLE spare")
    pair.follow()
    pair.old.sql("DROP ROLE spare", "ALTER ROLE app RENAME TO spare", "CREATE ROLE app")
    assert pair.follow()["copied"] == []
    assert pair.new.sql("SELECT tableowner FROM pg_tables WHERE tablename = 'child'", database="shop") == "spare"
    pair.old.sql("REASSIGN OWNED BY spare TO app", database="shop")
    pair.by_hand(pair.old, "DROP OWNED BY spare; DROP ROLE spare")
    assert pair.follow("copy_again")["copied"] == ["shop"]
    pair.old.sql("ALTER ROLE app RENAME TO application")


def test_the_promoted_copy_answers_like_its_source(pair):
    before = pair.old.sql(*OBSERVED, database="shop")
    pair.promote()
    assert pair.new.sql(*OBSERVED, database="shop") == before
    assert pair.new.sql("SELECT word::bytea FROM words WHERE word = word()", database="bytes") == r"\x636166e9"
    assert not error_of(pair.new, "INSERT INTO child VALUES (3, '', 1, 2)")
    pair.promote(back=True)
    assert pair.old.sql("SELECT debit, credit FROM child WHERE id = 3", database="shop") == "1|2"
