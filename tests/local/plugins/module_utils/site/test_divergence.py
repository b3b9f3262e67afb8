# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two sites that each have commits of their own, with real PostgreSQL."""

import contextlib
import re
import shutil
import time
from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.unknown import Unknown
from ansible_collections.pgha.cluster.plugins.module_utils.model.site import DISASTER, KEEP_THIS_SITE
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import Lsn
from ansible_collections.pgha.cluster.plugins.module_utils.runtime.site_state import Phase
from ansible_collections.pgha.cluster.plugins.module_utils.site import (
    copy,
    divergence,
    follower,
    protocol,
    received,
)
from ansible_collections.pgha.cluster.tests.support.local.sites import INSERT, local_sites
from ansible_collections.pgha.cluster.tests.support.servers.lab import must_stay, wait_until


def rows_moved_aside(site):
    (kept,) = site.server.directory.glob(f"{site.server.name}.pgha-old-*")
    server = replace(site.server, name=kept.name, port=5440)
    server.start()
    if server.sql("SELECT pg_is_in_recovery()") == "t":
        server.sql("SELECT pg_promote()")
    return int(server.sql("SELECT count(*) FROM t"))


def promote_behind_a_cut_link(a, b):
    with a.service(), b.service():
        b.must_follow(a)
    a.server.stop()
    b.cut_off()
    b.promotion().run(DISASTER)


@contextlib.contextmanager
def diverged(commits):
    """Promote ``b`` behind a cut link and commit once there, and this often on ``a``. Then restore the link."""
    with local_sites() as (a, b):
        promote_behind_a_cut_link(a, b)
        copy.manage(b.config, b.standby)
        b.server.sql(INSERT)
        if commits:
            a.server.start()
            a.server.sql(*[INSERT] * commits)
        with a.service(), b.service():
            wait_until(lambda: a.phase is Phase.SUPERSEDED, 30, "the old primary is stopped")
            yield a, b


def test_both_sites_show_what_each_has_and_the_old_ones_data_is_moved_aside():
    with diverged(3) as (a, b):
        for site in (a, b):
            text = site.must_publish("diverged")
            assert re.search(
                r"only a has 3 commits in \d+ bytes of WAL, the last at 20.*only b has about [2-4] tr", text
            )
        a.copy()
        a.must_have(10)
        wait_until(lambda: not a.view["diverged"] and not b.view["diverged"], 30, "neither reports it")
        assert rows_moved_aside(a) == 30


@pytest.mark.slow
@pytest.mark.parametrize("commits", [3, 0], ids=["other switch point", "same history file"])
def test_the_old_site_can_be_kept(commits):
    with diverged(commits) as (a, b):
        with pytest.raises(PghaError, match="cannot be promoted"):
            a.promotion().run([])
        promotion = a.promotion()
        wait_until(lambda: not protocol.incomplete(promotion.survey.answers(), "b"), 30, "b has announced itself")
        promotion.run([KEEP_THIS_SITE])
        a.server.sql("SELECT pg_switch_wal()", INSERT, INSERT)
        wait_until(lambda: re.search(r"only b has \d commits", b.view["diverged"]), 30, "b waits")
        b.must_have(10)
        assert b.server.sql("SELECT pg_is_in_recovery()") == "t" and a.config.state().term > b.config.state().term
        b.copy()
        b.must_have(10 * commits + 20)
        assert rows_moved_aside(b) == 10


@pytest.mark.slow_variants
@pytest.mark.parametrize("fault", ["hangs", "fails"])
def test_a_superseded_primary_stops_although_its_state_cannot_be_stored(fault):
    with local_sites() as (a, b):
        promote_behind_a_cut_link(a, b)
        b.server.stop()
        a.server.start()
        a.config.file("view.json").unlink()
        with a.service(), contextlib.ExitStack() as stack:
            a.must_publish("at")
            if fault == "hangs":
                stack.enter_context(a.config.exclusive())
            else:
                a.config.file(".state.json.new").mkdir()
            b.server.start()
            wait_until(lambda: not a.standby.runs(), 30, "the old primary is stopped")
            assert a.phase is Phase.MANAGED


@pytest.mark.slow
def test_a_peer_that_is_off_is_superseded_when_it_returns():
    with diverged(3) as (a, b):
        with pytest.raises(PghaError, match="not down"):
            a.promotion().run([KEEP_THIS_SITE, *DISASTER])
        b.server.stop()
        with pytest.raises(PghaError, match="b cannot be asked to stop"):
            a.promotion().run([KEEP_THIS_SITE])
        wait_until(lambda: time.time() > b.config.state().term + 1, 5, "the clock gives a higher term")
        a.promotion().run([KEEP_THIS_SITE, *DISASTER])
        wait_until(lambda: b.phase is Phase.SUPERSEDED, 30, "b is superseded")
        a.must_have(30)


@contextlib.contextmanager
def ahead_of_a_failover(statement, delay=0):
    """Let the source fail over to a copy from before a statement that ``b`` has received."""
    with local_sites() as (a, b):
        b.config = replace(b.config, apply_delay_seconds=delay)
        earlier = a.server.directory / "earlier"
        with a.service(), b.service():
            b.must_follow(a)
            a.server.must("pg_basebackup", "-D", earlier, "-c", "fast", "--no-sync")
            a.server.sql(statement)
            a.server.stop()
        b.cut_off()
        shutil.rmtree(a.server.data)
        earlier.rename(a.server.data)
        a.new_timeline()
        with a.service(), b.service():
            wait_until(lambda: b.view["problem"] == follower.DIVERGED, 60, "b has noticed")
            yield a, b


@pytest.mark.slow_variants
@pytest.mark.parametrize("delay", [0, 3600])
def test_a_follower_keeps_commits_that_the_source_has_lost(delay):
    with ahead_of_a_failover(INSERT, delay) as (a, b):
        must_stay(lambda: not b.config.file("rewind-requested").exists(), 1, "it waits for the operator")
        assert "only b has 1 commits" in a.must_publish("diverged")
        with pytest.raises(PghaError, match="clone"):
            b.copy(clone=False)
        b.copy()
        b.must_have(0)
        assert rows_moved_aside(b) == 10


@pytest.mark.slow
def test_a_follower_rewinds_wal_without_a_commit():
    with ahead_of_a_failover(f"BEGIN; {INSERT}; ROLLBACK") as (a, b):
        wait_until(b.config.file("rewind-requested").exists, 30, "it starts a rewind")
        assert not b.view["diverged"] and b.copy(clone=False)["lines"][0].startswith("rewind")
        a.server.sql(INSERT)
        b.must_have(10)


def test_wal_that_is_gone_is_not_taken_for_wal_without_a_commit():
    with local_sites() as (a, _b):
        a.server.sql("SELECT pg_switch_wal()", "CHECKPOINT")
        a.server.stop()
        (a.server.data / "pg_wal" / "000000010000000000000001").unlink()
        found = divergence.examine(a.config, received.extent(a.config), Lsn.parse("0/1500000"))
        assert isinstance(found.commits, Unknown) and not found.harmless
        assert divergence.Divergence.parse(found.application_name) == found
