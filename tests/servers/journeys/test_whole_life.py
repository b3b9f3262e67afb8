# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""example_vote from the preflight to its removal, with backups, two proxy hosts and a second source of packages."""

import json
import tarfile

import pytest
import yaml
from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.operations import steps
from ansible_collections.pgha.cluster.tests.support.servers import apt_repository
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until
from ansible_collections.pgha.cluster.tests.support.servers.reboots import rebooting

pytestmark = pytest.mark.on("whole_life")
FILES = "find /etc /usr/local /var/lib/dpkg -type f -printf '%p %T@\\n' | sort | md5sum"
VERSION = "dpkg-query --show --showformat='${Version}' "
REPORTS_PASSWORD, TYPED_PASSWORD = 'a "quoted" pass/word', "typed-by-hand-4711"


@pytest.fixture(scope="module")
def repository(cluster, tmp_path_factory):
    repository = apt_repository.Repository(tmp_path_factory.mktemp("apt"))
    repository.publish("99.1", cluster.lab)
    return repository


def test_the_preflight_names_every_obstacle_at_once_and_changes_nothing(cluster, application):
    cluster.declare("application", application.variables)
    db1, db2, witness = (cluster.lab[name] for name in ("db1", "db2", "vote1"))
    db2.must("systemd-run --unit=other python3 -m http.server 8008")
    wait_until(lambda: ":1F48 " in db2.must("cat /proc/net/tcp*"), 30, "the other program listens")
    before = [server.must(FILES) for server in cluster.lab]
    with faults.power_cut(cluster.lab["proxy2"]):
        db2.cut("replication")
        refused = cluster.playbooks.run(
            "preflight", postgresql_locale="de_DE.UTF-8", pgha_proxy_vip=f"{cluster.prefix}.0.1", pgha_ping_targets=[]
        )
        db2.restore("replication")
    assert refused.rc != 0
    for obstacle in (
        "On db2, other.service uses tcp port 8008",
        "db1 cannot reach db2",
        "db2 lacks postgresql_locale",
        f"Another machine answers on the VIP {cluster.prefix}.0.1;",
        "proxy2 cannot be inspected",
    ):
        assert obstacle in refused.output, refused.output[-5000:]
    assert [server.must(FILES) for server in (db1, db2, witness)] == before[:3]
    db2.must("systemctl stop other")
    assert "No obstacle" in cluster.playbooks.must("preflight").output


@pytest.mark.usefixtures("repository")
def test_deploy_from_a_second_source_that_only_the_nodes_name(cluster, application):
    (cluster.inventory / "source.yml").write_text(yaml.safe_dump({"pgha_database": {"vars": apt_repository.VARIABLES}}))
    # The version in the name follows that of PostgreSQL.
    cluster.declare("packages", {"pgha_packages": ["postgresql-14-lab"]})
    must_deploy_and_start(application)
    assert {server.must(VERSION + apt_repository.EXTENSION) for server in cluster.servers()} == {"99.1"}
    assert {server.must(VERSION + "pgbackrest") for server in (*cluster.servers(), cluster.lab["vote1"])} == {"99.1"}


def test_the_preflight_queries_the_fence_devices_once_it_can(cluster):
    cluster.lab["db2"].bmc_stop()
    refused = cluster.playbooks.run("preflight")
    cluster.lab["db2"].bmc_start()
    assert refused.output.count("Obstacle: ") == 1, refused.output[-3000:]
    assert "db1 gets no answer from the fence device" in refused.output


def test_a_new_user_and_hba_entry_run_only_their_phases(cluster, application):
    users = [*application.variables["pgha_users"], {"name": "reports", "password": REPORTS_PASSWORD}]
    rule = {"type": "hostssl", "database": "all", "user": "all", "address": "192.0.2.0/24", "method": "reject"}
    cluster.declare("application", application.variables | {"pgha_users": users, "postgresql_hba": [rule]})
    output = cluster.playbooks.must("deploy").output
    assert "Only these phases run: access, pgpool, roles and databases." in output
    assert "failover_agent : Install" not in output
    assert application.ask("SELECT count(*) FROM pg_roles WHERE rolname = 'reports'") == "1"
    for server in cluster.servers():
        assert application.ask("SELECT count(*) FROM pg_hba_file_rules WHERE address = '192.0.2.0'", server) == "1"
    again = cluster.playbooks.must("deploy", pgha_thorough=True)
    assert not again.changed, again.changes


def test_the_status_names_a_package_that_one_node_lacks(cluster):
    standby = cluster.other(cluster.primary())
    standby.must(f"dpkg --remove {apt_repository.EXTENSION}")
    [finding] = [finding for finding in cluster.status()["findings"] if finding["code"] == "packages_differ"]
    assert f"not installed on {standby.name}" in finding["message"]
    standby.must(f"apt-get install --yes {apt_repository.EXTENSION}")


def test_updates_and_reboots_take_one_host_at_a_time(cluster, application, repository):
    repository.publish("99.2", cluster.lab)
    holder = next(name for name in ("proxy1", "proxy2") if ".0.120" in cluster.lab[name].must("ip address"))
    with application.step("os updates") as run, rebooting(cluster.lab) as order:
        cluster.playbooks.must("rolling_restart", pgha_restart="os_updates")
    assert order == [run.standby.name, run.primary.name, "vote1", *{"proxy1", "proxy2"} - {holder}, holder]
    assert {server.must(VERSION + "pgbackrest") for server in (*cluster.servers(), cluster.lab["vote1"])} == {"99.2"}
    for server in cluster.servers():
        assert "standby_lost" not in server.must("journalctl --no-pager -u pgha-agent")
    steps.must_serve_driver(application, "psycopg", "HAProxy write")
    assert "No node has an update" in cluster.playbooks.must("rolling_restart", pgha_restart="os_updates").output


def test_the_support_bundle_has_every_log_and_no_secret(cluster, application):
    stored = yaml.safe_load((cluster.inventory / "group_vars/secrets.yml").read_text())["pgha_secrets"]
    primary = cluster.primary()
    derived = primary.must("sed -n 's/.*cipher-pass *= *//p' /etc/pgbackrest/conf.d/*")
    secrets = [
        *(line for name, value in stored.items() if name != "tls_ca_certificate" for line in value.splitlines()),
        *cluster.lab["proxy1"].must("cut -d'\"' -f4 /etc/pgha-pgbouncer/userlist.txt").split(),
        *(derived, cluster.password, REPORTS_PASSWORD, (cluster.lab.directory / "bmc_password").read_text().strip()),
    ]
    # As a program or an operator might log them.
    for secret in secrets:
        primary.ssh("logger -t pgha-leak", stdin=f"before {secret} after")
    primary.must("logger -t shop a_customers_address")
    cluster.sql(primary, f"ALTER ROLE nobody_at_all PASSWORD '{TYPED_PASSWORD}'")
    cluster.playbooks.must("support_bundle", pgha_output_directory=str(cluster.work))
    [path] = cluster.work.glob("support-*.tar.gz")
    with tarfile.open(path) as bundle:
        texts = {member.name.partition("/")[2]: bundle.extractfile(member).read().decode() for member in bundle}
    found = [
        (name, number)
        for name, text in texts.items()
        for number, secret in enumerate([*secrets, TYPED_PASSWORD])
        if secret in text or json.dumps(secret)[1:-1] in text
    ]
    assert not found
    timeline = texts["timeline.log"].splitlines()
    assert [line.split()[0] for line in timeline] == sorted(line.split()[0] for line in timeline)
    assert {line.split()[1] for line in timeline} == {server.name for server in cluster.lab}
    assert {"pgha-leak:", "pgha-agent:", "postgresql-15-main:"} <= {line.split()[2] for line in timeline}
    assert not [name for name, text in texts.items() if "nobody_at_all" in text or "a_customers_address" in text]
    assert "ERROR:  (withheld)" in texts["timeline.log"] and "ready to accept" in texts["timeline.log"]
    assert "max_connections" in texts["db2/etc/postgresql/15/main/conf.d/50-pgha.conf"]
    assert json.loads(texts["status.json"])["primary"] == primary.name


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()


def test_the_removal_leaves_a_plain_postgresql_with_every_commit(cluster, application):
    steps.must_remove_cluster(application)
    assert "orders" in cluster.lab["vote1"].must("find /var/lib -name backup.info")


def test_a_deploy_makes_it_a_cluster_again(cluster, application):
    cluster.playbooks.must("deploy", pgha_primary=cluster.primary().name)
    cluster.recover()
    application.must_have_status_ok()
