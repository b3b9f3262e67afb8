# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster's own roles and objects on a real PostgreSQL."""

from ansible_collections.pgha.cluster.plugins.module_utils.postgres.contents import own_roles
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.gateway import Session
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres

NAME, PASSWORD = 'a%s"B', "it's 100% \ufb01\u00adne"
STEPS = [
    {"name": "database", "sql": "CREATE DATABASE d", "unless": "SELECT 'd' IN (SELECT datname FROM pg_database)"},
    {
        "name": "view",
        "databases": ["d", "postgres"],
        "sql": "CREATE VIEW public.v AS SELECT 5 % 2",
        "unless": "SELECT to_regclass('public.v') IS NOT NULL",
    },
]


def test_only_what_differs_is_changed_and_check_mode_predicts_it():
    with local_postgres() as server:

        def changes(check_mode=False, **role):
            roles = [{"name": NAME, "password": PASSWORD, "attributes": ["LOGIN", "NOCREATEDB"], **role}]
            arguments = {"instance": {"socket_directory": str(server.directory)}, "roles": roles, "steps": STEPS}
            result = run_call("postgres.contents.objects.create", arguments, check_mode=check_mode)
            assert not result.get("failed"), result
            assert result["changed"] == bool(result["diff"]["after"])
            return result["diff"]["after"].splitlines()

        server.sql("ALTER SYSTEM SET log_statement = 'all'", "SELECT pg_reload_conf()")
        role = [f"role {NAME}"]
        assert changes(check_mode=True) == changes() == [*role, "database in postgres", "view in d", "view in postgres"]
        assert changes() == []
        server.sql('ALTER ROLE "a%s""B" CREATEDB NOINHERIT CONNECTION LIMIT 1')
        assert [changes(), changes()] == [role, []]
        assert [changes(password="another"), changes(password=""), changes(password="")] == [role, role, []]
        log = "".join(path.read_text() for path in server.directory.glob("*log"))
        assert "CREATEDB" in log
        assert "PASSWORD" not in log


def test_the_defects_of_one_of_our_roles_are_named():
    with local_postgres() as server, Session(**server.login) as session:
        server.sql("CREATE ROLE copier LOGIN REPLICATION")
        assert own_roles.defects(session.ask, "replication", "copier") == []
        server.sql("ALTER ROLE copier VALID UNTIL '2001-01-01'", "REVOKE CONNECT ON DATABASE postgres FROM PUBLIC")
        defects = own_roles.defects(session.ask, "replication", "copier")
        assert defects == ["has expired", "lacks CONNECT ON DATABASE postgres"]
