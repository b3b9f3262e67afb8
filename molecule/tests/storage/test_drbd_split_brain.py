# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two disks that have parted, which takes a person: the other ways to get there, and to end it."""

from __future__ import annotations

import pytest
from ansible_collections.pgha.cluster.tests.support import faults
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.disks import on_the_primary, part
from ansible_collections.pgha.cluster.tests.support.drbd import disk_state
from ansible_collections.pgha.cluster.tests.support.lab import wait_until
from ansible_collections.pgha.cluster.tests.support.strikes import (
    full_only,
    lost_with_its_device,
    written,
)

pytestmark = [pytest.mark.scenarios("drbd_operations"), pytest.mark.usefixtures("healed"), full_only]


def test_a_standby_that_was_barred_goes_on_where_that_is_accepted(clients: Cluster) -> None:
    """Its disk is UpToDate: before DRBD promotes it, the fence handler looks for the bar that it would put up."""
    clients.wait_whole()
    old = clients.primary()
    new = clients.other(old)
    with faults.cables_cut(old, "replication"):
        wait_until(lambda: disk_state(old).endswith("/Outdated"), 180, "the other one is barred")
        old_has = written(clients, old)
        with lost_with_its_device(clients, old, 180):
            clients.playbooks.must("failover", pgha_target=new.name, pgha_accept_loss=new.name)
            new_has = written(clients, new)
    wait_until(lambda: "SPLIT BRAIN" in str(clients.status()["problems"]), 240, "the status says so")
    clients.playbooks.must("drbd_resolve_split_brain", pgha_victim=old.name)
    clients.wait_whole()
    assert on_the_primary(clients, old_has, new_has) == ["f", "t"]


def test_after_a_split_brain_the_server_that_does_not_run_the_service_may_be_the_one_to_keep(clients: Cluster) -> None:
    """Word for word as the runbook says it."""
    old, new, old_has, new_has = part(clients)
    new.must(f"crm node standby {new.name}")
    refused = clients.playbooks.run("failover", pgha_target=old.name)
    assert refused.rc != 0 and f"older than that of {new.name}" in refused.output, refused.output[-3000:]
    clients.playbooks.must("failover", pgha_target=old.name, pgha_accept_loss=old.name)
    new.must(f"crm node online {new.name}")
    assert on_the_primary(clients, old_has, new_has) == ["t", "f"]
    clients.playbooks.must("drbd_resolve_split_brain", pgha_victim=new.name)
    clients.wait_whole()
    assert clients.primary().name == old.name
    assert on_the_primary(clients, old_has, new_has) == ["t", "f"]
