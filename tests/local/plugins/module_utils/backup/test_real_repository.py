# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=used-before-assignment  # it misses a tuple that an earlier item of the same `with` has bound
"""Backups, their verification and restores with the real pgBackRest and PostgreSQL."""

import contextlib
import fcntl
import shutil
from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup import (
    health,
    long_command,
    pgbackrest,
    restore,
    restore_points,
    scratch,
    verify,
)
from ansible_collections.pgha.cluster.plugins.module_utils.backup.pgbackrest import PgBackRest
from ansible_collections.pgha.cluster.plugins.module_utils.backup.recover_data import Request
from ansible_collections.pgha.cluster.plugins.module_utils.backup.target import NAME, Target
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import run
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import as_owner
from ansible_collections.pgha.cluster.plugins.module_utils.model.codes import Code
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import pgdata
from ansible_collections.pgha.cluster.tests.support.local import busy_postgres as busy
from ansible_collections.pgha.cluster.tests.support.local.backups import archiving, back_up, quiet, recover_data
from ansible_collections.pgha.cluster.tests.support.local.postgres import OWNER
from ansible_collections.pgha.cluster.tests.support.local.publisher import REPORTED, STATE, publisher_of


def state(config):
    as_owner(health.check, config, PgBackRest("main"))
    return {finding.code: finding.message for finding in health.read(config).problems()}


def labels():
    return [backup.label for backup in as_owner(PgBackRest("main").catalog).backups]


def with_standby(primary, config):
    standby, path = primary.standby(), primary.directory / "pgbackrest.conf"
    more = f"pg2-path={standby.data}\npg2-port={standby.port}\npg2-socket-path={primary.directory}\narchive-timeout=3\n"
    path.write_text(path.read_text() + more)
    return standby, replace(config, standbys=True, nodes={"": "n2"})


def upgrade_locked_stanza(place, refusals):
    statuses = []
    with contextlib.ExitStack() as archiver:
        for name in ("main-archive.lock", "main-archive-1.lock"):  # The name depends on pgBackRest's version.
            fcntl.flock(archiver.enter_context((place / name).open("a")), fcntl.LOCK_EX)

        def runner(argv, timeout):
            statuses.append((done := run(argv, timeout=timeout)).rc)
            if len(statuses) == refusals:
                archiver.close()
            return done

        PgBackRest("main", runner).must("stanza-upgrade")
    return statuses


def test_a_change_of_the_stanza_waits_for_the_lock_of_the_archiver(monkeypatch):
    with archiving(monkeypatch) as (primary, _config):
        assert as_owner(upgrade_locked_stanza, primary.directory, 2) == [50, 50, 0]
        monkeypatch.setattr(pgbackrest, "LOCK_SECONDS", 0.5)
        with pytest.raises(PghaError, match="stanza-upgrade failed"):
            as_owner(upgrade_locked_stanza, primary.directory, None)


def test_a_backup_can_begin_before_the_first_checkpoint_after_a_promotion(monkeypatch):
    with archiving(monkeypatch) as (primary, config):
        # Their replay leaves the dirty pages that throttle that checkpoint.
        primary.sql("CREATE TABLE dirty AS SELECT generate_series(1, 200000)")
        primary.kill()
        (primary.data / "standby.signal").touch()
        primary.start()
        primary.sql("SELECT pg_promote()")
        assert pgdata.control(primary.data, primary.bin).timeline == 1

        as_owner(back_up, config)

        assert len(labels()) == 1


def test_a_bad_page_is_reported_with_its_node_and_the_last_clean_backup_stays(monkeypatch):
    with archiving(monkeypatch) as (primary, alone):
        primary.sql("CREATE TABLE t AS SELECT generate_series(1, 1000) AS n", "CREATE INDEX i ON t (n)")
        file = primary.sql("SELECT pg_relation_filepath('i')")
        standby, config = with_standby(primary, alone)
        as_owner(back_up, config)
        (clean,) = labels()
        assert not state(config)

        busy.damage_page(standby, file)
        _lines, warnings = as_owner(back_up, config)
        assert any("invalid page checksum" in warning for warning in warnings)
        assert clean in labels()
        assert f"on n2: {file}" in state(config)[Code.BACKUP_DAMAGED]
        as_owner(back_up, config, "incremental")
        assert f"on n2: {file}" in state(config)[Code.BACKUP_DAMAGED]
        with pytest.raises(PghaError, match=f"bad checksums, in {file}"):
            as_owner(verify.verify, config, PgBackRest("main"), quiet)

        # A standby that does not replay is no source, and the primary's pages are sound.
        standby.sql("SELECT pg_wal_replay_pause()")
        (line,), _warnings = as_owner(back_up, config)
        assert "from the primary" in line
        assert len(labels()) == 1
        assert not state(config)

        primary.stop()
        with pytest.raises(PghaError):
            as_owner(back_up, config)
        assert "pgbackrest backup failed" in state(config)[Code.BACKUP_FAILED]


def test_a_backup_with_a_bad_page_is_restored_and_expires(monkeypatch):
    with archiving(monkeypatch) as (primary, config):
        path = primary.directory / "pgbackrest.conf"
        path.write_text(path.read_text().replace("retention-full=1", "retention-full=2"))
        primary.sql("CREATE DATABASE shop")
        primary.sql("CREATE TABLE t AS SELECT generate_series(1, 1000) n", "CREATE INDEX i ON t (n)", database="shop")
        file = primary.sql("SELECT pg_relation_filepath('i')", database="shop")
        as_owner(back_up, config)
        busy.damage_page(primary, file)
        as_owner(back_up, config)
        damaged = labels()[-1]

        said = as_owner(recover_data, config, Request(Target(), "shop"), "rescued")
        assert f"{damaged} has pages with BAD CHECKSUMS, in {file}." in said
        assert primary.sql("SELECT count(*) FROM t", database="rescued") == "1000"

        primary.sql("DROP DATABASE shop")
        as_owner(back_up, config)
        assert labels()[0] == damaged
        assert not state(config)


def test_an_unknown_option_is_only_a_warning(monkeypatch):
    with archiving(monkeypatch) as (primary, config):
        with (primary.directory / "pgbackrest.conf").open("a") as options:
            options.write("of-another-version=y\nand-one-more=y\n")
        _lines, warnings = as_owner(back_up, config)
        assert "configuration file contains invalid option 'of-another-version'" in warnings
        (line,) = as_owner(verify.verify, config, PgBackRest("main"), quiet)
        assert "checked" in line
        assert as_owner(PgBackRest("main").must, "repo-ls").split() == ["archive", "backup"]
        assert as_owner(PgBackRest("main").must, "repo-get", "backup/main/backup.info").startswith("[backrest]")


def test_nothing_in_a_database_fails_its_verification(monkeypatch):
    with archiving(monkeypatch, "max_prepared_transactions = 2") as (primary, config):
        primary.must("/bin/mkdir", "space")
        primary.sql(
            f"CREATE TABLESPACE space LOCATION '{primary.directory}/space'",
            "CREATE TABLE t TABLESPACE space AS SELECT 1",
            "CREATE EXTENSION amcheck VERSION '1.0'",
            "BEGIN; LOCK ledger; PREPARE TRANSACTION 'it''s forgotten'",
            "CREATE FUNCTION no_ddl() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN RAISE ''no DDL''; END'",
            "CREATE EVENT TRIGGER no_ddl ON ddl_command_start EXECUTE FUNCTION no_ddl()",
            "ALTER EVENT TRIGGER no_ddl ENABLE ALWAYS",
            "ALTER DATABASE template1 SET session_preload_libraries = gone",
        )
        primary.must("/bin/mkdir", leftover := pgdata.beside(primary.data, "verify"))
        as_owner(back_up, config)
        assert not leftover.exists()
        monkeypatch.setattr(verify, "CHECK_SECONDS", 60)
        (line,) = as_owner(verify.verify, config, PgBackRest("main"), quiet)
        assert "checked" in line


@pytest.mark.parametrize(
    ("output", "damage"),
    [
        ('heap table "shop.public.t", block 0, offset 3:\n    line pointer is not aligned\n', True),
        ('btree index "shop.public.i":\n    ERROR:  item order invariant violated for index "i"\n', True),
        ('btree index "shop.public.i":\n    ERROR:  out of memory\n', False),
        ("", False),
    ],
)
def test_a_failed_tool_is_not_called_damage(output, damage):
    assert verify.reports_damage(output) == damage


def recover(config, name):
    said = []
    try:
        restore.recover(config, PgBackRest("main"), Target(NAME, name), said.append)
    except PghaError as error:
        said.append(error.message)
    return [text for text in said if "%" not in text and ("restoring" in text or "did not reach" in text)]


@pytest.mark.slow
def test_a_restore_point_is_searched_for_and_not_tried_on_every_backup(monkeypatch):
    with archiving(monkeypatch) as (primary, config):
        path = primary.directory / "pgbackrest.conf"
        path.write_text(path.read_text().replace("retention-full=1", "retention-full=9"))
        as_owner(back_up, config)
        primary.sql("SELECT pg_create_restore_point('early')")
        for _backup in range(2):
            as_owner(back_up, config, "incremental")
        first, _second, last = labels()
        tried, refusal = as_owner(recover, config, "earyl")
        assert (tried, "did not reach" in refusal) == (f"restoring {last}", True)
        assert as_owner(recover, config, "early") == [f"restoring {last}", f"restoring {first}"]
        assert pgdata.beside(config.data, "checked").exists()


@pytest.mark.parametrize("cut", [1, 12, 21])
def test_a_restore_point_is_found_across_pages_and_segments(cut):
    record = b"\x70\0\0\0crc!\xff\x48sometimeearly\0"
    page = (b"h" * 40).ljust(8192 - cut, b"x") + record[:cut]
    assert [name for _at, name in restore_points.in_segment(page + b"h" * 24 + record[cut:])[0]] == ["early"]
    found, end = restore_points.in_segment(page)
    assert (found, restore_points.in_segment(b"h" * 40 + record[cut:], end)[0][0][1]) == ([], "early")


def test_each_file_system_is_budgeted_and_watched(monkeypatch, tmp_path):
    with archiving(monkeypatch) as (primary, config):
        space = primary.directory / "space"
        space.mkdir()
        shutil.chown(space, OWNER)
        primary.sql(f"CREATE TABLESPACE space LOCATION '{space}'")
        primary.sql("CREATE TABLE t TABLESPACE space AS SELECT generate_series(1, 10000)")
        as_owner(back_up, config)
        tool = PgBackRest("main")
        (backup,) = as_owner(tool.catalog).backups
        assert as_owner(tool.tablespaces, backup)[str(space)] >= int(primary.sql("SELECT pg_relation_size('t')"))

        # /dev is another file system, with any amount of room.
        other = type(space)("/dev")
        monkeypatch.setattr(scratch, "spare_bytes", lambda path: 2**50 if path == other else 23 * 2**30)
        large = replace(backup, size=50 * 2**30)
        with pytest.raises(PghaError, match=f"Not enough disk space in {space}"):
            scratch.refuse_without_space(large, space, {other: 2**30})
        scratch.refuse_without_space(large, space, {other: 30 * 2**30})

        # The disk fills while the workers are writing.
        monkeypatch.setattr(long_command, "spare_bytes", lambda path: -any(path.glob("base/*/*")))
        monkeypatch.setattr(long_command, "WATCH_SECONDS", 0.001)
        with pytest.raises(PghaError, match="The copy was ended because the disk"):
            as_owner(verify.verify, config, tool, quiet)
        assert not pgdata.beside(primary.data, "verify").exists()


def test_no_copy_consumes_from_a_publisher_and_a_restore_disables_the_subscription(monkeypatch):
    with archiving(monkeypatch) as (primary, config), publisher_of(primary) as publisher:
        primary.sql("ALTER SYSTEM SET max_logical_replication_workers = 4")
        as_owner(back_up, config)
        primary.sql("SELECT pg_create_restore_point('early')")
        publisher.deliver()
        primary.stop()
        publisher.insert()
        log = publisher.server.directory / "primary.log"
        streams = log.read_text().count("starting logical decoding")
        as_owner(verify.verify, config, PgBackRest("main"), quiet)
        lines = as_owner(restore.recover, config, PgBackRest("main"), Target(NAME, "early"), quiet)
        as_owner(restore.advance, config, restore.SWAPPED)
        primary.start()
        assert primary.sql(STATE) == "f|10"
        assert log.read_text().count("starting logical decoding") == streams > 0
        resumed = as_owner(restore.describe, config, PgBackRest("main"), Target(NAME, "early"))["lines"]
        assert REPORTED in "".join(lines) and REPORTED in "".join(resumed)
