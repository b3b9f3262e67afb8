# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults of Pacemaker and Corosync themselves, and recovery when PGSQL.lock blocks a start."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support import faults
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.fault_cases import Fault, each, full_only, must_survive
from ansible_collections.pgha.cluster.tests.support.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.lab import Server, wait_until

pytestmark = [pytest.mark.scenarios("pacemaker"), pytest.mark.usefixtures("healed")]
WATCHED = "pgrep -x pacemakerd"
JOINED = "pgrep -x pacemaker-based"
"""Gets a new PID when a node has lost its cluster, whether it is fenced or rejoins in time and is only demoted."""
FAULTS = [
    Fault("pacemaker killed", lambda run: faults.killed(run.primary, "pacemakerd", WATCHED), None),
    Fault("corosync killed", lambda run: faults.killed(run.primary, "corosync", JOINED), None, 60),
]


@each(FAULTS)
def test_fault_of_the_cluster_manager(clients: Cluster, fault_log: FaultLog, fault: Fault) -> None:
    must_survive(clients, fault_log, fault)


@contextlib.contextmanager
def unstartable(server: Server) -> Iterator[None]:
    """Add an unknown setting: PostgreSQL keeps running but cannot start again."""
    settings = "$(echo /etc/postgresql/*/main/conf.d)/99-test.conf"
    with contextlib.ExitStack() as undo:
        undo.callback(server.ssh, f"rm -f {settings}")
        server.must(f"echo no_such_setting = 1 >{settings}")
        yield


def failures(server: Server) -> str:
    """Return Pacemaker's failed actions and fail counts."""
    return server.must("crm_mon -1 --output-as=xml --failcounts --include=none,failures,failcounts")


@full_only
def test_a_killed_standby_and_its_failed_start_are_detected_at_once(clients: Cluster, fault_log: FaultLog) -> None:
    """pgha-watch reports the crash before a monitor could, pg_ctl reports the failed start, and writes continue."""
    with fault_log.run(clients, "standby's postgres killed") as run:
        standby = run.standby
        begun = standby.must("date +%s").strip()
        with unstartable(standby):
            run.mark_fault()
            with faults.killed(standby, "postgres"):
                journal = f"journalctl --no-pager -o cat -u pgha-watch --since @{begun}"
                wait_until(
                    lambda: "failure reported to Pacemaker" in standby.must(journal), 10, "pgha-watch has reported"
                )
                run.writes_return(30)
                run.primary_is(run.primary)
                assert "asyncmon" in failures(standby), failures(standby)
            standby.must(f"crm_resource --cleanup --resource postgresql --node {standby.name}")
            # A pending start blocks all other actions, and its timeout is two minutes.
            wait_until(lambda: "t start PostgreSQL" in failures(standby), 30, "the failed start is reported")


@full_only
def test_a_primary_without_a_standby_resumes_after_a_power_cut(clients: Cluster, fault_log: FaultLog) -> None:
    """Neither node is promoted automatically: the old primary has PGSQL.lock, and the other one lacks commits."""
    with fault_log.run(clients, "the last node's power cut") as run:
        primary, standby = run.primary, run.standby
        run.mark_fault()
        with faults.power_cut(standby):
            # Count from now: commits made just before the power cut would satisfy the wait.
            run.traffic.wait_writes(time.monotonic(), 60, "clients commit on the last node")
            assert f"{standby.name} streaming sync" not in clients.standbys(primary)
            # The standby too: it was fenced and is about to return.
            with faults.power_cut(primary, standby):
                assert not any(server.is_on() for server in clients.servers())
        wait_until(lambda: f"failover.yml -e pgha_target={primary.name}" in clients.first_steps(), 90, "advice")
        refused = clients.playbooks.run("failover", pgha_target=standby.name)
        assert refused.rc != 0
        assert "may lack acknowledged commits" in refused.output
        clients.playbooks.must("failover", pgha_target=primary.name)
        run.writes_return(60)
        run.primary_is(primary)


@full_only
def test_a_crashed_primary_without_a_standby_restarts_automatically(clients: Cluster, fault_log: FaultLog) -> None:
    """No other node can have been promoted, so PGSQL.lock must not make it wait for the operator."""
    with fault_log.run(clients, "the last node's PostgreSQL killed") as run:
        run.mark_fault()
        with faults.power_cut(run.standby):
            run.traffic.wait_writes(time.monotonic(), 60, "clients commit on the last node")
            run.mark_fault()
            with faults.killed(run.primary, "postgres"):
                run.writes_return(180)
            run.primary_is(run.primary)
