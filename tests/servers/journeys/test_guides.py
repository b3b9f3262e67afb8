# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The examples of the guides that fit on one cluster, as their pages have them.

Only addresses, host names, passwords, the version of PostgreSQL and what the lab's hardware lacks are replaced.
"""

import functools
import json
import shlex
import subprocess

import psycopg
import pytest
import yaml
from ansible_collections.pgha.cluster.tests.support import guides
from ansible_collections.pgha.cluster.tests.support.local.certificates import issue
from ansible_collections.pgha.cluster.tests.support.local.listener import Listener
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PlaybookResult, unfolded
from ansible_collections.pgha.cluster.tests.support.operations.terminal import type_into_a_shell
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until
from ansible_collections.pgha.cluster.tests.support.servers.plain_source import DEFAULT_INSTANCE
from ansible_collections.pgha.cluster.tests.support.servers.setups import WEBHOOK_PORT

pytestmark = pytest.mark.on(long=["guides"])
VERSION = {"15": "17"}
RECORDERS = """
for program in /usr/local/bin/notify /usr/sbin/sendmail; do
  printf '#!/bin/sh\\n{ echo "$@"; cat; } | logger --tag %s\\n' "${program##*/}" > $program && chmod 755 $program
done"""
TABLES = "CREATE TABLE orders (id int PRIMARY KEY); CREATE TABLE sales.customers ()"


def typed(cluster, commands):
    """Run commands on the controller, where the inventory has the name that the guides give it."""
    shown = type_into_a_shell(commands, cluster.work, cluster.playbooks.environment(), password="vault", seconds=900)
    return PlaybookResult(0, unfolded(shown.replace("\r", "")), 0)


def as_root(server, commands):
    return server.must(f"cd / && bash -e -o pipefail -c {shlex.quote(commands)}", timeout=300)


def add(cluster, *examples):
    """Add YAML to the variables of all hosts."""
    file = cluster.inventory / "group_vars/all.yml"
    texts = (file.read_text(), *(text.replace("192.0.2.", f"{cluster.prefix}.0.") for text in examples))
    file.write_text(yaml.safe_dump(functools.reduce(guides.merged, map(yaml.safe_load, texts))))


def ask(cluster, statements, **login):
    """Return the first row of a client's statements."""
    root = str(cluster.work / "tls/root.crt")
    usual = {"host": cluster.write, "dbname": "shop", "user": "shop", "password": cluster.password}
    given = {**usual, "sslmode": "verify-full", "sslrootcert": root, "connect_timeout": 30, **login}
    with psycopg.connect(**given, autocommit=True) as session:
        cursor = session.execute(statements)
        return cursor.fetchone() if cursor.description else None


def must_be_ok(cluster):
    status = cluster.status()
    assert (status["state"], status["redundant"]) == ("ok", True), status["findings"]


def test_an_existing_database_is_prepared(cluster):
    first, second = cluster.servers()
    first.must(DEFAULT_INSTANCE.replace(" main ", " main --datadir /pgdata ") + " && mkdir /pgdata/lost+found")
    cluster.must_sql(first, "CREATE TABLE adopted AS SELECT 7")
    settings = as_root(first, guides.example("guides/existing-database.md", "pg_file_settings"))
    add(cluster, yaml.safe_dump({"pgha_postgresql_settings": yaml.safe_load(f"  {settings}")}))

    listing, *generation = guides.example("guides/existing-database.md", "locale-gen").splitlines()
    assert as_root(first, listing) == "C.UTF-8"
    second.must("apt-get -qq update", timeout=300)
    as_root(second, "\n".join(["export DEBIAN_FRONTEND=noninteractive", *generation]))
    assert "de_DE.utf8" in second.must("locale -a")

    as_root(first, guides.example("guides/existing-database.md", "/pgdata/main", VERSION))
    assert cluster.must_sql(first, "SHOW data_directory") == "/pgdata/main"
    add(cluster, "postgresql_data_directory: /pgdata/main")


def test_the_inventory_is_written(cluster):
    vault = guides.example("guides/secrets.md", "a long password", {"a long password": cluster.password})
    (cluster.inventory / "vault.yml").write_text(vault)
    grants = (guides.example("guides/databases.md", "objects"), guides.example("guides/databases.md", "USAGE"))
    users = [yaml.safe_dump({"pgha_users": [{"name": "reports", **yaml.safe_load(text)}]}) for text in grants]
    # The listener is both the webhook and the proxy.
    listener = f"{cluster.prefix}.2.1:{WEBHOOK_PORT}"
    webhook = {"https://alerts.example.com": f"http://{listener}"}
    add(
        cluster,
        guides.example("guides/alerts.md", "notify", {**webhook, "dba@example.com": "dba@localhost"}),
        guides.example("guides/alerts.md", "webhook_proxy", {**webhook, "proxy.example.com:3128": listener}),
        guides.example("guides/databases.md", "connection_limit"),
        guides.example("guides/databases.md", "PUBLIC"),
        guides.example("guides/databases.md", "citext"),
        guides.example("guides/databases.md", "statement_timeout"),
        *users,
        guides.example("guides/health.md", "pgha_monitors", {"198.51.100.": f"{cluster.prefix}.2."}),
        guides.example("guides/prometheus.md", "pgha_monitors"),
        guides.example("guides/secrets.md", "pgha_tls"),
        # A container cannot raise its limits.
        guides.example("guides/settings.md", "postgresql_limits", {"65536": 16384, "8GB": "64kB"}),
        "pgha_users: [{name: reports, privileges: [{database: shop, privileges: [CONNECT]}]}]",
        "pgha_users: [{name: cdc, password: '{{ vault_shop_password }}', attributes: [REPLICATION]}]",
        "pgha_databases: [{name: app, owner: cdc}]",
        "{pgha_etcd: true, pgha_haproxy: true, pgha_pgbouncer: true, pgha_postgresql_settings: {wal_level: logical}}",
        json.dumps({**cluster.playbooks.variables, "vault_reports_password": cluster.password}),
    )
    cluster.playbooks.variables = {}
    bmc = {"192.0.2.": f"{cluster.prefix}.2.", "cipher: 17": "cipher: 3"}
    (cluster.inventory / "host_vars").mkdir()
    (cluster.inventory / "host_vars/db1.yml").write_text(guides.example("guides/fencing.md", "privlvl", bmc))

    (tls := cluster.work / "tls").mkdir()
    root = issue("root", days=365)
    (tls / "root.crt").write_text(root.pem)
    addresses = (*cluster.vips.values(), *(server.address for server in cluster.lab))
    for name in (*cluster.lab.servers, "orders.example.com", "reports.staff.example.com"):
        own = issue(name, root, addresses, days=365)
        (tls / f"{name}.crt").write_text(own.pem)
        (tls / f"{name}.key").touch(0o600)
        (tls / f"{name}.key").write_text(own.key_pem())
    for server in cluster.servers():
        server.must(RECORDERS)
    cluster.playbooks.must("validate")


def test_deploy(cluster):
    typed(cluster, guides.example("guides/deploy.md", "preflight"))
    assert cluster.must_sql(cluster.primary(), "TABLE adopted") == "7"


def test_the_pending_restart_and_backups(cluster):
    typed(cluster, guides.example("guides/rolling-restart.md", "=all").splitlines()[0])
    typed(cluster, guides.example("guides/backups.md", "verify_backup"))
    must_be_ok(cluster)


def test_a_deploy_with_an_encrypted_inventory_changes_nothing(cluster):
    file = cluster.inventory / "group_vars/all.yml"
    plain = file.read_text()
    try:
        result = typed(cluster, guides.example("guides/secrets.md", "ansible-vault"))
        assert file.read_text().startswith("$ANSIBLE_VAULT")
    finally:
        file.write_text(plain)
    assert not result.changed, result.changes


def test_a_rule_needs_only_its_phase_and_the_privileges_hold(cluster):
    ask(cluster, TABLES)
    add(cluster, guides.example("guides/proxies.md", "user: admin"))
    output = typed(cluster, guides.example("guides/prometheus.md", "monitoring_config")).output
    for line in guides.example("guides/deploy.md", "Only these phases").splitlines():
        assert line in output, output[-6000:]
    subprocess.run(
        ["promtool", "check", "config", "prometheus-orders.yml"], cwd=cluster.work / "monitoring", check=True
    )

    ask(cluster, "CREATE TABLE sales.later AS SELECT tools.citext('A') AS name")
    settings = ", ".join(f"current_setting('{name}')" for name in ("statement_timeout", "search_path", "timezone"))
    seen = ask(cluster, f"SELECT name, {settings}, (SELECT count(*) FROM orders, customers) FROM later", user="reports")
    assert seen == ("A", "5min", "reporting, sales, public", "Europe/Berlin", 0)
    with pytest.raises(psycopg.OperationalError, match="CONNECT privilege"):
        ask(cluster, "SELECT", user="cdc")


def test_status_and_the_commands_of_a_node(cluster):
    typed(cluster, guides.example("guides/monitoring.md", "status\n"))
    output = typed(cluster, guides.example("guides/monitoring.md", "status.json")).output
    report = json.loads((cluster.work / "status.json").read_text())
    assert (report["state"], report["redundant"]) == ("ok", True), report["findings"]
    primary = cluster.primary()
    assert f"msg: {primary.name}" in output
    as_root(primary, "\n".join(guides.example("guides/health.md", "pgha why").splitlines()[:4]))
    assert "IS LEADER" in as_root(primary, guides.example("guides/etcd.md", "etcdctl", {"<cluster>": "orders"}))


def test_a_logical_client_gets_a_failover_slot(cluster):
    subscriber, primary = cluster.lab["vote1"], cluster.primary()
    subscriber.must(DEFAULT_INSTANCE)
    subscriber.must(f"echo '*:*:*:cdc:{cluster.password}' | install -o postgres -m 600 /dev/stdin ~postgres/.pgpass")
    cluster.must_sql(subscriber, "CREATE TABLE orders (id int)")
    app = {"user": "cdc", "dbname": "app"}
    ask(cluster, "CREATE TABLE orders AS SELECT 1 AS id; CREATE PUBLICATION orders FOR TABLE orders", **app)
    sql = guides.example("guides/logical-replication.md", "failover", {"<write VIP>": cluster.write})
    subscription, slot = sql.splitlines()
    cluster.must_sql(subscriber, subscription, timeout=60)
    ask(cluster, slot, **app)
    wait_until(lambda: cluster.sql(subscriber, "TABLE orders") == "1", 60, "the subscriber has the row")
    assert cluster.must_sql(primary, "SELECT count(*) FROM pg_replication_slots WHERE failover") == "2"
    cluster.must_sql(subscriber, "DROP SUBSCRIPTION orders", timeout=60)
    ask(cluster, "SELECT pg_drop_replication_slot('cdc')", **app)
    subscriber.must("pg_dropcluster --stop 17 main")


def test_a_load_balancer_and_the_hooks_follow_a_switchover(cluster):
    balancer, old = cluster.lab["vote1"], cluster.primary()
    new = cluster.other(old)
    section = guides.example("guides/health.md", "httpchk", {"192.0.2.": f"{cluster.prefix}.0."})
    balancer.must(f"echo {shlex.quote(section)} >> /etc/haproxy/haproxy.cfg && systemctl restart haproxy")

    def leads_to(server):
        try:
            return ask(cluster, "SELECT host(inet_server_addr())", host=balancer.address) == (server.address,)
        except psycopg.OperationalError:
            return False

    wait_until(lambda: leads_to(old), 30, "HAProxy leads to the primary")
    asking, named, check = guides.example("guides/switchover.md", "--yes", {"n2": old.name}).splitlines()
    with Listener(f"{cluster.prefix}.2.1", WEBHOOK_PORT) as webhook:
        as_root(old, check)
        old.must(f"echo y | script --quiet --return --command {shlex.quote(asking)} /dev/null", timeout=300)
        bodies = wait_until(lambda: [body for body in webhook.bodies if "has taken over" in body], 30, "the alert")
    sample = json.loads(guides.example("guides/alerts.md", "severity"))
    assert {key: type(value) for key, value in json.loads(bodies[0]).items()} == {
        key: type(value) for key, value in sample.items()
    }
    for tag, argument in (("notify", "--team dba"), ("sendmail", "dba@localhost")):
        sent = functools.partial(new.must, f"journalctl --identifier {tag}")
        wait_until(lambda sent=sent: "has taken over" in sent(), 30, f"{tag} has the alert")
        assert argument in sent()
    wait_until(lambda: leads_to(new), 30, "HAProxy leads to the new primary")
    as_root(new, named)
    assert cluster.primary().name == old.name


def test_maintenance(cluster):
    on, off = guides.example("guides/maintenance.md", "pgha_maintenance").splitlines()
    standby = cluster.other(cluster.primary())
    typed(cluster, on)
    standby.must("pg_ctlcluster 17 main stop")
    refused = standby.ssh("cd / && pg_ctlcluster --skip-systemctl-redirect 17 main start")
    message = guides.example("guides/maintenance.md", "could not open").strip().removesuffix("...")
    assert refused.rc != 0 and message in refused.stderr + refused.stdout, refused
    as_root(standby, guides.example("guides/maintenance.md", "pgha-start-permit run", VERSION))
    assert cluster.must_sql(standby, "SELECT pg_is_in_recovery(), current_setting('listen_addresses')") == "t|"
    standby.must("pg_ctlcluster 17 main stop")
    typed(cluster, off)
    cluster.recover()


def test_a_support_bundle(cluster):
    with pytest.raises(psycopg.errors.UniqueViolation):
        ask(cluster, "INSERT INTO orders VALUES (1), (1)")
    typed(cluster, guides.example("guides/support-bundle.md", "support_bundle"))
    search = guides.example("guides/support-bundle.md", "timeline.log")
    assert "received promote request" in typed(cluster, search).output
    withheld = guides.example("guides/support-bundle.md", "withheld").partition("] ")[2]
    assert withheld in typed(cluster, search.replace("fenc|promot", "duplicate")).output


def test_clients_log_in_with_certificates(cluster):
    add(cluster, guides.example("guides/settings.md", "postgresql_ident"))
    typed(cluster, guides.example("guides/settings.md", "reload"))
    for name, user in (("orders.example.com", "shop"), ("reports.staff.example.com", "reports")):
        files = {"sslcert": f"{cluster.work}/tls/{name}.crt", "sslkey": f"{cluster.work}/tls/{name}.key"}
        assert ask(cluster, "SELECT system_user", user=user, password="", **files) == (f"cert:CN={name}",)
    must_be_ok(cluster)


def test_the_data_is_verified(cluster):
    assert "failed=0" in typed(cluster, guides.example("guides/verify-data.md", "verify_data")).output


def test_each_fence_device_is_tested(cluster):
    to_the_best, to_db1 = guides.example("guides/switchover.md", "pgha_target", {"n2": "db1"}).splitlines()
    if cluster.primary().name == "db1":
        typed(cluster, to_the_best)
    typed(cluster, to_db1)
    typed(cluster, guides.example("guides/fencing.md", "fence_check"))
    cluster.recover()
    assert cluster.primary().name == "db2"
