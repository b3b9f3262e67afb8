# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fence devices that are unreachable for a while, stopped by the operator, or replaced."""

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.examples import fence_device
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = [pytest.mark.on("pacemaker_changes"), pytest.mark.usefixtures("healed")]

# Each node's own device under another name.
RENAMED = fence_device("other-{{ inventory_hostname }}")


def test_a_fence_device_is_monitored_again_when_its_bmc_returns(clients: Cluster) -> None:
    """Pacemaker's monitor fails, and so does the start that follows."""
    clients.wait_healthy()
    primary, standby = clients.primary(), clients.other(clients.primary())
    device = f"fence-{standby.name}"

    def started() -> bool:
        return "Started" in primary.must(f"crm_mon -1 --resource={device} --include=none,resources")

    assert started()
    with faults.bmc_dead(standby):
        # Simulate the next monitor, which may be a minute away.
        primary.must(f"crm_resource --fail --resource {device} --node {primary.name}")
        # Wait for the failed start: the device is also stopped between the failure and that start.
        failed = f"{device} start on {primary.name}"
        wait_until(lambda: failed in primary.must("crm_mon -1 --include=none,failures"), 120, "its start has failed")
        assert not started()
    wait_until(started, 180, f"{device} is watched again")
    clients.wait_healthy()


def test_a_stopped_fence_device_is_reported_as_unsafe(clients: Cluster) -> None:
    """The BMC still responds, but the cluster does not use the device."""
    clients.wait_healthy()
    primary, standby = clients.primary(), clients.other(clients.primary())
    device = f"fence-{standby.name}"

    def used() -> bool:
        return device in primary.ssh(f"stonith_admin --list {standby.name}").stdout

    assert used()
    primary.must(f"crm resource stop {device}")
    try:
        wait_until(lambda: not used(), 60, f"the cluster no longer uses {device}")
        report = clients.status()
        assert f"fencing of {standby.name} is unsafe" in str(report["problems"]), report
        assert f"crm resource start {device}" in str(report["problems"]), report
    finally:
        primary.must(f"crm resource start {device}")
    wait_until(used, 60, f"the cluster uses {device} again")


def test_a_fence_device_works_until_its_replacement_is_configured(clients: Cluster) -> None:
    """Even if the change is refused, here because of another part of it."""
    clients.wait_healthy()

    def devices() -> set[str]:
        found = [server.must("ls /etc/pgha/fencing").split() for server in clients.servers()]
        return {name.partition(".")[0] for names in found for name in names}

    before = devices()
    addresses = {"write": clients.write, "read": clients.read, "replication": f"{clients.prefix}.1.99"}
    refused = clients.playbooks.run("deploy", pgha_fence_devices=[RENAMED], pgha_virtual_addresses=addresses)
    assert refused.rc != 0
    assert "Nothing was written" in refused.output, refused.output[-3000:]
    clients.playbooks.must("fence_check")
    with clients.deployed(pgha_fence_devices=[RENAMED]):
        assert devices() == {"other-db1", "other-db2"}
        clients.playbooks.must("fence_check")
    assert devices() == before


def test_check_mode_accepts_a_fence_agent_that_is_not_installed_yet(clients: Cluster) -> None:
    """Check mode installs nothing, and crmsh rejects a device whose agent is missing."""
    socket = {"ip": f"{clients.prefix}.2.250", "plug": "{{ inventory_hostname }}"}
    device = {"name": "pdu-{{ inventory_hostname }}", "agent": "fence_apc_snmp", "options": socket}
    result = clients.playbooks.must("deploy", "--check", pgha_fence_devices=[device])
    assert "Check mode does not install the fence agents" in result.output, result.output[-3000:]
