# SPDX-License-Identifier: GPL-3.0-or-later
"""The filters about stacks and about who may use the health endpoints."""

from ansible_collections.pgha.cluster.plugins.filter.stacks import capabilities, health_sources


def test_only_some_stacks_have_corosync():
    assert [capabilities(name)["corosync"] for name in ("pacemaker", "drbd", "vote")] == [True, True, False]


def test_the_sources_are_nodes_vips_proxies_and_listed_networks():
    topology = {"all_addresses": ["10.0.0.11"], "virtual": {"write": {"address": "10.0.0.100"}}}
    found = health_sources(topology, ["10.9.0.0/24", "10.0.0.11"], [{"host": "10.0.0.7"}, {"host": "pooler"}])
    assert found == ["10.0.0.11", "10.0.0.100", "10.0.0.7", "10.9.0.0/24"]
