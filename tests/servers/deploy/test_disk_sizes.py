# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first deploy refuses two disks of different sizes, and the next deploy may name another disk."""

import pytest
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.drbd import small_disk

pytestmark = [pytest.mark.on("web"), pytest.mark.before_deploy(order=2)]


def test_disks_of_different_sizes_are_refused_before_they_are_used(cluster: Cluster) -> None:
    """The set-up's own deploy then proves that the inventory's disk is accepted."""
    first, second = cluster.servers()
    with small_disk(second) as small:
        names = {first.name: "/dev/disk/by-id/lab-data", second.name: small}
        wrong = f"{{{{ {names}.get(inventory_hostname) }}}}"
        refused = cluster.playbooks.run("deploy", pgha_disk=wrong)
        assert refused.rc != 0
        assert "the backing devices differ in size" in refused.output, refused.output[-3000:]
