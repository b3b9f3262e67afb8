# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults of Pacemaker and Corosync themselves, and recovery when PGSQL.lock blocks a start."""

import contextlib
import shlex
import time
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import Fault, each, must_survive
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, must_stay, wait_until

pytestmark = [pytest.mark.on("pacemaker_faults"), pytest.mark.usefixtures("healed")]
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


def test_a_killed_standby_and_its_failed_start_are_detected_at_once(clients: Cluster, fault_log: FaultLog) -> None:
    """pgha-guard reports the crash before a monitor could, pg_ctl reports the failed start, and writes continue."""
    with fault_log.run(clients, "standby's postgres killed") as run:
        standby = run.standby
        begun = standby.must("date +%s").strip()
        with unstartable(standby):
            run.mark_fault()
            with faults.killed(standby, "postgres"):
                journal = f"journalctl --no-pager -o cat -u pgha-guard --since @{begun}"
                wait_until(
                    lambda: "failure reported to Pacemaker" in standby.must(journal), 10, "pgha-guard has reported"
                )
                run.writes_return(30)
                run.primary_is(run.primary)
                assert "asyncmon" in failures(standby), failures(standby)
            standby.must(f"crm_resource --cleanup --resource postgresql --node {standby.name}")
            # A pending start blocks all other actions, and its timeout is two minutes.
            wait_until(lambda: "Cannot start PostgreSQL" in failures(standby), 30, "the failed start is reported")


def test_a_primary_without_a_standby_resumes_after_a_power_cut(clients: Cluster, fault_log: FaultLog) -> None:
    """Its record shows that it ran alone, so no other node can have been promoted. The other one lacks commits."""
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
        run.writes_return(120)
        run.primary_is(primary)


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


def test_superusers_that_take_every_connection_cause_no_failover(clients: Cluster, fault_log: FaultLog) -> None:
    """K1. The flood also takes the slot of pgha-guard, and lasts longer than any timeout of the monitor."""
    script = (
        "import psycopg2, time\nheld = []\nwhile True:\n try: held.append(psycopg2.connect(dbname='postgres'))\n"
        " except psycopg2.OperationalError: time.sleep(0.05)"
    )
    with fault_log.run(clients, "all connections taken by superusers") as run:
        primary, before = run.primary, clients.must_sql(run.primary, "SELECT pg_postmaster_start_time()")
        run.mark_fault()
        try:
            primary.must(f"systemd-run --unit flood --uid postgres python3 -c {shlex.quote(script)}")
            wait_until(lambda: "too many clients" in clients.ask(primary, "").stderr, 60, "every slot is taken")
            primary.must("systemctl restart pgha-guard")
            until = time.monotonic() + 70
            assert "connections_exhausted" in clients.finding_codes()
            must_stay(lambda: "<failure " not in failures(primary), until - time.monotonic(), "nothing has failed")
        finally:
            primary.must("systemctl stop flood")
        run.writes_return(30)
        assert clients.must_sql(clients.primary(), "SELECT pg_postmaster_start_time()") == before


def test_the_death_of_pgha_guard_does_not_demote_the_primary(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "pgha-guard stopped") as run:
        run.mark_fault()
        with faults.service_stopped(run.primary, "pgha-guard"):
            run.must_stay(25)


def test_a_node_that_joins_before_its_fencing_is_reported_comes_back(clients: Cluster, fault_log: FaultLog) -> None:
    """The fence agent waits after each step, so the node has booted by the time that it is told it was fenced."""
    with fault_log.run(clients, "slow fence device") as run:
        primary, standby = run.primary, run.standby
        device = f"crm_resource --resource fence-{standby.name}"
        timeout = primary.ssh(f"{device} --get-parameter pcmk_reboot_timeout").stdout.strip()
        before = f"-p pcmk_reboot_timeout -v {timeout}" if timeout else "-d pcmk_reboot_timeout"
        try:
            primary.must(
                f"{device} -p pcmk_reboot_timeout -v 120 && {device} -p power_wait -v 30 && crm_resource --wait"
            )
            run.mark_fault()
            primary.must(f"stonith_admin --reboot {standby.name} --timeout 150", timeout=180)
            told = "journalctl --boot --unit pacemaker | grep 'allegedly just fenced'"
            wait_until(lambda: standby.ssh(told).rc == 0, 30, "the new boot is told of its fencing")
            clients.wait_healthy()
        finally:
            primary.must(f"{device} -p power_wait -v 0 && {device} {before}")
    assert not run.measured.commands


def test_a_primary_that_is_lost_while_the_standby_joins_is_fenced(clients: Cluster, fault_log: FaultLog) -> None:
    """The standby's controller sees the primary in Corosync's membership, but never hears what runs there."""
    with fault_log.run(clients, "primary lost during a join") as run:
        primary, standby = run.primary, run.standby
        run.mark_fault()
        standby.must("systemctl stop pacemaker", timeout=120)
        run.writes_return(60)
        since = standby.must("date +%s")
        try:
            # The join normally takes a second or two. This keeps it from beginning.
            primary.must("pkill -STOP ^pacemaker")
            standby.must("systemctl start pacemaker")
            seen = f"{primary.name} member"
            wait_until(lambda: seen in standby.ssh("crm_node --list").stdout, 15, "the standby sees the primary")
            with faults.frozen(primary):
                wait_until(lambda: not primary.is_frozen(), 60, "the primary is fenced")
        finally:
            primary.ssh("pkill -CONT ^pacemaker")
        log = standby.must(f"journalctl --unit pacemaker --since @{since}")
        assert log.count("I_DC_TIMEOUT received") == 1, "the controller that had seen the primary became DC"
        run.writes_return(180)
    assert run.measured.primary_after == primary.name, "the primary resumed after its reboot, and was demoted again"
