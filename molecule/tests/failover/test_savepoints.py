# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A long transaction with savepoints, as nightly imports are, when all power is lost."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support import faults
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.lab import Server, wait_until
from ansible_collections.pgha.cluster.tests.support.strikes import full_only
from ansible_collections.pgha.cluster.tests.support.trial import Book

pytestmark = [pytest.mark.scenarios("pacemaker"), pytest.mark.usefixtures("healed")]

# A block with EXCEPTION is a savepoint, and 64 of them are what a standby is told by name.
IMPORT = """CREATE TABLE imported (row int);
BEGIN;
DO $$ BEGIN FOR row IN 1..200 LOOP
    BEGIN INSERT INTO imported VALUES (row); EXCEPTION WHEN unique_violation THEN NULL; END;
END LOOP; END $$;
SELECT pg_sleep(600);
"""
REDO = "SELECT redo_lsn FROM pg_control_checkpoint()"


@contextlib.contextmanager
def importing(cluster: Cluster, primary: Server) -> Iterator[None]:
    """Leave such a transaction open, so that both servers would begin to recover in the middle of it."""
    with contextlib.ExitStack() as undo:
        undo.callback(primary.ssh, "systemctl stop import; rm -f /tmp/import.sql")
        primary.must(f"cat >/tmp/import.sql <<'END'\n{IMPORT}END")
        primary.must("systemd-run --unit import --uid postgres psql -f /tmp/import.sql postgres")
        asleep = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
        wait_until(lambda: cluster.sql(primary, asleep) == "1", 10, "it is open")
        before = cluster.must_sql(primary, REDO)
        cluster.must_sql(primary, "CHECKPOINT", timeout=60)
        begun = cluster.must_sql(primary, REDO)
        assert begun != before

        def begins_there() -> bool:
            cluster.must_sql(cluster.other(primary), "CHECKPOINT", timeout=60)
            return cluster.must_sql(cluster.other(primary), REDO) == begun

        wait_until(begins_there, 30, "the standby would begin there, too")
        yield


@full_only
def test_a_standby_that_waits_for_a_lost_primary_s_word_takes_over_when_told(clients: Cluster, book: Book) -> None:
    """PostgreSQL there has every commit, and answers only when the primary says that the transaction is over."""
    with book.trial(clients, "both lost in a long transaction") as trial:
        primary, standby = trial.primary, trial.standby
        with importing(clients, primary):
            trial.strike()
            with faults.power_cut(primary, standby):
                assert not any(server.is_on() for server in clients.servers())
        advised = f"failover.yml -e pgha_target={standby.name}"

        def is_advised() -> bool:
            told = clients.status()
            return advised in str(told["next"]) and all(one["member"] == "online" for one in told["servers"])

        wait_until(is_advised, 120, "both nodes are online, and the way out is named")
        clients.playbooks.must("failover", pgha_target=standby.name)
        trial.writes_return(60)
        trial.primary_is(standby)
