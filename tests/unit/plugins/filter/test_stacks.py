# SPDX-License-Identifier: GPL-3.0-or-later
"""The filters about stacks and about who may use the health endpoints."""

from ansible_collections.pgha.cluster.plugins.filter.configuration import health_sources
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import stack_named


def test_only_some_stacks_have_corosync():
    found = [stack_named(name).capabilities.corosync for name in ("pacemaker", "drbd", "vote")]
    assert found == [True, True, False]


def test_the_sources_are_nodes_vips_proxies_and_listed_networks():
    topology = {"all_addresses": ["10.0.0.11"], "virtual": {"write": {"address": "10.0.0.100"}}}
    found = health_sources(topology, ["10.9.0.0/24", "10.0.0.11"], [{"host": "10.0.0.7"}, {"host": "pooler"}])
    assert found == ["10.0.0.11", "10.0.0.100", "10.0.0.7", "10.9.0.0/24"]
