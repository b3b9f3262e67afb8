# SPDX-License-Identifier: GPL-3.0-or-later
"""``pgha_users`` and ``pgha_databases`` on a real PostgreSQL."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.variables import canonical
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.contents import grants
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.gateway import Session
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

PASSWORD = ' it\'s "50%" \\ $HOME: é'
# Each of these can record a statement by itself.
LOGGING = (
    "log_statement = 'all'",
    "log_min_duration_statement = 0",
    "log_min_duration_sample = 0",
    "log_transaction_sample_rate = 1",
    "log_min_error_statement = 'debug5'",
    "shared_preload_libraries = 'pg_stat_statements'",
)


@pytest.fixture
def server():
    with local_postgres(*LOGGING) as running:
        yield running


def apply(server, users=(), databases=(), check_mode=False):
    arguments = {
        "instance": {"socket_directory": str(server.directory), "port": server.port},
        "users": canonical("users", list(users)),
        "databases": canonical("databases", list(databases)),
    }
    return run_call("postgres.contents.application.apply", arguments, check_mode=check_mode)


def converge(server, users=(), databases=()):
    """Apply them, and return the changes. Check mode has to predict those, and a second run to find none."""
    planned, done, again = (apply(server, users, databases, check_mode) for check_mode in (True, False, False))
    assert not done.get("failed"), done
    assert (planned["changed"], planned["diff"]) == (done["changed"], done["diff"])
    assert not again["changed"], again
    return done["diff"]["after"].splitlines()


def test_roles_and_databases_are_created_corrected_and_dropped(server):
    user = {"name": "Shop.Owner", "password": PASSWORD, "connection_limit": "9", "member_of": "pg_monitor, staff"}
    staff = {"name": "staff", "attributes": "nologin"}
    shop = {"name": "Shop-1", "owner": "Shop.Owner", "encoding": "latin1", "locale": "C", "extensions": "earthdistance"}
    assert len(converge(server, [user, staff], [shop])) == 6
    roles = "SELECT rolcanlogin, rolcreatedb, rolconnlimit FROM pg_roles WHERE oid > 16383 ORDER BY oid"
    assert server.sql(roles).split() == ["t|f|9", "f|f|-1"]
    databases = "SELECT datdba::regrole, pg_encoding_to_char(encoding), datctype FROM pg_database WHERE oid > 16383"
    assert server.sql(databases) == '"Shop.Owner"|LATIN1|C'
    extensions = "SELECT extname FROM pg_extension WHERE extnamespace = 'public'::regnamespace ORDER BY 1"
    assert server.must("psql", "-Atc", extensions, "Shop-1").split() == ["cube", "earthdistance"]

    changed = {"name": "Shop.Owner", "attributes": "createdb", "member_of": "staff"}
    assert converge(server, [{**changed, "attributes": [], "keep_unlisted": ["member_of"]}]) == []
    assert converge(server, [changed], [{**shop, "owner": "staff"}]) == [
        "role Shop.Owner",
        "owner of Shop-1",
        "Shop.Owner leaves pg_monitor",
    ]
    assert server.sql(roles).split()[0] == "t|t|9"
    for other in ({"encoding": "UTF8"}, {"locale": "C.UTF-8"}):
        assert "has the encoding LATIN1" in apply(server, databases=[shop | other])["msg"]

    gone = [{"name": "staff", "state": "absent"}], [{"name": "Shop-1", "state": "absent"}]
    assert "owner of database Shop-1" in apply(server, gone[0])["msg"]
    assert converge(server, *gone) == ["drop the database Shop-1", "drop the role staff"]
    assert server.sql(databases) == ""


def test_a_password_is_set_but_is_in_no_log_statistics_or_error(server):
    server.sql("CREATE EXTENSION pg_stat_statements")
    stored = "SELECT rolpassword FROM pg_authid WHERE rolname = 'app'"
    assert converge(server, [{"name": "app", "password": "first 50%"}]) == ["role app"]
    verifier = server.sql(stored)
    assert verifier.startswith("SCRAM-SHA-256$")
    assert converge(server, [{"name": "app", "password": verifier}]) == converge(server, [{"name": "app"}]) == []
    assert converge(server, [{"name": "app", "password": PASSWORD}]) == ["role app"]
    failed = apply(server, [{"name": "new", "password": PASSWORD, "attributes": "LOGIN, NOLOGIN"}])
    assert "conflicting" in failed["msg"]
    log = "".join(path.read_text() for path in server.directory.glob("*log"))
    assert "CREATE EXTENSION" in log
    assert "50%" not in log + str(failed) + server.sql("SELECT query FROM pg_stat_statements")


@pytest.mark.parametrize("role", ["App", "PUBLIC"])
def test_each_type_of_privilege_is_granted_and_revoked_once(server, role):
    server.sql("CREATE SCHEMA s; CREATE TABLE s.t (n serial); CREATE FUNCTION s.f() RETURNS int RETURN 1")
    server.sql("CREATE PROCEDURE s.p() BEGIN ATOMIC END")
    held = f"""SELECT has_database_privilege(r, 'postgres', 'CREATE'), has_schema_privilege(r, 's', 'CREATE'),
    has_table_privilege(r, 's.t', 'TRIGGER'), has_sequence_privilege(r, 's.t_n_seq', 'UPDATE'),
    has_function_privilege(r, 's.f()', 'EXECUTE') FROM CAST('{role.replace("PUBLIC", "public")}' AS name) AS r"""

    def everything(name, state):
        base = {"database": "postgres", "privileges": "ALL", "schema": "s", "state": state}
        return [{"name": name, "privileges": [{**base, "type": kind} for kind in grants.PRIVILEGES]}]

    converge(server, everything("PUBLIC", "absent"))
    assert len([line for line in converge(server, everything(role, "present")) if line.startswith("GRANT")]) == 5
    assert server.sql(held) == "t|t|t|t|t"
    server.sql("CREATE TABLE s.later ()")
    assert len(converge(server, everything(role, "present"))) == 1
    assert len(converge(server, everything(role, "absent"))) == 5
    assert server.sql(held) == "f|f|f|f|f"


def test_objects_are_found_by_schema_and_each_type_of_revoke_is_checked(server):
    base = {"database": "postgres", "privileges": "INSERT"}
    tables = {**base, "type": "table", "objects": ["a.b", "s.t", "s.*", "gone"]}
    base["privileges"] = "ALL"
    wanted = [tables, {**base, "type": "sequence", "schema": "later"}, {**base, "database": "later"}]
    revoked = [{**base, "type": kind, "schema": "s", "state": "absent"} for kind in grants.PRIVILEGES]
    server.sql('CREATE TABLE "a.b" (); CREATE SCHEMA s; CREATE TABLE s.t (n serial); CREATE ROLE app')
    server.sql("CREATE FUNCTION s.f() RETURNS int RETURN 1", "GRANT pg_read_all_data TO app")
    before, after = (apply(server, [{"name": "app", "privileges": given}]) for given in (wanted, revoked))
    assert before["diff"]["after"].splitlines() == [
        'GRANT INSERT ON TABLE "public"."a.b" TO "app" in postgres',
        'GRANT INSERT ON ALL TABLES IN SCHEMA "s" TO "app" in postgres',
    ]
    assert len(before["warnings"]) == 3
    assert [warning.split()[3] for warning in after["warnings"]] == ["CONNECT", "USAGE", "SELECT", "SELECT", "EXECUTE"]


def test_check_mode_leaves_out_the_privileges_in_a_new_database(server):
    users = [{"name": "app", "privileges": [{"database": "shop", "privileges": "CREATE"}]}]
    planned = apply(server, users, ["shop"], check_mode=True)
    assert (planned["diff"]["after"], planned["warnings"]) == ("role app\ndatabase shop\n", [])
    assert "GRANT CREATE" in apply(server, users, ["shop"])["diff"]["after"]


def test_a_database_with_a_client_is_not_dropped(server):
    server.sql("CREATE DATABASE shop")
    with Session(**{**server.login, "dbname": "shop"}):
        assert "being accessed" in apply(server, databases=[{"name": "shop", "state": "absent"}])["msg"]


def test_an_unknown_keyword_is_refused(server):
    assert "unknown attribute ROOT" in apply(server, [{"name": "app", "attributes": "root"}])["msg"]
    grant = {"database": "postgres", "privileges": "SELECT"}
    assert "cannot have SELECT on a database" in apply(server, [{"name": "app", "privileges": [grant]}])["msg"]


@pytest.mark.pg_cron
def test_an_extension_waits_for_the_restart_that_loads_its_library(server):
    shop = {"name": "shop", "extensions": ["pg_cron", "earthdistance", "citext"]}
    libraries = "ALTER SYSTEM SET shared_preload_libraries = pg_stat_statements, '$libdir/pg_cron', cube"
    server.sql(libraries, "SELECT pg_reload_conf()")
    assert converge(server, databases=[shop]) == ["database shop", "extension citext in shop"]
    waiting = apply(server, databases=[shop])
    assert waiting["pending"] == {"pg_cron": ["shop"], "earthdistance": ["shop"]}
    assert "pg_cron is not created in shop yet" in waiting["warnings"][0]
    assert "rolling_restart" in waiting["warnings"][0]

    server.stop()
    server.start()
    server.sql("ALTER SYSTEM SET cron.database_name = shop", "SELECT pg_reload_conf()")
    wait_until(lambda: server.sql("SELECT name FROM pg_settings WHERE pending_restart"), 60, "it has reloaded")
    assert converge(server, databases=[shop]) == ["extension earthdistance in shop"]

    server.stop()
    server.start()
    assert converge(server, databases=[shop]) == ["extension pg_cron in shop"]
    assert not apply(server, databases=[shop])["pending"]


def test_a_role_reads_what_is_created_later_in_a_declared_schema(server):
    def reports(state):
        base = {"database": "Shop", "schema": "Sales.EU", "state": state}
        later = [{**base, "type": kind, "privileges": "ALL", "default_for": "App"} for kind in grants.DEFAULT_CODES]
        return ["App", {"name": "reports", "privileges": [{**base, "type": "schema", "privileges": "USAGE"}, *later]}]

    def as_role(role, statement):
        return server.sql(f'SET ROLE "{role}"; SET search_path = "Sales.EU"', statement, database="Shop")

    shop = {"name": "Shop", "owner": "App"}
    converge(server, ["App"], [shop])
    assert len(converge(server, reports("present"), [{**shop, "schemas": "Sales.EU"}])) == 6
    as_role("App", "CREATE TABLE later (n serial); INSERT INTO later DEFAULT VALUES")
    assert as_role("reports", "SELECT n, nextval('later_n_seq') FROM later") == "1|2"
    assert converge(server, reports("present")) == converge(server, ["reports"], [shop]) == []

    assert len(converge(server, reports("absent"))) == 6
    assert server.sql("TABLE pg_default_acl", database="Shop") == ""
    (warning,) = apply(server, reports("absent"))["warnings"]
    assert "will still get EXECUTE on each new function of App" in warning
    everywhere = 'ALTER DEFAULT PRIVILEGES FOR ROLE "App" REVOKE ALL ON FUNCTIONS FROM PUBLIC, "App"'
    server.sql(everywhere, database="Shop")
    assert not apply(server, reports("absent"))["warnings"]


def test_schemas_get_their_owner_and_extensions_and_only_an_empty_one_is_dropped(server):
    def shop(*schemas):
        return [{"name": "shop", "schemas": list(schemas)}]

    assert len(converge(server, ["app"], shop("public", "empty", {"name": "Tools", "extensions": "citext"}))) == 5
    assert converge(server, [], shop({"name": "Tools", "owner": "app"})) == ["owner of the schema Tools in shop"]
    assert converge(server, [], shop("Tools", {"name": "empty", "state": "absent"})) == [
        "drop the schema empty in shop"
    ]
    found = "SELECT nspname, nspowner::regrole FROM pg_extension JOIN pg_namespace n ON n.oid = extnamespace"
    assert "Tools|app" in server.sql(found, database="shop").split()
    (warning,) = apply(server, [], shop({"name": "public", "extensions": "citext"}))["warnings"]
    assert "stays in the schema Tools" in warning
    assert "extension citext depends" in apply(server, [], shop({"name": "Tools", "state": "absent"}))["msg"]


def test_misspelt_settings_are_all_named_before_any_role_or_database_is_changed(server):
    # pg_settings does not list role, and a name with a dot may be anything.
    app = {"name": "app", "settings": {"wrk_mem": 1, "role": "none", "a.b": 1}, "database_settings": {"x": {"zz": 1}}}
    for check_mode in (True, False):
        said = apply(server, [app], [{"name": "shop", "settings": {"time_zone": "UTC"}}], check_mode)["msg"]
        assert "time_zone for the database shop (did you mean timezone?), wrk_mem for app (did you mean" in said
        assert "work_mem?), zz for app in x." in said
    assert server.sql("SELECT to_regrole('app'), count(*) FROM pg_database WHERE datname = 'shop'") == "|0"


def test_settings_reach_a_session_as_written_and_a_given_mapping_is_complete(server):
    own = {"search_path": ["$user", 'A,"b', "c"], "app.key": PASSWORD, "TimeZone": "Asia/Tokyo", "jit": False}
    app = {"name": "App", "settings": own, "database_settings": {"Shop": {"work_mem": 2048, "search_path": "S, t"}}}
    shop = {"name": "Shop", "settings": {"lock_timeout": "3s", "temp_tablespaces": []}}
    assert "50%" not in str(converge(server, [app], [shop]))

    def shown(database, *names):
        query = f"SELECT {', '.join(f"current_setting('{name}')" for name in names)}"
        return server.must("psql", "-Atc", query, PGUSER="App", PGDATABASE=database).split("|")

    assert shown("postgres", *own) == ['"$user", "A,""b", c', PASSWORD, "Asia/Tokyo", "off"]
    assert shown("Shop", "work_mem", "search_path", "lock_timeout") == ["2MB", "s, t", "3s"]

    server.sql('ALTER DATABASE "Shop" SET default_transaction_read_only = on')
    less = {"name": "App", "settings": {"jit": True, "search_path": own["search_path"]}}
    assert converge(server, ["App"], ["Shop"]) == []
    assert converge(server, [{**less, "keep_unlisted": "settings"}]) == ["set jit for App"]
    assert converge(server, [less], [{**shop, "settings": {}}]) == [
        "reset lock_timeout for the database Shop",
        "reset temp_tablespaces for the database Shop",
        "reset app.key for App",
        "reset timezone for App",
    ]
    assert shown("Shop", "work_mem", "default_transaction_read_only") == ["2MB", "on"]
    assert "no settings in" in apply(server, [{**less, "database_settings": {"later": {"jit": 1}}}])["warnings"][0]
