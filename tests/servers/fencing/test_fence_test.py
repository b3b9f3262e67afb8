# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A real fence test with fence_check."""

import pytest
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import BOOT_MARK

pytestmark = [
    pytest.mark.on("pacemaker_faults", "keepalived_faults", "drbd_changes"),
    pytest.mark.usefixtures("healed"),
]


def test_a_fence_test_power_cycles_the_standby(clients: Cluster) -> None:
    clients.wait_healthy()
    primary = clients.primary()
    standby = clients.other(primary)
    before = {one.name: one.must(BOOT_MARK) for one in clients.servers()}
    clients.playbooks.must("fence_check", pgha_fence_test=standby.name)
    assert standby.must(BOOT_MARK) != before[standby.name], "its power was never off"
    assert primary.must(BOOT_MARK) == before[primary.name]
    clients.recover()
    assert clients.primary().name == primary.name
    # Testing the primary's device would cause a failover.
    refused = clients.playbooks.run("fence_check", pgha_fence_test=primary.name)
    assert refused.rc != 0, refused.output[-3000:]
    assert primary.must(BOOT_MARK) == before[primary.name]
