# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A running cluster gives its vote host up and gets it back: two servers that decide by fencing alone in between."""

from __future__ import annotations

import secrets
import shutil
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support import faults
from ansible_collections.pgha.cluster.tests.support.client import DATABASE
from ansible_collections.pgha.cluster.tests.support.cluster import DATABASE_SERVERS, Cluster
from ansible_collections.pgha.cluster.tests.support.lab import wait_until
from ansible_collections.pgha.cluster.tests.support.playbooks import PROJECT, Playbooks
from ansible_collections.pgha.cluster.tests.support.strikes import full_only, vouch
from ansible_collections.pgha.cluster.tests.support.trial import Book

TIMED_OUT = 124
THIRD = PROJECT / "molecule" / "pacemaker" / "inventory" / "third.yml"
pytestmark = [
    pytest.mark.scenarios("pacemaker"),
    pytest.mark.usefixtures("healed"),
    full_only,
]


def quorum(cluster: Cluster) -> dict[str, str]:
    """Return what corosync says of the votes."""
    told = cluster.primary().ssh("corosync-quorumtool -s").stdout
    pairs = (line.split(":", 1) for line in told.splitlines() if line.count(":") == 1)
    return {key.strip(): value.strip() for key, value in pairs}


def test_the_last_server_goes_on_when_the_vote_host_is_lost_for_good_as_well(clients: Cluster, book: Book) -> None:
    """It has one vote of three, and fences nobody: as the runbook says it."""
    with book.trial(clients, "primary and vote host lost") as trial, faults.power_cut(clients.lab["v1"]):
        last = trial.standby
        trial.strike()
        with faults.power_cut(trial.primary):
            wait_until(lambda: "both_servers_lost.md" in str(clients.status()["next"]), 120, "the way out is named")
            last.must("corosync-cmapctl -s quorum.device.votes u32 0 && corosync-quorumtool -e 1")
            trial.writes_return(60)
            trial.primary_is(last)


@pytest.fixture
def unlisted(clients: Cluster, tmp_path: Path) -> Iterator[Cluster]:
    """The cluster with an inventory that has no vote host; it gets it back afterwards."""
    inventory = tmp_path / "inventory"
    shutil.copytree(clients.playbooks.inventory, inventory)
    hosts = inventory / "hosts.yml"
    text, end = hosts.read_text(encoding="utf-8"), "    pgha_vote:\n"
    assert end in text
    hosts.write_text(text[: text.index(end)], encoding="utf-8")
    whole = clients.playbooks
    clients.playbooks = Playbooks(inventory, whole.variables)
    try:
        yield clients
    finally:
        clients.playbooks = whole
        clients.lab.heal()
        clients.wait_whole()
        whole.must("deploy")


@pytest.fixture
def alone(unlisted: Cluster) -> Cluster:
    """The cluster without its vote host."""
    unlisted.playbooks.must("deploy")
    return unlisted


@pytest.fixture
def three(alone: Cluster) -> Iterator[Cluster]:
    """The cluster with a third server in place of its vote host."""
    two = alone.playbooks
    three = Playbooks(two.inventory, two.variables, THIRD)
    machines = Playbooks(PROJECT / "inventories" / "lab_pacemaker", two.variables, THIRD)
    machines.must("lab")
    alone.lab["n3"].wait_booted()
    try:
        three.must("add_standby", pgha_target="n3")
        alone.playbooks, alone.database = three, (*DATABASE_SERVERS, "n3")
        yield alone
        if alone.primary().name == "n3":
            three.must("switchover")
        three.must("remove_standby", pgha_target="n3")
    finally:
        alone.playbooks, alone.database = two, DATABASE_SERVERS
        Playbooks(machines.inventory, two.variables).must("lab", lab_drop=["n3"])


def test_a_primary_asks_for_proof_as_soon_as_the_vote_host_is_gone(unlisted: Cluster, book: Book) -> None:
    """A deploy that takes it away, and ends right after that: both servers have quorum when they lose each other."""
    assert unlisted.playbooks.interrupted("deploy", "Install PostgreSQL")
    assert "2Node" in quorum(unlisted)["Flags"]
    with book.trial(unlisted, "parted, vote host just gone") as trial:
        primary, standby = trial.primary, trial.standby
        with faults.bmc_dead(primary, standby), faults.parted(primary, standby):
            trial.strike()
            wait_until(lambda: not unlisted.followers(primary), 60, "it has missed its standby")
            answer = unlisted.ask(
                primary, f"CREATE TABLE alone_{secrets.token_hex(4)} AS SELECT 1", DATABASE, timeout=20
            )
            assert answer.rc == TIMED_OUT, f"it was not left waiting: {answer}"
            primary.bmc_start()
            trial.writes_return(120)
            trial.primary_is(standby)


def test_two_servers_without_a_vote_host_decide_by_fencing(alone: Cluster, book: Book) -> None:
    told = quorum(alone)
    assert (told["Total votes"], told["Quorate"]) == ("2", "Yes")
    assert "2Node" in told["Flags"]
    with book.trial(alone, "all cables cut, no vote host") as trial:
        trial.strike()
        # The primary cannot reach the other one's management controller: only one of them wins the race.
        with faults.cables_cut(trial.primary):
            trial.writes_return(60)
            trial.primary_is(trial.standby)
    # Both have quorum: the primary goes on alone only because the other one is proven off.
    with book.trial(alone, "standby's power cut, no vote host") as trial:
        trial.strike()
        with faults.power_cut(trial.standby):
            trial.traffic.wait_writes(time.monotonic(), 60, "clients commit on the last server")


def test_the_last_of_two_goes_on_when_the_other_one_is_lost_for_good(alone: Cluster, book: Book) -> None:
    """After a power loss of both, corosync waits until it has seen both, and fences nobody: as the runbook says it."""
    with book.trial(alone, "both lost, one for good") as trial:
        lost, last = trial.primary, trial.standby
        trial.strike()
        with faults.bmc_dead(lost), faults.power_cut(lost, last):
            last.power_on()
            last.wait_booted()
            wait_until(lambda: "both_servers_lost.md" in str(alone.status()["next"]), 120, "the way out is named")
            last.must("corosync-cmapctl -s quorum.cancel_wait_for_all u8 1")
            vouch(alone, last, lost, 120)
            alone.playbooks.must("failover", pgha_target=last.name, pgha_accept_loss=last.name)
            trial.writes_return(60)
            trial.primary_is(last)


def test_the_last_of_three_goes_on_when_both_others_are_lost_for_good(three: Cluster, book: Book) -> None:
    """It has no majority, and fences nobody: as the runbook says it."""
    with book.trial(three, "two of three lost for good") as trial:
        # The one that commits wait for: what the third one may lack is not what this asks.
        in_step = next(line.split()[0] for line in three.followers(trial.primary) if line.endswith(" sync"))
        last, lost = three.lab[in_step], [one for one in three.servers() if one.name != in_step]
        trial.strike()
        with faults.bmc_dead(*lost), faults.power_cut(*lost):
            wait_until(lambda: "both_servers_lost.md" in str(three.status()["next"]), 120, "the way out is named")
            last.must("corosync-quorumtool -e 1")
            for one in lost:
                vouch(three, last, one, 120)
            three.playbooks.must("failover", pgha_target=last.name, pgha_accept_loss=last.name)
            trial.writes_return(60)
            trial.primary_is(last)


@pytest.mark.requires("test_two_servers_without_a_vote_host_decide_by_fencing")
def test_the_vote_host_is_back(clients: Cluster) -> None:
    told = quorum(clients)
    assert (told["Total votes"], told["Quorate"]) == ("3", "Yes")
    assert "Qdevice" in told["Flags"]
    assert clients.status()["state"] == "ok"
