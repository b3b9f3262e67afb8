# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deploys that are killed partway."""

from __future__ import annotations

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import full_only
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.stacks import STACKS

pytestmark = [
    pytest.mark.scenarios("pacemaker", "keepalived", "vote", "drbd_operations"),
    pytest.mark.before_deploy(order=5),
]

# Each takes minutes, so PGHA_FAULTS=short runs only the first of a stack.
POINTS = [
    pytest.param(point, id=f"{name}-{number}", marks=[pytest.mark.stacks(name), *([full_only] if number else [])])
    for name in ("pacemaker", "keepalived", "vote", "drbd")
    for number, point in enumerate(STACKS[name].deploy_points)
]


def partial_initdbs(cluster: Cluster) -> set[str]:
    """Return the nodes that have the directory of an unfinished initdb."""
    return {server.name for server in cluster.servers() if server.must("find /var/lib -name '*.pgha-initdb'")}


@pytest.mark.parametrize("point", POINTS)
def test_a_deploy_can_be_killed_at_successive_points(cluster: Cluster, point: str) -> None:
    before = partial_initdbs(cluster)
    # The scenario's own deploy then proves that it completes.
    assert cluster.playbooks.interrupted("deploy", point), f"deploy ended before the task: {point}"
    # An earlier test may have cut the power during initdb. The first point comes before the task that cleans that up.
    allowed = before if point == cluster.stack.deploy_points[0] else set()
    assert partial_initdbs(cluster) <= allowed
