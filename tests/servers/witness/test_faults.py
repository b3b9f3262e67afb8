# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A witness that is down, slow or isolated causes no failover, and without its answer no node is promoted (S3)."""

import contextlib
import time
from collections.abc import Callable

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import Fault, each, must_survive
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog, FaultRun
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until

pytestmark = [pytest.mark.on("vote_faults"), pytest.mark.usefixtures("healed")]
Injector = Callable[[FaultRun], contextlib.AbstractContextManager[None]]


def vote(run: FaultRun) -> Server:
    """Return the witness."""
    return run.cluster.lab["vote1"]


def unseen(run: FaultRun, server: Server) -> contextlib.AbstractContextManager[None]:
    """Partition the witness from one node; for the primary, also from the write VIP."""
    also = [run.cluster.write] if server is run.primary else []
    return faults.partitioned(vote(run), server, also=also)


# The primary must keep running undisturbed.
AWAY = [
    Fault(name, inject, False, alone=False, steady=True)
    for name, inject in (
        ("witness's power cut", lambda run: faults.power_cut(vote(run))),
        ("witness slow", lambda run: faults.frozen(vote(run))),
        ("witness's public cable cut", lambda run: faults.cables_cut(vote(run), "public")),
        ("all the witness's cables cut", lambda run: faults.cables_cut(vote(run))),
        ("witness cut off from the primary", lambda run: unseen(run, run.primary)),
        ("witness cut off from the standby", lambda run: unseen(run, run.standby)),
    )
]

# If the witness reaches both nodes, the primary continues, because it fences the standby first.
FOUND = [
    Fault("nodes partitioned", lambda run: faults.partitioned(run.standby, run.primary), False, 60, False),
    Fault("primary's public network dead", lambda run: faults.network_dead(run.primary, "public"), True, 60, False),
]

SILENT = [
    pytest.param(lambda run: faults.power_cut(vote(run)), id="down"),
    # It accepts connections and never responds, which is no answer about the primary.
    pytest.param(lambda run: faults.frozen(vote(run)), id="slow"),
    pytest.param(lambda run: unseen(run, run.standby), id="cut-off"),
]


@each(AWAY)
def test_losing_the_witness_causes_no_failover(clients: Cluster, fault_log: FaultLog, fault: Fault) -> None:
    must_survive(clients, fault_log, fault)


@each(FOUND)
def test_writes_continue_after_a_partition_if_the_witness_is_reachable(
    clients: Cluster, fault_log: FaultLog, fault: Fault
) -> None:
    must_survive(clients, fault_log, fault)


def test_status_reports_a_missing_witness_before_it_is_needed(clients: Cluster) -> None:
    clients.wait_healthy()
    with faults.power_cut(clients.lab["vote1"]):
        wait_until(lambda: "witness_not_voting" in clients.finding_codes(), 90, "status reports the witness")
    wait_until(
        lambda: clients.finding_codes().isdisjoint({"witness_not_voting", "votes_missing"}), 60, "all votes are present"
    )


@pytest.mark.parametrize("silence", SILENT)
def test_a_failed_primary_is_not_replaced_without_an_answer_from_the_witness(
    clients: Cluster, fault_log: FaultLog, silence: Injector
) -> None:
    with fault_log.run(clients, "witness silent, then power cut") as run:
        with silence(run), faults.power_cut(run.primary):
            run.mark_fault()
            moment = time.monotonic()
            # Longer than any failover takes.
            run.watch(15)
            assert not run.traffic.accepting_since(moment), "a node accepted writes without the witness"
            assert clients.roles()[run.standby.name] == "standby"
        run.writes_return(90)
    # With the witness back, failover works again.
    with fault_log.run(clients, "power cut, witness back") as run:
        run.mark_fault()
        with faults.power_cut(run.primary):
            run.writes_return(30)
            run.primary_is(run.standby)


def test_the_operator_can_fail_over_without_the_witness(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "power cut, witness down") as run, contextlib.ExitStack() as down:
        down.enter_context(faults.power_cut(vote(run)))
        run.mark_fault()
        down.enter_context(faults.power_cut(run.primary))
        clients.playbooks.must("failover", pgha_target=run.standby.name)
        run.traffic.wait_writes(time.monotonic(), 60, "clients commit on the node that the operator chose")
        run.primary_is(run.standby)


def test_nodes_that_lose_each_other_and_the_witness_wait(clients: Cluster, fault_log: FaultLog) -> None:
    """Either node may be the isolated one, so the standby is not promoted and the primary acknowledges no commit."""
    with fault_log.run(clients, "nodes partitioned, witness slow") as run:
        run.mark_fault()
        with faults.frozen(vote(run)), faults.partitioned(run.standby, run.primary):
            moment = time.monotonic()
            run.watch(15)
            assert run.standby.name not in run.traffic.accepting_since(moment)
            assert clients.roles()[run.standby.name] == "standby"
            assert not run.traffic.acknowledged_since(moment)
        run.traffic.wait_writes(time.monotonic(), 90, "clients commit again")
