# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A file system stores numeric owners, so postgres must have the same UID and GID on both nodes."""

import re

import pytest
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [pytest.mark.on("drbd_changes"), pytest.mark.before_deploy(order=2)]


def test_a_different_uid_is_refused_with_the_command_that_fixes_it(cluster: Cluster) -> None:
    """The set-up's own deploy and its faults then prove that PostgreSQL starts on both nodes."""
    first, second = cluster.servers()
    usual = first.must("id postgres")
    # The lab's nodes share one image. The packages' files keep the old UID and now have no owner.
    second.must("usermod --uid 799 postgres && groupmod --gid 799 postgres")
    refused = cluster.playbooks.run("deploy")
    assert refused.rc != 0
    fix = re.search(rf"on {second.name}: (usermod .*)", refused.output)
    assert fix, refused.output[-3000:]
    second.must(fix[1], timeout=120)
    assert second.must("id postgres") == usual
    assert second.must("find /etc /var -uid 799 -o -gid 799") == ""
