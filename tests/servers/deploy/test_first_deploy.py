# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first deploy on bare nodes: check mode, a firewall, and power cuts."""

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server

pytestmark = [
    pytest.mark.on("pacemaker_changes", "keepalived_faults", "drbd_changes"),
    pytest.mark.before_deploy(order=4),
]

# Stop dpkg within a package: a half-installed one cannot be configured and must be unpacked again.
IN_A_PACKAGE = """
until pkill -STOP -x dpkg && dpkg-query --show --showformat='${db:Status-Status}\\n' | grep -qx half-installed; do
    pkill -CONT -x dpkg; sleep 0.01
done
"""


def cut_in_a_deploy(cluster: Cluster, server: Server, sign: str, halt: str) -> None:
    """Freeze a step of a deploy as soon as it has begun, then cut the node's power.

    :param sign: a shell pattern for the files that show that the step has begun.
    """
    with cluster.playbooks.running("deploy"):
        server.must(f"until ls {sign}; do sleep 0.02; done >/dev/null 2>&1; {halt}", timeout=600)
        with faults.power_cut(server):
            pass


def test_check_mode_on_bare_nodes_succeeds_and_changes_nothing(cluster: Cluster) -> None:
    before = {server.name: server.must("dpkg-query -W | sha256sum; ls -la /etc | sha256sum") for server in cluster.lab}
    cluster.playbooks.must("deploy", "--check", "--diff")
    after = {server.name: server.must("dpkg-query -W | sha256sum; ls -la /etc | sha256sum") for server in cluster.lab}
    assert after == before


# The agent stacks have no Corosync, and the kernels of DRBD nodes cannot filter packets.
@pytest.mark.on("pacemaker_changes")
def test_nodes_separated_by_a_firewall_are_not_fenced(cluster: Cluster) -> None:
    """The witness would give one node quorum, and that node would fence the other."""
    first, second = cluster.servers()
    booted = "systemctl show --property UserspaceTimestampMonotonic"
    before = second.must(booted)
    with faults.partitioned(first, second):
        refused = cluster.playbooks.run("deploy", corosync_wait=20)
    assert refused.rc != 0
    assert "open UDP 5405 to 5412 between the nodes" in refused.output, refused.output[-3000:]
    for server in (first, second):
        assert server.ssh("systemctl is-active pacemaker").stdout.strip() != "active"
    assert second.must(booted) == before


# DRBD nodes have their packages in the image.
@pytest.mark.on("keepalived_faults")
def test_a_package_installation_interrupted_by_a_power_cut_is_completed(cluster: Cluster) -> None:
    first = cluster.servers()[0]
    cut_in_a_deploy(cluster, first, "/var/lib/dpkg/updates/0*", IN_A_PACKAGE)
    assert "dpkg was interrupted" in first.ssh("apt-get check").stderr
    # By this task dpkg has been repaired.
    point = "Install PostgreSQL"
    assert cluster.playbooks.interrupted("deploy", point), f"deploy ended before the task: {point}"
    assert first.must("dpkg --audit; ls /usr/sbin/policy-rc.d 2>/dev/null || true").strip() == ""


@pytest.mark.on("keepalived_faults", "drbd_changes")
def test_an_initdb_interrupted_by_a_power_cut_leaves_no_data_directory(cluster: Cluster) -> None:
    first = cluster.servers()[0]
    # As soon as it looks like a data directory, under any name.
    sign = "/var/lib/postgresql/*/main*/global/pg_control"
    cut_in_a_deploy(cluster, first, sign, "pkill -STOP -x initdb && pkill -STOP -x postgres")
    assert not first.must("find /var/lib/postgresql -path '*/main/global'"), "a partial data directory is in place"
