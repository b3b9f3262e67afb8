# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Disks with the data of an earlier cluster: a new one neither goes on with them nor takes them away unasked."""

from __future__ import annotations

import pytest
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster

pytestmark = [pytest.mark.scenarios("web"), pytest.mark.before_deploy(order=3)]

SERVICE = {"unit": "nginx", "packages": ["nginx-light"], "directory": "/var/www/html"}
OVERWRITE = "Bring up and connect DRBD"


def test_what_another_cluster_has_left_is_refused_until_it_is_named(cluster: Cluster) -> None:
    """That the cluster is made after that is for the scenario's own deploy."""
    first = cluster.servers()[0]
    assert cluster.playbooks.interrupted("deploy", "Mount the new file system", pgha_service=SERVICE)
    # As another cluster's would be called. What was broken off may have come to its end.
    first.must("umount --all-targets /dev/drbd0 2>/dev/null; e2label /dev/drbd0 old && drbdadm secondary pgha")
    for server in cluster.servers():
        server.must("drbdadm down pgha")
    refused = cluster.playbooks.run("deploy", pgha_service=SERVICE)
    assert refused.rc != 0
    assert "holds data: drbd" in refused.output, refused.output[-3000:]
    assert cluster.playbooks.interrupted("deploy", OVERWRITE, pgha_service=SERVICE, drbd_overwrite_signature="drbd")
