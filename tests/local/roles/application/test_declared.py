# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role on a real PostgreSQL: complete lists, PUBLIC, and privileges on what does not exist yet."""

from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import play_here

ROLES = """SELECT string_agg(concat_ws(' ', rolname, rolsuper, rolcreatedb,
pg_has_role(oid, 'pg_monitor', 'USAGE')), ',' ORDER BY rolname)
FROM pg_roles WHERE rolname IN ('demoted', 'untouched')"""


def test_declared_lists_are_complete_and_missing_objects_only_warn(tmp_path):
    connect = {"database": "shop", "privileges": "CONNECT", "state": "absent"}
    reads = {"database": "shop", "type": "table", "privileges": "SELECT", "objects": ["public.t", "later"]}
    users = [
        {"name": "demoted", "attributes": [], "member_of": [], "privileges": [connect, reads]},
        {"name": "untouched", "privileges": [{**connect, "privileges": "TEMP"}]},
        {"name": "public", "privileges": [connect]},
    ]
    with local_postgres() as server:
        server.sql(
            "CREATE ROLE demoted SUPERUSER IN ROLE pg_monitor", "CREATE ROLE untouched CREATEDB IN ROLE pg_monitor"
        )
        server.sql("CREATE DATABASE shop")
        server.must("psql", "-c", "CREATE TABLE t ()", "shop")
        variables = {"application_users": users, "__application_socket_directory": str(server.directory)}
        play = {
            "hosts": "all",
            "gather_facts": False,
            "roles": [{"role": "pgha.cluster.application", "vars": variables}],
        }
        done = play_here(tmp_path, play, "-e", "ansible_become=false", "-e", "ansible_pipelining=true")
        said = " ".join((done.stdout + done.stderr).split())
        assert done.returncode == 0, done.stdout + done.stderr
        assert server.sql(ROLES) == "demoted f f f,untouched f t t"
        allowed = (
            "SELECT has_database_privilege('demoted', 'shop', 'CONNECT'), has_table_privilege('demoted', 't', 'SELECT')"
        )
        assert server.must("psql", "-Atc", allowed, "shop") == "f|t"
    assert "demoted gets no privilege on the table later" in said
    assert "untouched still has TEMPORARY on the database shop" in said
    assert "demoted still has" not in said
