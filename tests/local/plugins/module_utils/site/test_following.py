# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A follower with an apply delay, with limits that are too low, and with a bad state file."""

import contextlib
import time
from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.model.site import DISASTER
from ansible_collections.pgha.cluster.plugins.module_utils.node.state import site_view
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import Lsn
from ansible_collections.pgha.cluster.plugins.module_utils.runtime import site_state
from ansible_collections.pgha.cluster.plugins.module_utils.runtime.site_state import Phase, SiteState
from ansible_collections.pgha.cluster.plugins.module_utils.site import (
    receiver,
    state_repair,
)
from ansible_collections.pgha.cluster.plugins.module_utils.site.config import SiteConfig
from ansible_collections.pgha.cluster.tests.support.local.sites import FOREIGN, INSERT, local_sites
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until


def must_receive(a, b):
    a.server.sql(INSERT, "SELECT pg_switch_wal()", INSERT)
    end = Lsn.parse(a.server.sql("SELECT pg_current_wal_flush_lsn()")).value
    wait_until(lambda: b.view["received"] >= end and b.view["streaming"], 60, "the WAL has arrived")
    return end


@pytest.mark.slow_variants
@pytest.mark.parametrize("planned", [False, True])
def test_wal_keeps_arriving_behind_an_apply_delay(planned):
    with local_sites() as (a, b):
        b.config = replace(b.config, apply_delay_seconds=3600)
        with a.service(), b.service():
            b.must_follow(a)
            must_receive(a, b)
            a.server.sql("SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_replication")
            must_receive(a, b)
            assert receiver.Receiver(b.config).runs()
            a.new_timeline()
            end = must_receive(a, b)
            assert (b.view["timeline"], b.server.sql("SELECT count(*) FROM t")) == (2, "0")
            if not planned:
                a.server.kill()
                with b.config.locked():
                    b.standby.stop()
                    stopped = time.monotonic()
                wait_until(lambda: b.view["at"] > stopped and "exactly one" in b.view["problem"], 60, "it runs again")
                assert b.view["received"] >= end
            b.promotion().run([] if planned else DISASTER)
            assert b.server.sql("SELECT count(*), pg_is_in_recovery() FROM t") == "60|f"
            assert not receiver.Receiver(b.config).runs()


@pytest.mark.slow
@pytest.mark.parametrize("delay", [0, 3600])
def test_it_follows_and_is_promoted_after_the_source_has_raised_a_limit(delay):
    with local_sites(**FOREIGN) as (a, b):
        b.config = replace(b.config, apply_delay_seconds=delay)
        with b.service():
            b.copy()
            a.server.sql(INSERT)
            a.server.stop()
            a.server.start("max_locks_per_transaction = 128")
            must_receive(a, b)
            b.must_have(0 if delay else 30)
            a.server.kill()
            wait_until(lambda: not b.view["streaming"], 30, "the stream has ended")
            b.promotion().run(DISASTER)
        assert b.server.sql("SELECT count(*), pg_is_in_recovery() FROM t") == "30|f"


@pytest.mark.slow
def test_a_bad_state_file_is_rebuilt_from_the_data_directory():
    damaged = ("", "[]", '{"phase": "new"}', '{"phase": "managed", "term": "1"}')
    with local_sites() as (a, b):
        with a.service(), b.service():
            b.must_follow(a)
            for site, phase, texts in ((a, "managed", damaged), (b, "following", (*damaged, '{"phase": "managed"}'))):
                path = site.config.file(site_state.NAME)
                for text in texts:
                    with site.config.locked():
                        path.write_text(text)
                    wait_until(lambda p=path, t=text: p.read_text() != t, 30, "it is rebuilt")
                    assert site.phase == phase
        b.standby.stop()
        for phase in (Phase.FOLLOWING, Phase.SUPERSEDED):
            path.unlink()
            assert state_repair.repaired(b.config, b.standby).phase is b.phase is phase
            (b.server.data / "standby.signal").unlink(missing_ok=True)


@pytest.mark.slow
def test_the_service_survives_damage_to_the_state_file_whenever_it_releases_the_lock(monkeypatch):
    exclusive = SiteConfig.exclusive

    @contextlib.contextmanager
    def then_damaged(config):
        with exclusive(config):
            yield
        config.file(site_state.NAME).write_text("[]")

    monkeypatch.setattr(SiteConfig, "exclusive", then_damaged)
    with local_sites() as (a, _b), a.service():
        first = a.must_publish("at")
        wait_until(lambda: a.view["at"] > first, 30, "it acts on the rebuilt state")
        assert (a.view["phase"], a.view["problem"]) == ("managed", "")


@pytest.mark.slow_variants
@pytest.mark.parametrize("text", [None, "", "[]", '{"at": 1e18, "phase": "following", "streaming": true}', '{"at": 0}'])
def test_a_stored_phase_outlasts_a_view_that_is_absent_damaged_or_stale(tmp_path, text):
    if text is not None:
        (tmp_path / "view.json").write_text(text)
    assert site_view.read(tmp_path / "view.json", tmp_path) == {}
    site_state.write(SiteState(Phase.FOLLOWING), tmp_path)
    view = site_view.read(tmp_path / "view.json", tmp_path)
    assert (view["phase"], view["streaming"], view["received"], view["contained"]) == ("following", False, 0, False)
    (tmp_path / site_state.NAME).write_text("{")
    with pytest.raises(PghaError, match="cannot be read"):
        site_state.read(tmp_path)
