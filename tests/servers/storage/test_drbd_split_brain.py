# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Further ways to cause and to resolve a DRBD split brain; each needs an operator."""

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.disks import cause_split_brain, on_the_primary
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import lost_with_its_bmc, written
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.drbd import disk_state
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = [pytest.mark.on("drbd_changes"), pytest.mark.usefixtures("healed")]


def test_a_banned_standby_is_promoted_when_the_loss_is_accepted(clients: Cluster) -> None:
    """Its disk is UpToDate. Before DRBD promotes it, the fence handler looks for the constraint it would create."""
    clients.wait_healthy()
    old = clients.primary()
    new = clients.other(old)
    with faults.cables_cut(old, "replication"):
        wait_until(lambda: disk_state(old).endswith("/Outdated"), 180, "the peer is Outdated")
        old_has = written(clients, old)
        with lost_with_its_bmc(clients, old, 180):
            clients.playbooks.must("failover", pgha_target=new.name, pgha_accept_loss=new.name)
            new_has = written(clients, new)
    wait_until(lambda: "drbd_split_brain" in clients.finding_codes(), 240, "status reports the split brain")
    clients.playbooks.must("drbd_resolve_split_brain", pgha_victim=old.name)
    clients.wait_healthy()
    assert on_the_primary(clients, old_has, new_has) == ["f", "t"]


def test_a_split_brain_can_be_resolved_in_favor_of_the_inactive_node(clients: Cluster) -> None:
    """Exactly as the runbook describes it."""
    old, new, old_has, new_has = cause_split_brain(clients)
    new.must(f"crm node standby {new.name}")
    refused = clients.playbooks.run("failover", pgha_target=old.name)
    assert refused.rc != 0 and f"older than that of {new.name}" in refused.output, refused.output[-3000:]
    clients.playbooks.must("failover", pgha_target=old.name, pgha_accept_loss=old.name)
    new.must(f"crm node online {new.name}")
    assert on_the_primary(clients, old_has, new_has) == ["t", "f"]
    clients.playbooks.must("drbd_resolve_split_brain", pgha_victim=new.name)
    clients.wait_healthy()
    assert clients.primary().name == old.name
    assert on_the_primary(clients, old_has, new_has) == ["t", "f"]
