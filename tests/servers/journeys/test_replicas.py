# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A busy cluster gets the two replicas of the guide, of which r2 is delayed. They follow it, and are removed."""

import contextlib
import shlex

import psycopg
import pytest
from ansible_collections.pgha.cluster.tests.support import guides
from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.clients.client import SHOP
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.operations import steps
from ansible_collections.pgha.cluster.tests.support.servers import health
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = pytest.mark.on("replicas", "replicas_patroni")
REPLICAS, REPLICA_PORT, READ_PORT = ("r1", "r2"), 5002, 5001
SENDERS = "SELECT application_name, sync_state FROM pg_stat_replication WHERE application_name ~ 'replica' ORDER BY 1"
SLOTS = "SELECT string_agg(slot_name, ' ' ORDER BY slot_name) FROM pg_replication_slots WHERE slot_name ~ 'replica'"


def connect(cluster, port):
    login = {"dbname": SHOP, "user": SHOP, "password": cluster.password, "connect_timeout": 10}
    return psycopg.connect(host=cluster.lab["vote1"].address, port=port, autocommit=True, **login)


def served_by(cluster, port):
    with connect(cluster, port) as session:
        return session.execute("SELECT host(inet_server_addr())").fetchone()[0]


def must_follow(cluster):
    primary = cluster.primary()
    for name in REPLICAS:

        def streams(name=name):
            state = health.state(cluster.lab[name])
            return state.get("streaming") and state["upstream"] in primary.addresses.values()

        wait_until(streams, 180, f"{name} streams from {primary.name}")
    cluster.wait_replayed(primary, cluster.lab["r1"])
    # What a replica publishes may be from before its stream was ended.
    senders = [f"pgha__replica_{name}|async" for name in REPLICAS]
    wait_until(lambda: cluster.must_sql(primary, SENDERS).split() == senders, 30, f"the primary has {senders}")


def test_deploy_without_replicas(cluster, application):
    listed = cluster.inventory / "more_0.yml"
    aside = listed.rename(cluster.work / listed.name)
    try:
        must_deploy_and_start(application)
    finally:
        aside.rename(listed)


def test_replicas_are_added_under_load(cluster, application):
    before = cluster.instances()
    with application.step("adding replicas", answer_seconds=100.0) as run:
        output = cluster.playbooks.must("deploy").output
        run.must_stay(1)
        run.must_not_have_paused()
    assert cluster.instances() == before
    assert "replicas, HAProxy" in output and "the delayed replica r2" in output
    must_follow(cluster)


def test_a_second_deploy_changes_nothing(cluster):
    for options in ((), ("--check",)):
        again = cluster.playbooks.must("deploy", *options)
        assert not again.changed, again.changes


def test_only_the_replica_port_leads_to_a_replica_and_not_to_the_delayed_one(cluster, application):
    r1, r2 = (cluster.lab[name] for name in REPLICAS)
    assert {served_by(cluster, REPLICA_PORT) for _attempt in range(4)} == {r1.address}
    assert not {served_by(cluster, READ_PORT) for _attempt in range(4)} & {r1.address, r2.address}
    codes = [health.code(host, path) for host in (r1, r2) for path in ("/read-replica", "/replica")]
    assert codes == [200, 503, 503, 503]
    assert application.ask("SHOW work_mem; SHOW shared_preload_libraries", r1).split() == ["64MB", "pg_stat_statements"]


def test_a_long_report_outlasts_vacuum(cluster, application):
    r1 = cluster.lab["r1"]
    application.ask(f"SET ROLE {SHOP}; CREATE TABLE sold AS SELECT generate_series(1, 1000) AS n")
    cluster.wait_replayed(cluster.primary(), r1)
    with connect(cluster, REPLICA_PORT) as report:
        report.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM sold")
        application.ask("DELETE FROM sold")
        wait_until(lambda: application.ask("VACUUM sold; SELECT pg_relation_size('sold')") == "0", 60, "it is vacuumed")
        # PostgreSQL's default would cancel it after 30 seconds.
        wait_until(lambda: (health.state(r1).get("lag_seconds") or 0) > 35, 90, "the replay waits for the report")
        assert report.execute("SELECT count(*) FROM sold").fetchone() == (1000,)
    must_follow(cluster)


def test_a_frozen_replica_holds_back_neither_commits_nor_a_switchover(cluster, application):
    with application.step("frozen replica") as run, faults.frozen(cluster.lab["r1"]):
        application.wait_busy()
        run.must_stay(1)
        run.must_not_have_paused()
    with application.step("switchover, frozen replica") as run, faults.frozen(cluster.lab["r1"]):
        cluster.playbooks.must("switchover")
        assert cluster.primary().name != run.primary.name
        cluster.wait_healthy()
        status = cluster.status()
    assert (status["state"], status["redundant"]) == ("ok", True)
    assert [replica["state"] for replica in status["replicas"]] == ["down", "streaming"]
    assert "replica_down" in {finding["code"] for finding in status["findings"]}
    must_follow(cluster)


def test_replicas_that_are_ahead_of_the_new_primary_follow_it(cluster, application):
    replicas = [cluster.lab[name] for name in REPLICAS]

    @contextlib.contextmanager
    def power_cut_after_wal_that_only_replicas_get(primary):
        standby = cluster.other(primary)
        # The standby's WAL sender stops, and no cluster manager notices that in time.
        sender = (
            f"SELECT pid FROM pg_stat_replication WHERE application_name = '{standby.name}' AND state = 'streaming'"
        )
        pid = cluster.must_sql(primary, sender)
        lost = "SET synchronous_commit = local; CREATE TABLE only_replicas (); SELECT pg_sleep(0.3)"
        cluster.must_sql(primary, f"\\! kill -STOP {pid}\n{lost}")
        with faults.power_cut(primary):
            yield

    steps.must_fail_over(application, "power cut", power_cut_after_wal_that_only_replicas_get)
    must_follow(cluster)
    for replica in replicas:
        kept = replica.must("ls -d /var/lib/postgresql/*/main.pgha-*")
        assert "pgha-diverged-" in kept and "pgha-old-" not in kept, kept
        assert cluster.must_sql(replica, "SELECT to_regclass('only_replicas') IS NULL") == "t"
    assert application.ask("SELECT to_regclass('sold') IS NULL", replicas[1]) == "t", "r2 has lost its delay"


def test_a_replica_cannot_be_started_by_hand(cluster):
    r1 = cluster.lab["r1"]
    with faults.service_stopped(r1, "pgha-replica"):
        r1.must("systemctl stop pgha-standby", timeout=120)
        assert r1.ssh("pg_ctlcluster $(pg_lsclusters -h | cut -d' ' -f1) main start").rc != 0
        start = "cd / && runuser -u postgres -- /usr/lib/postgresql/*/bin/postgres -D /var/lib/postgresql/*/main"
        assert "start-permit" in r1.ssh(start).stderr
    must_follow(cluster)


def test_a_setting_that_needs_a_restart_and_new_secrets_reach_the_replicas(cluster, application):
    listed = cluster.inventory / "more_0.yml"
    listed.write_text(listed.read_text().replace("work_mem: 64MB", "shared_buffers: 200MB, max_connections: 20"))
    steps.must_not_interrupt(application, "rotate_secrets")
    assert application.ask("SHOW shared_buffers; SHOW max_connections", cluster.lab["r1"]).split() == ["200MB", "200"]
    application.ask("SELECT pg_terminate_backend(pid) FROM pg_stat_replication WHERE application_name ~ 'replica'")
    must_follow(cluster)


def test_a_replica_is_removed(cluster, application):
    name, value = shlex.split(guides.example("guides/replicas.md", "remove_replica"))[-1].split("=")
    steps.must_not_interrupt(application, "remove_replica", **{name: value})
    assert {cluster.must_sql(node, SLOTS) for node in cluster.servers()} == {"pgha__replica_r1"}
    steps.must_hold_no_secret(cluster.lab["r2"])
    assert cluster.lab["r2"].ssh("pgrep postgres").rc == 1


def test_the_cluster_is_removed_with_its_replica(cluster, application):
    application.stop()
    primary = cluster.primary()
    cluster.playbooks.must("remove_cluster", pgha_confirm=cluster.cluster_name)
    assert cluster.must_sql(primary, SLOTS) == ""
    steps.must_hold_no_secret(cluster.lab["r1"])
    assert cluster.lab["r1"].ssh("pgrep postgres").rc == 1
