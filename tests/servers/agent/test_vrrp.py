# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""VRRP or keepalived fails while PostgreSQL is healthy; the old design then had two primaries.

There, whichever node held the VIP became primary. Here VRRP only moves the VIPs, and pgha-agent decides.
"""

import time

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import Fault, each, must_survive
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until
from ansible_collections.pgha.cluster.tests.support.servers.stacks import Keepalived

pytestmark = [pytest.mark.on("keepalived_faults"), pytest.mark.usefixtures("healed")]
KEEPALIVED = "keepalived"
BOTH = ("input", "output")

KILLED = [
    Fault(
        "keepalived of the primary killed",
        lambda run: faults.service_signaled(run.primary, KEEPALIVED, "KILL"),
        False,
        alone=False,
        steady=True,
    ),
    Fault(
        "keepalived of the standby killed",
        lambda run: faults.service_signaled(run.standby, KEEPALIVED, "KILL"),
        False,
        alone=False,
        steady=True,
    ),
    Fault(
        "keepalived of the standby stopped",
        lambda run: faults.service_stopped(run.standby, KEEPALIVED),
        False,
        alone=False,
        steady=True,
    ),
]


# Each node still reaches a ping target and the other node's BMC.
PARTITIONS = [Fault("nodes partitioned", lambda run: faults.partitioned(run.standby, run.primary), False, 60, False)]


@each(PARTITIONS)
def test_partitioned_nodes_do_not_fence_each_other(clients: Cluster, fault_log: FaultLog, fault: Fault) -> None:
    must_survive(clients, fault_log, fault)


@each(KILLED)
def test_killing_keepalived_causes_no_promotion(clients: Cluster, fault_log: FaultLog, fault: Fault) -> None:
    """The old design moved the VIP and promoted the standby while the old primary kept writing."""
    must_survive(clients, fault_log, fault)


def test_stopping_keepalived_on_the_primary_causes_no_promotion(clients: Cluster, fault_log: FaultLog) -> None:
    """Clients lose the write VIP, but that does not justify a second primary."""
    with fault_log.run(clients, "keepalived of the primary stopped") as run:
        run.mark_fault()
        with faults.service_stopped(run.primary, KEEPALIVED):
            run.must_stay(15)
            assert run.traffic.holder(clients.write) in {(), (run.primary.name,)}
        back = time.monotonic()
        run.traffic.wait_writes(back, 15, "clients commit within seconds after it was started")
        run.primary_is(run.primary)


@pytest.mark.parametrize(
    ("deaf", "ways"),
    [
        pytest.param("standby", BOTH, id="both-ways"),
        pytest.param("standby", ("input",), id="the-standby-hears-nothing"),
        pytest.param("primary", ("input",), id="the-primary-hears-nothing"),
    ],
)
def test_a_vrrp_partition_creates_no_second_primary(
    clients: Cluster, fault_log: FaultLog, deaf: str, ways: tuple[str, ...]
) -> None:
    """In the old design both nodes took the VIP, and the standby promoted itself."""
    with fault_log.run(clients, f"VRRP blocked, {deaf} {' '.join(ways)}") as run:
        run.mark_fault()
        with faults.vrrp_blocked(getattr(run, deaf), *ways):
            run.must_stay(15)
            run.traffic.wait_writes(time.monotonic(), 30, "clients commit")
            run.primary_is(run.primary)
            report = clients.status()
            assert report["primary"] == run.primary.name, report


def test_a_failover_works_while_vrrp_is_blocked(clients: Cluster, fault_log: FaultLog) -> None:
    """Losing VRRP as a witness must neither prevent the failover nor create two primaries."""
    with fault_log.run(clients, "VRRP blocked, then power cut") as run, faults.vrrp_blocked(run.standby, *BOTH):
        run.watch(10)
        run.mark_fault()
        with faults.power_cut(run.primary):
            run.writes_return(60)
            run.primary_is(run.standby)


def test_the_agent_tracks_the_latest_vrrp_state(clients: Cluster) -> None:
    """keepalived reports each transition once. An agent that kept an older state would misjudge its witness."""
    stack, primary, standby = clients.stack, clients.primary(), clients.other(clients.primary())
    assert isinstance(stack, Keepalived)

    def losses() -> int:
        return int(standby.must("journalctl -u pgha-agent -o cat | grep -c 'instance=watch state=MASTER' || true"))

    before = losses()
    for _time in range(5):
        # Longer than three advertisements, and shorter than any timeout of pgha-agent.
        primary.must("pkill -STOP keepalived; sleep 0.6; pkill -CONT keepalived; sleep 0.4")
    wait_until(lambda: losses() > before, 15, "the standby has missed the primary's advertisements")

    def vrrp_state() -> tuple[str, str]:
        words = stack.agent_status(standby)
        return words["vrrp"], words["arbiter"]

    wait_until(lambda: vrrp_state() == ("BACKUP", "alive"), 15, "the agent knows that the primary is seen again")
