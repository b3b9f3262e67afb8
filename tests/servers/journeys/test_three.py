# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""example_three under load: any one node may fail, and every acknowledged commit is on two machines all the time."""

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.failures import faults, sickness
from ansible_collections.pgha.cluster.tests.support.operations import steps
from ansible_collections.pgha.cluster.tests.support.operations.drills import report_in
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

on = pytest.mark.on
pytestmark = on("three")


def standbys_of(cluster, primary):
    return [server for server in cluster.servers() if server.name != primary.name]


def must_wait_for_a_standby(cluster):
    primary = cluster.primary()
    assert cluster.must_sql(primary, "SHOW synchronous_standby_names")
    assert [line for line in cluster.standbys(primary) if line.endswith((" streaming quorum", " streaming sync"))]


def test_deploy(application):
    must_deploy_and_start(application)
    must_wait_for_a_standby(application.cluster)


def test_switchover_to_a_named_node(cluster, application):
    with application.step("switchover") as run:
        # Not the one that it would choose by itself.
        target = standbys_of(cluster, run.primary)[-1]
        cluster.playbooks.must("switchover", pgha_target=target.name)
        assert cluster.primary().name == target.name
    must_wait_for_a_standby(cluster)


def test_crash(cluster, application):
    steps.must_survive_crash(application)
    must_wait_for_a_standby(cluster)


def test_power_cut_and_rejoin(cluster, application):
    with application.step("power cut") as run, faults.power_cut(run.primary):
        run.writes_return(steps.OUTAGE_SECONDS)
        must_wait_for_a_standby(cluster)
    must_wait_for_a_standby(cluster)


def test_the_loss_of_a_standby_costs_no_pause(cluster, application):
    with application.step("power cut of a standby", answer_seconds=100.0) as run:
        with faults.power_cut(run.standby):
            wait_until(lambda: len(cluster.standbys(run.primary)) == 1, 90, "the primary has given the standby up")
            run.writes_return(steps.OUTAGE_SECONDS)
            must_wait_for_a_standby(cluster)
            run.must_not_have_paused()
        run.must_stay(1)
    must_wait_for_a_standby(cluster)


@on(long=["three"])
def test_the_standby_with_the_highest_priority_takes_over(cluster, application):
    preferred = standbys_of(cluster, cluster.primary())[-1]
    cluster.declare(
        "priority", {"pgha_failover_priority": f"{{{{ 5 if inventory_hostname == '{preferred.name}' else 1 }}}}"}
    )
    steps.must_not_interrupt(application, "deploy")
    assert cluster.status()["survives"] == {"any_one_node": True, "any_two_nodes": False, "zones": {}}
    steps.must_survive_power_cut(application)
    assert cluster.primary().name == preferred.name


@on(long=["three"])
def test_rolling_restart(cluster, application):
    settings = {**application.variables["pgha_postgresql_settings"], "wal_level": "logical"}
    cluster.playbooks.variables = {**cluster.playbooks.variables, "pgha_postgresql_settings": settings}
    with application.step("rolling restart"):
        cluster.playbooks.must("deploy")
        cluster.playbooks.must("rolling_restart")
    assert [cluster.must_sql(server, "SHOW wal_level") for server in cluster.servers()] == ["logical"] * 3


@on(long=["three"])
def test_a_logical_client_stays_behind_each_standby_and_outlasts_any_node(cluster, application):
    def advances(server):
        """A client gets a change only if the slot may advance that far."""
        change = "SELECT pg_current_xact_id(), pg_log_standby_snapshot(); SET statement_timeout = '1s'"
        advance = "SELECT pg_replication_slot_advance('feed', pg_current_wal_flush_lsn())"
        return cluster.ask(server, f"{change}; {advance}").rc == 0

    def copied(primary):
        usable = "SELECT synced AND NOT temporary FROM pg_replication_slots WHERE slot_name = 'feed'"
        return advances(primary) and all(cluster.sql(one, usable) == "t" for one in standbys_of(cluster, primary))

    with application.step("a standby falls behind a logical client") as run:
        cluster.must_sql(run.primary, "SELECT pg_create_logical_replication_slot('feed', 'pgoutput', failover => true)")
        wait_until(lambda: copied(run.primary), 120, "both standbys have a copy of the slot")
        with faults.slowed(run.standby, "1 bytes/second"):
            assert not advances(run.primary)
            wait_until(lambda: advances(run.primary), 90, "the slot no longer waits for the lost standby")
    with application.step("power cut with a logical client") as run:
        wait_until(lambda: copied(run.primary), 120, "both standbys have a copy of the slot")
        with faults.power_cut(run.primary):
            run.writes_return(steps.OUTAGE_SECONDS)
            successor = cluster.primary()
            assert cluster.must_sql(successor, "SHOW synchronized_standby_slots")
            wait_until(lambda: advances(successor), 60, "the slot advances on the new primary")
    cluster.must_sql(successor, "SELECT pg_drop_replication_slot('feed')")


@on(long=["three"])
def test_a_sick_primary_is_replaced(cluster, application):
    before = cluster.primary()
    sickness.must_survive(application, "postmaster stopped")
    assert cluster.primary().name != before.name


@on(long=["three"])
def test_rebuild(application):
    steps.must_rebuild_from_a_node(application)


@on(long=["three"])
def test_the_operator_promotes_the_last_node(cluster, application):
    with application.step("loss of the majority") as run:
        first, last = standbys_of(cluster, run.primary)
        with faults.power_cut(first):
            # From then on it has every commit, although it cannot prove that later.
            alone = [f"{last.name} streaming sync"]
            wait_until(lambda: cluster.standbys(run.primary) == alone, 90, "commits wait for the last standby")
            assert not cluster.status()["redundant"]
            with faults.power_cut(run.primary):
                run.mark_fault()
                wait_until(lambda: "no_quorum" in cluster.finding_codes(), 90, "status reports the lost majority")
                order = {"pgha_target": last.name, "pgha_accept_loss": last.name}
                assert "pgha_accept=node_down" in cluster.playbooks.run("failover", **order).output
                run.assert_no_writes()
                cluster.playbooks.must("failover", **order, pgha_accept="node_down")
                run.writes_return(steps.OUTAGE_SECONDS)
        wait_until(lambda: "rejoin_waiting" in cluster.finding_codes(), 120, "the former primary awaits the operator")
        cluster.playbooks.must("rebuild_standby")
    must_wait_for_a_standby(cluster)


@on(long=["three"])
def test_the_drill(cluster, tmp_path):
    cluster.playbooks.must("drill", pgha_confirm=cluster.cluster_name, pgha_output_directory=str(tmp_path))
    faults_run = report_in(tmp_path)["faults"]
    moved = [one["fault"] for one in faults_run if one["primary_before"] != one["primary_after"]]
    assert (len(faults_run), moved) == (6, ["switchover", "kill", "hang", "isolate_primary"])


@on(long=["three"])
def test_reboots(application):
    steps.must_reboot(application)


@on(long=["three"])
def test_backup(application):
    steps.must_not_interrupt(application, "backup", pgha_backup_type="full")


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()


@on(long=["three"])
def test_restore(cluster, application):
    steps.must_restore(application)
    must_wait_for_a_standby(cluster)


@on(long=["three"])
def test_removal(application):
    steps.must_remove_cluster(application)
