# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two servers with a different past: a disk knows its files by number, and PostgreSQL has to have the same on both."""

from __future__ import annotations

import re

import pytest
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster

pytestmark = [pytest.mark.scenarios("drbd_operations"), pytest.mark.before_deploy(order=2)]


def test_a_user_with_another_number_is_refused_with_what_mends_it(cluster: Cluster) -> None:
    """That PostgreSQL starts on both after that is for the scenario's own deploy, and its faults."""
    first, second = cluster.servers()
    usual = first.must("id postgres")
    # The lab's servers come out of one image. Files of the packages keep the old number, and are nobody's now.
    second.must("usermod --uid 799 postgres && groupmod --gid 799 postgres")
    refused = cluster.playbooks.run("deploy")
    assert refused.rc != 0
    mend = re.search(rf"on {second.name}: (usermod .*)", refused.output)
    assert mend, refused.output[-3000:]
    second.must(mend[1], timeout=120)
    assert second.must("id postgres") == usual
    assert second.must("find /etc /var -uid 799 -o -gid 799") == ""
