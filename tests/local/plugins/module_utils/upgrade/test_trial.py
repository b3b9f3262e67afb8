# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What would stop an upgrade after the primary has stopped, with the installed version as both the old and the new."""

import contextlib
from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import as_owner
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.upgrade import catalogs, link, preflight
from ansible_collections.pgha.cluster.plugins.module_utils.upgrade.places import Upgrade
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres


def upgrade_of(server, *settings):
    server.must("/bin/mkdir", "-p", "etc/conf.d")
    (server.directory / "etc/postgresql.conf").write_text("include_dir = 'conf.d'\n")
    (server.directory / "etc/conf.d/own.conf").write_text("\n".join([*settings, "fsync = off"]))
    old = replace(server.instance, version=server.version, config_directory=str(server.directory / "etc"))
    return Upgrade(old, replace(old, data_directory=str(server.directory / "new")))


def test_a_setting_or_library_that_the_new_version_lacks_is_found_beforehand():
    with local_postgres() as server:
        upgrade, altered = upgrade_of(server), server.data / "postgresql.auto.conf"
        altered.write_text("shared_preload_libraries = 'auto_explain, $libdir/pg_stat_statements'\n")
        assert as_owner(preflight.setting_obstacles, upgrade) == []
        altered.write_text("shared_preload_libraries = 'auto_explain, gone'\n")
        assert as_owner(preflight.setting_obstacles, upgrade) == [
            "the library gone in shared_preload_libraries is missing"
        ]
        altered.write_text("stats_temp_directory = 'x'\n")
        (found,) = as_owner(preflight.setting_obstacles, upgrade)
        assert f'"stats_temp_directory" in file "{altered}"' in found


def test_columns_that_the_new_minor_release_would_dump_wrongly_are_found_beforehand():
    with local_postgres() as server:
        upgrade = upgrade_of(server)
        server.sql("CREATE TABLE t (n int)")
        as_owner(link.refuse_older_minor, upgrade)
        forge = "UPDATE pg_attribute SET attoptions = coalesce(attoptions, '{pg_attver=1}')"
        server.sql(f"{forge} WHERE attrelid = 't'::regclass AND attname = 'n'")
        is_wrong = "pg_attver" in server.must("pg_dump", "--schema-only")
        with pytest.raises(PghaError, match="pg_attver") if is_wrong else contextlib.nullcontext():
            as_owner(link.check if is_wrong else link.refuse_older_minor, upgrade)


def test_more_tables_than_locks_are_upgraded_and_partitioned_ones_analysed():
    limits = ("max_locks_per_transaction = 10", "max_connections = 8", "max_wal_senders = 0")
    with local_postgres(*limits) as server:
        upgrade = upgrade_of(server, *limits)
        server.sql("DO 'BEGIN FOR n IN 1..1200 LOOP EXECUTE format(''CREATE TABLE t%s ()'', n); COMMIT; END LOOP; END'")
        server.sql("CREATE TABLE parent (n int) PARTITION BY LIST (n)", "CREATE TABLE part PARTITION OF parent DEFAULT")
        server.sql("INSERT INTO parent VALUES (1)")
        assert as_owner(catalogs.survey, upgrade.old)["relations"] == 1202
        with pytest.raises(AssertionError, match="out of shared memory"):
            server.must("pg_dump", "--schema-only")
        as_owner(link._initdb, upgrade)
        assert as_owner(link.link, upgrade, as_owner(link.stop_primary, upgrade.old, []))[1] == []
        # After a rollback, higher limits would stop the standbys.
        as_owner(link.undo, Upgrade(upgrade.old, replace(upgrade.new, data_directory="/nonexistent/x")))
        assert pgdata.control(server.data, server.bin).as_result()["settings"]["max_locks_per_transaction"] == 10

        new = server.beside(upgrade.staging.name)
        new.start()
        assert as_owner(catalogs.analyze, replace(upgrade.new, port=new.port), False) == []
        assert new.sql("SELECT count(*) FROM pg_stats WHERE tablename = 'parent'") == "1"


def test_a_warning_of_pg_upgrade_is_kept_with_its_explanation():
    output = "Sync      ok\nChecking for extension updates      notice\n\nYou have some.\n\nUpgrade Complete\n"
    assert link._notices(output) == ["pg_upgrade: Checking for extension updates notice You have some."]
