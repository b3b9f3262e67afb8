# SPDX-License-Identifier: GPL-3.0-or-later
"""The sized settings."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config.conf_file import render_settings
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config.sizing import GB, decide, parse


def sized_settings(*arguments):
    return decide(*arguments)["settings"]


def node(memory=64, cores=16, disk=1000, settings=None):
    return {"memory": int(memory * GB), "cores": cores, "disk": disk * GB, "settings": settings or {}}


def test_each_resource_comes_from_the_node_with_the_least():
    found = sized_settings([node(memory=16), node(cores=4), node(disk=20)], "new", True)
    assert [found[name] for name in ("shared_buffers", "max_parallel_workers", "max_wal_size")] == ["4GB", "4", "2GB"]
    assert parse(render_settings(found)) == found


def test_a_tiny_node_gets_the_defaults_of_postgresql():
    found = sized_settings([node(0.25, 1, 1)], "new", True)
    assert [found[name] for name in ("shared_buffers", "work_mem", "max_wal_size")] == ["128MB", "4MB", "1GB"]


def test_the_memory_limit_and_the_connections_count():
    assert sized_settings([node()], "new", True, "32GB", "1024")["work_mem"] == "6MB"
    assert sized_settings([node(8)], "new", True, "32GB")["shared_buffers"] == "2GB"


@pytest.mark.parametrize("stored", [{}, {"shared_buffers": "1GB"}])
def test_an_existing_cluster_changes_only_on_request(stored):
    nodes = [node(), node(settings=stored)]
    assert sized_settings(nodes, "new", False) == stored
    assert sized_settings(nodes, "always", False)["shared_buffers"] == "16GB"
    assert sized_settings(nodes, "never", False) == {}


def test_a_node_that_has_shrunk_has_all_sized_again():
    stored = {"shared_buffers": "16GB"}
    assert sized_settings([node(settings=stored), node(32, settings=stored)], "new", False) == stored
    assert sized_settings([node(settings=stored), node(8, settings=stored)], "new", False)["shared_buffers"] == "2GB"
