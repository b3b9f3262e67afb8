# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""From example_pacemaker on Debian 12 to example_cloud on PostgreSQL 17 or 18 by logical replication, and back."""

import pytest
from ansible_collections.pgha.cluster.tests.support.clients import legacy
from ansible_collections.pgha.cluster.tests.support.operations import moves
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = pytest.mark.on("move", "move_18")
BEFORE_18_6 = "--allow-downgrades postgresql-15/bookworm postgresql-client-15/bookworm"
"""The security update 15.20 is newer than Debian's 18.6, whose pg_dump does not understand its columns."""
BY_HAND = """SET default_transaction_read_only = off; SET SESSION AUTHORIZATION pgha_move;
UPDATE public.orders SET details = '{}' WHERE id = 1"""


def _fail_over(cluster):
    primary = cluster.primary()
    primary.power_cut()
    wait_until(lambda: cluster.sql(cluster.other(primary), "SELECT pg_is_in_recovery()") == "f", 120, "it fails over")
    primary.power_on()
    cluster.recover()


def test_the_first_deploy_lists_the_obstacles(sites):
    for server in sites.application.cluster.servers() if sites.standby.release == "forky" else ():
        server.install(BEFORE_18_6)
    moves.must_start(sites)
    said = " ".join(sites.standby.playbooks.run("deploy").output.split())
    tidy = ("pgbench_history has no replica identity", "unlogged table public.carts", "in archive,", "ddl_freeze")
    for text in (*tidy, *moves.LEGACY_OBSTACLES):
        assert text in said, said[-3000:]
    assert "No move has begun" in sites.promote().output
    assert sites.application.ask("SELECT count(*) FROM pg_publication") == "0"
    moves.prepare_legacy(sites.application.office, sites.application.ask_legacy)


def test_it_follows_although_the_playbook_is_killed(sites):
    assert sites.standby.playbooks.interrupted("deploy", "Wait until the move is following", pgha_accept=moves.ACCEPT)
    moves.must_follow(sites)
    sites.application.must_have_status_ok()


def test_a_row_changed_by_hand_blocks_the_move(sites):
    new = sites.standby
    new.must_sql(new.primary(), BY_HAND, "shop")
    assert "the rows of public.orders_north in shop differ" in " ".join(sites.promote().output.split())
    assert "source_not_streaming" in new.finding_codes()
    moves.must_follow(sites, "copy_again")


def test_there_after_a_failover_of_the_copy(sites):
    _fail_over(sites.standby)
    moves.must_be_copy(sites.standby)
    moves.must_promote(sites, "there", killed_at="Wait until the move is promoted")
    moves.must_be_copy(sites.standby)
    application = sites.application
    application.ask_legacy(moves.SCHEDULE)
    application.must_be_intact()
    application.resume()
    application.ask_legacy(moves.LEGACY_WRITES)
    application.answers = legacy.answers(application.ask_legacy)


def test_back_after_a_failover_of_the_new_cluster(sites):
    _fail_over(sites.primary)
    moves.must_be_copy(sites.standby)
    assert "has no backup [unprotected]" in " ".join(sites.promote().output.split())
    moves.must_promote(sites, "back", pgha_accept="unprotected")
    moves.must_be_copy(sites.standby)
    assert legacy.answers(sites.application.ask_legacy) == sites.application.answers


def test_a_failover_of_postgresql_15_needs_a_new_copy(sites):
    _fail_over(sites.primary)
    assert "must be copied again" in str(sites.standby.status()["problems"])
    assert "has lost the replication slot" in " ".join(sites.promote().output.split())


def test_the_move_is_abandoned(sites):
    moves.must_end(sites.application, sites.standby, sites.primary)
    sites.application.must_be_intact()
