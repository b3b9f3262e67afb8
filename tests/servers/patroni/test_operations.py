# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbooks on the stack patroni, where the tests for all stacks do not cover them."""

import re
import time

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import data_directory, wait_until_ok
from ansible_collections.pgha.cluster.tests.support.operations.drills import report_in
from ansible_collections.pgha.cluster.tests.support.operations.steps import must_hold_no_secret
from ansible_collections.pgha.cluster.tests.support.servers import health
from ansible_collections.pgha.cluster.tests.support.servers.examples import PAIR
from ansible_collections.pgha.cluster.tests.support.servers.lab import must_stay, wait_until
from ansible_collections.pgha.cluster.tests.support.servers.provision import run_lab
from ansible_collections.pgha.cluster.tests.support.servers.setups import PATRONI_THIRD_NODE

pytestmark = [pytest.mark.on("patroni_faults"), pytest.mark.usefixtures("healed")]
SLOTS = "SELECT string_agg(slot_name, ' ' ORDER BY slot_name) FROM pg_replication_slots"


def test_a_switchover_is_reported_as_one(clients, fault_log):
    since = time.time()
    with fault_log.run(clients, "switchover") as run:
        run.mark_fault()
        assert ": OK: healthy" in clients.playbooks.must("switchover").output
        run.primary_is(run.standby)
    assert {"switchover", "failover"} & set(health.kinds(run.standby, since)) == {"switchover"}
    assert (health.code(run.standby, "/primary"), health.code(run.primary, "/sync")) == (200, 200)


def test_a_switchover_that_patroni_refuses_fails_with_its_reason(clients):
    primary, config = clients.primary(), "/etc/patroni/config.yml"
    reload = "systemctl kill -s HUP --kill-who=main patroni"

    def denied():
        return "403" in primary.must(f"patronictl -c {config} reload --force {clients.cluster_name} {primary.name}")

    try:
        primary.must(f"sed -i.saved 's/allowlist: .*/allowlist: [192.0.2.1]/' {config} && {reload}")
        wait_until(denied, 60, "the REST API denies changes")
        refused = clients.playbooks.run("switchover")
    finally:
        primary.must(f"mv {config}.saved {config} && {reload}")
        wait_until(lambda: not denied(), 60, "the REST API accepts changes")
    assert "Patroni did not promote" in refused.errors, refused.output[-3000:]
    assert clients.primary().name == primary.name


def test_a_setting_that_patroni_controls_is_applied_by_a_rolling_restart(clients, fault_log):
    try:
        clients.playbooks.must("reload", pgha_postgresql_settings={"track_commit_timestamp": True, "work_mem": "6MB"})
        assert [clients.sql(one, "SHOW work_mem") for one in clients.servers()] == ["6MB", "6MB"]
        assert clients.status()["restart_pending"] == {name: ["track_commit_timestamp"] for name in clients.database}
        with fault_log.run(clients, "rolling restart") as run:
            run.mark_fault()
            clients.playbooks.must("rolling_restart")
        assert [clients.sql(one, "SHOW track_commit_timestamp") for one in clients.servers()] == ["on", "on"]
    finally:
        clients.playbooks.must("reload")
        clients.playbooks.must("rolling_restart")


def test_synchronous_mode_turned_off_by_hand_is_reported_and_undone(clients):
    clients.primary().must("patronictl -c /etc/patroni/config.yml edit-config --force -q -s synchronous_mode=false")
    assert "synchronous_mode is off" in str(clients.status()["problems"])
    clients.playbooks.must("reload")
    wait_until_ok(clients, 60)


def test_in_strict_mode_no_commit_is_acknowledged_without_a_standby(clients):
    primary = clients.primary()
    try:
        clients.playbooks.must("reload", pgha_replication_mode="strict")
        with faults.service_stopped(clients.other(primary), "patroni"):
            primary.must("systemd-run -q --collect -p User=postgres psql -c 'CREATE TABLE waits (); DROP TABLE waits'")
            waiting = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
            wait_until(lambda: clients.sql(primary, waiting) == "1", 20, "the commit waits")
            must_stay(
                lambda: clients.sql(primary, waiting) == "1", 25, "the commit waits through two of Patroni's loops"
            )
        wait_until(lambda: clients.sql(primary, waiting) == "0", 60, "the standby has acknowledged it")
    finally:
        clients.playbooks.must("reload")
    clients.wait_healthy()


def test_maintenance_mode_pauses_patroni(clients):
    try:
        assert "maintenance mode" in clients.playbooks.must("maintenance", pgha_maintenance="on").output
        assert "would not restart the old primary" in clients.playbooks.run("switchover").errors
    finally:
        clients.playbooks.must("maintenance", pgha_maintenance="off")
    wait_until_ok(clients, 60)


def test_a_standby_is_cloned_and_its_old_data_is_kept(clients):
    standby = clients.other(clients.primary())
    result = clients.playbooks.must("rebuild_standby", pgha_target=standby.name, pgha_rebuild="clone")
    assert "; redundant" in result.output, result.output[-3000:]
    standby.must(f"ls {data_directory(standby)}.pgha-old-*/global/pg_control")
    assert clients.must_sql(clients.primary(), SLOTS) == standby.name


def test_a_standby_that_lacks_commits_is_promoted_only_on_request(clients):
    primary = clients.primary()
    standby = clients.other(primary)
    standby.must("systemctl stop patroni", timeout=90)
    clients.must_sql(primary, "CREATE TABLE only_here ()", timeout=60)
    with faults.power_cut(primary):
        standby.must("systemctl start patroni")
        wait_until(lambda: not (health.state(standby).get("manager") or {"primary": "?"})["primary"], 90, "no leader")
        wait_until(lambda: clients.roles()[standby.name] == "standby", 60, "it runs as a standby")
        refused = clients.playbooks.run("failover", pgha_target=standby.name)
        assert "may lack acknowledged commits" in refused.errors, refused.output[-3000:]
        clients.playbooks.must("failover", pgha_target=standby.name, pgha_accept_loss=standby.name)
        assert clients.roles()[standby.name] == "primary"
    clients.recover()
    assert clients.must_sql(primary, "SELECT to_regclass('only_here') IS NULL") == "t"


def test_only_patroni_starts_postgresql(clients):
    standby = clients.other(clients.primary())
    with faults.service_stopped(standby, "patroni"):
        refused = standby.ssh("pg_ctlcluster --skip-systemctl-redirect $(ls /etc/postgresql) main start")
        assert (refused.rc != 0, "start-permit" in refused.stderr + refused.stdout) == (True, True), refused
    clients.wait_healthy()


def test_unattended_upgrades_leave_patroni_alone(clients):
    patterns = clients.primary().must(
        "apt-config dump --no-empty --format '%v%n' Unattended-Upgrade::Package-Blacklist"
    )
    for package in ("patroni", "libzookeeper-java"):
        assert any(re.match(pattern, package) for pattern in patterns.split()), package


def test_a_drill_passes(clients, tmp_path):
    wait_until_ok(clients, 60)
    clients.playbooks.must("drill", pgha_confirm=clients.cluster_name, pgha_output_directory=str(tmp_path))
    report = report_in(tmp_path)
    assert (report["passed"], [one["fault"] for one in report["faults"]]) == (True, ["switchover", "kill", "stall"])


@pytest.mark.parametrize(("playbook", "reason"), [("fence_check", "has no fence devices"), ("upgrade", "has neither")])
def test_what_does_not_apply_is_refused(clients, playbook, reason):
    refused = clients.playbooks.run(playbook)
    assert (refused.rc != 0, reason in refused.errors, refused.changed) == (True, True, {})


def test_a_node_is_added_and_removed(clients, fault_log):
    two = clients.playbooks
    three = clients.playbooks_with(PATRONI_THIRD_NODE)
    run_lab(clients, further=three.further)
    try:
        with fault_log.run(clients, "standby added") as run:
            run.mark_fault()
            assert ": OK: healthy" in three.must("add_standby", pgha_target="db3").output
            clients.playbooks, clients.database = three, (*PAIR, "db3")
            run.must_stay(1)
        assert "runs one of the three servers" in three.run("remove_standby", pgha_target="db2").errors
        three.must("remove_standby", pgha_target="db3")
        assert clients.lab["db3"].ssh("systemctl start patroni; pgrep -x 'postgres|patroni'").rc == 1
        must_hold_no_secret(clients.lab["db3"])
    finally:
        clients.playbooks, clients.database = two, PAIR
        run_lab(clients, drop=["db3"])
    wait_until_ok(clients, 60)
