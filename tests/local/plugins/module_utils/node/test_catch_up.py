# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node takes the WAL that its busy primary has removed from a real pgBackRest repository."""

from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup.archived_wal import ArchivedWal
from ansible_collections.pgha.cluster.plugins.module_utils.backup.config import BackupConfig
from ansible_collections.pgha.cluster.plugins.module_utils.backup.pgbackrest import PgBackRest
from ansible_collections.pgha.cluster.plugins.module_utils.backup.standby_copy import from_repository
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import as_owner
from ansible_collections.pgha.cluster.plugins.module_utils.node import catch_up
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.instance import Instance
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.processes import Processes
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import History, Lsn, TimelineSwitch
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild import standby
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild.plan import Source
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.wal import wal_supply
from ansible_collections.pgha.cluster.tests.support.fakes.backup_repository import Repository, segments
from ansible_collections.pgha.cluster.tests.support.local import busy_postgres as busy
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

ARCHIVE = ArchivedWal(PgBackRest("main"))
STREAMS = "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'"


@pytest.fixture(name="primary")
def _primary(monkeypatch):
    with busy.small_segments() as server:
        monkeypatch.setenv("PGBACKREST_CONFIG", str(busy.archive_to_repository(server)))
        yield server


def work(given, archive=ARCHIVE):
    return standby.work(given, check_mode=False, log=print, archive=archive)


def service(node, primary, **more):
    given = busy.arguments(node, primary)
    config = NodeConfig("main", node.name, "vote", instance=node.instance, standby=given)
    return replace(catch_up.of_node(config, primary.name, ARCHIVE), **more)


def heal(node, primary, **more):
    """Run the service as the observer does, until the node streams."""
    run = service(node, primary, **more).run
    assert as_owner(run) > 0
    wait_until(lambda: primary.sql(STREAMS) == "1" or as_owner(run) < 0, 60, "the standby streams")


def absent_standby(primary):
    """Return a stopped standby whose slot is lost."""
    node = primary.standby()
    primary.sql("SELECT pg_create_physical_replication_slot('pgha_n2', true)")
    node.stop()
    busy.lose_wal(primary, "pgha_n2")
    return node


def test_a_standby_that_was_down_longer_than_its_slot_lasted_heals(primary):
    node = absent_standby(primary)
    with busy.load(primary):
        busy.follow(node, primary)
        heal(node, primary, ahead_bytes=2 * busy.SEGMENT)
    busy.assert_equal(primary, node)
    assert primary.sql("SELECT wal_status FROM pg_replication_slots") == "reserved"
    assert as_owner(service(node, primary).run) == 0


def test_the_plan_keeps_such_a_standby_only_if_the_archive_has_no_gap(primary):
    node = absent_standby(primary)

    def plan(archive=ARCHIVE):
        job = standby.Job(busy.arguments(node, primary), node.data, node.bin, print, archive=archive)
        step = as_owner(planned, job)
        return step.decision.value, step.reason

    decision, reason = plan()
    assert decision == "prepare" and reason.endswith("it first replays WAL from the backup repository")
    assert plan(None)[0] == "clone"
    needed = pgdata.last_segment(node.data, pgdata.control(node.data, node.bin)).lsn
    name = f"00000001{Lsn(needed.value + busy.SEGMENT).file_name(busy.SEGMENT)}"
    next((primary.directory / "repository").rglob(f"{name}-*")).unlink()
    decision, reason = plan()
    assert decision == "clone" and reason.endswith(f"the backup repository lacks {name}")
    (primary.directory / "repository").chmod(0)
    decision, reason = plan()
    assert decision == "clone" and "the backup repository cannot be read" in reason


def planned(job):
    return job.plan(force=False)[0]


def test_an_old_primary_is_rewound_although_only_the_archive_has_the_wal(primary):
    old, new = primary, primary.standby()
    new.stop()
    new.start("archive_mode = on")
    old.sql("CHECKPOINT")
    busy.advance(old, 3, checkpoint=False)
    busy.wait_for_replay(old, new)
    waiting = "SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'"
    wait_until(lambda: old.sql(waiting) == "0", 60, "the WAL is archived")
    busy.promote(new, "pgha_primary")
    old.sql("INSERT INTO ledger DEFAULT VALUES")
    old.stop()
    busy.lose_wal(new, "pgha_primary")
    with busy.load(new):
        result = as_owner(work, busy.arguments(old, new))
        assert (result["decision"], result.get("rewind_failed")) == ("rewind", None), result
        busy.follow(old, new)
        heal(old, new)
    busy.assert_equal(new, old)


def restore_slowly(given, config):
    """Build a standby from the repository, in a restore that outlasts the slot."""

    def restorer(origin, progress):
        label = from_repository(config, origin, progress)
        (config.data.parent / "restored").touch()
        wait_until((config.data.parent / "lost").exists, 120, "the slot is lost")
        return label

    return standby.work(given, check_mode=False, log=print, restorer=restorer, archive=ARCHIVE)


@pytest.mark.slow
def test_a_delta_restore_that_outlasts_its_slot_is_completed_from_the_archive(primary):
    node, place = primary.standby(), primary.directory
    node.stop()
    pgbackrest = ("/usr/bin/pgbackrest", f"--config={place}/pgbackrest.conf", "--stanza=main")
    primary.must(*pgbackrest, "--repo1-bundle", "backup")
    primary.must("/bin/mkdir", "conf.d")
    config = BackupConfig("main", Instance(str(node.data), str(node.bin), str(place)))
    with ThreadPoolExecutor() as pool:
        rebuild = pool.submit(as_owner, restore_slowly, busy.arguments(node, primary, force=True), config)
        wait_until(lambda: (place / "restored").exists() or rebuild.done(), 120, "the backup is restored")
        if not rebuild.done():
            busy.lose_wal(primary, "pgha_n2")
            (place / "lost").touch()
        assert rebuild.result()["backup"]
    with busy.load(primary):
        busy.follow(node, primary)
        heal(node, primary)
    busy.assert_equal(primary, node)


@dataclass(frozen=True)
class Promoting(ArchivedWal):
    """A repository that answers only after the standby's promotion."""

    login: dict

    def fetch(self, name: str, path: Path) -> bool:
        assert catch_up.gateway.query(self.login, ["SELECT pg_promote() AS done"], 30)[0][0]["done"]
        return super().fetch(name, path)


def test_a_promotion_does_not_wait_for_the_repository_and_ends_the_run(primary):
    node = absent_standby(primary)
    busy.follow(node, primary)
    wait_until(lambda: Processes(node.data).status() == "ready", 30, "it is consistent")
    assert as_owner(service(node, primary, archive=Promoting(ARCHIVE.tool, node.login)).run) == 0


@pytest.mark.slow
def test_no_more_is_fetched_than_the_replay_and_the_disk_allow(primary, monkeypatch):
    node = absent_standby(primary)
    busy.follow(node, primary)
    wait_until(lambda: Processes(node.data).status() == "ready", 30, "it is consistent")
    with monkeypatch.context() as patch, pytest.raises(PghaError, match="Not enough disk space"):
        patch.setattr(wal_supply, "spare_bytes", lambda _directory: 0)
        as_owner(service(node, primary).run)

    def waits(_seconds):
        raise PghaError("It waits.")

    node.sql("SELECT pg_wal_replay_pause()")
    monkeypatch.setattr(catch_up, "time", SimpleNamespace(sleep=waits))
    with pytest.raises(PghaError, match="It waits"):
        as_owner(service(node, primary, ahead_bytes=busy.SEGMENT).run)
    replayed = int(node.sql("SELECT pg_last_wal_replay_lsn() - '0/0'"))
    assert pgdata.last_segment(node.data, pgdata.control(node.data, node.bin)).lsn.value < replayed + busy.SEGMENT


@pytest.mark.parametrize(
    ("history", "identifier", "end"),
    [("1\t0/5000100\n", "7", 8), ("1\t0/5000200\n", "7", 5), ("", "7", 5), ("1\t0/5000100\n", "8", 3)],
    ids=["the primary's", "another promotion", "no history", "another database"],
)
def test_only_the_wal_of_the_primarys_history_counts(history, identifier, end):
    histories = {"00000002.history": history} if history else {}
    repository = Repository([], segments(1, range(1, 12)) | segments(2, [5, 6, 7, 9]), histories)
    source = Source(True, identifier, History(2, (TimelineSwitch(1, Lsn(0x5000100)),)), Lsn(20 << 24), 15)
    assert ArchivedWal(repository.tool).end(source, Lsn(0x3000028), 2**24) == Lsn(end << 24)


def test_a_damaged_segment_is_not_installed(tmp_path):
    name = "000000010000000000000003"
    with pytest.raises(PghaError, match="is damaged"):
        wal_supply.install(
            name, tmp_path, busy.SEGMENT, lambda _name, path: bool(path.write_bytes(b"x" * busy.SEGMENT))
        )
    assert not list(tmp_path.iterdir())


@pytest.mark.slow
def test_with_patroni_the_primary_is_reached_at_its_own_address():
    given = {"data_directory": "/data", "bin_directory": "/bin", "host": None, "user": "u", "slot": "pgha_n1"}
    config = NodeConfig("main", "n1", "patroni", patroni=True, standby=given, peers={"n1": "a", "n2": "b"})
    assert catch_up.of_node(config, "n2", ARCHIVE).primary == {"host": "b", "user": "u", "sslmode": "verify-ca"}
