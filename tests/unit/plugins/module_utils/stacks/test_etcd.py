# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings about etcd."""

from ansible_collections.pgha.cluster.plugins.module_utils.model.codes import Code
from ansible_collections.pgha.cluster.plugins.module_utils.model.config import ClusterConfig
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import collect, read_cluster
from ansible_collections.pgha.cluster.plugins.module_utils.status import manager


def findings(**seen):
    servers = collect("vote", {name: {"crm": {"etcd": one}} for name, one in seen.items()})
    return list(manager.findings(read_cluster(servers, ClusterConfig("shop"))))


def test_a_member_is_down_if_no_node_finds_it_in_a_quorum():
    [finding] = findings(n1={"members": {"n2": False, "v1": False}}, n2={"members": {"n2": True, "v1": False}})
    assert (finding.code, finding.message[:10]) == (Code.ETCD_NOT_SERVING, "etcd on v1")


def test_one_node_that_cannot_use_the_key_is_a_problem():
    [finding] = findings(n1={"members": {"v1": True}, "problem": "Why."}, n2=None)
    assert (finding.code, finding.message.endswith("n1 cannot use etcd: Why.")) == (Code.ETCD_CANNOT_DECIDE, True)
