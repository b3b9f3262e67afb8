# SPDX-License-Identifier: GPL-3.0-or-later
"""The real pg_upgrade on a subscriber. It accepts the installed version as both the old and the new one."""

from dataclasses import replace

from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import as_owner
from ansible_collections.pgha.cluster.plugins.module_utils.model.versions import Since
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.contents import subscriptions
from ansible_collections.pgha.cluster.plugins.module_utils.upgrade import link
from ansible_collections.pgha.cluster.plugins.module_utils.upgrade.places import Upgrade
from ansible_collections.pgha.cluster.tests.support import guides
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

TABLE, ROWS = "CREATE TABLE feed (id int PRIMARY KEY)", "SELECT count(*) FROM feed"


def test_no_worker_writes_during_an_upgrade_and_the_advice_restores_the_subscription():
    with local_postgres("wal_level = logical") as publisher, local_postgres() as old:
        publisher.sql(TABLE, "CREATE PUBLICATION feed FOR TABLE feed", "INSERT INTO feed VALUES (0)")
        source = f"host={publisher.directory} port={publisher.port}"
        old.sql(TABLE, f"CREATE SUBSCRIPTION feed CONNECTION '{source}' PUBLICATION feed")
        wait_until(lambda: old.sql("SELECT srsubstate FROM pg_subscription_rel") == "r", 60, "the table is copied")
        assert old.sql(subscriptions.LISTED) == "feed in the database postgres"
        old.sql("ALTER SYSTEM SET max_worker_processes = 8", "ALTER SYSTEM SET max_logical_replication_workers = 4")
        table = old.data / old.sql("SELECT pg_relation_filepath('feed')")
        old.stop()
        on_the_standbys = table.read_bytes()
        publisher.sql("INSERT INTO feed SELECT generate_series(1, 99)")

        (old.directory / "conf.d").mkdir()
        instance = replace(old.instance, version=old.version, config_directory=str(old.directory))
        upgrade = Upgrade(instance, replace(instance, data_directory=str(old.directory / "new")))
        as_owner(link._initdb, upgrade)
        as_owner(link._pg_upgrade, upgrade)
        assert table.read_bytes() == on_the_standbys

        new = old.beside(upgrade.staging.name)
        new.start()
        if old.version < Since.UPGRADE_KEEPS_SUBSCRIPTIONS:
            new.sql(*guides.example("guides/upgrade.md", "REFRESH", {"orders, customers": "feed"}).splitlines())
        publisher.sql("INSERT INTO feed VALUES (100)")
        wait_until(lambda: new.sql(ROWS) == "101", 60, "the subscriber has every row")
