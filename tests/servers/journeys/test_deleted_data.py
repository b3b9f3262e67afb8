# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""example_pacemaker with a repository host and S3: a table comes back, a repository is lost, and a copy is made."""

import datetime
import re

import pytest
from ansible_collections.pgha.cluster.tests.support.clients import legacy
from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.operations import steps
from ansible_collections.pgha.cluster.tests.support.servers import s3
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until
from ansible_collections.pgha.cluster.tests.support.servers.provision import on_a_lab

pytestmark = pytest.mark.on("deleted_data")
INVOICES = """
SET ROLE shop; CREATE TYPE currency AS ENUM ('EUR');
CREATE TABLE invoices (LIKE orders INCLUDING ALL, unit currency DEFAULT 'EUR') PARTITION BY RANGE (region);
CREATE TABLE invoices_home PARTITION OF invoices FOR VALUES FROM (0) TO (8);
CREATE TABLE invoices_abroad PARTITION OF invoices FOR VALUES FROM (8) TO (10) TABLESPACE documents;
INSERT INTO invoices (region, details) SELECT region, details FROM orders;
"""
ROWS = "SELECT count(*), md5(string_agg(i::text, '' ORDER BY id)) FROM invoices AS i"
LEFTOVERS = "find /var/lib/postgresql -maxdepth 2 -name '*.pgha-verify'"
TABLE = {"pgha_recover_database": "shop", "pgha_recover_tables": "invoices"}
FOREIGN_OPTIONS = "[global]\nrepo1-retention-full-type=time\nrepo1-retention-archive=1\nrepo2-path=/nowhere\n"
CARELESS = """
DROP TABLE "order", vouchers, entries_2017 CASCADE; DELETE FROM "user" WHERE id > 5;
DELETE FROM tags WHERE keep IS NULL;
"""


def now():
    return datetime.datetime.now(datetime.UTC).isoformat()


def trust(cluster, authority):
    for server in cluster.servers():
        assert server.ssh(f"cat >{s3.CA_FILE}", stdin=authority).rc == 0


def put_back(server, output):
    """Run the script as the runbook says, and return what it has printed."""
    script = re.search(r"read (\S+) on this node", " ".join(output.split()))[1]
    done = server.ssh(f"cd / && runuser -u postgres -- psql -X -f {script}")
    assert done.rc == 0, done.stderr
    return done.stdout + done.stderr


def codes(server):
    state = server.published()["backup"]
    return [key for one in (state, state["second"]) for key in ("error", "gap") if one[key]]


@pytest.fixture(scope="module")
def bucket(cluster, tmp_path_factory):
    with s3.s3_server(f"{cluster.prefix}.0.1", tmp_path_factory.mktemp("s3")) as (backup, authority):
        trust(cluster, authority)
        yield backup, authority


@pytest.fixture(scope="module")
def mistake():
    """What a later step needs of the dropped table."""
    return {}


def test_deploy(cluster, application, bucket):
    second = {**bucket[0], "retention_full": 3}
    cluster.declare("backup", {"pgha_backup": {"repository": "host", "encrypt": True, "second": second}})
    must_deploy_and_start(application)
    assert not cluster.playbooks.must("deploy").changed
    assert cluster.playbooks.must("backup").output.count(" backup of ") == 2
    keys = cluster.primary().must("grep -h cipher-pass /etc/pgbackrest/conf.d/*").splitlines()
    assert len(set(keys)) == 2


def test_a_dropped_table_is_found_after_a_failover(cluster, application, mistake):
    since = now()
    application.ask(INVOICES)
    for server in (*cluster.servers(), cluster.lab["vote1"]):
        assert server.ssh("cat >/etc/pgbackrest/pgbackrest.conf", stdin=FOREIGN_OPTIONS).rc == 0
    cluster.playbooks.must("backup", pgha_repository="first")
    wait_until(
        lambda: "invoices" in cluster.other(cluster.primary()).must("cat /var/lib/pgha-backup/*/relations.json"),
        120,
        "the standby knows its name",
    )
    application.ask("DELETE FROM invoices WHERE region = 9")
    mistake |= {"rows": application.ask(ROWS), "time": now()}
    application.ask("DROP TABLE invoices")
    steps.must_survive_power_cut(application)
    found = " ".join(cluster.playbooks.must("find_transactions", pgha_search_from=since).output.split())
    assert re.search(r"deleted \d{5} rows of public.invoices in shop", found), found[-3000:]
    mistake["before"] = re.search(r"transaction (\d+) dropped public.invoices in shop", found)[1]


def test_it_comes_back_without_an_outage_although_the_playbook_is_killed(cluster, application, mistake):
    options = {**TABLE, "pgha_restore_before": mistake["before"]}
    refused = cluster.playbooks.run("recover_data", "--check", **{**options, "pgha_recover_database": "shopp"})
    assert refused.rc != 0 and "one of shop" in refused.output, refused.output[-3000:]
    with application.step("recover_data") as run:
        with cluster.playbooks.running("recover_data", **options):
            wait_until(lambda: run.primary.must(LEFTOVERS), 180, "the job runs")
        output = cluster.playbooks.must("recover_data", **options).output
        assert "job of an interrupted run" in output
        assert "ERROR" not in put_back(run.primary, output)
        run.must_stay(1)
    for server in cluster.servers():
        assert cluster.must_sql(server, ROWS, "shop_recovered") == mistake["rows"]
        assert not server.must(LEFTOVERS)
    assert application.ask(ROWS) == mistake["rows"]


def test_the_untidy_database_is_recovered_and_its_tables_are_put_back(cluster, application):
    primary, options = cluster.primary(), {"pgha_recover_database": legacy.LEGACY, "pgha_restore_to": now()}
    application.ask_legacy(CARELESS)
    output = " ".join(cluster.playbooks.must("recover_data", **options).output.split())
    assert "FAILED: the foreign key holder of public.vouchers" in output, output[-3000:]
    assert legacy.answers(lambda sql: cluster.must_sql(primary, sql, "legacy_recovered")) == application.answers
    login = f"PGPASSWORD={cluster.password} psql -h {primary.address} -U shop -c SELECT legacy_recovered"
    assert "too many connections" in primary.ssh("sh", stdin=login).stderr
    application.must_have_status_ok()
    primary.must("cd / && runuser -u postgres -- dropdb legacy_recovered")

    tables = "user,order,vouchers,entries,tags"
    put_back(primary, cluster.playbooks.must("recover_data", **options, pgha_recover_tables=tables).output)
    cluster.wait_replayed(primary, cluster.other(primary))
    application.must_answer_as_before()


def test_the_repository_host_is_lost_and_returns(cluster, application, mistake):
    primary, dump = cluster.primary(), "/var/lib/postgresql/invoices.dump"
    with application.step("no repository host") as run:
        with faults.power_cut(cluster.lab["vote1"]):
            wait_until(lambda: codes(primary) == ["error"], 400, "only that repository has a problem")
            assert "is left out" in cluster.playbooks.must("backup").output
            cluster.playbooks.must("recover_data", **TABLE, pgha_restore_to=mistake["time"], pgha_recover_dump=dump)
            assert "TABLE DATA public invoices_abroad" in run.standby.must(f"pg_restore --list {dump}")
            assert application.ask("SELECT count(*) < 20 FROM pg_ls_archive_statusdir() WHERE name ~ 'ready'") == "t"
            primary.must("find /var/lib/postgresql/*/main/pg_wal/archive_status -name '*.done' -mmin +1 -delete")
        wait_until(lambda: not codes(primary), 900, "its gap is filled")
        run.must_stay(1)
    assert cluster.playbooks.must("verify_backup").output.count("and checked in") == 2
    application.must_be_intact()


def test_a_new_cluster_starts_as_a_copy(setup, cluster, bucket, application, mistake):
    stanza = f"{cluster.cluster_name}_second"
    lines = cluster.primary().must(f"grep ^repo1- /etc/pgbackrest/conf.d/pgha-{stanza}.conf").splitlines()
    source = {"stanza": stanza, "pgbackrest": dict(line.split("=", 1) for line in lines), "restore_to": mistake["time"]}
    with on_a_lab(setup.second) as staging:
        trust(staging, bucket[1])
        staging.declare(
            "copy", {**application.variables, "pgha_copy_of": source, "pgha_backup": {**bucket[0], "path": "/staging"}}
        )
        output = staging.playbooks.must("deploy").output
        assert source["pgbackrest"]["repo1-cipher-pass"] not in output
        assert "these foreign servers are CLOSED" in " ".join(output.split())
        assert (staging.status()["state"], staging.playbooks.must("deploy").changed) == ("ok", {})
        staging.playbooks.must("switchover")
        assert staging.must_sql(staging.primary(), ROWS, "shop") == mistake["rows"]
        application.must_answer_as_before(staging)
        staging.playbooks.must("verify_backup")
    application.must_have_status_ok()


def test_the_cluster_is_restored_from_the_survivor(cluster, application, mistake):
    with faults.power_cut(cluster.lab["vote1"]):
        target = {"pgha_restore_to": mistake["time"], "pgha_repository": "second"}
        cluster.playbooks.must("restore", pgha_confirm=cluster.cluster_name, **target)
        assert application.ask(ROWS) == mistake["rows"]
    cluster.recover()
    wait_until(lambda: "error" not in codes(cluster.primary()), 300, "the repository host is back")
    cluster.playbooks.must("backup")
    application.must_answer_as_before()
    application.must_have_status_ok()
