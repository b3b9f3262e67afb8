# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""From a plain Debian PostgreSQL to example_vote with backups, 30 ms away, under load."""

import re
import subprocess
import time

import pytest
from ansible_collections.pgha.cluster.tests.support.operations import steps
from ansible_collections.pgha.cluster.tests.support.operations.sites import (
    entry_of,
    must_be_standby_cluster,
    must_follow,
    site_of,
)
from ansible_collections.pgha.cluster.tests.support.servers import plain_source
from ansible_collections.pgha.cluster.tests.support.servers.lab import must_stay, wait_until

pytestmark = pytest.mark.on("migration")
ARCHIVE = "/var/lib/postgresql/old-archive"


@pytest.fixture(scope="module")
def source(sites):
    sites.application.hosts = f"{sites.primary.servers()[0].address},{entry_of(sites.standby)}"
    sites.primary.servers()[0].install("locales")
    server = plain_source.create(sites.application, (sites.primary.prefix, sites.standby.prefix))
    plain_source.declare_application(sites.standby, sites.application)
    certificate = server.must("cat /etc/ssl/certs/ssl-cert-snakeoil.pem")
    login = {"user": plain_source.USER, "password": plain_source.PASSWORD}
    sites.standby.declare("site", {"pgha_standby_of": {"hosts": server.address, "ca": certificate, **login}})
    return server


def _alter_system(sites, source, assignment):
    sites.primary.must_sql(source, f"ALTER SYSTEM SET {assignment}; SELECT pg_reload_conf();")


def test_the_preflight_and_check_mode_pass_on_empty_servers(sites, source):
    sites.standby.playbooks.must("preflight")
    sites.standby.playbooks.must("deploy", "--check")


def test_a_source_whose_disk_a_slot_could_fill_is_refused(sites, source):
    assert "max_slot_wal_keep_size is unlimited" in sites.standby.playbooks.run("deploy").output
    assert sites.primary.must_sql(source, "SELECT count(*) FROM pg_replication_slots") == "0"
    _alter_system(sites, source, "max_slot_wal_keep_size = '4GB'")


def test_what_the_nodes_lack_is_listed_before_the_copy(sites, source):
    source.must("localedef --no-archive -i de_DE -f UTF-8 de_DE.UTF-8")
    sites.primary.must_sql(source, "CREATE DATABASE german TEMPLATE template0 LOCALE 'de_DE.UTF-8'")
    lacking = {"pgha_postgresql_settings": {"max_connections": 50}}
    errors = " ".join(sites.standby.playbooks.run("deploy", **lacking).output.split())
    for problem in ("locale de_DE.UTF-8", "max_connections is 100", "preloads pg_stat_statements"):
        assert problem in errors, errors
    assert all(server.ssh("ls /var/lib/postgresql/*/main/global").rc for server in sites.standby.servers())
    sites.primary.must_sql(source, "DROP DATABASE german")


def test_deploy(sites, source):
    _alter_system(sites, source, f"archive_command = 'cp %p {ARCHIVE}'")
    sites.standby.playbooks.must("deploy")
    must_follow(sites.standby, sites.primary, source)
    must_be_standby_cluster(sites.standby)
    for server in sites.standby.servers():
        assert server.ssh(f"grep -q {ARCHIVE} /var/lib/postgresql/*/main/postgresql.auto.conf").rc == 1
        assert server.ssh("grep FATAL /var/log/postgresql/*.log | grep 'does not exist'").stdout == ""


def test_it_stops_streaming_while_the_source_would_wait_for_any_standby(sites, source):
    _alter_system(sites, source, "synchronous_standby_names = '*'")
    try:
        wait_until(lambda: not sites.primary.standbys(source), 30, "no node streams")
        wait_until(lambda: "synchronous" in site_of(sites.standby.servers()[0])["problem"], 30, "it says why")
    finally:
        _alter_system(sites, source, "synchronous_standby_names = ''")
    must_follow(sites.standby, sites.primary, source)


def test_a_crashed_source_is_not_taken_for_a_stopped_one(sites, source):
    source.must("cd / && runuser -u postgres -- pg_ctlcluster 15 main stop -m immediate --skip-systemctl-redirect")
    assert "without the source's shutdown checkpoint" in " ".join(sites.promote().output.split())
    source.must("systemctl restart postgresql@15-main")
    wait_until(lambda: sites.primary.sql(source, "SELECT 1"), 120, "the source is back")
    must_follow(sites.standby, sites.primary, source)


def test_a_shutdown_that_was_not_watched_needs_the_control_data(sites, source, tmp_path):
    source.must("systemctl stop postgresql@15-main")
    assert "has not watched the source shut down" in " ".join(sites.promote().output.split())
    (saved := tmp_path / "control").write_text(
        source.must("/usr/lib/postgresql/15/bin/pg_controldata ~postgres/15/main")
    )
    assert sites.promote("--check", pgha_source_control_data=str(saved)).rc == 0
    source.must("systemctl start postgresql@15-main")
    must_follow(sites.standby, sites.primary, source)


def test_a_source_that_refuses_the_login_is_not_down(sites, source):
    sessions = f"pg_stat_activity WHERE usename = '{plain_source.USER}'"
    sites.primary.must_sql(
        source, f"ALTER ROLE {plain_source.USER} NOLOGIN; SELECT pg_terminate_backend(pid) FROM {sessions}"
    )
    sites.wait_cut_off()
    assert "may be a primary" in " ".join(sites.promote(pgha_accept="source_down,data_loss").output.split())
    sites.primary.must_sql(source, f"ALTER ROLE {plain_source.USER} LOGIN")
    must_follow(sites.standby, sites.primary, source)


def test_the_move_is_rehearsed(sites, source):
    refused = sites.standby.playbooks.run("drill", "--check", pgha_confirm="")
    sites.primary.must_sql(
        source, re.findall(r"GRANT EXECUTE .*? pg_checkpoint TO \w+;", " ".join(refused.output.split()))[0]
    )
    assert sites.must_drill()["returned_by"].startswith("rewind")
    must_follow(sites.standby, sites.primary, source)


def test_an_abandoned_promotion_does_not_happen_later(sites, source):
    standby = sites.standby

    def phases():
        return {site_of(server).get("phase") for server in standby.servers()}

    with standby.playbooks.running("promote_cluster", pgha_confirm=standby.cluster_name):
        wait_until(lambda: "promoting" in phases(), 180, "the promotion waits for the operator")
    wait_until(lambda: phases() == {"following"}, 90, "it is abandoned")
    must_stay(lambda: set(standby.roles().values()) == {"standby"}, 3, "no node is promoted")


def test_move(sites, source):
    standby = sites.standby
    argv = standby.playbooks.argv("promote_cluster", pgha_confirm=standby.cluster_name)
    output = standby.work / "promotion.log"
    with sites.traffic("migration") as traffic, output.open("w") as log:
        began = time.monotonic()
        with subprocess.Popen(
            argv, env=standby.playbooks.environment(), stdin=subprocess.DEVNULL, stdout=log, stderr=log
        ) as run:
            wait_until(lambda: "stop the source now" in output.read_text(), 300, "it asks")
            waits = "grep -q 'stop the source now' /var/lib/pgha-site/progress"
            assert any(server.ssh(waits).rc == 0 for server in standby.servers()), "it asks before it has caught up"
            source.must("systemctl stop postgresql@15-main")
        assert run.returncode == 0, output.read_text()[-4000:]
        sites.swap()
        traffic.wait_writes(time.monotonic(), steps.OUTAGE_SECONDS, "clients commit on the new cluster")
        print(f"migration: write outage {traffic.outages(began)[0]:.1f} s")
    traffic.check_guarantees(sites.primary.rows(traffic))
    sites.application.must_have_status_ok()
    assert sites.primary.status()["backup"]["label"]


def test_the_old_server_is_reported_if_it_is_started_again(sites, source):
    sites.application.hosts = ""
    sites.application.stop()
    source.must("systemctl start postgresql@15-main")
    wait_until(lambda: site_of(sites.primary.primary()).get("rival"), 60, "the primary sees it")
    assert {"peer_accepts_writes", "sites_diverged"} <= sites.primary.finding_codes()
    source.must("systemctl stop postgresql@15-main")
    sites.application.resume()


def test_it_is_an_ordinary_cluster_without_the_variable(sites):
    sites.primary.declare("site", {"pgha_standby_of": {}})
    steps.must_not_interrupt(sites.application, "deploy")
    assert all(server.ssh("test -e /etc/pgha/site/pgpass").rc == 1 for server in sites.primary.servers())
    steps.must_survive_crash(sites.application)


def test_nothing_is_lost_or_damaged(sites):
    sites.application.must_be_intact()
