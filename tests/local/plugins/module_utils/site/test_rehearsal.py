# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=used-before-assignment  # it misses a tuple that an earlier item of the same `with` has bound
"""The drill of a standby cluster, with real PostgreSQL."""

import re
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup.isolation import CLOSED
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.model.site import DISASTER, KEEP_THIS_SITE
from ansible_collections.pgha.cluster.plugins.module_utils.runtime.site_state import Phase
from ansible_collections.pgha.cluster.plugins.module_utils.site import (
    writable_copy,
)
from ansible_collections.pgha.cluster.plugins.module_utils.site.rehearsal import Rehearsal
from ansible_collections.pgha.cluster.plugins.module_utils.site.takeover import Takeover
from ansible_collections.pgha.cluster.tests.support.local.sites import (
    INSERT,
    foreign_on_tcp,
    local_sites,
    with_repository,
)


def drill(site, hold=False):
    return Rehearsal(site.config, site.standby, lambda _text: None).run(0, 0.0, hold=hold)


def held(site):
    """Hold a test copy, write to it, and return it."""
    record = drill(site, hold=True)
    assert not record.problem and record.databases == ["postgres", "template1"] and Path(record.socket).exists()
    server = replace(site.server, port=writable_copy.login(site.config)["port"])
    server.sql(
        "DELETE FROM t", "INSERT INTO t VALUES (0)", "CREATE TABLE own ()", "SELECT pg_switch_wal()", "CHECKPOINT"
    )
    return server


def must_be_undone(a, b, rows):
    a.server.sql(INSERT, "SELECT pg_switch_wal()")
    b.must_have(rows)
    assert b.server.sql("SELECT min(n), to_regclass('own') IS NULL FROM t") == "1|t"
    assert not list(b.server.data.glob("pg_wal/0000006*"))


@pytest.mark.slow_variants
@pytest.mark.parametrize("meanwhile", ["writes", "failover", "power cut"])
def test_a_test_copy_leaves_no_trace(meanwhile):
    with local_sites() as (a, b), a.service(), b.service():
        archived = a.server.directory / "archived"
        conf = f"archive_mode = on\narchive_command = 'touch {archived}'\n"
        Path(b.config.instance.config_directory, "conf.d", "60.conf").write_text(conf)
        a.server.sql(INSERT)
        b.must_follow(a)
        inode, test = b.server.data.stat().st_ino, held(b)
        with pytest.raises(PghaError, match="cannot be promoted: it is drill"):
            b.promotion().run([KEEP_THIS_SITE, *DISASTER])
        assert b.standby.local() is None
        a.server.sql(INSERT, "SELECT pg_switch_wal()", "CHECKPOINT")
        if meanwhile == "failover":
            a.new_timeline()
        elif meanwhile == "power cut":
            test.kill()
            assert drill(b, hold=True).socket and test.sql("SELECT count(*) FROM t") == "1"
            test.kill()
        record = drill(b)
        assert record.returned_by.startswith("rewind") and record.takeover_seconds and record.return_seconds
        must_be_undone(a, b, 30)
        assert (b.server.data.stat().st_ino, a.phase, archived.exists()) == (inode, Phase.MANAGED, False)
        b.promotion().run([])
        assert b.server.sql("SELECT count(*), pg_is_in_recovery() FROM t") == "30|f"


def test_a_foreign_source_must_permit_the_rewind_and_is_out_of_the_copys_reach():
    with foreign_on_tcp() as (a, b, _listen), b.service():
        a.server.sql("CREATE EXTENSION dblink")
        b.copy()
        with pytest.raises(PghaError, match="drill is refused") as refused:
            drill(b)
        a.server.sql(refused.value.message.rpartition(": ")[2])
        reach = f"SELECT dblink_connect('host={b.config.peer.hosts[0]} port=5432')"
        assert b.server.sql(reach) == "OK"
        test = held(b)
        by_socket = f"SELECT dblink_exec('host={a.server.directory} port={a.server.port}', 'DELETE FROM t')"
        assert CLOSED in test.spawn("psql", "-c", by_socket).communicate()[1]
        test.sql("ALTER FUNCTION dblink_connect(text) RESET default_table_access_method")
        assert "Network is unreachable" in test.spawn("psql", "-c", reach).communicate()[1]
        assert test.sql("SHOW max_logical_replication_workers") == "0"
        assert drill(b).returned_by.startswith("rewind")
        must_be_undone(a, b, 10)


@pytest.mark.slow
def test_a_copy_that_has_outlasted_the_sources_wal_is_cloned():
    with local_sites() as (a, b), a.service(), b.service():
        b.must_follow(a)
        held(b)
        a.server.sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots")
        a.server.sql("ALTER SYSTEM SET wal_keep_size = 0", "SELECT pg_reload_conf()")
        a.server.sql(*["SELECT pg_switch_wal()", "CHECKPOINT"] * 3)
        assert re.match("not rewound: the source no longer has the WAL.*clone", drill(b).returned_by, re.DOTALL)
        must_be_undone(a, b, 10)


@pytest.mark.slow
def test_a_drill_that_was_interrupted_or_cannot_commit_has_failed_and_is_undone(monkeypatch):
    with local_sites() as (a, b), a.service(), b.service():
        a.server.sql("CREATE SCHEMA pgha_site_drill")
        b.must_follow(a)
        with monkeypatch.context() as patch, pytest.raises(ZeroDivisionError):
            patch.setattr(type(b.standby), "end_recovery", lambda *_arguments, **_settings: 1 / 0)
            drill(b)
        assert "interrupted" in drill(b, hold=True).problem
        must_be_undone(a, b, 10)
        # The source is idle at the start of a segment, as after archive_timeout.
        record = drill(b, hold=True)
        assert "already exists" in record.problem and "clone" not in record.returned_by
        must_be_undone(a, b, 20)


@pytest.mark.slow
@pytest.mark.parametrize("wal_disk", [False, True])
def test_a_repository_is_only_read(wal_disk):
    with with_repository() as (a, b, pgbackrest):
        if wal_disk:
            a.server.must("/bin/mkdir", "-m700", wal := a.server.directory / "wal")
            b.config = replace(b.config, wal_directory=str(wal))
        a.server.must(*pgbackrest, "backup")
        with b.service():
            b.copy()
            unchanged = b.server.data / "base" / "4" / "1259"
            inode = unchanged.stat().st_ino
            held(b)
            assert "files that differ" in drill(b).returned_by
            must_be_undone(a, b, 10)
        assert (unchanged.stat().st_ino, (b.server.data / "pg_wal").is_symlink()) == (inode, wal_disk)
        assert not list((a.server.directory / "repository").rglob("0*.history"))


def test_the_report_of_a_failure_has_no_invented_figure():
    record, about = Takeover("n1", problem="<b> failed."), {"cluster": "b", "stack": "vote", "finished": "now"}
    assert not record.report(about)["passed"] and "&lt;b&gt; failed" in record.as_html(about)
    assert "Time until it had committed: not measured" in record.lines()
