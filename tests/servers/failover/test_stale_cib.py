# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node must not act on a CIB that is older than what the rest of the cluster has done."""

import secrets

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.client import SHOP
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.failures.pacemaker import back_alone
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import must_stay, wait_until

TIMED_OUT = 124
pytestmark = [pytest.mark.on("pacemaker_faults"), pytest.mark.usefixtures("healed")]


def test_a_standby_that_returns_alone_is_not_promoted(clients: Cluster) -> None:
    """The standby was lost first and the primary continued. Then the primary is lost and confirmed to be off."""
    with back_alone(clients) as (old, new, there):
        # Longer than the resource agent takes to find that there is no other primary.
        must_stay(lambda: clients.roles()[new.name] != "primary", 30, f"{new.name} is no primary")
        assert f"failover.yml -e pgha_target={new.name}" in str(clients.status()["next"])
        refused = clients.playbooks.run("failover", pgha_target=new.name)
        assert refused.rc != 0
        assert "which may be stale" in refused.output, refused.output[-3000:]
        # An operator who experiments here raises the epoch of this CIB above that of the other node.
        new.must(f"for i in $(seq 60); do crm_attribute --type nodes --node {new.name} --name tried --update $i; done")
    # The old primary ran alone, so it continues by itself, whichever CIB wins.
    wait_until(lambda: clients.roles()[old.name] == "primary", 120, f"{old.name} is primary again")
    new.must(f"stonith_admin --history {old.name} --cleanup")
    clients.wait_healthy()
    assert clients.must_sql(clients.primary(), there, SHOP) == "t"


def test_an_isolated_primary_acknowledges_no_commit(clients: Cluster, fault_log: FaultLog) -> None:
    """Clients reach it, and the other partition has quorum but cannot fence it yet. It must stay synchronous."""
    with fault_log.run(clients, "primary cut off, fence device dead") as run:
        primary, standby = run.primary, run.standby
        with faults.bmc_dead(primary), faults.partitioned(primary, standby, clients.lab["vote1"]):
            run.mark_fault()
            wait_until(lambda: not clients.standbys(primary), 60, "the standby has timed out")
            alone = f"CREATE TABLE alone_{secrets.token_hex(4)} AS SELECT 1"
            answer = clients.ask(primary, alone, SHOP, timeout=20)
            assert answer.rc == TIMED_OUT, f"the commit did not block: {answer}"
            assert clients.roles() == {primary.name: "primary", standby.name: "standby"}
            primary.bmc_start()
            run.writes_return(120)
            run.primary_is(standby)
