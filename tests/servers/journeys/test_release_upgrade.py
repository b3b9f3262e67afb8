# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A busy cluster that the last release has deployed, with proxies and backups, takes this tree without interruption."""

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.operations import steps, upgrades
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = pytest.mark.on("vote_from_0_4_0")


def test_the_release_deploys_and_takes_a_backup(cluster, application):
    upgrades.must_deploy_the_release(cluster, application)


@pytest.mark.parametrize("playbook", ["deploy", "rotate_secrets", "restore"])
def test_the_secrets_of_another_cluster_are_refused(cluster, tmp_path, playbook):
    upgrades.must_refuse_other_secrets(cluster, tmp_path, playbook)


@pytest.mark.parametrize(("variable", "value"), [("pgha_stack", "pacemaker"), ("pgha_cluster_name", "billing")])
def test_another_identity_is_refused_by_name(cluster, variable, value):
    upgrades.must_refuse(cluster, f"{variable} is {value}, but db1 was deployed with", "deploy", **{variable: value})


def test_the_repository_keeps_its_encryption(cluster):
    upgrades.must_refuse(cluster, "pgha_backup.encrypt is false", "deploy", pgha_backup={"repository": "host"})


def test_the_upgrade_restarts_nothing_and_keeps_the_status_json(application, example):
    upgrades.must_upgrade(application, example)


def test_another_deploy_changes_nothing(cluster):
    again = cluster.playbooks.must("deploy", pgha_thorough=True)
    assert not again.changed, again.changes


def test_a_lost_secrets_file_is_recovered_and_deployed_without_a_restart(cluster, application):
    (cluster.inventory / "group_vars/secrets.yml").unlink()
    upgrades.must_refuse(cluster, "is missing on this controller", "deploy")
    assert list(cluster.playbooks.must("recover_secrets").changed) == ["localhost"]
    certificates = "cat /etc/postgresql/*/*/pgha-server.crt /etc/pgha/backup/orders.crt"
    before = cluster.instances(), cluster.primary().must(certificates)
    steps.must_not_interrupt(application, "deploy")
    assert (cluster.instances(), cluster.primary().must(certificates)) == before


def test_an_interrupted_rotation_is_repeated_and_outdates_the_file(cluster, application, tmp_path):
    outdated = tmp_path / "secrets.yml"
    outdated.write_bytes((cluster.inventory / "group_vars/secrets.yml").read_bytes())
    assert cluster.playbooks.interrupted("rotate_secrets", "Change them in the password files")
    steps.must_not_interrupt(application, "rotate_secrets")
    upgrades.must_refuse(cluster, "is from before a rotation", "deploy", pgha_secrets_file=str(outdated))


def test_the_backup_of_the_release_is_restorable(application):
    steps.must_not_interrupt(application, "verify_backup")


def test_power_cut(application):
    steps.must_survive_power_cut(application)


@pytest.mark.parametrize("entry", steps.ENTRIES)
def test_every_port_leads_to_the_new_roles(application, entry):
    steps.must_serve_driver(application, "psycopg", entry)


def test_a_standby_that_outlasts_its_slot_takes_the_wal_from_the_repository(application):
    """With the default limit, this load would need half an hour to invalidate the slot."""
    application.ask("ALTER SYSTEM SET max_slot_wal_keep_size = '64MB'; ALTER SYSTEM SET wal_keep_size = 0;")
    application.ask("SELECT pg_reload_conf()")
    with application.step("long outage of the standby") as run, faults.power_cut(run.standby):
        run.writes_return(steps.OUTAGE_SECONDS)
        slot = "CHECKPOINT; SELECT wal_status FROM pg_replication_slots"
        in_use = "SELECT active FROM pg_replication_slots"
        # Fencing powers it on again. Now that the primary runs without it, its BMC is no longer needed.
        with faults.power_cut_with_bmc(run.standby):
            # A checkpoint that has to terminate the WAL sender of a dead node can wait 100 s: see docs/limits.md.
            wait_until(lambda: application.ask(in_use, run.primary) == "f", 60, "the WAL sender has timed out")
            wait_until(lambda: application.ask(slot, run.primary) == "lost", 300, "the slot is invalidated")
    assert "fetched" in run.standby.must("journalctl --no-pager -u pgha-catch-up")
    application.ask("ALTER SYSTEM RESET max_slot_wal_keep_size; ALTER SYSTEM RESET wal_keep_size;")
    application.ask("SELECT pg_reload_conf()")


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()
