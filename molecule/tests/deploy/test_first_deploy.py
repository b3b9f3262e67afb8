# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""On servers that hold nothing yet: check mode, and the first data of a cluster."""

from __future__ import annotations

import pytest
from ansible_collections.pgha.cluster.tests.support import faults
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.lab import Server

pytestmark = [
    pytest.mark.scenarios("pacemaker", "keepalived", "vote", "drbd_operations"),
    pytest.mark.before_deploy(order=4),
]

# Not between two packages: one of which only a part is there cannot be configured, it has to be unpacked again.
IN_A_PACKAGE = """
until pkill -STOP -x dpkg && dpkg-query --show --showformat='${db:Status-Status}\\n' | grep -qx half-installed; do
    pkill -CONT -x dpkg; sleep 0.01
done
"""


def cut_in_a_deploy(cluster: Cluster, server: Server, sign: str, halt: str) -> None:
    """Halt what a deploy does as soon as there is a sign of it, and cut the server's power in its middle.

    :param sign: files, as the shell names them.
    """
    with cluster.playbooks.running("deploy"):
        server.must(f"until ls {sign}; do sleep 0.02; done >/dev/null 2>&1; {halt}", timeout=600)
        with faults.power_cut(server):
            pass


def test_check_mode_on_bare_servers_ends_well_and_touches_nothing(cluster: Cluster) -> None:
    before = {server.name: server.must("dpkg-query -W | sha256sum; ls -la /etc | sha256sum") for server in cluster.lab}
    cluster.playbooks.must("deploy", "--check", "--diff")
    after = {server.name: server.must("dpkg-query -W | sha256sum; ls -la /etc | sha256sum") for server in cluster.lab}
    assert after == before


# The agent stacks have no Corosync, and the kernels of DRBD nodes cannot filter packets.
@pytest.mark.scenarios("pacemaker")
def test_servers_that_a_firewall_keeps_apart_stay_on(cluster: Cluster) -> None:
    """The vote host would give one of them its vote, and that one cut the power of the other."""
    first, second = cluster.servers()
    booted = "systemctl show --property UserspaceTimestampMonotonic"
    before = second.must(booted)
    with faults.parted(first, second):
        refused = cluster.playbooks.run("deploy", corosync_wait=20)
    assert refused.rc != 0
    assert "open UDP 5405 to 5412 between the servers" in refused.output, refused.output[-3000:]
    for server in (first, second):
        assert server.ssh("systemctl is-active pacemaker").stdout.strip() != "active"
    assert second.must(booted) == before


# DRBD nodes have their packages in the image.
@pytest.mark.scenarios("pacemaker", "keepalived", "vote")
def test_packages_that_a_power_cut_ends_are_completed(cluster: Cluster) -> None:
    first = cluster.servers()[0]
    cut_in_a_deploy(cluster, first, "/var/lib/dpkg/updates/0*", IN_A_PACKAGE)
    assert "dpkg was interrupted" in first.ssh("apt-get check").stderr
    # When all packages are there.
    point = "Install PostgreSQL"
    assert cluster.playbooks.interrupted("deploy", point), f"deploy ended without coming to: {point}"
    assert first.must("dpkg --audit; ls /usr/sbin/policy-rc.d 2>/dev/null || true").strip() == ""


def test_the_first_data_that_a_power_cut_ends_is_no_data(cluster: Cluster) -> None:
    first = cluster.servers()[0]
    # As soon as it looks like data, wherever it is made.
    sign = "/var/lib/postgresql/*/main*/global/pg_control"
    cut_in_a_deploy(cluster, first, sign, "pkill -STOP -x initdb && pkill -STOP -x postgres")
    assert not first.must("find /var/lib/postgresql -path '*/main/global'"), "half of it is taken for a cluster"
