# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What pgha_etcd accepts, and where its members run."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.failover.etcd_layout import layout
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.validation import problems
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.variables import canonical

NETWORKS = {"public": "10.0.0.0/24", "management": "10.0.2.0/24"}


def servers(nodes=2):
    roles = [("database", f"n{n + 1}") for n in range(nodes)] + [("vote", "v1")]
    return [
        {
            "name": name,
            "role": role,
            "addresses": {"public": f"10.0.0.{n}", "management": f"10.0.2.{n}"},
            "fence_devices": [],
        }
        for n, (role, name) in enumerate(roles, 1)
    ]


def found(etcd, **values):
    usual = {"stack": "vote", "cluster_name": "c", "primary": "n1", "networks": NETWORKS, "secrets_file": "/s"}
    given = {name: canonical(name, value) for name, value in {**usual, "etcd": etcd, **values}.items()}
    return " | ".join(map(str, problems(servers(), given)))


@pytest.mark.parametrize("etcd", [True, "yes", " On ", {"port": "2579"}, '{"port": 2579, "peer_port": 2580}'])
@pytest.mark.parametrize("stack", ["vote", "patroni"])
def test_it_makes_fence_devices_optional(etcd, stack):
    assert found(etcd, stack=stack) == ""


@pytest.mark.parametrize(
    ("etcd", "values", "message"),
    [
        (False, {}, "set pgha_etcd: true, or"),
        ("no", {}, "set pgha_etcd: true, or"),
        ("perhaps", {}, "is neither true, false nor a mapping"),
        ([1], {"stack": "patroni"}, "is neither true, false nor a mapping"),
        ({"prot": 1}, {}, "pgha_etcd.prot: is unknown"),
        ({"port": 80}, {}, "is not a port"),
        ({"port": True}, {}, "is not a port"),
        ({"port": [1]}, {}, "is not a port"),
        ({"port": 2480}, {}, "2480 is used by pgha_etcd.port"),
        ({"peer_port": 5433}, {}, "5433 is used by the relay"),
        ({"port": 8009}, {"stack": "patroni"}, "8009 is used by etcd"),
        (True, {"stack": "patroni", "patroni": {"zookeeper": "n1 n2 v1"}}, "has no effect with pgha_etcd"),
        (True, {"stack": "keepalived"}, "has no effect on the stack keepalived"),
    ],
)
def test_refused(etcd, values, message):
    assert message in found(etcd, **values)


def test_the_members_are_the_witness_and_the_first_nodes():
    chosen = canonical("etcd", True)
    assert layout(chosen, servers(), lease=False)["members"] == {"n1": "10.0.2.1", "n2": "10.0.2.2", "v1": "10.0.2.3"}
    with_three = layout(chosen, servers(3), lease=True)
    assert with_three["members"] == {"n1": "10.0.0.1", "n2": "10.0.0.2", "v1": "10.0.0.4"}
    assert "10.0.0.3" in with_three["firewall"][0]["sources"]
