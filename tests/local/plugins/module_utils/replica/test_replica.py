# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha-replica beside two real nodes. pg_ctl stands in for systemd, and the test for the cluster manager."""

import contextlib
import multiprocessing
import shutil
from dataclasses import dataclass, fields, replace

import psycopg
import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.replicas import DEFAULTS
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import Lsn
from ansible_collections.pgha.cluster.plugins.module_utils.replica import calls, daemon, rebuild, server
from ansible_collections.pgha.cluster.plugins.module_utils.replica.config import ReplicaConfig, published
from ansible_collections.pgha.cluster.plugins.module_utils.site import received
from ansible_collections.pgha.cluster.plugins.module_utils.site.survey import Survey
from ansible_collections.pgha.cluster.tests.support.local.postgres import LocalPostgres
from ansible_collections.pgha.cluster.tests.support.local.sites import INSERT, LocalSite, local_sites
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

FORK = multiprocessing.get_context("fork")
STARTUP = "SELECT wait_event FROM pg_stat_activity WHERE backend_type = 'startup'"


@dataclass
class LocalReplica(LocalSite):
    """The replica, and the two nodes."""

    first: LocalPostgres
    second: LocalPostgres

    def runner(self, argv, **options):
        if argv[0] == "systemd-run":
            # The service holds the lock, which a fork would inherit.
            self.config.file("rebuild-requested").touch()
        elif list(argv[:2]) != ["systemctl", "stop"]:
            return super().runner(argv, **options)
        elif pgdata.postmaster_pid(self.server.data):
            self.server.stop()
        return Completed(0, "", "")

    @property
    def seen(self):
        return published("r1", self.config.file("view.json"))

    @contextlib.contextmanager
    def service(self):
        ended, config = FORK.Event(), self.config

        def follow():
            replica = daemon.Replica(config, self.runner, config.file("view.json"))
            while not ended.wait(0.1):
                replica.step()

        def rebuild_on_request():
            while not ended.wait(0.05):
                if (request := config.file("rebuild-requested")).exists():
                    daemon.rebuild_and_record(config, server.Server(config, self.runner))
                    request.unlink()

        processes = [FORK.Process(target=follow), FORK.Process(target=rebuild_on_request)]
        for process in processes:
            process.start()
        try:
            yield
        finally:
            print(self.seen, self.standby.log())
            ended.set()
            for process in processes:
                process.join()
        assert [process.exitcode for process in processes] == [0, 0]

    def must_receive(self, primary):
        primary.sql("SELECT pg_logical_emit_message(true, 'test', '')")
        end = Lsn.parse(primary.sql("SELECT pg_current_wal_flush_lsn()"))

        def has_it():
            seen = self.seen
            follows = seen.streaming and seen.upstream == str(primary.directory)
            return follows and getattr(received.measure(self.config), "end", Lsn(0)) >= end

        wait_until(has_it, 90, "the replica has the primary's WAL")

    def fail_over_from_behind(self):
        """The replica receives 20 rows that the second node lacks, and that one is promoted."""
        self.second.stop()
        self.first.sql(INSERT, INSERT, "SELECT pg_switch_wal()")
        self.must_receive(self.first)
        self.first.kill()
        self.second.start()
        self.second.sql("SELECT pg_promote()", INSERT)

    def kept(self, kind):
        return list(self.server.directory.glob(f"{self.server.name}.pgha-{kind}-*"))


@contextlib.contextmanager
def local_replica(monkeypatch, delay=0):
    monkeypatch.setattr(daemon, "FIRST_PAUSE", 1.0)
    with local_sites() as (a, b):
        first = a.server
        # The nodes have the same port, as in a cluster.
        second = LocalPostgres(first.directory / "other", first.bin, "data")
        second.directory.mkdir()
        shutil.chown(second.directory, first.directory.owner())
        first.must("pg_basebackup", "-D", second.data, "-R", "-c", "fast", "--no-sync")
        second.start()
        first.sql("ALTER SYSTEM SET hot_standby_feedback = on")
        deployed = "".join(f"{name} = {value}\n" for name, value in DEFAULTS.items())
        (b.config.instance.config / "conf.d/50-pgha.conf").write_text(deployed)
        values = {field.name: getattr(b.config, field.name) for field in fields(b.config)}
        peer = replace(b.config.peer, hosts=[str(first.directory), str(second.directory)])
        config = ReplicaConfig(**values | {"name": "r1", "nodes": ["r1"], "peer": peer, "apply_delay_seconds": delay})
        yield LocalReplica(b.server, config, first, second)


def test_it_clones_itself_is_rewound_after_a_failover_and_cannot_be_promoted(monkeypatch):
    with local_replica(monkeypatch) as replica, replica.service():
        replica.must_receive(replica.first)
        slots = "SELECT slot_name FROM pg_replication_slots"
        assert replica.first.sql(slots) == replica.second.sql(slots) == "pgha__replica_r1"
        replica.fail_over_from_behind()
        replica.must_receive(replica.second)
        replica.must_have(10)
        assert (len(replica.kept("diverged")), replica.kept("old")) == (1, [])

        with replica.config.exclusive():
            replica.server.must("pg_ctl", "promote", "-W", "-D", replica.server.data)
            wait_until(lambda: not pgdata.in_use(replica.server.data), 30, "the promotion shuts PostgreSQL down")
        replica.second.sql(INSERT)
        replica.must_have(20)
        assert len(replica.kept("old")) == 1


@pytest.mark.slow
def test_a_delayed_replica_that_was_ahead_keeps_its_delay(monkeypatch):
    with local_replica(monkeypatch, delay=3600) as replica:
        with replica.service():
            replica.must_receive(replica.first)
            replica.first.sql(INSERT)
            wait_until(lambda: replica.second.sql("SELECT count(*) FROM t") == "10", 30, "the second node has them")
            replica.fail_over_from_behind()
            replica.must_receive(replica.second)
            replica.must_have(0)
            assert not replica.seen.takes_reads
            assert (len(replica.kept("diverged")), replica.kept("old")) == (1, [])
        replica.config = replace(replica.config, apply_delay_seconds=0)
        with replica.service():
            replica.second.sql(INSERT)
            replica.must_have(30)
            assert (len(replica.kept("diverged")), replica.kept("old")) == (1, [])


@pytest.mark.slow
def test_it_is_cloned_again_when_its_wal_is_gone(monkeypatch):
    with local_replica(monkeypatch) as replica:
        with replica.service():
            replica.must_receive(replica.first)
        replica.server.stop()
        replica.first.sql("ALTER SYSTEM SET max_slot_wal_keep_size = 0", "ALTER SYSTEM SET wal_keep_size = 0")
        replica.first.sql("SELECT pg_reload_conf()", *[INSERT, "SELECT pg_switch_wal()", "CHECKPOINT"] * 3)
        replica.first.sql("ALTER SYSTEM RESET max_slot_wal_keep_size", "SELECT pg_reload_conf()")
        with replica.service():
            replica.must_have(30)
        assert len(replica.kept("old")) == 1


@pytest.mark.slow
def test_a_report_outlasts_vacuum_and_a_failover_and_ends_only_before_the_disk_is_full(monkeypatch):
    with local_replica(monkeypatch) as replica:
        full = replica.config.file("full")
        monkeypatch.setattr(server.Server, "is_short_of_space", lambda _self: full.exists())
        with replica.service():
            replica.first.sql(INSERT)
            replica.must_have(10)
            with psycopg.connect(**replica.server.login, autocommit=True) as report:
                report.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM t")
                replica.first.sql("DELETE FROM t", "VACUUM (TRUNCATE false) t")
                wait_until(lambda: replica.server.sql(STARTUP) in server.CONFLICTS, 30, "the replay waits")
                held = "SELECT count(xmin) FROM pg_replication_slots WHERE slot_name = 'pgha__replica_r1'"
                assert (replica.server.sql("SHOW hot_standby_feedback"), replica.first.sql(held)) == ("off", "0")
                replica.first.stop()
                replica.second.sql("SELECT pg_promote()", INSERT, INSERT)
                replica.must_receive(replica.second)
                assert report.execute("SELECT count(*) FROM t").fetchone() == (10,)
                full.touch()
                replica.must_have(20)
                with pytest.raises(psycopg.OperationalError):
                    report.execute("SELECT 1")


@pytest.mark.slow
def test_a_former_primary_that_returns_alone_replaces_nothing(monkeypatch):
    with local_replica(monkeypatch) as replica:
        with replica.service():
            replica.must_receive(replica.first)
            replica.first.stop()
            replica.second.sql("SELECT pg_promote()", INSERT)
            replica.must_have(10)
        replica.second.stop()
        replica.first.start()
        with contextlib.closing(Survey(replica.config.peer)) as survey, pytest.raises(PghaError, match="earlier timel"):
            rebuild.source_for(replica.config, survey.answers())


@pytest.mark.slow
def test_another_database_is_replaced_only_if_it_is_of_an_earlier_major_version(monkeypatch):
    with local_replica(monkeypatch) as replica:
        data = replica.server.data
        replica.server.must("initdb", "--no-sync", "-D", data)
        (data / "standby.signal").touch()
        config = replica.config = replace(
            replica.config, instance=replace(replica.config.instance, version=replica.first.version)
        )
        with pytest.raises(PghaError, match="holds another database"):
            rebuild.rebuild(config, server.Server(config, replica.runner))
        (data / "PG_VERSION").write_text(f"{replica.first.version - 1}\n")
        with replica.service():
            replica.must_receive(replica.first)
        assert len(replica.kept("old")) == 1


@pytest.mark.slow
def test_a_delayed_replica_stops_receiving_before_its_disk_is_full(monkeypatch):
    with local_replica(monkeypatch, delay=3600) as replica:
        full = replica.config.file("full")
        monkeypatch.setattr(server.Server, "is_short_of_space", lambda _self: full.exists())
        with replica.service():
            replica.must_receive(replica.first)
            replica.first.sql(INSERT)
            full.touch()
            wait_until(lambda: "no room" in replica.seen.problem, 30, "it says why")
            senders = "SELECT count(*) FROM pg_stat_replication WHERE application_name ~ 'replica'"
            wait_until(lambda: replica.first.sql(senders) == "0", 30, "its stream has ended")
            full.unlink()
            replica.must_receive(replica.first)
            replica.must_have(0)


@pytest.mark.slow
def test_the_slot_of_a_former_replica_is_dropped_although_it_streams(monkeypatch):
    with local_replica(monkeypatch) as replica:
        with replica.service():
            replica.must_receive(replica.first)
        replica.first.sql("ALTER ROLE replicator NOLOGIN", "SELECT pg_create_physical_replication_slot('other')")
        calls.drop_slots(replica.first.instance, [replica.config.slot], check_mode=False)
        assert replica.first.sql("SELECT slot_name FROM pg_replication_slots") == "other"
