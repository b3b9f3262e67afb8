# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A primary and a standby that were set up by hand are either refused with a reason or taken over with their data."""

import pytest
import yaml
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import data_directory
from ansible_collections.pgha.cluster.tests.support.servers.cluster import PSQL, Cluster
from ansible_collections.pgha.cluster.tests.support.servers.plain_source import DEFAULT_INSTANCE

pytestmark = [pytest.mark.on("keepalived_take_over"), pytest.mark.before_deploy]
CONFIGURE = """
cd /etc/postgresql/*/main
echo "host all,replication all samenet scram-sha-256 # by hand" >> pg_hba.conf
printf '%s\\n' "listen_addresses = '*'" "work_mem = '5MB'" "wal_log_hints = off" >> postgresql.conf
printf '%s\\n' "archive_mode = on" "archive_command = '/bin/true'" >> postgresql.conf
echo "log_statement = ddl" >> postgresql.conf
install -o postgres -g postgres -m 600 /dev/null ~postgres/.pgpass && echo "backup:*:*:*:by-hand" > ~postgres/.pgpass
systemctl restart postgresql
"""
MAKE_STANDBY = """
systemctl stop postgresql && rm -r {data} && cd /
runuser -u postgres -- pg_basebackup --pgdata {data} --checkpoint fast --create-slot --slot old --write-recovery-conf \\
    --dbname 'host={host} user=repl password=by-hand'
systemctl start postgresql
"""
MADE = """
CREATE ROLE repl LOGIN REPLICATION PASSWORD 'by-hand';
CREATE DATABASE shop;
\\connect shop
CREATE TABLE orders AS SELECT generate_series(1, 100000) AS number;
"""
ORDERS = "SELECT count(*) FROM orders"


@pytest.fixture(name="pair", scope="module")
def _pair(cluster: Cluster) -> Cluster:
    """A primary and a streaming standby, set up as in the PostgreSQL manual."""
    first, second = cluster.servers()
    for server in (first, second):
        server.must(DEFAULT_INSTANCE)
        server.must(CONFIGURE)
    cluster.must_sql(first, MADE)
    second.must(MAKE_STANDBY.format(data=data_directory(second), host=first.addresses["replication"]), timeout=120)
    assert cluster.roles() == {first.name: "primary", second.name: "standby"}
    return cluster


def refused(cluster: Cluster, *messages: str, **variables: str) -> None:
    """Fail unless a deploy is refused with these messages and leaves the nodes unchanged."""
    look = "dpkg-query -W; ls -lR /etc; pgrep -o -x postgres"
    before = [server.must(look) for server in cluster.servers()]
    result = cluster.playbooks.run("deploy", **variables)
    assert result.rc != 0
    for words in (*messages, "Nothing was changed"):
        assert words in result.output, result.output[-3000:]
    assert [server.must(look) for server in cluster.servers()] == before


def test_naming_the_standby_as_pgha_primary_is_refused(pair: Cluster) -> None:
    first, second = pair.servers()
    refused(pair, f"{first.name} accepts writes", f"set pgha_primary: {first.name}", pgha_primary=second.name)


def test_a_conflicting_alter_system_setting_is_refused(pair: Cluster) -> None:
    first = pair.servers()[0]
    pair.must_sql(first, "ALTER SYSTEM SET wal_receiver_timeout = '1h'")
    try:
        refused(pair, "ALTER SYSTEM RESET wal_receiver_timeout;")
    finally:
        pair.must_sql(first, "ALTER SYSTEM RESET wal_receiver_timeout")


def test_a_postgresql_with_another_data_directory_is_refused(pair: Cluster) -> None:
    refused(
        pair,
        f"another PostgreSQL instance uses the port, with its data in {data_directory(pair.servers()[0])}",
        postgresql_data_directory="/var/lib/postgresql/cluster",
    )


@pytest.mark.on("keepalived_take_over", "pacemaker_take_over")
def test_a_pair_is_taken_over_with_its_data_and_settings(pair: Cluster) -> None:
    first, second = pair.servers()
    pair.playbooks.must("deploy")
    pair.wait_healthy()
    assert pair.primary().name == first.name
    for server in (first, second):
        assert pair.must_sql(server, ORDERS, "shop") == "100000"
        assert pair.must_sql(server, "SHOW work_mem") == "5MB", "existing settings are kept"
        server.must("grep pg_catalog.english /etc/postgresql/*/main/conf.d/00-pgha-inherited.conf")
        assert pair.must_sql(server, "SHOW wal_log_hints") == "on", "the cluster's settings override them"
        assert pair.must_sql(server, "SHOW archive_command") == "", "PostgreSQL 17 refuses two archive methods"
        server.must("grep 'by hand' /etc/postgresql/*/main/pg_hba.conf.*~")
        server.must("grep by-hand ~postgres/.pgpass")
        server.must("! grep 'by hand' /etc/postgresql/*/main/pg_hba.conf")
        assert server.must("systemctl --failed --no-legend") == ""
        server.must(f"! grep 'user=repl' {data_directory(server)}/postgresql.auto.conf")
        assert "pgha-old" not in server.must("ls /var/lib/postgresql/*"), "nothing had to be copied"
    # The old slot is inactive and would retain WAL forever.
    first.must(f"{PSQL} -c \"SELECT pg_drop_replication_slot('old')\"")


@pytest.mark.on("keepalived_take_over", "pacemaker_take_over")
def test_statement_logging_records_no_password(pair: Cluster) -> None:
    secrets = yaml.safe_load(pair.secrets_file.read_text("utf-8"))["pgha_secrets"]
    log = pair.primary().must("cat /var/log/postgresql/*.log")
    assert "CREATE DATABASE shop" in log
    assert not [name for name, secret in secrets.items() if secret in log]


def test_a_second_deploy_changes_nothing(pair: Cluster) -> None:
    assert pair.playbooks.must("deploy", pgha_thorough=True).changes == []
