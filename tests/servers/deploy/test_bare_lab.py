# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests on a lab without a cluster: a fault must have no side effects, and bad input must install nothing.

They run first, because a partly deployed cluster that loses its only node with data needs the operator.
"""

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [pytest.mark.on("pacemaker_changes"), pytest.mark.before_deploy(order=1)]


def test_powering_nodes_off_does_not_disturb_the_network_of_the_others(cluster: Cluster) -> None:
    """A bridge whose MAC address changes with its ports would cut off the remaining nodes for half a minute."""

    def gateway(name: str) -> str:
        """Return the gateway's MAC address as a node resolves it now."""
        address = f"{cluster.prefix}.2.1"
        cluster.lab[name].must(f"ip neighbour flush to {address}")
        return cluster.lab[name].must(f"ip neighbour show to {address}").split("lladdr")[1].split()[0]

    before = gateway("vote1")
    with faults.power_cut(*cluster.servers()):
        assert gateway("vote1") == before
    with faults.power_cut(cluster.lab["vote1"]):
        assert gateway("db1") == before


def test_a_fence_agent_with_unknown_packages_is_refused_before_anything_is_installed(cluster: Cluster) -> None:
    """Its packages would be installed last, when Corosync and Pacemaker already run."""
    options = {"ip": "{{ inventory_hostname }}-ilo.example"}
    device = {"name": "fence-{{ inventory_hostname }}", "agent": "fence_ilo2", "options": options}
    refused = cluster.playbooks.run("deploy", pgha_fence_devices=[device])
    assert refused.rc != 0
    assert "Name the packages of fence_ilo2" in refused.output, refused.output[-3000:]
    assert "TASK [pgha.cluster.host : Install the packages" not in refused.output
