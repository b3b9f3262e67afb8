# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The BMC fails just when the primary is lost: pgha-agent promotes no node without proof of fencing."""

from collections.abc import Callable
from contextlib import AbstractContextManager
from dataclasses import dataclass

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import PSQL, Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import BOOT_MARK, Server, wait_until

pytestmark = [pytest.mark.on("vote_faults"), pytest.mark.usefixtures("healed")]
Injector = Callable[[Server], AbstractContextManager[None]]


@dataclass(frozen=True)
class Unproven:
    """A BMC fault combined with a fault of the primary.

    A BMC that refuses commands still reports the power state, so it would prove a power cut. A BMC that lies is only
    detected if the node still responds, so cut cables would hide the lie. Those combinations are left out.
    """

    name: str
    controller: Injector
    fault: Injector


CASES = [
    Unproven("power cut, BMC silent", faults.bmc_silent, faults.power_cut),
    Unproven("primary frozen, BMC silent", faults.bmc_silent, faults.frozen),
    Unproven("primary frozen, BMC refuses", faults.bmc_refusing, faults.frozen),
    Unproven("all cables cut, BMC refuses", faults.bmc_refusing, faults.cables_cut),
    Unproven("primary frozen, BMC lies", faults.bmc_lying, faults.frozen),
]


@pytest.mark.parametrize("case", CASES, ids=lambda case: case.name.replace(" ", "-"))
def test_no_node_is_promoted_before_fencing_succeeds(clients: Cluster, fault_log: FaultLog, case: Unproven) -> None:
    with fault_log.run(clients, case.name) as run:
        primary, standby = run.primary, run.standby
        with case.controller(primary):
            run.mark_fault()
            with case.fault(primary):
                wait_until(lambda: clients.stack.fencing_failed(standby, primary), 120, "fencing has failed")
                # A second attempt must fail as well.
                run.watch(10)
                assert standby.name not in run.traffic.accepting_since(run.fault_time)
                assert clients.roles()[standby.name] == "standby"
                primary.bmc_start()
                run.writes_return(120)
                run.primary_is(standby)


@pytest.mark.on("keepalived_faults", "vote_faults")
def test_a_bmc_that_lies_about_an_isolated_node_loses_no_commit(clients: Cluster, fault_log: FaultLog) -> None:
    """The one case in which fencing wrongly appears to succeed; synchronous replication must keep the data safe (S1).

    The old primary cannot acknowledge a commit without the standby, and stops itself without the client network.
    The checks at the end of the run cover the rest: no commit lost, never two writable primaries.
    """
    with fault_log.run(clients, "all cables cut, BMC lies") as run:
        primary = run.primary
        with faults.bmc_lying(primary):
            run.mark_fault()
            with faults.cables_cut(primary):
                # A local client, because no other could reach the node.
                answer = primary.console(f"timeout 10 sh -c \"{PSQL} -c 'CREATE TABLE beside AS SELECT 1'\"")
                assert answer.rc != 0, f"{primary.name} has acknowledged a commit beside the new primary"
                stopped = "! pgrep -x postgres"
                wait_until(lambda: primary.console(stopped).rc == 0, 60, f"{primary.name} has stopped by itself")
                run.watch(10)


def test_the_primary_is_fenced_before_the_standby_is_promoted(clients: Cluster, fault_log: FaultLog) -> None:
    """The old design had fencing settings that nothing ever used."""
    with fault_log.run(clients, "frozen, and fenced") as run:
        primary = run.primary
        before = primary.must(BOOT_MARK)
        run.mark_fault()
        with faults.frozen(primary):
            run.writes_return(30)
            run.primary_is(run.standby)
            primary.wait_booted()
            assert primary.must(BOOT_MARK) != before, "the standby was promoted while the old primary had power"
