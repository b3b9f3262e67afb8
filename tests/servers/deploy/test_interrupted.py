# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deploys that are killed partway."""

import pytest
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [
    pytest.mark.on("pacemaker_changes", "keepalived_faults", "drbd_changes"),
    pytest.mark.before_deploy(order=5),
]


def test_a_deploy_can_be_killed_at_successive_points(cluster: Cluster) -> None:
    """The set-up's own deploy then proves that it completes."""
    for point in cluster.stack.deploy_points:
        assert cluster.playbooks.interrupted("deploy", point), f"deploy ended before the task: {point}"
        # An earlier test may have cut the power during initdb.
        assert not [server.name for server in cluster.servers() if server.must("find /var/lib -name '*.pgha-initdb'")]
