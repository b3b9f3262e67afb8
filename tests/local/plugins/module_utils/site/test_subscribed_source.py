# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=used-before-assignment  # it misses a tuple that an earlier item of the same `with` has bound
"""The promotion of a standby cluster whose source is a logical subscriber."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.site import DISASTER
from ansible_collections.pgha.cluster.plugins.module_utils.site.standby import Standby
from ansible_collections.pgha.cluster.tests.support.local.publisher import REPORTED, STATE, publisher_of
from ansible_collections.pgha.cluster.tests.support.local.sites import local_sites
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until


def test_a_forced_promotion_disables_and_reports_them_however_often_it_is_interrupted(monkeypatch):
    with local_sites() as (a, b), publisher_of(a.server) as publisher:
        with a.service(), b.service():
            b.must_follow(a)
        b.standby.configure(b.config.state(), "")
        wait_until(lambda: a.server.sql("SELECT count(*) FROM pg_stat_replication") == "0", 30, "the link is down")
        publisher.deliver()
        a.server.kill()
        publisher.insert()
        end_recovery = Standby.end_recovery
        for accept, interruption in (
            (DISASTER, (Standby, "end_recovery", lambda *_arguments: 1 / 0)),
            ([], (Standby, "end_recovery", lambda *arguments: (end_recovery(*arguments), 1 / 0))),
            ([], (b, "begin", lambda: 1 / 0)),
        ):
            with monkeypatch.context() as patch, pytest.raises(ZeroDivisionError):
                patch.setattr(*interruption)
                b.promotion().run(accept)
        lines = b.promotion().run([])
        assert b.server.sql(STATE) == "f|10"
        assert REPORTED in "\n".join(lines)
        publisher.resynchronise(b.server)
        assert b.server.sql(STATE) == "t|30"


def test_after_a_planned_promotion_they_continue_without_a_gap():
    with local_sites() as (a, b), publisher_of(a.server) as publisher, a.service(), b.service():
        b.must_follow(a)
        publisher.server.sql("CREATE TABLE done ()")
        loop = "WHILE NOT EXISTS (TABLE done) LOOP INSERT INTO feed SELECT FROM pg_sleep(0.005); COMMIT; END LOOP"
        with publisher.server.spawn("psql", "-c", f"DO $$ BEGIN {loop}; END $$") as writer:
            try:
                assert "DISABLED" not in str(b.promotion().run([]))
            finally:
                publisher.server.sql("INSERT INTO done SELECT")
                writer.communicate()
        publisher.deliver()
        assert writer.returncode == 0
        assert b.server.sql(STATE) == publisher.server.sql("SELECT true, count(*) FROM feed")
