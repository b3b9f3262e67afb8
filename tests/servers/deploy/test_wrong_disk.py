# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A missing disk, or one with foreign data, is refused in check mode and before a deploy changes any node."""

import pytest
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [pytest.mark.on("drbd_changes"), pytest.mark.before_deploy(order=3)]

DISK = "/dev/disk/by-id/lab-data"


def test_a_wrong_disk_is_refused_before_any_node_is_changed(cluster: Cluster) -> None:
    refused = cluster.playbooks.run("deploy", "--check", pgha_disk="/dev/disk/by-id/lab-dat")
    assert refused.rc != 0
    assert "/dev/disk/by-id/lab-dat does not exist" in refused.output, refused.output[-3000:]
    second = cluster.servers()[1]
    second.must(f"printf foreign-data | dd of={DISK} conv=fsync status=none")
    try:
        refused = cluster.playbooks.run("deploy")
    finally:
        second.must(f"dd if=/dev/zero of={DISK} bs=4096 count=1 conv=fsync status=none")
    assert refused.rc != 0
    assert f"{DISK} holds data: unknown" in refused.output, refused.output[-3000:]
    # Only the controller changes: it generates the cluster's secrets.
    assert set(refused.changed) <= {"localhost"}, refused.changes
