# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""example_minimal on Debian 13, with a company's host names, proxies and backups: the events of ordinary days.

None of them may reach a client, and none may leave the status OK while something is wrong.
"""

import contextlib
import json

import psycopg
import pytest
from ansible_collections.pgha.cluster.tests.support.clients import drivers
from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.clients.client import SHOP
from ansible_collections.pgha.cluster.tests.support.clients.proxies import PORTS
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.operations import steps
from ansible_collections.pgha.cluster.tests.support.servers.lab import must_stay, wait_until
from ansible_collections.pgha.cluster.tests.support.servers.users import add_sudo_user

pytestmark = pytest.mark.on("ordinary_days")


def connect(cluster, port):
    host = cluster.write if port == 5432 else cluster.lab["proxy1"].address
    return psycopg.connect(host=host, port=port, dbname=SHOP, user=SHOP, password=cluster.password, autocommit=True)


def admits(cluster, port):
    with contextlib.suppress(psycopg.OperationalError), connect(cluster, port) as session:
        return bool(session.execute("SELECT 1").fetchall())
    return False


def findings(cluster):
    return {finding["code"]: finding for finding in cluster.status()["findings"]}


def events(server):
    return [json.loads(line)["kind"] for line in server.must("cat /var/lib/pgha-node/events.jsonl").splitlines()]


def test_deploy(cluster, application):
    for server in cluster.lab:
        add_sudo_user(server)
    must_deploy_and_start(application)
    certificate = "openssl x509 -text -in /etc/postgresql/*/main/pgha-server.crt"
    assert "DNS:db.example.com" in cluster.primary().must(certificate)


@pytest.mark.parametrize("entry", ["HAProxy write", "PgBouncer", "Pgpool-II"])
@pytest.mark.parametrize("driver", drivers.DRIVERS)
def test_a_driver_gets_its_own_results(application, driver, entry):
    steps.must_serve_driver(application, driver, entry)


def test_a_rule_that_haproxy_cannot_enforce_is_refused_and_a_reload_applies_it_elsewhere(cluster):
    rule = {"database": "all", "user": SHOP, "address": f"{cluster.prefix}.0.1", "method": "reject"}
    refused = cluster.playbooks.run("reload", postgresql_hba=[rule])
    assert "clients of HAProxy bypass" in refused.output
    assert all(admits(cluster, port) for port in PORTS.values())
    cluster.playbooks.must("reload", postgresql_hba=[{**rule, "user": "all"}])
    assert not any(admits(cluster, port) for port in (5432, *PORTS.values()))
    cluster.playbooks.must("reload")
    assert all(admits(cluster, port) for port in (5432, *PORTS.values()))


def test_a_hanging_observer_reaches_no_client_and_is_restarted(cluster):
    primary, restarts = cluster.primary(), "systemctl show --value --property=NRestarts pgha-observer"
    with connect(cluster, PORTS["haproxy"]) as session:
        primary.must("systemctl kill --signal=STOP pgha-observer")
        must_stay(lambda: session.execute("SELECT 1") and admits(cluster, PORTS["haproxy"]), 20, "clients are served")
        wait_until(lambda: primary.must(restarts) == "1", 60, "the watchdog restarts the observer")
        assert session.execute("SELECT 1").fetchall()


def test_a_cluster_manager_that_is_stopped_in_maintenance_mode_reaches_no_client(cluster):
    cluster.playbooks.must("maintenance", pgha_maintenance="on")
    primary = cluster.primary()
    with connect(cluster, PORTS["haproxy"]) as session, faults.service_stopped(primary, "pacemaker"):
        wait_until(
            lambda: json.loads(primary.must("cat /run/pgha-node/state.json"))["unmanaged"], 60, "it is unmanaged"
        )
        must_stay(lambda: session.execute("SELECT 1") and admits(cluster, PORTS["haproxy"]), 10, "clients are served")
    wait_until(lambda: json.loads(primary.must("cat /run/pgha-node/state.json"))["manager"]["quorum"], 60, "it is back")
    cluster.playbooks.must("maintenance", pgha_maintenance="off")
    cluster.wait_healthy()
    assert cluster.primary().name == primary.name


def test_the_status_reports_what_a_failover_would_not(cluster):
    primary, proxy = cluster.primary(), cluster.lab["proxy1"]
    standby = cluster.other(primary)
    copy = "$(echo /var/lib/postgresql/*/main)/copy"
    standby.must(f"install -m 600 /dev/null {copy}")
    cluster.must_sql(standby, "SELECT pg_wal_replay_pause()")
    proxy.must("chmod 0 /var/lib/pgha-backup/shop/lock")
    assert proxy.ssh("pgha-backup shop backup").rc == 1
    proxy.must("chmod 770 /var/lib/pgha-backup/shop/lock")
    primary.must("pgha-backup shop check")
    with faults.service_stopped(proxy, "pgha-pgbouncer"):
        found = findings(cluster)
        wait_until(lambda: {"proxy_down", "backup_failed"} <= set(events(primary)), 90, "the primary sends alerts")
    cluster.must_sql(standby, "SELECT pg_wal_replay_resume()")
    standby.must(f"rm {copy}")
    assert {"file_inaccessible", "replay_lagging", "proxy_down", "backup_failed"} <= found.keys()


def test_a_backup_outlasts_a_call_by_root_and_a_reload_of_the_certificates(cluster, application):
    proxy = cluster.lab["proxy1"]
    proxy.must("pgbackrest --stanza=shop expire")
    assert not proxy.must("find /var/lib/pgbackrest /var/lib/pgha-backup/shop/lock -user root")
    # This backup takes seconds. It is paused in place of a large one.
    copies, signal = "grep -qs % /var/lib/pgha-backup/shop/job.json", "systemctl kill pgha-backup-shop-job --signal"
    with cluster.playbooks.running("backup", pgha_backup_type="full"):
        proxy.must(f"until {copies}; do sleep 0.05; done; {signal}=STOP", timeout=180)
    for server in cluster.lab:
        server.must("systemctl reload pgha-backup-shop-server")
    module = r"pgrep --full '^\S*python3[.0-9]* -I -$'"
    wait_until(lambda: proxy.ssh(module).rc == 1, 30, "the call of the killed playbook has ended")
    proxy.must(f"{signal}=CONT")
    assert "the job of an interrupted run" in cluster.playbooks.must("backup", pgha_backup_type="full").output
    application.must_have_status_ok()


def test_damage_is_found_blocks_a_switchover_and_ends_with_a_clone(cluster, application):
    standby = cluster.other(cluster.primary())
    application.ask("CREATE TABLE cold AS SELECT generate_series(1, 1000) AS n")
    file = application.ask("VACUUM FREEZE cold; CHECKPOINT; SELECT pg_relation_filepath('cold')").split()[-1]
    cluster.wait_replayed(cluster.primary(), standby)
    application.ask("CHECKPOINT", standby)
    standby.must(f"cd /var/lib/postgresql/*/main && echo damage | dd of={file} bs=1 seek=12000 conv=notrunc")
    result = cluster.playbooks.run("verify_data")
    assert f"{standby.name} is DAMAGED: bad checksum in the file {file}" in result.output, result.output[-3000:]
    assert f"{cluster.primary().name}: no damage found" in result.output
    assert f"pgha_target={standby.name} -e pgha_rebuild=clone" in result.output
    assert "has damaged data" in cluster.playbooks.run("switchover").output
    cluster.playbooks.must("rebuild_standby", pgha_target=standby.name.lower(), pgha_rebuild="clone")
    application.must_have_status_ok()


def test_switchover(application):
    steps.must_switch_over(application)


def test_crash_and_rejoin(application):
    steps.must_survive_crash(application)


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()
