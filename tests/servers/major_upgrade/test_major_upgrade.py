# SPDX-License-Identifier: GPL-3.0-or-later
"""upgrade.yml takes a cluster from PostgreSQL 15 to 17 under load, or leaves it on 15."""

import contextlib
import time
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.client import SHOP
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PlaybookResult
from ansible_collections.pgha.cluster.tests.support.servers.backups import backups, started_at
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server

pytestmark = [pytest.mark.on("pacemaker_major"), pytest.mark.usefixtures("healed")]
NEW = {"postgresql_version": 17}


def upgrade(cluster: Cluster, *options: str) -> PlaybookResult:
    return cluster.playbooks.run("upgrade", *options, pgha_confirm=cluster.cluster_name, **NEW)


def refused(cluster: Cluster, why: str) -> None:
    result = upgrade(cluster)
    assert result.rc != 0 and why in " ".join(result.output.split()), result.output[-4000:]


def version(cluster: Cluster) -> str:
    return cluster.must_sql(cluster.primary(), "SHOW server_version_num")[:2]


@contextlib.contextmanager
def existing(cluster: Cluster, create: str, drop: str) -> Iterator[None]:
    cluster.must_sql(cluster.primary(), create, SHOP)
    try:
        yield
    finally:
        cluster.must_sql(cluster.primary(), drop, SHOP)


@contextlib.contextmanager
def failing_after_the_link(server: Server) -> Iterator[None]:
    path = "/usr/lib/postgresql/17/bin/pg_upgrade"
    script = f'#!/bin/sh\n{path}.real "$@" || exit\ncase "$*" in *--check*) ;; *) echo "disk full"; exit 1 ;; esac\n'
    assert server.ssh(f"mv {path} {path}.real && cat >{path} && chmod 755 {path}", stdin=script).rc == 0
    try:
        yield
    finally:
        server.must(f"mv {path}.real {path}")


def test_the_preflight_refuses_what_would_break_without_stopping_anything(clients: Cluster) -> None:
    before = started_at(clients)
    planned = upgrade(clients, "--check")
    assert planned.rc == 0 and "point of no return" in planned.output and not planned.changed, planned.output[-3000:]
    with existing(
        clients, "SELECT pg_create_physical_replication_slot('mine')", "SELECT pg_drop_replication_slot('mine')"
    ):
        refused(clients, "does not keep the replication slots mine")
    # PostgreSQL 17 no longer has it.
    with existing(clients, "CREATE EXTENSION adminpack", "DROP EXTENSION adminpack"):
        refused(clients, "lacks the extensions adminpack")
    with existing(clients, "CREATE TABLE unstable (f regproc)", "DROP TABLE unstable"):
        refused(clients, "public.unstable.f")
    # The two versions are built with different versions of ICU.
    with existing(clients, 'CREATE TABLE sorted (t text COLLATE "de-x-icu" PRIMARY KEY)', "DROP TABLE sorted"):
        refused(clients, "the collation de-x-icu")
    assert started_at(clients) == before


@pytest.mark.on("pacemaker_major", "drbd_major")
def test_a_failure_or_an_interruption_before_the_first_start_rolls_back(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "pg_upgrade fails") as run:
        run.mark_fault()
        with failing_after_the_link(run.primary):
            refused(clients, "The upgrade was rolled back")
        run.writes_return(60)
        run.primary_is(run.primary)
    with fault_log.run(clients, "upgrade interrupted") as run:
        run.mark_fault()
        assert clients.playbooks.interrupted("upgrade", "Require the result", pgha_confirm=clients.cluster_name, **NEW)
        assert "upgrade.yml" in clients.status()["next"][0]
        refused(clients, "The upgrade was rolled back")
        run.writes_return(60)
        run.primary_is(run.primary)
    assert version(clients) == "15"
    assert not clients.finding_codes()


@pytest.mark.on("pacemaker_major", "vote_major", "drbd_major")
def test_the_upgrade_keeps_every_commit_and_failover_works_afterwards(clients: Cluster, fault_log: FaultLog) -> None:
    primary = clients.primary()
    tables = "CREATE TABLE kept AS SELECT generate_series(1, 100000) AS n; CREATE UNLOGGED TABLE unlogged AS SELECT 1"
    clients.must_sql(primary, tables)
    holders = clients.servers() if clients.stack.reads_on_standbys else [primary]

    def inodes() -> list[str]:
        where = "SELECT current_setting('data_directory') || '/' || pg_relation_filepath('kept')"
        return [one.must(f"stat --format=%i {clients.must_sql(one, where)}") for one in holders]

    with fault_log.run(clients, "major upgrade") as run:
        before = inodes()
        clients.playbooks.variables = {**clients.playbooks.variables, **NEW}
        run.mark_fault()
        assert clients.playbooks.interrupted("upgrade", "Say what is left", pgha_confirm=clients.cluster_name)
        run.traffic.wait_writes(time.monotonic(), 30, "clients commit before the rest of the upgrade")
        result = clients.playbooks.must("upgrade", pgha_confirm=clients.cluster_name)
        assert "OK: healthy; redundant" in result.output, result.output[-3000:]
        run.primary_is(primary)
    assert version(clients) == "17"
    assert inodes() == before, "the data was copied"
    assert clients.must_sql(primary, "SELECT count(*) FROM pg_stats WHERE tablename = 'kept'") == "1"
    assert backups(clients)[-1]["database"]["id"] == 2
    assert not clients.playbooks.must("upgrade").changed
    with fault_log.run(clients, "power cut after the upgrade") as run:
        run.mark_fault()
        with faults.power_cut(run.primary):
            run.writes_return(180)
            run.primary_is(run.standby)
    assert clients.must_sql(clients.primary(), "SELECT count(*) FROM kept") == "100000"
    clients.playbooks.must("verify_backup")
