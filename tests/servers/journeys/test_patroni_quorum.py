# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Three busy nodes of Patroni 4 that release 0.4.0 has deployed get the quorum mode and failover slots."""

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.operations import steps, upgrades
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = pytest.mark.on("patroni_quorum")
ETCD_PORT = 2479
LOGICAL = {"shared_preload_libraries": "pg_stat_statements", "wal_level": "logical"}
CHANGES = "pg_logical_slot_{}_changes('feed', NULL, NULL) WHERE data LIKE 'message:%prefix: test,%'"


def standbys_of(cluster, primary):
    return [server for server in cluster.servers() if server.name != primary.name]


def must_have_a_quorum(cluster):
    primary = cluster.primary()
    voters = [f"{one.name} streaming quorum" for one in standbys_of(cluster, primary)]
    wait_until(lambda: sorted(cluster.standbys(primary)) == voters, 90, "either standby may confirm a commit")


def must_keep_the_slot(cluster, application, move):
    """A change that the client has not fetched before the move is there after it."""
    primary = cluster.primary()

    def copied():
        application.ask(f"SELECT pg_log_standby_snapshot(); SELECT count(*) FROM {CHANGES.format('get')}", primary)
        usable = "SELECT synced AND NOT temporary FROM pg_replication_slots WHERE slot_name = 'feed'"
        return all(cluster.sql(one, usable) == "t" for one in standbys_of(cluster, primary))

    wait_until(copied, 120, "both standbys have a copy of the slot")
    awaited = ", ".join(one.name for one in standbys_of(cluster, primary))
    wait_until(lambda: cluster.sql(primary, "SHOW synchronized_standby_slots") == awaited, 30, "the client waits")
    application.ask(f"SELECT pg_logical_emit_message(true, 'test', 'last of {primary.name}')", primary)
    move(application)
    assert f"last of {primary.name}" in application.ask(f"SELECT data FROM {CHANGES.format('peek')}")
    must_have_a_quorum(cluster)


def test_the_release_deploys(cluster, application):
    cluster.playbooks.variables["pgha_postgresql_settings"] = LOGICAL
    upgrades.must_deploy_the_release(cluster, application, "status")
    assert sorted(line.split()[-1] for line in cluster.standbys(cluster.primary())) == ["async", "sync"]


def test_the_upgrade_restarts_nothing_and_turns_the_quorum_mode_on(cluster, application, example):
    upgrades.must_upgrade(application, example)
    must_have_a_quorum(cluster)
    application.must_have_status_ok()


def test_no_standby_is_promoted_while_another_confirms_commits_of_the_primary(cluster, application):
    """db3 answers its peer, but cannot learn of a new leader. Without a load, Patroni finds db2 as good as db3."""
    primary, candidate, voter = cluster.servers()
    decided = "journalctl -u patroni --grep 'is not promoted: db3|promoted self|position of db3 is ahead'"
    gate = "runuser -u postgres -- /usr/local/sbin/pgha-may-promote"
    application.stop()
    with faults.main_process_paused(primary, "patroni"), faults.port_blocked(voter, ETCD_PORT):
        wait_until(lambda: candidate.ssh(decided).rc == 0, 90, "the lease has expired, and db2 has decided")
        assert "db3 may have confirmed more commits of db1" in candidate.ssh(gate, timeout=120).stderr
        assert cluster.primary().name == primary.name
        application.ask("CREATE TABLE confirmed AS SELECT 1 AS n", primary)
    application.resume()
    cluster.wait_healthy()
    must_have_a_quorum(cluster)
    assert application.ask("TABLE confirmed") == "1"


def test_a_logical_slot_outlasts_a_switchover(cluster, application):
    application.ask("SELECT pg_create_logical_replication_slot('feed', 'test_decoding', failover => true)")
    must_keep_the_slot(cluster, application, steps.must_switch_over)


def test_a_logical_slot_outlasts_a_power_cut(cluster, application):
    must_keep_the_slot(cluster, application, steps.must_survive_power_cut)
    application.ask("SELECT pg_drop_replication_slot('feed')")


def test_the_loss_of_a_standby_costs_no_pause(cluster, application):
    with application.step("power cut of a standby", answer_seconds=100.0) as run, faults.power_cut(run.standby):
        wait_until(lambda: "NOT REDUNDANT" in run.primary.ssh("pgha status").stdout.upper(), 90, "status says so")
        run.writes_return(steps.OUTAGE_SECONDS)
        run.must_not_have_paused()
    must_have_a_quorum(cluster)


def test_a_second_deploy_goes_unnoticed(application):
    steps.must_deploy_again_unnoticed(application)


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()


def test_only_the_operator_promotes_one_of_two_voters(cluster):
    """One of the two lost nodes is db3, which runs no member of etcd."""
    primary = cluster.primary()
    last, other = standbys_of(cluster, primary)
    with faults.power_cut(primary, other):
        members = "patronictl -c /etc/patroni/config.yml list"
        wait_until(lambda: "Leader" not in last.must(members), 90, "the lease has expired")
        assert "may lack acknowledged commits" in cluster.playbooks.run("failover", pgha_target=last.name).errors
        cluster.playbooks.must("failover", pgha_target=last.name, pgha_accept_loss=last.name)
        cluster.must_sql(last, "CREATE TABLE alone ()", timeout=90)
    cluster.wait_healthy()
    must_have_a_quorum(cluster)
