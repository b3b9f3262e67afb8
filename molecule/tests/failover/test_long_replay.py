# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A standby that has much to replay before it answers."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support import faults
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.lab import Server, must_stay, wait_until
from ansible_collections.pgha.cluster.tests.support.strikes import full_only
from ansible_collections.pgha.cluster.tests.support.trial import Book

pytestmark = [pytest.mark.scenarios("pacemaker"), pytest.mark.usefixtures("healed")]

REPLAYS = "-f '^postgres:.*startup'"


@contextlib.contextmanager
def replaying(server: Server) -> Iterator[None]:
    """Kill a standby's PostgreSQL, and hold it where it replays its log when the cluster has started it again."""
    with contextlib.ExitStack() as undo:
        undo.callback(server.ssh, f"pkill -CONT {REPLAYS}")
        server.must(
            f"pkill -KILL -o -x postgres; while pgrep -x postgres; do :; done; until pkill -STOP {REPLAYS}; do :; done",
            # Pacemaker forgives a failure after a minute, and starts it then.
            timeout=120,
        )
        yield


@full_only
def test_a_standby_that_replays_for_long_keeps_the_cluster_from_nothing(clients: Cluster, book: Book) -> None:
    """It is neither stopped for that, nor does anything else wait for it."""
    with book.trial(clients, "standby replays for long") as trial:
        primary, standby = trial.primary, trial.standby
        trial.strike()
        with replaying(standby):
            trial.writes_return(30)
            primary.must("crm_resource --wait --timeout 120", timeout=150)
            held = f"ip -o -4 address show to {clients.read}"
            wait_until(lambda: primary.must(held) != "", 30, "the read address is on the primary")
            primary.must(f"set -- $({held}) && ip address del $4 dev $2")
            wait_until(lambda: primary.must(held) != "", 30, "it is brought back")
            assert standby.ssh("pgrep -f '^postgres:.*startup'").rc == 0, "it has been left alone"
            assert "PostgreSQL on " + standby.name + " replays its log" in str(clients.status()["problems"])


@full_only
def test_a_promotion_has_the_time_that_its_replay_takes(clients: Cluster, book: Book) -> None:
    """Commits wait until the standby has written them, and not until it has replayed them."""
    told = "pgrep -f 'bin/pg_ctl.* promote'"
    with book.trial(clients, "power cut, standby has much to replay") as trial, contextlib.ExitStack() as undo:
        standby = trial.standby
        undo.callback(standby.ssh, f"pkill -CONT {REPLAYS}")
        standby.must(f"pkill -STOP {REPLAYS}")
        trial.strike()
        with faults.power_cut(trial.primary):
            wait_until(lambda: standby.ssh(told).rc == 0, 60, "it is told to take over")
            # Two minutes are the limit that pacemaker's users write most often.
            must_stay(lambda: standby.ssh(told).rc == 0, 125, "its promotion goes on")
            standby.must(f"pkill -CONT {REPLAYS}")
            trial.writes_return(60)
            trial.primary_is(standby)
