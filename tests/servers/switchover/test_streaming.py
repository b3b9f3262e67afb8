# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Switchovers under load on the streaming stacks: back and forth, and refusals."""

import contextlib
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import (
    State,
    must_refuse_switchover,
    must_switch_in_a_row,
    unchanged,
)
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until
from ansible_collections.pgha.cluster.tests.support.servers.setups import FAR

TIMES = 10
pytestmark = [pytest.mark.on("pacemaker_faults", "vote_faults"), pytest.mark.usefixtures("healed")]


def test_switchovers_in_a_row(clients: Cluster, fault_log: FaultLog) -> None:
    must_switch_in_a_row(clients, fault_log, TIMES, healthy=clients.wait_healthy)


@contextlib.contextmanager
def foreign_slot(cluster: Cluster) -> Iterator[None]:
    """A slot that only the primary has."""
    primary = cluster.primary()
    cluster.must_sql(primary, "SELECT pg_create_physical_replication_slot('warehouse')")
    try:
        yield
    finally:
        cluster.must_sql(primary, "SELECT pg_drop_replication_slot('warehouse')")


@contextlib.contextmanager
def frozen_wal_receiver(cluster: Cluster) -> Iterator[None]:
    """A standby that receives nothing."""
    primary, standby = cluster.primary(), cluster.other(cluster.primary())
    standby.must("pkill -STOP -f 'postgres.*walreceiver'")
    try:
        # The primary closes the connection after wal_sender_timeout.
        wait_until(lambda: f"{standby.name} streaming sync" not in cluster.standbys(primary), 60, "it has timed out")
        yield
    finally:
        standby.must("pkill -CONT -f 'postgres.*walreceiver'")
        cluster.wait_healthy()


SLEEPERS_END = (
    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE query LIKE '%sleep%' AND pid <> pg_backend_pid()"
)


@contextlib.contextmanager
def work_in_progress(cluster: Cluster) -> Iterator[None]:
    """Work whose interruption the operator may accept: a long transaction, a base backup, and a foreign slot."""
    primary = cluster.primary()
    began = "SELECT count(*) FROM pg_stat_activity WHERE xact_start < now() - interval '31 s' AND query LIKE '%sleep%'"
    copies = "SELECT count(*) FROM pg_stat_progress_basebackup"
    with foreign_slot(cluster), contextlib.ExitStack() as undo:
        undo.callback(primary.must, "systemctl stop transaction copy; rm -rf /tmp/copy /tmp/copy-far")
        # Its client is gone by then, which a sleeping backend does not notice.
        undo.callback(cluster.must_sql, primary, SLEEPERS_END)
        run = "systemd-run -q -p User=postgres --collect"
        primary.must(f"{run} --unit transaction psql -c 'SELECT pg_sleep(300)'")
        copy = f"pg_basebackup -h {primary.addresses['replication']} -U pgha_replication -D /tmp/copy --max-rate=32k"
        primary.must(f"{run} --unit copy {copy} -T {FAR}=/tmp/copy-far")
        wait_until(lambda: cluster.sql(primary, began) == "1" and cluster.sql(primary, copies) == "1", 60, "both run")
        yield


REFUSALS: dict[str, tuple[State, str, list[str]]] = {
    "unknown target": (unchanged, "n9", ["pgha_target names n9"]),
    "work would be interrupted": (
        work_in_progress,
        "",
        ["the replication slots warehouse", "a transaction on ", "a base backup of ", "-e pgha_accept="],
    ),
    "the standby does not stream": (frozen_wal_receiver, "", ["is not streaming"]),
}


@pytest.mark.parametrize("reason", [pytest.param(reason, id=reason.replace(" ", "-")) for reason in REFUSALS])
def test_a_switchover_is_refused(clients: Cluster, reason: str) -> None:
    must_refuse_switchover(clients, *REFUSALS[reason])
