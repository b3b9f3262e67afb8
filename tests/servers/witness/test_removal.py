# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The witness is removed from a running cluster and added again; in between, fencing alone decides."""

import contextlib
import secrets
import shutil
import time
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.client import SHOP
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import confirm_off
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import Playbooks
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.examples import PAIR, THIRD_NODE
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until
from ansible_collections.pgha.cluster.tests.support.servers.provision import run_lab

TIMED_OUT = 124
pytestmark = [pytest.mark.on("pacemaker_changes"), pytest.mark.usefixtures("healed")]


def quorum(cluster: Cluster) -> dict[str, str]:
    """Return Corosync's quorum information."""
    report = cluster.primary().ssh("corosync-quorumtool -s").stdout
    pairs = (line.split(":", 1) for line in report.splitlines() if line.count(":") == 1)
    return {key.strip(): value.strip() for key, value in pairs}


def test_the_last_node_continues_when_the_witness_is_also_permanently_lost(
    clients: Cluster, fault_log: FaultLog
) -> None:
    """It has one vote of three and cannot fence. The test follows the runbook."""
    with fault_log.run(clients, "primary and witness lost") as run, faults.power_cut(clients.lab["vote1"]):
        lost, last = run.primary, run.standby
        run.mark_fault()
        # With its BMC, or fencing would power it on again.
        with faults.bmc_dead(lost), faults.power_cut(lost):
            wait_until(lambda: "both_servers_lost.md" in str(clients.status()["next"]), 120, "the way out is named")
            last.must("corosync-cmapctl -s quorum.device.votes u32 0 && corosync-quorumtool -e 1")
            confirm_off(clients, last, lost, 120)
            # While it had no quorum, the primary could have committed without it.
            wait_until(lambda: "failover.yml" in str(clients.status()["next"]), 120, "status leaves it to the operator")
            run.watch(20)
            assert last.name not in run.traffic.accepting_since(run.fault_time), "it was promoted by itself"
            clients.playbooks.must("failover", pgha_target=last.name, pgha_accept_loss=last.name)
            run.writes_return(60)
            run.primary_is(last)


@pytest.fixture(scope="module")
def removal() -> Iterator[contextlib.ExitStack]:
    """Closing it adds the witness again. Until then the tests share one cluster without a witness."""
    with contextlib.ExitStack() as undo:
        yield undo


@pytest.fixture(scope="module")
def unlisted(clients: Cluster, removal: contextlib.ExitStack, tmp_path_factory: pytest.TempPathFactory) -> Cluster:
    """The cluster with an inventory that has no witness."""
    inventory = tmp_path_factory.mktemp("unlisted") / "inventory"
    shutil.copytree(clients.playbooks.inventory, inventory)
    hosts = inventory / "hosts.yml"
    text, end = hosts.read_text(encoding="utf-8"), "    pgha_vote:\n"
    assert end in text
    hosts.write_text(text[: text.index(end)], encoding="utf-8")
    original = clients.playbooks
    clients.playbooks = Playbooks(inventory, original.variables)

    @removal.callback
    def add_the_witness() -> None:
        clients.playbooks = original
        clients.lab.heal()
        clients.wait_healthy()
        original.must("deploy")

    return clients


@pytest.fixture(scope="module")
def alone(unlisted: Cluster) -> Cluster:
    """The cluster, deployed without its witness."""
    unlisted.playbooks.must("deploy")
    return unlisted


@pytest.fixture
def three(alone: Cluster) -> Iterator[Cluster]:
    """The cluster with a third node instead of its witness."""
    two = alone.playbooks
    three = alone.playbooks_with(THIRD_NODE)
    run_lab(alone, further=three.further)
    alone.lab["db3"].wait_booted()
    try:
        three.must("add_standby", pgha_target="db3")
        alone.playbooks, alone.database = three, (*PAIR, "db3")
        yield alone
        if alone.primary().name == "db3":
            three.must("switchover")
        three.must("remove_standby", pgha_target="db3")
    finally:
        alone.playbooks, alone.database = two, PAIR
        run_lab(alone, drop=["db3"])


def test_the_primary_needs_fencing_as_soon_as_the_witness_is_removed(unlisted: Cluster, fault_log: FaultLog) -> None:
    """The deploy is interrupted right after removing the witness, so both nodes keep quorum in a partition."""
    assert unlisted.playbooks.interrupted("deploy", "Install PostgreSQL")
    assert "2Node" in quorum(unlisted)["Flags"]
    with fault_log.run(unlisted, "partitioned, witness just gone") as run:
        primary, standby = run.primary, run.standby
        with faults.bmc_dead(primary, standby), faults.partitioned(primary, standby):
            run.mark_fault()
            wait_until(lambda: not unlisted.standbys(primary), 60, "the standby has timed out")
            answer = unlisted.ask(primary, f"CREATE TABLE alone_{secrets.token_hex(4)} AS SELECT 1", SHOP, timeout=20)
            assert answer.rc == TIMED_OUT, f"the commit did not block: {answer}"
            primary.bmc_start()
            run.writes_return(120)
            run.primary_is(standby)


def test_two_nodes_without_a_witness_decide_by_fencing(alone: Cluster, fault_log: FaultLog) -> None:
    report = quorum(alone)
    assert (report["Total votes"], report["Quorate"]) == ("2", "Yes")
    assert "2Node" in report["Flags"]
    with fault_log.run(alone, "all cables cut, no witness") as run:
        run.mark_fault()
        # The primary cannot reach the standby's BMC, so only the standby can win the fence race.
        with faults.cables_cut(run.primary):
            run.writes_return(60)
            run.primary_is(run.standby)
    # Both have quorum, so the primary runs without a synchronous standby only once that is fenced.
    with fault_log.run(alone, "standby's power cut, no witness") as run:
        run.mark_fault()
        with faults.power_cut(run.standby):
            run.traffic.wait_writes(time.monotonic(), 60, "clients commit on the last node")


def test_the_last_of_two_continues_when_the_other_is_permanently_lost(alone: Cluster, fault_log: FaultLog) -> None:
    """After both lose power, Corosync waits for all nodes and nothing is fenced. The test follows the runbook."""
    with fault_log.run(alone, "both lost, one for good") as run:
        lost, last = run.primary, run.standby
        run.mark_fault()
        with faults.bmc_dead(lost), faults.power_cut(lost, last):
            last.power_on()
            last.wait_booted()
            wait_until(lambda: "both_servers_lost.md" in str(alone.status()["next"]), 120, "the way out is named")
            last.must("corosync-cmapctl -s quorum.cancel_wait_for_all u8 1")
            confirm_off(alone, last, lost, 120)
            alone.playbooks.must("failover", pgha_target=last.name, pgha_accept_loss=last.name)
            run.writes_return(60)
            run.primary_is(last)


def test_the_last_of_three_continues_when_both_others_are_permanently_lost(three: Cluster, fault_log: FaultLog) -> None:
    """It has no quorum and cannot fence. The test follows the runbook."""
    with fault_log.run(three, "two of three lost for good") as run:
        last, first = (one for one in three.servers() if one.name != run.primary.name)
        lost = [first, run.primary]
        run.mark_fault()
        with faults.bmc_dead(*lost), contextlib.ExitStack() as off:
            # Either standby may confirm a commit. So one is lost first, and then the other has every commit.
            off.enter_context(faults.power_cut(first))
            run.writes_return(60)
            off.enter_context(faults.power_cut(run.primary))
            wait_until(lambda: "both_servers_lost.md" in str(three.status()["next"]), 120, "the way out is named")
            last.must("corosync-quorumtool -e 1")
            # Pacemaker tries the second node only once the first is confirmed.
            failed = wait_until(
                lambda: [one for one in lost if three.stack.fencing_failed(last, one)], 120, "fencing has failed"
            )
            for one in sorted(lost, key=lambda one: one not in failed):
                confirm_off(three, last, one, 120)
            three.playbooks.must("failover", pgha_target=last.name, pgha_accept_loss=last.name)
            run.writes_return(60)
            run.primary_is(last)


@pytest.mark.usefixtures("alone")
def test_the_witness_votes_again_after_it_is_added_back(clients: Cluster, removal: contextlib.ExitStack) -> None:
    removal.close()
    report = quorum(clients)
    assert (report["Total votes"], report["Quorate"]) == ("3", "Yes")
    assert "Qdevice" in report["Flags"]
    assert clients.status()["state"] == "ok"
