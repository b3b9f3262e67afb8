# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The YAML and SQL of docs/guides/extensions.md, and the first example of databases.md, as those pages have them."""

import functools
import secrets

import psycopg
import pytest
import yaml
from ansible_collections.pgha.cluster.tests.support import guides
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = pytest.mark.on(long=["extensions"])
SQL = guides.blocks("guides/extensions.md", "sql")
SCHEDULERS = "SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'pg_cron launcher'"
PARTITIONS = "SELECT count(*) FROM pg_inherits WHERE inhparent = 'events'::regclass"


def ask(cluster, statements, user="shop"):
    """Return the first value of the last statement, as a client of the write VIP gets it."""
    login = {"host": cluster.write, "dbname": "shop", "user": user, "password": cluster.password}
    with psycopg.connect(**login, connect_timeout=30, autocommit=True) as session:
        cursor = session.execute(statements)
        while cursor.nextset():
            pass
        return cursor.fetchone()[0] if cursor.description else None


def must_all_work(cluster):
    primary, mark = cluster.primary(), f"t{secrets.token_hex(4)}"
    runs = ask(cluster, "SELECT count(*) FROM sizes")
    wait_until(lambda: ask(cluster, "SELECT count(*) FROM sizes") > runs, 90, "pg_cron runs the job")

    ask(cluster, f"CREATE TABLE {mark} AS SELECT 1 AS n")
    assert ask(cluster, f"TABLE {mark}", "reports") == 1
    primary.must(f"grep 'AUDIT:.*CREATE TABLE {mark}' /var/log/postgresql/*.log")

    partitions = ask(cluster, PARTITIONS)
    ask(cluster, "UPDATE partman.part_config SET premake = premake + 1")
    # A reload wakes the worker before its hour is over.
    cluster.must_sql(primary, "SELECT pg_reload_conf()")
    wait_until(lambda: ask(cluster, PARTITIONS) > partitions, 90, "pg_partman's worker adds a partition")

    *_others, near, similar = (block.splitlines()[-1] for block in SQL)
    assert [ask(cluster, f"SET enable_seqscan = off; {query}") for query in (near, similar)] == ["Berlin", "tea"]

    assert [cluster.must_sql(node, SCHEDULERS) != "0" for node in (primary, cluster.other(primary))] == [True, False]
    status = cluster.status()
    assert (status["state"], status["redundant"]) == ("ok", True), status["findings"]


def test_they_work_after_a_deploy_a_failover_and_a_restore(cluster):
    examples = [guides.blocks("guides/databases.md", "yaml")[0], *guides.blocks("guides/extensions.md", "yaml")]
    variables = functools.reduce(guides.merged, map(yaml.safe_load, examples))
    cluster.declare("guide", {**variables, "vault_reports_password": cluster.password})
    cluster.playbooks.must("deploy")
    for block in SQL:
        ask(cluster, block)
    ask(cluster, "SELECT cron.schedule(jobname, '1 seconds', command) FROM cron.job")
    must_all_work(cluster)

    old = cluster.primary()
    new = cluster.other(old)
    with faults.power_cut(old):
        wait_until(lambda: cluster.sql(new, "SELECT pg_is_in_recovery()") == "f", 120, "the standby has taken over")
    cluster.recover()
    must_all_work(cluster)

    cluster.must_sql(new, "SELECT pg_create_restore_point('before')")
    ask(cluster, "SELECT cron.unschedule('measure'); DROP TABLE stores, articles, events")
    cluster.playbooks.must("restore", pgha_confirm=cluster.cluster_name, pgha_restore_point="before")
    must_all_work(cluster)
