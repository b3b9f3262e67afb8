# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Strict mode under Pacemaker: no commit is acknowledged without a standby, not even after a failover."""

import time

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog, FaultRun
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = [pytest.mark.on("pacemaker_faults"), pytest.mark.usefixtures("healed")]


def must_block(run: FaultRun) -> None:
    since = time.monotonic()
    run.watch(12)
    assert run.traffic.acknowledged_since(since) == 0


def test_commits_wait_for_a_stopped_standby_and_for_the_former_primary(clients: Cluster, fault_log: FaultLog) -> None:
    with clients.deployed(pgha_replication_mode="strict"):
        must_always_wait(clients, fault_log)


def must_always_wait(clients: Cluster, fault_log: FaultLog) -> None:
    for role in ("standby", "primary"):
        with fault_log.run(clients, f"strict, {role} stopped") as run:
            stopped = getattr(run, role)
            left = clients.other(stopped)
            run.mark_fault()
            with faults.service_stopped(stopped, "pacemaker"):
                wait_until(lambda left=left: clients.roles()[left.name] == "primary", 60, "the other node is primary")
                must_block(run)
                assert "writes_blocked" in clients.finding_codes()
            run.writes_return(120)
