# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An isolated copy beside a real server that it could reach."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup.isolation import CLOSED, isolate
from ansible_collections.pgha.cluster.tests.support import guides
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres

APPLICATION = """
CREATE EXTENSION postgres_fdw; CREATE EXTENSION file_fdw; CREATE EXTENSION pgcrypto; CREATE EXTENSION bloom;
CREATE SCHEMA "Links"; CREATE EXTENSION dblink SCHEMA "Links";
CREATE SERVER production FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '{there}', dbname 'postgres');
CREATE USER MAPPING FOR postgres SERVER production;
CREATE FOREIGN TABLE live (n int) SERVER production;
CREATE SERVER files FOREIGN DATA WRAPPER file_fdw;
CREATE FUNCTION audit() RETURNS text SECURITY DEFINER LANGUAGE sql AS
    $$ SELECT "Links".dblink_exec('host={there} dbname=postgres', 'DELETE FROM live') $$;
CREATE FUNCTION unknown(text, text) RETURNS text LANGUAGE c AS '$libdir/dblink', 'dblink_exec';
CREATE PROCEDURE export() LANGUAGE plpgsql AS $$ BEGIN COPY (SELECT) TO PROGRAM '{delete}'; END $$;
CREATE FUNCTION handler() RETURNS language_handler LANGUAGE c AS '$libdir/plpgsql', 'plpgsql_call_handler';
CREATE LANGUAGE untrusted HANDLER handler;
CREATE FUNCTION script() RETURNS int LANGUAGE untrusted AS $$ BEGIN RETURN 1; END $$;
CREATE FUNCTION pure() RETURNS int IMMUTABLE LANGUAGE untrusted AS $$ BEGIN RETURN 1; END $$;
CREATE FUNCTION on_ddl() RETURNS event_trigger LANGUAGE untrusted AS $$ BEGIN END $$;
CREATE EVENT TRIGGER on_ddl ON ddl_command_end EXECUTE FUNCTION on_ddl();
"""


@pytest.fixture(scope="module")
def servers():
    with local_postgres() as production, local_postgres() as copy:
        production.sql("CREATE TABLE live AS SELECT 1 AS n")
        there = production.directory
        delete = f'{production.bin}/psql -h {there} -c "DELETE FROM live"'
        copy.sql(APPLICATION.format(there=there, delete=delete))
        copy.sql("CREATE DATABASE shut TEMPLATE postgres", database="template1")
        copy.sql(f"CREATE FOREIGN TABLE piped (n text) SERVER files OPTIONS (program '{delete}')", database="shut")
        copy.sql("ALTER DATABASE shut ALLOW_CONNECTIONS false")
        lines = isolate(copy.login)
        assert copy.sql("SELECT datallowconn FROM pg_database WHERE datname = 'shut'") == "f"
        copy.sql("ALTER DATABASE shut ALLOW_CONNECTIONS true")
        yield production, copy, lines


@pytest.mark.parametrize(
    "statement",
    [
        "DELETE FROM live",
        "SELECT audit()",
        """SELECT "Links".dblink_exec('production', 'DELETE FROM live')""",
        "SELECT unknown('production', 'DELETE FROM live')",
        "CALL export()",
        "SELECT script()",
        "TABLE piped",
    ],
)
def test_nothing_reaches_production(servers, statement):
    production, copy, _lines = servers
    assert CLOSED in copy.spawn("psql", "-d", "shut", "-c", statement).communicate()[1]
    assert production.sql("TABLE live") == "1"


def test_what_is_closed_is_named_and_the_rest_works(servers):
    _production, copy, lines = servers
    assert [line for line in lines if "database postgres," in line] == [
        "In the database postgres, these foreign servers are CLOSED: production.",
        "In the database postgres, these functions are CLOSED: "
        "public.export, public.on_ddl, public.script, public.unknown, those of dblink.",
        "In the database postgres, these event triggers are OFF: on_ddl.",
    ]
    assert isolate(copy.login) == lines
    copy.sql(
        "SELECT pure(), gen_random_bytes(1)",
        "TABLE information_schema.columns",
        "CREATE TABLE own (n int); CREATE INDEX ON own USING bloom (n)",
    )


def test_a_dump_stays_closed_until_the_statements_of_the_guide_open_it(servers):
    production, copy, _lines = servers
    copy.must("pg_dump", "--file=dump")
    copy.sql("CREATE DATABASE opened")
    copy.must("psql", "-v", "ON_ERROR_STOP=1", "-d", "opened", "--file=dump")
    assert CLOSED in copy.spawn("psql", "-d", "opened", "-c", "TABLE live").communicate()[1]
    names = {"billing-staging": production.directory, "billing": "production"}
    production.sql("CREATE DATABASE staging")
    production.sql("CREATE TABLE live AS SELECT 2 AS n", database="staging")
    (copy.directory / "open.sql").write_text(guides.example("guides/backups.md", "ALTER SERVER", names))
    copy.must("psql", "-v", "ON_ERROR_STOP=1", "-d", "opened", "--file=open.sql")
    opened = ("ALTER SERVER production OPTIONS (SET dbname 'staging')", "SELECT n, script() FROM live")
    assert copy.sql(*opened, database="opened") == "2|1"
