# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A real subscriber fails over to a standby that lacks commits."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.control import jobs, tasks
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.contents import subscriptions
from ansible_collections.pgha.cluster.plugins.module_utils.runtime import detached
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.local.publisher import NAME, REPORTED, STATE, publisher_of
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until


def test_they_are_disabled_at_the_promotion_without_the_playbook_or_a_standby(tmp_path, monkeypatch):
    monkeypatch.setattr(jobs, "DIRECTORY", tmp_path)
    with local_postgres() as primary, publisher_of(primary) as publisher:
        standby, job = primary.standby(), tmp_path / "subscriptions"
        with pytest.raises(PghaError, match="could not be disabled"):
            subscriptions.disable_when_promoted(standby.login, 0)
        standby.stop()
        publisher.deliver()
        primary.kill()
        tasks.watch_subscriptions(standby.login, "run")
        standby.start("synchronous_standby_names = 'absent'")
        standby.sql("SELECT pg_promote()")
        assert detached.wait_for_end(job, 60)
        assert standby.sql(STATE) == "f|10"
        assert REPORTED in subscriptions.disable_when_promoted(standby.login, 30)[0]


def test_with_synchronous_commit_an_ordinary_failover_skips_no_row():
    with local_postgres() as primary, publisher_of(primary) as publisher:
        primary.sql(f"ALTER SUBSCRIPTION {NAME} SET (synchronous_commit = on)")
        standby = primary.standby()
        standby.stop()
        primary.stop()
        primary.start("synchronous_standby_names = 'n2'")
        publisher.insert()
        waiting = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
        wait_until(lambda: primary.sql(waiting) == "1", 60, "the apply worker waits for the standby")
        primary.must("pg_ctl", "stop", "-D", primary.data, "-m", "immediate")
        standby.start()
        standby.sql("SELECT pg_promote()")
        publisher.deliver()
        assert standby.sql(STATE) == "t|30"
