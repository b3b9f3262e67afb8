# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Following, promoting and returning, with real PostgreSQL."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.model.site import DISASTER
from ansible_collections.pgha.cluster.plugins.module_utils.node.managers import base, patroni
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.instance import Instance
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import Lsn, Position
from ansible_collections.pgha.cluster.plugins.module_utils.runtime.site_state import Phase, SiteState
from ansible_collections.pgha.cluster.plugins.module_utils.site import (
    config,
    copy,
    daemon,
    promotion,
    received,
    release,
    repository,
    standby,
    survey,
    traits,
)
from ansible_collections.pgha.cluster.plugins.module_utils.site.protocol import Announcement, Answer
from ansible_collections.pgha.cluster.tests.support.local.sites import FOREIGN, INSERT, local_sites, with_repository
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until


@pytest.fixture
def ours():
    with local_sites() as sites:
        yield sites


@pytest.fixture
def foreign():
    with local_sites(**FOREIGN) as sites:
        yield sites


def test_there_and_back_with_an_apply_delay_and_a_failure_after_the_proof(monkeypatch):
    with local_sites() as (a, b):
        b.config = replace(b.config, apply_delay_seconds=3600)
        with a.service(), b.service():
            b.must_follow(a)
            a.server.sql(INSERT)
            wait_until(lambda: b.view["lag_bytes"] and (b.view["lag_seconds"] or 0) > 1, 30, "it holds them back")
            assert b.server.sql("SELECT count(*) FROM t") == "0"
            with monkeypatch.context() as patch, pytest.raises(ZeroDivisionError):
                patch.setattr(standby.Standby, "end_recovery", lambda *_arguments: 1 / 0)
                b.promotion().run([])
            assert (a.phase, b.phase) == (Phase.FOLLOWING, Phase.FINISHING)
            with pytest.raises(PghaError, match="does not answer"):
                a.promotion().run([])
            b.promotion().run([])
            copy.manage(b.config, b.standby)
            b.server.sql(INSERT)
            a.must_have(20)
            wait_until(lambda: b.view.get("followers") == 1 and a.view["streaming"], 30, "the sites have swapped")
            wait_until(lambda: a.server.sql("SELECT count(*) FROM pg_replication_slots") == "0", 30, "no slot is left")
            a.promotion().run([])
            assert a.server.sql("SELECT count(*), pg_is_in_recovery() FROM t") == "20|f"
            assert a.config.state().term > b.config.state().term > 0


def test_wal_that_has_not_arrived_blocks_the_promotion(ours, monkeypatch):
    a, b = ours
    with a.service(), b.service():
        b.must_follow(a)
        elsewhere = Answer("a1", announcement=Announcement("a", 1, 1, "following", Position(2, Lsn(1))))
        monkeypatch.setattr(promotion.Promotion, "_take_over", lambda *_arguments: [elsewhere])
        with pytest.raises(PghaError, match="the WAL of a1 ends at 0/1 on timeline 2"):
            b.promotion().run([])
        a.server.sql(INSERT)
        b.must_have(10)
        assert b.phase is Phase.FOLLOWING


@pytest.mark.slow
def test_the_source_may_stop_before_it_has_answered_the_request(ours, monkeypatch):
    def slow(login):
        link = survey.link_to(login)
        ask, statements = link.ask, iter(["SELECT pg_sleep(60)"])
        link.ask = lambda statement: ask(next(statements, statement))
        return link

    a, b = ours
    with a.service(), b.service():
        b.must_follow(a)
        a.server.sql(INSERT)
        monkeypatch.setattr(promotion, "link_to", slow)
        b.promotion().run([])
    assert b.server.sql("SELECT count(*), pg_is_in_recovery() FROM t") == "10|f"


@pytest.mark.slow
def test_a_released_source_can_be_promoted_again(ours, monkeypatch):
    a, b = ours
    with a.service(), b.service():
        b.must_follow(a)
        with monkeypatch.context() as patch:
            patch.setattr(promotion.protocol, "lacking", lambda *_arguments: "it has failed")
            with pytest.raises(PghaError, match="it has failed"):
                b.promotion().run([])
        wait_until(lambda: (local := b.standby.local()) and "following" in local.announced, 30, "b is released again")
        a.promotion().run([])
        a.server.sql(INSERT)
        b.must_have(10)


@pytest.mark.slow
def test_a_source_that_crashes_during_its_release_sends_the_rest_as_a_standby(monkeypatch):
    with local_sites() as (a, b):

        def commit_unseen_and_crash():
            a.server.sql(
                "ALTER ROLE replicator NOREPLICATION", "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_replication"
            )
            a.server.sql(f"{INSERT}; ALTER ROLE replicator REPLICATION")
            a.server.must("pg_ctl", "stop", "-D", a.server.data, "-m", "immediate")

        monkeypatch.setattr(a, "let_go", commit_unseen_and_crash)
        with a.service(), b.service():
            b.must_follow(a)
            b.promotion().run([])
        assert b.server.sql("SELECT count(*), pg_is_in_recovery() FROM t") == "10|f"


def test_a_lost_source_is_stopped_when_it_returns_and_rewound():
    with local_sites() as (a, b):
        with a.service(), b.service():
            b.must_follow(a)
            last = a.server.sql(f"{INSERT}; SELECT pg_current_xact_id()")
            b.must_have(10)
        b.cut_off()
        a.server.sql(INSERT)
        a.server.kill()
        assert f"The last commit received is transaction {last}, committed at 20" in received.last_commit(b.config)
        for accept in ([], ["source_down"], ["data_loss"]):
            with pytest.raises(PghaError, match="planned promotion is refused"):
                b.promotion().run(accept)
        b.promotion().run(DISASTER)
        a.server.start()
        with a.service(), b.service():
            wait_until(lambda: a.phase is Phase.SUPERSEDED, 30, "the old primary is stopped")
            assert not a.standby.runs()
            assert a.copy(accept_loss=True)["lines"][0].startswith("rewind")
            a.must_have(10)
        assert list(a.server.directory.glob("primary.pgha-diverged-*/0*")) and b.phase is Phase.PROMOTED


@pytest.mark.slow
def test_a_promotion_that_no_playbook_waits_for_is_abandoned(ours):
    a, b = ours
    with a.service(), b.service():
        b.must_follow(a)
        with pytest.raises(PghaError, match="Not promoted"):
            replace(b.promotion(), attended=lambda: False).run([])
        assert (a.phase, b.phase) == (Phase.MANAGED, Phase.FOLLOWING)


@pytest.mark.slow_variants
@pytest.mark.parametrize(
    ("statement", "why"),
    [
        ("ALTER SYSTEM SET max_slot_wal_keep_size = -1", "would fill its disk"),
        ("ALTER SYSTEM SET synchronous_standby_names = '*'", "would count as a synchronous standby"),
        ("UPDATE pg_database SET datcollversion = '1' WHERE datname = 'postgres'", "text indexes would be corrupt"),
        ("UPDATE pg_extension SET extname = 'exotic'", "lacks the extension exotic"),
    ],
)
def test_a_source_is_refused_before_anything_is_copied(statement, why):
    with local_sites(**FOREIGN, real_initdb=True) as (a, b):
        a.server.sql(statement, "SELECT pg_reload_conf()")
        with pytest.raises(PghaError, match=why):
            b.copy()
        assert not b.server.data.exists() and a.server.sql("SELECT count(*) FROM pg_replication_slots") == "0"


@pytest.mark.slow
def test_a_database_that_the_role_cannot_read_is_checked_on_the_copy(foreign):
    a, b = foreign
    with b.service():
        a.server.sql("CREATE DATABASE closed", "REVOKE CONNECT ON DATABASE closed FROM PUBLIC")
        a.server.must("psql", "-d", "closed", "-c", "UPDATE pg_extension SET extname = 'exotic'")
        assert traits.of_data(b.config.peer.login(str(a.server.directory))).unread == ("closed",)
        for attempt in (b.copy, lambda: copy.check_copy(b.config, b.standby, accept_collations=False)):
            with pytest.raises(PghaError, match="lacks the extension exotic"):
                attempt()
        a.server.stop()
        with pytest.raises(PghaError, match="has not confirmed"):
            b.promotion().run(DISASTER)


def test_a_source_that_archives_into_this_clusters_stanza_is_refused(monkeypatch):
    with local_sites(**FOREIGN) as (a, b):
        monkeypatch.setattr(copy, "is_configured", lambda _cluster: True)
        a.server.sql("GRANT pg_read_all_settings TO replicator")
        a.server.stop()
        a.server.start("archive_command = 'pgbackrest --stanza=b archive-push %p'")
        with pytest.raises(PghaError, match="archives into the stanza b"):
            b.copy()


@pytest.mark.slow
def test_a_slot_is_given_up_when_nothing_limits_it_and_a_manual_promotion_is_stopped(foreign):
    a, b = foreign
    with b.service():
        b.copy()
        a.server.sql("ALTER SYSTEM SET max_slot_wal_keep_size = -1", "SELECT pg_reload_conf()", INSERT)
        wait_until(lambda: a.server.sql("SELECT count(*) FROM pg_replication_slots") == "0", 60, "it is dropped")
        b.must_have(10)
        b.server.sql("SELECT pg_promote(false)")
        wait_until(lambda: b.phase is Phase.SUPERSEDED and not b.standby.runs(), 30, "it is stopped")


def test_a_superseded_primary_is_shut_down_even_if_its_cluster_manager_fails(monkeypatch):
    def fail():
        raise PghaError("Pacemaker does not answer.")

    with local_sites() as (a, _b):
        monkeypatch.setattr(a, "let_go", fail)
        with pytest.raises(PghaError, match="Pacemaker"):
            release.release(a.config, SiteState(Phase.RELEASING, superseded=True), a.standby, a)
        wait_until(lambda: not a.standby.runs(), 30, "PostgreSQL has stopped")


def test_patroni_loses_its_permission_before_it_is_stopped(monkeypatch, tmp_path):
    verified, seen = tmp_path / "verified", []
    verified.touch()
    monkeypatch.setattr(patroni, "VERIFIED", verified)
    monkeypatch.setattr(patroni, "systemctl", lambda *words: seen.append((words[0], verified.exists())))
    manager = base.manager_of(
        config.SiteConfig("a", "n1", ["n1"], config.Peer("cluster", "b"), Instance(str(tmp_path)), "patroni").node
    )
    manager.let_go()
    manager.begin()
    assert seen == [("stop", False), ("enable", True)]


def test_a_host_that_does_not_answer_is_an_answer_too(tmp_path):
    (answer,) = survey.Survey(config.Peer("cluster", "b", [str(tmp_path)])).answers()
    assert "No such file" in answer.error and not answer.primary and not answer.released


def test_a_node_without_a_current_state_is_not_ready_to_hand_over(monkeypatch):
    monkeypatch.setattr(daemon.snapshot, "read", lambda _now: None)
    assert not daemon.is_ready()


@pytest.mark.slow
def test_a_repository_is_followed_and_only_read():
    with with_repository() as (a, b, pgbackrest):
        directory = a.server.directory
        with pytest.raises(PghaError, match="no backup"):
            repository.Repository(b.config).current()
        a.server.must(*pgbackrest, "backup")
        with b.service():
            b.copy()
            a.server.sql(INSERT, "SELECT pg_switch_wal()")
            a.server.stop()
            files = sorted((directory / "repository").rglob("*"))
            b.promotion().run(DISASTER)
        assert b.server.sql("SELECT count(*), pg_is_in_recovery() FROM t") == "10|f"
        assert sorted((directory / "repository").rglob("*")) == files
