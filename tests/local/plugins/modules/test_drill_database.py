# SPDX-License-Identifier: GPL-3.0-or-later
"""The module drill_database, against a real PostgreSQL."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.modules.drill_database import work
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres

PRESENT, ABSENT = {"state": "present", "password": "it's; secret"}, {"state": "absent"}


def test_it_replaces_and_drops_only_the_database_of_a_drill():
    with local_postgres() as server:
        node = NodeConfig("demo", "n1", "vote", instance=server.instance)
        assert [work(one, node)["changed"] for one in (PRESENT, PRESENT, ABSENT, ABSENT)] == [True, True, True, False]
        server.sql("CREATE DATABASE pgha_drill")
        with pytest.raises(PghaError, match="belongs to postgres"):
            work(ABSENT, node)
        assert server.sql("SELECT count(*) FROM pg_database WHERE datname = 'pgha_drill'").strip() == "1"
