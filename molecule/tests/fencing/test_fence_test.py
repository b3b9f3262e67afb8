# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fence device that is tried for real."""

from __future__ import annotations

import pytest
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.lab import BORN
from ansible_collections.pgha.cluster.tests.support.strikes import full_only

pytestmark = [
    pytest.mark.scenarios("pacemaker", "keepalived", "vote", "drbd_operations", "shared_disk"),
    pytest.mark.usefixtures("healed"),
    full_only,
]


def test_a_standby_is_powered_off_for_real_and_comes_back(clients: Cluster) -> None:
    clients.wait_whole()
    primary = clients.primary()
    standby = clients.other(primary)
    before = {one.name: one.must(BORN) for one in clients.servers()}
    clients.playbooks.must("fence_check", pgha_fence_test=standby.name)
    assert standby.must(BORN) != before[standby.name], "its power was never off"
    assert primary.must(BORN) == before[primary.name]
    clients.make_whole()
    assert clients.primary().name == primary.name
    # A test of the primary's device would be a failover.
    refused = clients.playbooks.run("fence_check", pgha_fence_test=primary.name)
    assert refused.rc != 0, refused.output[-3000:]
    assert primary.must(BORN) == before[primary.name]
