# SPDX-License-Identifier: GPL-3.0-or-later
"""When a member counts as primary, standby or configured."""

from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.patroni.store import cluster_of
from ansible_collections.pgha.cluster.plugins.module_utils.patroni.waiting import missing, wait_for


def sources(*, standby="n2", state="streaming", leader="n1", synchronous=True, writes=True, quorum=True):
    status = {"role": "master", "replication": [{"application_name": "n2", "state": state}]} if writes else {}
    gateway = SimpleNamespace(name="n2", get=lambda _path, _node: status, applied=lambda: {"synchronous_mode": True})
    cluster = cluster_of(leader, {"n1": {}, "n2": {}}, {"sync_standby": standby}, {"synchronous_mode": synchronous})
    return gateway, cluster if quorum else {}


@pytest.mark.parametrize(
    ("given", "until", "why"),
    [
        ({}, "standby", ""),
        ({}, "leader", ""),
        ({}, "configured", ""),
        ({"standby": None, "synchronous": False}, "standby", ""),
        ({"standby": None}, "standby", "no standby is synchronous"),
        ({"state": "catchup"}, "standby", "n2 does not stream from n1"),
        ({}, "primary", "n1 is the primary"),
        ({"leader": ""}, "leader", "no member holds the leader lease"),
        ({"writes": False}, "leader", "the leader n1 does not accept writes"),
        ({"quorum": False}, "leader", "ZooKeeper or etcd has no quorum, or no Patroni has connected to it"),
        ({"synchronous": False}, "configured", "Patroni has not applied its configuration"),
    ],
)
def test_missing(given, until, why):
    assert missing(*sources(**given), until)[0] == why


def test_a_new_leader_is_waited_for_until_it_serves_the_configuration_that_the_store_already_has():
    gateway, cluster = sources()
    gateway.get = lambda path, node: {("/primary", "n1"): {"role": "master"}}.get((path, node), {})
    assert "dynamic configuration" in missing(gateway, cluster, "leader")[0]


def test_the_error_says_what_was_missing():
    gateway, cluster = sources()
    store = SimpleNamespace(read=lambda: cluster)
    assert wait_for(gateway, store, "standby", 0) == "n1"
    with pytest.raises(PghaError, match="n1 is the primary"):
        wait_for(gateway, store, "primary", 0)
