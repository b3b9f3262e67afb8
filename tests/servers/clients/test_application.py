# SPDX-License-Identifier: GPL-3.0-or-later
"""From the inventory to a connected application: databases, roles, connection strings and sized settings."""

import re

import pytest
from ansible_collections.pgha.cluster.tests.support.clients import proxies
from ansible_collections.pgha.cluster.tests.support.clients.client import SHOP
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = pytest.mark.on("proxies", "routed")
PASSWORD = ' it\'s "50%" \\ $HOME: é'


def test_a_second_deploy_changes_nothing_and_each_connection_string_works(clients: Cluster) -> None:
    result = clients.playbooks.must("deploy", pgha_thorough=True)
    again = clients.playbooks.must("deploy", "--check", "--diff", pgha_thorough=True)
    assert not result.changed, result.changes
    assert not again.changed, again.changes
    assert clients.password not in result.output + again.output
    found = dict(re.findall(r"((?:writes|reads)[\w ,-]*): (postgresql://[^\s'\"]+)", result.output))
    assert {"writes, PgBouncer", "writes, HAProxy", "reads, HAProxy"} < found.keys()
    for purpose, uri in found.items():
        standby = proxies.program(clients, "psql", "-XAt", uri, "-c", "SELECT current_setting('in_hot_standby')")
        assert standby == ("on" if "reads" in purpose else "off"), purpose
        if "writes" in purpose:
            proxies.program(clients, "psql", "-X", uri, "-c", "CREATE TABLE made (); DROP TABLE made")


@pytest.mark.on("proxies")
def test_declared_objects_are_created_kept_and_dropped_only_on_request(clients: Cluster) -> None:
    own = {
        "pgha_databases": [{"name": SHOP, "owner": SHOP}],
        "pgha_users": [{"name": SHOP, "password": clients.password}],
    }

    def deploy(databases: list[object], users: list[object]) -> str:
        given = {"pgha_databases": own["pgha_databases"] + databases, "pgha_users": own["pgha_users"] + users}
        return clients.playbooks.must("deploy", "-v", **given).output

    grant = {"database": SHOP, "type": "Tables", "privileges": "select"}
    reader = {"name": "Shop.Reader", "password": PASSWORD, "member_of": "pg_monitor", "privileges": [grant]}
    shop = {
        "name": "Shop-1",
        "owner": "Shop.Reader",
        "extensions": "pgcrypto, uuid-ossp",
        "encoding": "LATIN1",
        "locale": "C",
    }
    output = deploy([shop], [{**reader, "attributes": "createdb", "connection_limit": "9"}])
    assert "50%" not in output
    login = {"user": "Shop.Reader", "password": PASSWORD}
    for address, port in proxies.entries(clients).values():
        assert proxies.ask_once(clients, address, port, "SELECT count(*) >= 0 FROM written", **login)
        assert (
            proxies.ask_once(clients, address, port, "SELECT length(digest('a', 'sha1'))", dbname="Shop-1", **login)
            == 20
        )
    primary = clients.primary()
    role = "SELECT rolcreatedb, rolconnlimit, pg_has_role(oid, 'pg_monitor', 'MEMBER') FROM pg_roles"
    role += " WHERE rolname = 'Shop.Reader'"
    database = "SELECT pg_encoding_to_char(encoding) FROM pg_database WHERE datname = 'Shop-1'"

    deploy([], [{**reader, "privileges": [{**grant, "state": "absent"}]}])
    assert (clients.must_sql(primary, role), clients.must_sql(primary, database)) == ("t|9|t", "LATIN1")
    assert clients.must_sql(primary, "SELECT has_table_privilege('Shop.Reader', 'written', 'SELECT')", SHOP) == "f"

    clients.must_sql(primary, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = 'Shop-1'")
    deploy([{"name": "Shop-1", "state": "absent"}], [{"name": "Shop.Reader", "state": "absent"}])
    assert (clients.must_sql(primary, role), clients.must_sql(primary, database)) == ("", "")


@pytest.mark.on("routed")
def test_settings_are_sized_once_and_again_only_on_request(clients: Cluster) -> None:
    def shown() -> set[str]:
        return {clients.must_sql(one, "SHOW effective_cache_size; SHOW work_mem") for one in clients.servers()}

    assert {clients.must_sql(one, "SHOW shared_buffers") for one in clients.servers()} == {"256MB"}
    clients.playbooks.must("deploy", pgha_memory="2 GB")
    assert shown() == {"768MB\n4MB"}
    with clients.deployed(
        pgha_memory="8g", pgha_sizing="always", pgha_postgresql_settings={"work_mem": "5MB", "shared_buffers": "256MB"}
    ):
        assert shown() == {"6GB\n5MB"}
        clients.playbooks.must("deploy", pgha_memory="1GB")
