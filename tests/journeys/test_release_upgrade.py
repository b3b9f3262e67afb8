# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A busy cluster that the last release has deployed, with proxies and backups, takes this tree without interruption."""

import psycopg
import pytest
from ansible_collections.pgha.cluster.tests.compat.shape import breaks, shape_of
from ansible_collections.pgha.cluster.tests.support import faults, releases, steps
from ansible_collections.pgha.cluster.tests.support.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.examples import BACKUPS, PROXIES, Example
from ansible_collections.pgha.cluster.tests.support.lab import wait_until
from ansible_collections.pgha.cluster.tests.support.playbooks import Playbooks


@pytest.fixture(scope="module")
def example(tmp_path_factory):
    """The release's own example: an upgrade must need no edit."""
    tree = releases.export(releases.RELEASE_0_2_0, tmp_path_factory.mktemp("release"))
    return Example("vote", "jrelease", "10.157", additions=(PROXIES, BACKUPS), tree=tree)


def test_the_release_deploys_and_takes_a_backup(cluster, application, example):
    cluster.playbooks = releases.playbooks_of(example.tree, cluster.inventory, cluster.playbooks.variables)
    must_deploy_and_start(application)
    # At this verbosity Ansible prints the file of each task.
    assert f"task path: {example.tree}/.collections/" in cluster.playbooks.must("backup", "-vv").output


def test_the_upgrade_restarts_nothing_and_keeps_the_status_json(cluster, application):
    before, promised = application.cluster.instances(), shape_of(cluster.status())
    cluster.playbooks = Playbooks(cluster.inventory, cluster.playbooks.variables)
    steps.must_not_interrupt(application, "deploy")
    assert application.cluster.instances() == before
    assert not breaks(promised, shape_of(cluster.status()))


def test_another_deploy_changes_nothing(cluster):
    again = cluster.playbooks.must("deploy", pgha_thorough=True)
    assert not again.changed, again.changes


def test_pgbouncer_stays_in_transaction_mode_without_its_schema_and_shares_no_statement(application):
    assert application.ask("SELECT to_regnamespace('pgha_proxy') IS NULL") == "t"
    with pytest.raises(psycopg.errors.InvalidSqlStatementName):
        steps.must_serve_driver(application, "psycopg", "PgBouncer")


def test_the_backup_of_the_release_is_restorable(application):
    steps.must_not_interrupt(application, "verify_backup")


def test_crash(application):
    steps.must_survive_crash(application)


@pytest.mark.parametrize("entry", [entry for entry in steps.ENTRIES if entry != "PgBouncer"])
def test_every_port_leads_to_the_new_roles(application, entry):
    steps.must_serve_driver(application, "psycopg", entry)


def test_a_standby_that_outlasts_its_slot_takes_the_wal_from_the_repository(application):
    """With the default limit, this load would need half an hour to invalidate the slot."""
    application.ask("ALTER SYSTEM SET max_slot_wal_keep_size = '64MB'; ALTER SYSTEM SET wal_keep_size = 0;")
    application.ask("SELECT pg_reload_conf()")
    with application.step("long outage of the standby") as run, faults.power_cut(run.standby):
        run.writes_return(steps.OUTAGE_SECONDS)
        slot = "CHECKPOINT; SELECT wal_status FROM pg_replication_slots"
        # Fencing powers it on again. Now that the primary runs without it, its BMC is no longer needed.
        with faults.power_cut_with_bmc(run.standby):
            wait_until(lambda: application.ask(slot, run.primary) == "lost", 300, "the slot is invalidated")
    assert "fetched" in run.standby.must("journalctl --no-pager -u pgha-catch-up")
    application.ask("ALTER SYSTEM RESET max_slot_wal_keep_size; ALTER SYSTEM RESET wal_keep_size;")
    application.ask("SELECT pg_reload_conf()")


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()
