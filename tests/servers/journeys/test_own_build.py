# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A PostgreSQL that was built and started by hand is adopted, lives through its updates, and is given back."""

import pytest
from ansible_collections.pgha.cluster.tests.support import builds
from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.operations import steps
from ansible_collections.pgha.cluster.tests.support.operations.drills import report_in
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

on = pytest.mark.on
pytestmark = on("own_build", "own_build_pacemaker", "own_build_patroni")
DATA = "/home/postgres/data"
BY_HAND = f"""set -e
useradd --create-home --shell /bin/bash postgres && chmod 700 /home/postgres
su - postgres <<'END'
set -e
echo 'export PATH=$PATH:/opt/pgsql/bin PGDATA={DATA} PGPORT=1921' >> .profile && . ./.profile
initdb --locale=C.UTF-8
echo "port = 1921" >> $PGDATA/postgresql.conf
echo "include '$PGDATA/tuning.conf'" >> $PGDATA/postgresql.conf
echo "timezone = 'Asia/Shanghai'" > $PGDATA/tuning.conf
echo "host all all 192.0.2.0/24 md5 # by hand" >> $PGDATA/pg_hba.conf
pg_ctl -l log -o '-c temp_buffers=9MB' start
psql -c 'CREATE TABLE precious AS SELECT generate_series(1, 1000) AS n'
END"""
SERVER_PACKAGES = (
    "dpkg-query -W -f '${db:Status-Status} ${Package}\\n' | grep -E '^installed postgresql(-client)?-[0-9]'"
)


def as_operator(server, command):
    return server.ssh(f'su - postgres -c "PATH=\\$PATH:/opt/pgsql/bin; {command}"', timeout=60)


def versions(cluster):
    return {cluster.must_sql(server, "SHOW server_version").split()[0] for server in cluster.servers()}


def install(cluster, version):
    prefix = f"/opt/pgsql-{version}"
    for server in cluster.servers():
        server.install_build(builds.prefix(version), prefix)
    cluster.declare("build", {"postgresql_prefix": f"{prefix}/", "postgresql_version": version})


def test_a_build_that_does_not_fit_is_refused_before_anything_changes(cluster):
    first = cluster.servers()[0]
    first.must(BY_HAND, timeout=120)
    look = "dpkg-query -W; ls -lR /etc; pgrep -o -x postgres"
    before = first.must(look)
    assert "set postgresql_version: 17" in cluster.playbooks.run("deploy", postgresql_version=18).errors
    assert "Set postgresql_port: 1921" in cluster.playbooks.run("deploy", postgresql_port=5432).errors
    assert "set postgresql_version: 17" in cluster.playbooks.run("preflight", postgresql_version=18).output
    cluster.playbooks.must("preflight")
    cluster.playbooks.must("deploy", "--check")
    assert first.must(look) == before


def test_adoption(cluster, application):
    first = cluster.servers()[0]
    must_deploy_and_start(application)
    assert cluster.primary().name == first.name
    for server in cluster.servers():
        assert server.ssh(SERVER_PACKAGES).stdout == ""
        assert cluster.must_sql(server, "SELECT count(*) FROM precious; SHOW timezone") == "1000\nAsia/Shanghai"
        assert server.ssh(f"ls {DATA}/pg_*.conf {DATA}/tuning.conf").stdout == ""
        assert server.must("cd / && runuser -u postgres -- psql -AtXc 'SHOW port'") == "1921"
    if cluster.stack.name != "patroni":
        assert cluster.must_sql(first, "SHOW temp_buffers") == "9MB"
    assert as_operator(first, "psql -AtXc 'SELECT 1'").stdout == "1\n"
    assert first.must("stat -c %a /home/postgres") == "700"
    first.must("grep 'by hand' /etc/postgresql/17/main/pg_hba.conf.*~")


def test_a_logout_of_postgres_leaves_the_shared_memory(cluster):
    first = cluster.servers()[0]
    assert "postgres" in first.console("su - postgres -c 'loginctl list-users'").stdout
    wait_until(lambda: "postgres" not in first.must("loginctl list-users"), 60, "logind has ended the user's session")
    assert first.must("ls /dev/shm/PostgreSQL.*")


def test_power_cut(cluster, application):
    steps.must_survive_power_cut(application)
    assert not cluster.playbooks.must("deploy", pgha_thorough=True).changes


def test_backups(application):
    steps.must_not_interrupt(application, "verify_backup")


def test_minor_update(cluster, application):
    install(cluster, "17")
    steps.must_not_interrupt(application, "deploy")
    assert set(cluster.status()["restart_pending"]) == set(cluster.database)
    with application.step("minor update"):
        cluster.playbooks.must("rolling_restart")
    assert versions(cluster) == {cluster.primary().must("/opt/pgsql-17/bin/pg_config --version").split()[1]} != {"17.2"}


@on("own_build", "own_build_pacemaker")
def test_major_upgrade(cluster, application):
    install(cluster, "18")
    with application.step("upgrade") as run:
        cluster.playbooks.must("upgrade", pgha_confirm=cluster.cluster_name)
        run.primary_is(run.primary)
    assert {version[:2] for version in versions(cluster)} == {"18"}


@on("own_build_pacemaker")
def test_the_drill_on_18(cluster, tmp_path):
    cluster.playbooks.must("drill", pgha_confirm=cluster.cluster_name, pgha_output_directory=str(tmp_path))
    assert [one["fault"] for one in report_in(tmp_path)["faults"] if one["primary_before"] != one["primary_after"]]


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()


def test_restore(application):
    steps.must_restore(application)


def test_the_server_is_given_back_and_can_be_adopted_again(cluster, application):
    primary = cluster.primary()
    pg_ctl = f"{cluster.settings['postgresql_prefix']}bin/pg_ctl -D {DATA}"
    steps.must_remove_cluster(application)
    assert primary.ssh("ls /etc/postgresql/*/main").rc != 0
    assert as_operator(primary, f"{pg_ctl} stop").rc == 0
    assert as_operator(primary, f"{pg_ctl} -l log start").rc == 0
    where = "SHOW config_file; SHOW ssl_key_file; SHOW timezone"
    assert cluster.must_sql(primary, where) == f"{DATA}/postgresql.conf\n{DATA}/pgha-server.key\nAsia/Shanghai"
    cluster.playbooks.must("deploy", pgha_primary=primary.name)
    cluster.wait_healthy()
    for server in cluster.servers():
        assert server.ssh(f"ls {DATA}/*.key").rc != 0
