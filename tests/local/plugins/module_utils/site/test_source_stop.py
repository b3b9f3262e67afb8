# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=used-before-assignment  # it misses a tuple that an earlier item of the same `with` has bound
"""What counts as proof that a source has stopped, and as a sign of life, with real PostgreSQL."""

import contextlib
import re
from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.model.site import DISASTER
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import gateway
from ansible_collections.pgha.cluster.plugins.module_utils.runtime.site_state import Phase
from ansible_collections.pgha.cluster.plugins.module_utils.site import (
    assessment,
    promotion,
    protocol,
    received,
    source_stop,
)
from ansible_collections.pgha.cluster.plugins.module_utils.site.protocol import Answer
from ansible_collections.pgha.cluster.tests.support import guides
from ansible_collections.pgha.cluster.tests.support.local.postgres import LocalPostgres
from ansible_collections.pgha.cluster.tests.support.local.sites import FOREIGN, INSERT, foreign_on_tcp, local_sites
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

ROWS = "SELECT count(*), pg_is_in_recovery() FROM t"


def when_asked(site, act):
    """Return a promotion whose operator acts once."""
    left = [act]
    return replace(site.promotion(), progress=lambda text: "stop the source now" in text and left and left.pop()())


@pytest.mark.slow_variants
@pytest.mark.parametrize("archives", [False, True])
def test_a_watched_shutdown_is_proof_and_a_crash_is_not(archives):
    with foreign_on_tcp() as (a, b, listen), b.service():
        a.server.sql("ALTER SYSTEM SET archive_command = 'true'")
        b.copy()
        assert "archive_command" not in (b.server.data / "postgresql.auto.conf").read_text()
        a.server.kill()
        with pytest.raises(PghaError, match="without the source's shutdown checkpoint"):
            b.promotion().run([])
        a.server.start(listen, f"archive_mode = {archives}")
        wait_until(lambda: b.standby.local().streaming, 30, "it streams again")
        # One of the two flags accepts no loss, so this is a planned move too.
        when_asked(b, lambda: (a.server.sql(INSERT), a.server.stop())).run(["source_down"] * archives)
        assert b.server.sql(ROWS) == "10|f"


@pytest.mark.slow
@pytest.mark.parametrize("delay", [0, 3600])
def test_an_earlier_shutdown_is_no_proof_but_the_control_data_is(delay):
    with foreign_on_tcp() as (a, b, listen):
        b.config = replace(b.config, apply_delay_seconds=delay)

        def control_data():
            here = {"ssh old-db sudo ": "", "/usr/lib/postgresql/15/bin": a.server.bin}
            recipe = guides.example("guides/standby-cluster.md", "pg_controldata", here).splitlines()[0]
            a.server.must("/bin/sh", "-c", recipe.replace("/var/lib/postgresql/15/main", str(a.server.data)))
            return (a.server.directory / "control.txt").read_text()

        with b.service():
            b.copy()
            b.must_publish("streaming")
            a.server.sql(INSERT)
            a.server.stop()
            a.server.start()
            a.server.sql(INSERT)
            with pytest.raises(PghaError, match="has not watched the source shut down"):
                b.promotion().run([])
            running = control_data()
            a.server.stop()
            other = re.sub(r"(identifier: +)\d", r"\g<1>1", control_data())
            wrong = {
                running: "in production",
                control_data(): "last checkpoint is at",
                other: "another",
                "x": "not the",
            }
            for text, why in wrong.items():
                with pytest.raises(PghaError, match=why):
                    replace(b.promotion(), control_data=text).run([])
            a.server.start(listen)
            wait_until(lambda: a.server.sql("SELECT state FROM pg_stat_replication") == "streaming", 60, "it streams")
            a.server.stop()
            replace(b.promotion(), control_data="\ufeff" + control_data().replace("\n", "\r\n")).run([])
            assert b.server.sql(ROWS) == "20|f"


@pytest.mark.slow_variants
@pytest.mark.parametrize("refused", ["replication", "all,replication"])
def test_a_restart_during_the_watch_voids_it(refused):
    with foreign_on_tcp() as (a, b, listen), b.service():
        b.copy()
        run, hba = b.promotion(), a.server.data / "pg_hba.conf"
        shutdown = source_stop.Shutdown(b.config, run.local().system_identifier)

        def poll():
            return shutdown.watch(run.local().sender, run.survey.answers())

        assert not poll()
        a.server.stop()
        assert shutdown.unproven(received.extent(b.config)) == ""
        hba.write_text(f"host {refused} all all reject\n{hba.read_text()}")
        a.server.start(listen)
        assert not poll()
        a.server.sql(INSERT)
        a.server.stop()
        assert poll() and shutdown.unproven(received.extent(b.config))


def test_a_source_without_a_free_connection_is_alive_and_so_is_one_that_streams():
    with foreign_on_tcp("max_connections = 8") as (a, b, _listen), contextlib.ExitStack() as clients:
        with b.service():
            b.copy()
        for _client in range(5):
            clients.callback(gateway.Session(**a.server.login).close)
        with pytest.raises(PghaError, match=r"not down: PostgreSQL on .* replies"):
            b.promotion().run(DISASTER)
        with pytest.raises(PghaError, match="is refused") as refused:
            b.promotion().run([])
        assert "source_down" not in refused.value.next_step
        with pytest.raises(PghaError, match="not down: n1 streams from 127"):
            assessment.refuse_living(b.config, [], b.standby.local().sender)
        with b.service():
            assert b.must_publish("streaming") and b.phase is Phase.FOLLOWING


@pytest.mark.slow
def test_a_surviving_standby_is_a_sign_of_life_while_it_streams_and_no_obstacle_afterwards(monkeypatch):
    with local_sites(**FOREIGN) as (a, b):
        with b.service():
            b.copy()
        b.cut_off()
        survivor = LocalPostgres(a.server.directory, a.server.bin, "survivor", 5439)
        a.server.sql(INSERT)
        a.server.must("pg_basebackup", "-D", survivor.data, "-R", "-c", "fast", "--no-sync")
        (survivor.data / "pg_hba.conf").write_text("local all all trust\n")
        survivor.start()
        wait_until(lambda: survivor.sql("SELECT count(*) FROM pg_stat_wal_receiver") == "1", 30, "it streams")
        b.config = replace(b.config, peer=replace(b.config.peer, port=survivor.port))
        monkeypatch.setattr(promotion, "STALLED_SECONDS", 5)
        with b.service():
            with pytest.raises(PghaError, match=r"its standby .* still gets WAL"):
                b.promotion().run(DISASTER)
            a.server.kill()
            lines = b.promotion().run(DISASTER)
        assert re.search(r"[1-9]\d+ bytes of it could not be fetched, and are lost", " ".join(lines))
        assert b.server.sql(ROWS) == "0|f"


def test_a_server_with_other_data_proves_nothing():
    released = protocol.Announcement("a", 1, 1, "following")
    other = Answer("a1", position=2**40, system_identifier="1", announcement=released)
    assert protocol.furthest([other], "2") == (0, "")
    assert protocol.primary_of([replace(other, primary=True)], "") is None
    with local_sites() as (a, b), a.service(), b.service():
        b.must_follow(a)
        with pytest.raises(PghaError, match="a1 has another database"):
            assessment.of_follower(b.config, [other], b.standby.local(), [], "")
