# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A busy cluster that an older release has deployed, with proxies and backups, takes this tree uninterrupted."""

import contextlib

import psycopg
import pytest
from ansible_collections.pgha.cluster.tests.support.operations import releases, steps, upgrades

pytestmark = pytest.mark.on("vote_from_0_3_0", "vote_from_0_2_0")


def test_the_release_deploys_and_takes_a_backup(cluster, application):
    upgrades.must_deploy_the_release(cluster, application)


def test_an_inherited_transaction_mode_has_to_be_chosen(cluster, setup):
    if setup.commit == releases.RELEASE_0_2_0:
        upgrades.must_refuse(cluster, "PgBouncer runs in transaction mode", "deploy")
        cluster.declare("pooler", {"pgha_pgbouncer": {"settings": {"pool_mode": "transaction"}}})


def test_other_secrets_and_another_identity_are_refused(cluster, tmp_path):
    upgrades.must_refuse_other_secrets(cluster, tmp_path, "deploy")
    upgrades.must_refuse(cluster, "was deployed with vote", "deploy", pgha_stack="pacemaker")
    upgrades.must_refuse(cluster, "pgha_cluster_name is billing", "deploy", pgha_cluster_name="billing")
    upgrades.must_refuse(cluster, "pgha_backup.encrypt is false", "deploy", pgha_backup={"repository": "host"})


def test_the_upgrade_restarts_nothing_and_keeps_the_status_json(application, example):
    upgrades.must_upgrade(application, example)


def test_another_deploy_changes_nothing(cluster):
    again = cluster.playbooks.must("deploy", pgha_thorough=True)
    assert not again.changed, again.changes


def test_pgbouncer_keeps_its_pool_mode_without_its_schema_and_shares_no_statement(application, setup):
    assert application.ask("SELECT to_regnamespace('pgha_proxy') IS NULL") == "t"
    in_transaction_mode = setup.commit == releases.RELEASE_0_2_0
    with pytest.raises(psycopg.errors.InvalidSqlStatementName) if in_transaction_mode else contextlib.nullcontext():
        steps.must_serve_driver(application, "psycopg", "PgBouncer")


def test_the_backup_of_the_release_is_restorable(application):
    steps.must_not_interrupt(application, "verify_backup")


def test_crash(application):
    steps.must_survive_crash(application)


@pytest.mark.parametrize("entry", [entry for entry in steps.ENTRIES if entry != "PgBouncer"])
def test_every_port_leads_to_the_new_roles(application, entry):
    steps.must_serve_driver(application, "psycopg", entry)


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()


def test_the_stack_changes_by_a_removal_and_a_deploy(cluster):
    primary = cluster.primary().name
    cluster.playbooks.must("remove_cluster", pgha_confirm=cluster.cluster_name)
    cluster.playbooks.must("deploy", pgha_stack="pacemaker", pgha_primary=primary)
    upgrades.must_refuse(cluster, "pgha_stack is vote, but db1 was deployed with pacemaker", "deploy")
