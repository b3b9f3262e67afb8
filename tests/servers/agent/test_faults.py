# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha-agent is killed, frozen or restarted, and the standby is isolated."""

import contextlib
import time
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import Fault, each, must_survive
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until

pytestmark = [pytest.mark.on("vote_faults"), pytest.mark.usefixtures("healed")]
AGENT = "pgha-agent"


@contextlib.contextmanager
def killed_on_a_full_disk(server: Server) -> Iterator[None]:
    """Kill PostgreSQL while pgha-agent cannot write its state file."""
    with faults.state_file_unwritable(server), faults.killed(server, "postgres"):
        yield


# A killed agent restarts before its peer times out. A frozen agent on the primary does time out: the standby takes
# over, unless the watchdog restarts the agent first. Writes do not depend on an agent, so clients must not notice.
FAULTS = [
    Fault("agent of the primary killed", lambda run: faults.service_signaled(run.primary, AGENT, "KILL"), None),
    Fault("agent of the standby killed", lambda run: faults.service_signaled(run.standby, AGENT, "KILL"), None),
    Fault(
        "agent of the primary frozen",
        lambda run: faults.service_signaled(run.primary, AGENT, "STOP"),
        None,
        60,
    ),
    Fault("agent of the standby frozen", lambda run: faults.service_signaled(run.standby, AGENT, "STOP"), None, 60),
    # An upgrade restarts the agent, and must not stop PostgreSQL.
    Fault(
        "agent of the primary restarted",
        lambda run: faults.service_restarted(run.primary, AGENT),
        False,
        alone=False,
        steady=True,
    ),
    Fault(
        "agent of the standby restarted",
        lambda run: faults.service_restarted(run.standby, AGENT),
        False,
        alone=False,
        steady=True,
    ),
    # The peer treats this node as unresponsive.
    Fault("primary killed on a full disk", lambda run: killed_on_a_full_disk(run.primary), None, 90),
    Fault("standby killed on a full disk", lambda run: killed_on_a_full_disk(run.standby), False, 90, alone=False),
    # The standby cannot distinguish a failed primary from its own isolation, so it must not promote.
    Fault("all the standby's cables cut", lambda run: faults.cables_cut(run.standby), False, 60),
    Fault("standby's public cable cut", lambda run: faults.cables_cut(run.standby, "public"), False, 60, False),
    Fault("standby frozen", lambda run: faults.frozen(run.standby), False, 60),
]


@each(FAULTS)
def test_fault(clients: Cluster, fault_log: FaultLog, fault: Fault) -> None:
    must_survive(clients, fault_log, fault)


def test_both_agents_restarted_at_once(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "both agents restarted") as run:
        run.mark_fault()
        with (
            faults.service_restarted(run.primary, AGENT),
            faults.service_restarted(run.standby, AGENT),
        ):
            run.must_stay()
            run.traffic.wait_writes(time.monotonic(), 30, "clients commit")


def test_stopping_the_agent_of_the_primary_causes_no_failover(clients: Cluster, fault_log: FaultLog) -> None:
    """Its PostgreSQL keeps running, so the standby must not be promoted. Clients may lose the write VIP."""
    with fault_log.run(clients, "agent of the primary stopped") as run:
        run.mark_fault()
        with faults.service_stopped(run.primary, AGENT):
            run.must_stay(15)
        run.traffic.wait_writes(time.monotonic(), 60, "clients commit again")


def test_a_primary_without_a_standby_resumes_after_a_power_cut(clients: Cluster, fault_log: FaultLog) -> None:
    """The standby lacks the commits made without it, and must know that even when it boots first."""
    with fault_log.run(clients, "the last node's power cut") as run:
        primary, standby = run.primary, run.standby
        run.mark_fault()
        with faults.power_cut(standby):
            # Count from now: commits made just before the power cut would satisfy the wait.
            run.traffic.wait_writes(time.monotonic(), 60, "clients commit on the last node")
            assert f"{standby.name} streaming sync" not in clients.standbys(primary)
            with faults.power_cut(primary):
                standby.power_on()
                standby.wait_booted()
                moment = time.monotonic()
                run.watch(15)
                assert not run.traffic.accepting_since(moment), "the server that lacks commits takes writes"
                refused = clients.playbooks.run("failover", pgha_target=standby.name)
                assert refused.rc != 0, refused.output[-3000:]
        run.writes_return(90)
        run.primary_is(primary)


@pytest.mark.on("keepalived_faults")
def test_an_agent_killed_during_fencing_still_powers_the_primary_on(clients: Cluster, fault_log: FaultLog) -> None:
    """Only the killed process would have powered it on, and without the primary no node may accept writes."""
    with fault_log.run(clients, "agent killed while it fences") as run:
        run.mark_fault()
        with faults.frozen(run.primary):
            wait_until(lambda: not run.primary.is_on(), 60, "the primary is powered off")
            run.standby.must(f"systemctl kill --signal KILL {AGENT}")
            wait_until(run.primary.is_on, 60, "the primary has power again")
            run.writes_return(120)


def test_the_operator_releases_writes_that_wait_for_a_lost_standby(clients: Cluster, fault_log: FaultLog) -> None:
    """The primary's agent has never heard from the standby, which may have been promoted before it was lost."""
    with fault_log.run(clients, "standby lost while the primary had no agent") as run:
        primary = run.primary
        run.mark_fault()
        with contextlib.ExitStack() as lost:
            with faults.service_stopped(primary, AGENT):
                lost.enter_context(faults.power_cut(run.standby))
            wait_until(lambda: clients.status()["state"] == "waiting", 120, "status says that writes wait")
            assert clients.playbooks.run("failover", pgha_target=primary.name).rc != 0
            moment = time.monotonic()
            clients.playbooks.must("failover", pgha_target=primary.name, pgha_accept_loss=primary.name)
            run.traffic.wait_writes(moment, 60, "clients commit again")
            run.primary_is(primary)
