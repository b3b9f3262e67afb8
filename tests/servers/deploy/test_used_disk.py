# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Disks with the data of an earlier cluster are neither reused nor overwritten without confirmation."""

import pytest
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [pytest.mark.on("web"), pytest.mark.before_deploy(order=3)]

OVERWRITE = "Bring up and connect DRBD"


def test_the_data_of_another_cluster_is_refused_until_overwriting_is_confirmed(cluster: Cluster) -> None:
    """The set-up's own deploy then proves that the cluster can be created."""
    first = cluster.servers()[0]
    assert cluster.playbooks.interrupted("deploy", "Mount the new file system")
    # Label it as another cluster would. The interrupted mount may have completed.
    first.must("umount --all-targets /dev/drbd0 2>/dev/null; e2label /dev/drbd0 old && drbdadm secondary pgha")
    for server in cluster.servers():
        server.must("drbdadm down pgha")
    refused = cluster.playbooks.run("deploy")
    assert refused.rc != 0
    assert "holds data: drbd" in refused.output, refused.output[-3000:]
    assert cluster.playbooks.interrupted("deploy", OVERWRITE, drbd_overwrite_signature="drbd")
