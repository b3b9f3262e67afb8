# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module pg_grant_check on a real PostgreSQL."""

from ansible_collections.pgha.cluster.plugins.module_utils.inventory.variables import canonical
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.contents import grants
from ansible_collections.pgha.cluster.plugins.modules import pg_grant_check
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres


def test_objects_are_found_by_schema_and_each_type_of_revoke_is_checked():
    base = {"database": "postgres", "privileges": "ALL"}
    tables = {**base, "type": "table", "objects": ["a.b", "s.t", "s.*", "gone"]}
    wanted = [tables, {**base, "type": "sequence", "schema": "later"}, {**base, "database": "later"}]
    revoked = [{**base, "type": kind, "schema": "s", "state": "absent"} for kind in grants.PRIVILEGES]
    with local_postgres() as server:
        server.sql('CREATE TABLE "a.b" (); CREATE SCHEMA s; CREATE TABLE s.t (n serial); CREATE ROLE app')
        server.sql("CREATE FUNCTION s.f() RETURNS int RETURN 1", "GRANT pg_read_all_data TO app")
        users = canonical("users", [{"name": "app", "privileges": wanted + revoked}])
        params = {"users": users, "socket_directory": str(server.directory), "port": server.port}
        before, after = (pg_grant_check.work({**params, "applied": applied}) for applied in (False, True))
    assert [(grant["schema"], grant["objects"]) for grant in before["grants"][:2]] == [
        ("public", ["a.b"]),
        ("s", [grants.ALL_IN_SCHEMA]),
    ]
    assert len(before["warnings"]) == 3
    assert [warning.split()[3] for warning in after["warnings"]] == ["CONNECT", "USAGE", "SELECT", "SELECT", "EXECUTE"]
