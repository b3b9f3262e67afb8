# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a node already replicates over the clients' network."""

from ansible_collections.pgha.cluster.plugins.module_utils.storage.drbd import exposure
from ansible_collections.pgha.cluster.tests.support.fakes.installed import host_with

RESOURCE = "    on n1 {\n        address ipv6 [2001:db8::11]:7788;\n    }\n"


def test_only_a_node_that_still_has_its_secret_counts_as_replicating(tmp_path):
    host_with(tmp_path, {"etc/drbd.d/pgha.res": RESOURCE, "etc/drbd.d/global_common.conf": 'shared-secret "a";'})
    assert not exposure.is_new(["192.0.2.0/24", "2001:db8::/64"], exposure.addresses(tmp_path))
    assert exposure.is_new(["2001:db8:1::/64"], exposure.addresses(tmp_path))
    host_with(tmp_path, {"etc/drbd.d/global_common.conf": "common {\n}\n"})
    assert exposure.is_new(["2001:db8::/64"], exposure.addresses(tmp_path))
