# SPDX-License-Identifier: GPL-3.0-or-later
"""restore.yml brings back exactly the commits up to its target, or leaves the cluster alone."""

import contextlib
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.client import SHOP
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import data_directory
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.backups import (
    REPOSITORY,
    archive_segment,
    backups,
    commits,
    restore,
    started_at,
    write_some,
)
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server
from ansible_collections.pgha.cluster.tests.support.servers.provision import run_lab

pytestmark = [pytest.mark.on("pacemaker_backups", "drbd_backups"), pytest.mark.usefixtures("healed")]


def write_fail_over_and_drop(cluster: Cluster, fault_log: FaultLog) -> tuple[str, str]:
    """Return a time before the drop, as a DBA in New York would type it, and the commits up to it."""
    with fault_log.run(cluster, "power cut before a restore") as run:
        run.mark_fault()
        with faults.power_cut(run.primary):
            run.writes_return(180)
            run.primary_is(run.standby)
    expected = commits(cluster)
    local = "to_char(now() AT TIME ZONE 'America/New_York', 'Mon DD, YYYY HH12:MI:SS.US pm')"
    moment = cluster.must_sql(cluster.primary(), f"SELECT {local}") + " America/New_York"
    write_some(cluster, "after the target")
    cluster.must_sql(cluster.primary(), "DROP TABLE written", SHOP)
    return moment, expected


@contextlib.contextmanager
def replaced(server: Server, path: str, command: str) -> Iterator[None]:
    server.must(f"cp -p {path} /var/tmp/intact && {command} {path}")
    try:
        yield
    finally:
        server.must(f"cp -p /var/tmp/intact {path}")


def refused(cluster: Cluster, why: str, **variables: object) -> None:
    result = cluster.playbooks.run("restore", **{"pgha_confirm": cluster.cluster_name, **variables})
    assert result.rc != 0 and why in " ".join(result.output.split()), result.output[-3000:]


def test_a_dropped_table_comes_back_with_exactly_the_commits_before_it(clients: Cluster, fault_log: FaultLog) -> None:
    moment, expected = write_fail_over_and_drop(clients, fault_log)
    old = clients.primary()
    result = restore(clients, pgha_restore_to=moment)
    assert "DISCARDED: every commit after" in result.output
    assert commits(clients) == expected
    assert old.must(f"ls {data_directory(old)}.pgha-old-*/global/pg_control")


@pytest.mark.on("vote_backups")
def test_a_restore_that_cannot_succeed_leaves_the_cluster_untouched(clients: Cluster) -> None:
    clients.playbooks.must("backup", pgha_backup_type="full")
    keeper, label = clients.lab["backup1"], backups(clients)[-1]["label"]
    segment = archive_segment(clients)
    write_some(clients, "after the segment")
    now = clients.must_sql(clients.primary(), "SELECT now()")
    # Or the primary would archive it again.
    clients.must_sql(clients.primary(), "CHECKPOINT")
    clients.primary().must(f"rm -f {data_directory(clients.primary())}/pg_wal/{segment.rpartition('/')[2][:24]}")
    before = started_at(clients), commits(clients)
    refused(clients, "has no time zone", pgha_restore_to=now[:-3])
    refused(clients, "No backup on the history", pgha_restore_to="2001-01-01 00:00 UTC")
    refused(clients, "was not confirmed", pgha_restore_to=now, pgha_confirm="another")
    assert "DISCARDED" in clients.playbooks.must("restore", "--check", pgha_restore_to=now).output
    with replaced(keeper, segment, "rm"):
        refused(clients, "is missing from the archive", pgha_restore_to="latest")
        refused(clients, "Recovery did not reach", pgha_restore_to=now)
    with replaced(keeper, segment, "truncate --size=100"):
        refused(clients, "Recovery failed", pgha_restore_to="latest")
    with replaced(
        keeper, f"{REPOSITORY}/backup/{clients.cluster_name}/{label}/bundle/1", "shred --iterations=1 --size=64K"
    ):
        refused(clients, "pgbackrest restore failed", pgha_restore_to="latest")
        assert clients.playbooks.run("verify_backup").rc != 0
        assert "backup_verify_failed" in clients.finding_codes()
    assert (started_at(clients), commits(clients)) == before
    assert not clients.primary().must("find /var/lib/postgresql -name '*pgha-clone' -o -name '*pgha-checked'")
    clients.playbooks.must("verify_backup")
    clients.primary().must(f"pgha-backup {clients.cluster_name} check")
    assert not clients.finding_codes()


@pytest.mark.on("pacemaker_backups")
def test_an_interrupted_restore_to_a_restore_point_is_completed(clients: Cluster) -> None:
    name = 'before $HOME\'s 100% "migration"'
    write_some(clients, "before the point")
    expected = commits(clients)
    clients.must_sql(clients.primary(), f"SELECT pg_create_restore_point($x${name}$x$)")
    write_some(clients, "after the point")
    # Only an earlier backup leads to it.
    clients.playbooks.must("backup")
    variables = {"pgha_restore_point": name, "pgha_confirm": clients.cluster_name}
    for task in ("Wait for pgha-backup", "Check that it is stopped", "Let the cluster manager start it"):
        assert clients.playbooks.interrupted("restore", task, **variables)
    assert "restore_incomplete" in clients.finding_codes()
    refused(clients, "was interrupted", pgha_restore_to="latest")
    for task in ("Record that it is started", "Show how the standby was built", "Take the backup"):
        clients.playbooks.interrupted("restore", task, **variables)
        if "restore_incomplete" not in clients.finding_codes():
            break
    else:
        restore(clients, pgha_restore_point=name)
    assert commits(clients) == expected


@pytest.mark.on("vote_backups", "drbd_backups")
def test_new_servers_are_restored_from_the_repository_alone(clients: Cluster, fault_log: FaultLog) -> None:
    fault_log.kept = {}
    write_some(clients, "before the loss")
    expected = commits(clients)
    lsn = clients.must_sql(clients.primary(), "SELECT pg_current_wal_insert_lsn()")
    clients.must_sql(clients.primary(), "DROP TABLE written", SHOP)
    archive_segment(clients)
    run_lab(clients, drop=list(clients.database))
    for server in clients.servers():
        server.wait_booted()
        assert server.ssh("test -e /etc/pgha").rc == 1, "it is the old machine"
    restore(clients, pgha_restore_to=lsn.lower())
    assert commits(clients) == expected
    with fault_log.run(clients, "power cut after a restore") as run:
        run.mark_fault()
        with faults.power_cut(run.primary):
            run.writes_return(180)
            run.primary_is(run.standby)
