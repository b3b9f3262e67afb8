# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A standby with a long WAL replay before it accepts connections."""

import contextlib
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, must_stay, wait_until

pytestmark = [pytest.mark.on("pacemaker_faults"), pytest.mark.usefixtures("healed")]

REPLAYS = "-f '^postgres:.*startup'"


@contextlib.contextmanager
def replaying(server: Server) -> Iterator[None]:
    """Kill a standby's PostgreSQL, and freeze its startup process once Pacemaker has restarted it."""
    with contextlib.ExitStack() as undo:
        undo.callback(server.ssh, f"pkill -CONT {REPLAYS}")
        server.must(
            f"pkill -KILL -o -x postgres; while pgrep -x postgres; do :; done; until pkill -STOP {REPLAYS}; do :; done",
            # The failure expires after a minute, and Pacemaker then starts it.
            timeout=120,
        )
        yield


def test_a_long_replay_on_the_standby_does_not_block_the_cluster(clients: Cluster, fault_log: FaultLog) -> None:
    """The standby is not stopped, and no other action waits for it."""
    with fault_log.run(clients, "standby replays for long") as run:
        primary, standby = run.primary, run.standby
        run.mark_fault()
        with replaying(standby):
            run.writes_return(30)
            primary.must("crm_resource --wait --timeout 120", timeout=150)
            held = f"ip -o -4 address show to {clients.read}"
            wait_until(lambda: primary.must(held) != "", 30, "the read VIP is on the primary")
            primary.must(f"set -- $({held}) && ip address del $4 dev $2")
            wait_until(lambda: primary.must(held) != "", 30, "it is brought back")
            assert standby.ssh("pgrep -f '^postgres:.*startup'").rc == 0, "it has been left alone"
            assert "PostgreSQL on " + standby.name + " is replaying WAL" in str(clients.status()["problems"])


def test_a_promotion_may_take_as_long_as_its_replay(clients: Cluster, fault_log: FaultLog) -> None:
    """Commits wait until the standby has flushed their WAL, not until it has replayed it."""
    promoting = "pgrep -f 'pgha/[p]gsql promote'"
    with fault_log.run(clients, "power cut, standby has much to replay") as run, contextlib.ExitStack() as undo:
        standby = run.standby
        undo.callback(standby.ssh, f"pkill -CONT {REPLAYS}")
        standby.must(f"pkill -STOP {REPLAYS}")
        run.mark_fault()
        with faults.power_cut(run.primary):
            wait_until(lambda: standby.ssh(promoting).rc == 0, 60, "the promotion has begun")
            # Two minutes is the most common promote timeout in Pacemaker configurations.
            must_stay(lambda: standby.ssh(promoting).rc == 0, 125, "the promotion continues")
            standby.must(f"pkill -CONT {REPLAYS}")
            run.writes_return(60)
            run.primary_is(standby)
