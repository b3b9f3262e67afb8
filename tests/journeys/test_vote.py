# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""example_vote with proxies and backups, a busy application and real drivers: a power cut, and a restore to a time."""

import re
import time

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.drill.history import Outcome
from ansible_collections.pgha.cluster.tests.support.clients import drivers
from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.failures import sickness
from ansible_collections.pgha.cluster.tests.support.operations import steps
from ansible_collections.pgha.cluster.tests.support.operations.calls import RemoteCalls
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.servers.examples import BACKUPS, PROXIES, Example
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

EXAMPLE = Example("vote", "jvote", "10.151", additions=(PROXIES, BACKUPS), disks=("/var",))
UNTIDY = True
MAX_REMOTE_CALLS = 121
"""Each of the two databases costs one."""


def test_deploy(cluster, application, monkeypatch):
    calls = RemoteCalls(cluster.work)
    for name, value in calls.environment.items():
        monkeypatch.setenv(name, value)
    must_deploy_and_start(application)
    calls.must_not_exceed(MAX_REMOTE_CALLS)


def test_a_thorough_deploy_changes_nothing(cluster):
    assert not cluster.playbooks.must("deploy", pgha_thorough=True).changes


@pytest.mark.parametrize("entry", steps.ENTRIES)
@pytest.mark.parametrize("driver", drivers.DRIVERS)
def test_a_driver_gets_its_own_results(application, driver, entry):
    steps.must_serve_driver(application, driver, entry)


def test_switchover_from_a_node(cluster, application):
    steps.must_switch_over_from_a_node(application, cluster.lab["proxy1"])


def test_hung_disk(application):
    sickness.must_survive(application, "disk hung")


def test_power_cut(application):
    steps.must_survive_power_cut(application)


@pytest.mark.parametrize("entry", steps.ENTRIES)
def test_every_port_leads_to_the_new_roles(application, entry):
    steps.must_serve_driver(application, "psycopg", entry)


def test_a_tablespace_is_dropped_as_the_manual_says(cluster, application):
    primary, manual = cluster.primary(), (PROJECT / "docs/guides/maintenance.md").read_text()
    for server in cluster.servers():
        server.must("install -d -o postgres -m 700 /var/lib/postgresql/scratch")
    application.ask("CREATE TABLESPACE scratch LOCATION '/var/lib/postgresql/scratch'")
    probed = "SELECT count(*) FROM pg_tables WHERE tablespace = 'scratch'"
    wait_until(lambda: cluster.must_sql(primary, probed, "pgha") == "1", 30, "the write probe uses it")
    primary.must("cd / && " + re.search("runuser.*pgha.spare.*", manual)[0].replace("documents", "scratch"))
    assert application.ask("SELECT count(*) FROM pg_tablespace WHERE spcname = 'scratch'") == "0"


def test_backup(application):
    steps.must_not_interrupt(application, "backup", pgha_backup_type="full")


def test_verify_backup(application):
    steps.must_not_interrupt(application, "verify_backup")


def test_restore_to_the_time_before_a_mistake(cluster, application):
    application.ask("CREATE TABLE precious AS SELECT generate_series(1, 1000) AS n")
    application.ask("CREATE DATABASE doomed")
    with cluster.traffic("restore") as traffic:
        application.wait_busy()
        before = time.monotonic()
        target = application.ask("SELECT now()")
        after = time.monotonic()
        application.ask("DROP DATABASE doomed")
        application.ask("DROP TABLE precious")
        # Unlike the other two, it is older than the names that the last backup has recorded.
        application.ask_legacy("DROP TABLE tags")
        traffic.wait_writes(time.monotonic(), steps.OUTAGE_SECONDS, "clients commit after the mistake")
        found = " ".join(cluster.playbooks.must("find_transactions", pgha_search_from=target).output.split())
        assert "dropped public.tags in legacy" in found and " in pgha " not in found, found.partition("Commits")[2][
            :3000
        ]
        began = time.monotonic()
        cluster.playbooks.must("restore", pgha_confirm=cluster.cluster_name, pgha_restore_to=target)
        ended = time.monotonic()
        cluster.recover()
        traffic.wait_writes(ended, steps.OUTAGE_SECONDS, "clients commit on the restored cluster")

    assert application.ask("SELECT count(*) FROM precious") == "1000"
    assert cluster.must_sql(cluster.primary(), "SELECT 1", "doomed") == "1"
    rows = set(cluster.rows(traffic))
    commits = [attempt for attempt in traffic.ledger() if attempt.outcome is Outcome.ACKNOWLEDGED]
    assert not rows & {commit.number for commit in commits if after < commit.started < commit.ended < began}
    # What the restore discards is one run of commits, from the target until it stopped the old primary.
    missing = [commit for commit in commits if commit.number not in rows]
    assert before < missing[0].ended and missing[-1].started < ended
    assert not [number for number in rows if missing[0].number < number < missing[-1].number]
    traffic.check_guarantees([*rows, *(commit.number for commit in missing)], {cluster.read})
    assert application.ask_legacy("SELECT subenabled FROM pg_subscription") == "f"
    application.office.resynchronise(application.ask_legacy)


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()
