# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups and WAL archiving follow the primary, are verified, and never endanger the cluster."""

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.client import SHOP
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import data_directory
from ansible_collections.pgha.cluster.tests.support.servers import health
from ansible_collections.pgha.cluster.tests.support.servers.backups import (
    REPOSITORY,
    archive_segment,
    archived,
    backups,
    fill_segment,
    started_at,
    write_some,
)
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until
from ansible_collections.pgha.cluster.tests.support.servers.provision import run_lab

pytestmark = [pytest.mark.on("vote_backups"), pytest.mark.usefixtures("healed")]


def check(cluster: Cluster) -> None:
    cluster.primary().must(f"pgha-backup {cluster.cluster_name} check", timeout=200)


def test_the_deploy_leaves_an_encrypted_backup_and_a_second_one_changes_nothing(clients: Cluster) -> None:
    clients.playbooks.must("deploy")
    again = clients.playbooks.must("deploy", pgha_thorough=True)
    assert not again.changed, again.changes
    status = clients.status()
    assert (status["state"], status["backup"]["label"]) == ("ok", backups(clients)[-1]["label"])
    keeper = clients.lab["backup1"]
    assert keeper.must(f"head -c 8 {REPOSITORY}/backup/{clients.cluster_name}/backup.info") == "Salted__"
    for server in (keeper, *clients.servers()):
        assert not server.must("find /etc/pgbackrest /etc/pgha -type f -perm -004 | xargs grep -l cipher-pass || true")


@pytest.mark.on("vote_backups", "drbd_backups")
def test_a_backup_and_its_verification_spare_the_primary(clients: Cluster) -> None:
    write_some(clients, "before the backup")
    primary, before = clients.primary(), len(backups(clients))
    assert clients.playbooks.must("backup", "--check").changed
    taken = clients.playbooks.must("backup").output
    assert [one["type"] for one in backups(clients)[before:]] == ["incr"]
    assert ("from a standby" in taken) == clients.stack.reads_on_standbys
    checker = clients.other(primary) if clients.stack.reads_on_standbys else primary
    assert list(clients.playbooks.must("verify_backup").changed) == [checker.name]
    assert clients.status()["backup"]["verified_age_seconds"] < 300
    assert "pgha_backup_verified_age_seconds " in health.metrics(checker)
    assert checker.ssh(f"test -e {data_directory(checker)}.pgha-verify").rc == 1


@pytest.mark.on("vote_backups", "drbd_backups")
def test_the_timers_run_each_job_on_one_host(clients: Cluster) -> None:
    unit, before = f"pgha-backup-{clients.cluster_name}", len(backups(clients))
    clients.lab["backup1"].must(
        f"systemctl is-active {unit}-full.timer && systemctl start {unit}-incremental", timeout=300
    )
    assert len(backups(clients)) == before + 1
    said = []
    for server in clients.servers():
        server.must(f"systemctl is-active {unit}-verify.timer && systemctl start {unit}-verify", timeout=300)
        said.append(server.must(f"journalctl -o cat -u {unit}-verify"))
    assert sorted("was restored" in one for one in said) == [False, True]


@pytest.mark.on("pacemaker_backups")
def test_a_tablespace_that_is_newer_than_the_backup_is_not_written_to_by_its_verification(clients: Cluster) -> None:
    primary, directory = clients.primary(), "/var/lib/postgresql/newer"
    for server in clients.servers():
        server.must(f"install -d -o postgres -m 700 {directory}")
    made = (
        f"CREATE TABLESPACE newer LOCATION '{directory}'; CREATE TABLE newer TABLESPACE newer AS SELECT 1; CHECKPOINT"
    )
    clients.must_sql(primary, made)
    archive_segment(clients)
    file = clients.must_sql(primary, "SELECT pg_relation_filepath('newer')")
    listing = f"stat --format=%y {data_directory(primary)}/{file}"
    before = primary.must(listing)
    clients.playbooks.must("verify_backup", pgha_target=primary.name)
    assert primary.must(listing) == before
    # pgha-agent's write probe has a table in every tablespace.
    clients.ask(primary, "SELECT pgha.spare('newer')", "pgha")
    clients.must_sql(primary, "DROP TABLE newer")
    wait_until(lambda: clients.ask(primary, "DROP TABLESPACE newer").rc == 0, 60, "the tablespace is dropped")
    clients.playbooks.must("backup")


@pytest.mark.on("vote_backups", "pacemaker_backups")
def test_wal_that_a_lost_primary_had_not_archived_is_archived_by_its_successor(clients: Cluster) -> None:
    old = clients.primary()
    new = clients.other(old)
    with faults.partitioned(old, clients.lab["backup1"]):
        segments = [fill_segment(clients, old) for _number in range(3)]
        write_some(clients, "not archived")
        assert not archived(clients, segments[0])
        old.must("pkill -STOP -f 'postgres: .*[a]rchiver'; pkill -KILL -f '[a]rchive-push'; pkill -KILL -o -x postgres")
        old.must("pkill -KILL -x postgres || true")
        wait_until(lambda: clients.roles()[new.name] == "primary", 60, "the standby is promoted")
        wait_until(lambda: all(archived(clients, one) for one in segments), 90, "the new primary archives them")
        assert "because no standby was available" in clients.playbooks.must("backup").output
    clients.wait_healthy(180)
    assert backups(clients)[-1]["type"] == "incr"
    assert not clients.finding_codes()


@pytest.mark.on("pacemaker_backups")
def test_wal_that_a_switchover_left_is_archived_by_the_successor_and_not_reported(clients: Cluster) -> None:
    old = clients.primary()
    with faults.service_stopped(clients.lab["backup1"], f"pgha-backup-{clients.cluster_name}-server"):
        segment = fill_segment(clients, old)
        clients.playbooks.must("switchover", pgha_accept="not_archived")
        clients.wait_healthy()
    wait_until(lambda: archived(clients, segment), 180, "the new primary archives it")
    old.must(f"test -e {data_directory(old)}/pg_wal/archive_status/{segment}.ready")
    archive_segment(clients)
    check(clients)
    assert not clients.finding_codes()


def test_a_lost_repository_raises_alerts_drops_wal_and_causes_no_failover(clients: Cluster) -> None:
    limited = {"repository": "host", "encrypt": True, "archive_queue_max": "64MB"}
    with clients.reconfigured(pgha_backup=limited):
        primary, before = clients.primary(), started_at(clients)
        seen = len(health.events(primary))
        with faults.service_stopped(clients.lab["backup1"], f"pgha-backup-{clients.cluster_name}-server"):
            segments = [fill_segment(clients, primary) for _number in range(2)]
            wait_until(
                lambda: "archive_lagging" in health.kinds(primary)[seen:], 30, "the alert, before any WAL is dropped"
            )
            check(clients)
            assert {"archive_lagging", "repository_unavailable"} <= clients.finding_codes()
            assert "pgha_archive_lagging 1" in health.metrics(primary)
            segments += [fill_segment(clients, primary) for _number in range(6)]
            ready = f"ls {data_directory(primary)}/pg_wal/archive_status | grep -c ready"
            wait_until(lambda: int(primary.must(ready)) <= 4, 240, "the queue is cut to its limit")
            # As wal_keep_size would, later.
            primary.must(f"rm -f {data_directory(primary)}/pg_wal/{segments[0]}")
        archive_segment(clients)
        check(clients)
        assert clients.finding_codes() == {"archive_gap"}
        assert "archive_gap" in health.kinds(primary)[seen:]
        assert "a full one, because" in clients.playbooks.must("backup").output
        assert backups(clients)[-1]["type"] == "full"
        assert not clients.finding_codes()
        assert started_at(clients) == before


@pytest.mark.on("vote_backups", "pacemaker_backups")
def test_a_standby_is_rebuilt_from_the_repository_and_can_take_over(clients: Cluster) -> None:
    primary = clients.primary()
    standby = clients.other(primary)
    bulk = (
        "CREATE TABLE bulk WITH (autovacuum_enabled = off) AS SELECT g, md5(g::text) FROM generate_series(1, 1000000) g"
    )
    clients.must_sql(primary, f"{bulk}; VACUUM FREEZE bulk", SHOP, timeout=120)
    clients.playbooks.must("backup")
    name, rows = write_some(clients, "after the backup")
    archive_segment(clients)
    # A file that the standby already has is not fetched, so the repository need not have it.
    keeper, number = clients.lab["backup1"], clients.must_sql(primary, "SELECT pg_relation_filenode('bulk')", SHOP)
    file = keeper.must(
        f"find {REPOSITORY}/backup/{clients.cluster_name}/{backups(clients)[-1]['label']} -name {number}.zst"
    )
    keeper.must(f"mv {file} /var/tmp/hidden")
    clients.playbooks.must("rebuild_standby", pgha_target=standby.name, pgha_rebuild="backup")
    keeper.must(f"mv /var/tmp/hidden {file}")
    assert "pg_basebackup" not in standby.must(f"cat {data_directory(standby)}.pgha-progress")
    assert standby.must(f"ls -d {data_directory(standby)}.pgha-old-*")
    clients.wait_healthy()
    clients.playbooks.must("switchover")
    assert clients.primary().name == standby.name
    assert clients.written()[name] == len(rows)
    assert clients.must_sql(standby, "SELECT count(*) FROM bulk; DROP TABLE bulk", SHOP) == "1000000"


def test_a_new_machine_is_added_from_the_repository(clients: Cluster) -> None:
    name, rows = write_some(clients, "before the replacement")
    standby = clients.other(clients.primary())
    run_lab(clients, drop=[standby.name])
    standby.wait_booted()
    clients.playbooks.must("add_standby", pgha_target=standby.name, pgha_rebuild="backup")
    assert "pg_basebackup" not in standby.must(f"cat {data_directory(standby)}.pgha-progress")
    clients.wait_healthy()
    clients.playbooks.must("switchover")
    assert (clients.primary().name, clients.written()[name]) == (standby.name, len(rows))
