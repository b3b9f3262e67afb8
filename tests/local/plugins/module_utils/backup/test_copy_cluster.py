# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first data of a new cluster, from another's real repository."""

from dataclasses import asdict, replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup import new_cluster
from ansible_collections.pgha.cluster.plugins.module_utils.backup.calls import copy_cluster
from ansible_collections.pgha.cluster.plugins.module_utils.backup.target import NAME, Target
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import as_owner
from ansible_collections.pgha.cluster.tests.support.local.backups import archiving, back_up
from ansible_collections.pgha.cluster.tests.support.local.publisher import NAME as SUBSCRIPTION
from ansible_collections.pgha.cluster.tests.support.local.publisher import STATE, publisher_of


def follow(config, options, target):
    while not (result := copy_cluster(asdict(config), options, target, "one", check_mode=False)).get("finished", True):
        assert "progress" in result
    return result["lines"]


def test_a_copy_only_reads_the_repository_and_does_nothing_in_the_name_of_its_source(monkeypatch):
    with archiving(monkeypatch) as (source, config), publisher_of(source) as publisher:
        source.sql("CREATE SCHEMA cron CREATE TABLE job (active bool)", "INSERT INTO cron.job VALUES (true)")
        source.sql("ALTER SYSTEM SET archive_timeout = 77")
        publisher.server.sql("CREATE TABLE live AS SELECT 1 AS n")
        source.sql(
            "CREATE EXTENSION postgres_fdw",
            "CREATE SERVER production FOREIGN DATA WRAPPER postgres_fdw "
            f"OPTIONS (host '{publisher.server.directory}', port '{publisher.server.port}')",
            "CREATE USER MAPPING FOR postgres SERVER production",
            "CREATE FOREIGN TABLE live (n int) SERVER production",
        )
        as_owner(back_up, config)
        source.sql("SELECT pg_create_restore_point('audit')")
        publisher.deliver()
        source.stop()
        source.must("/bin/chmod", "-R", "a-w", "repository")
        copy = source.beside("copy")
        own = replace(config, instance=replace(config.instance, data_directory=str(copy.data)))
        options = {"repo1-path": f"{source.directory}/repository"}
        lines = as_owner(follow, own, options, Target(NAME, "audit"))
        with pytest.raises(PghaError, match="is not empty"):
            as_owner(new_cluster.copy, own, options, Target())
        copy.start("archive_mode = off")
        assert copy.sql(STATE, "TABLE cron.job", "SHOW archive_timeout").split() == ["f|10", "f", "0"]
        copy.spawn("psql", "-c", "DELETE FROM live").communicate()
        assert publisher.server.sql("TABLE live") == "1"
        assert "is OFF" in lines[1] and "foreign servers are CLOSED: production" in lines[2]
        assert "1 scheduled jobs in cron.job are OFF" in lines[3]
        copy.sql(f"DROP SUBSCRIPTION {SUBSCRIPTION}")
        assert publisher.server.sql("SELECT slot_name FROM pg_replication_slots") == "feed"
