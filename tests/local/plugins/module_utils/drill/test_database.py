# SPDX-License-Identifier: GPL-3.0-or-later
"""The drill's database, against a real PostgreSQL."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.drill import database
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres


def test_it_replaces_and_drops_only_the_database_of_a_drill(monkeypatch):
    with local_postgres() as server:
        node = NodeConfig("demo", "n1", "vote", instance=server.instance)
        monkeypatch.setattr(database.config, "load", lambda: node)
        results = [
            database.create(password="it's; secret"),
            database.create(password="x"),
            database.drop(),
            database.drop(),
        ]
        assert [result["changed"] for result in results] == [True, True, True, False]
        server.sql("CREATE DATABASE pgha_drill")
        with pytest.raises(PghaError, match="belongs to postgres"):
            database.drop()
        assert server.sql("SELECT count(*) FROM pg_database WHERE datname = 'pgha_drill'").strip() == "1"
