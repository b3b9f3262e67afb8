# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a rolling restart does with ``pgha_users`` and ``pgha_databases``, on a real PostgreSQL."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.variables import canonical
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres


@pytest.mark.pg_cron
def test_it_creates_the_extension_with_its_privileges_and_applies_no_other_edit():
    on_cron = {"database": "shop", "type": "schema", "schema": "cron", "privileges": "USAGE"}
    users = [{"name": "app", "password": "new", "attributes": "superuser", "privileges": [on_cron]}, "newcomer"]
    databases = [{"name": "shop", "owner": "app", "extensions": "pg_cron"}, {"name": "old", "state": "absent"}, "new"]
    with local_postgres("shared_preload_libraries = pg_cron", "cron.database_name = shop") as server:
        server.sql("CREATE DATABASE shop", "CREATE DATABASE old", "CREATE ROLE app IN ROLE pg_monitor")
        everything = "TABLE pg_authid; TABLE pg_auth_members; SELECT datname, datdba FROM pg_database"
        before = server.sql(everything)
        arguments = {
            "instance": {"socket_directory": str(server.directory), "port": server.port},
            "users": canonical("users", users),
            "databases": canonical("databases", databases),
        }
        first, second = (run_call("postgres.contents.after_restart.create_extensions", arguments) for _ in range(2))
        assert (first["changed"], second["changed"]) == (True, False), first
        assert server.must("psql", "-Atc", "SELECT has_schema_privilege('app', 'cron', 'USAGE')", "shop").strip() == "t"
        assert server.sql(everything) == before
