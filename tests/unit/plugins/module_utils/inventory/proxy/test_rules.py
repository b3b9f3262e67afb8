# SPDX-License-Identifier: GPL-3.0-or-later
"""The networks and proxies of an inventory: what is refused, and what follows from the rest."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.inventory import readers
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.network import rules as network_rules
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.proxy import layout as proxy_layout
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.proxy.rules import proxy_problems, proxy_warnings
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.topology import topology
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.variables import canonical, with_defaults
from ansible_collections.pgha.cluster.plugins.module_utils.model.inventory import Inventory
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import stack_named

ROUTED = {"public": "10.0.0.0/24, 10.0.1.0/24"}
USUAL = {
    "stack": "pacemaker",
    "networks": {"public": "10.0.0.0/24"},
    "virtual_addresses": {"write": "10.0.0.100"},
    "client_networks": "10.0.0.0/24",
    "databases": [{"name": "shop", "owner": "app"}],
    "users": [{"name": "reports", "password": "x"}, {"name": "app", "password": "x"}],
}


def inventory(group=("p1", "p2"), **written):
    roles = {"n1": "database", "n2": "database", **{name: "proxy" for name in group if name[0] == "p"}}
    hosts = [
        {
            "name": name,
            "role": role,
            "proxy": name in group,
            "fence_devices": [],
            "addresses": {"public": f"10.0.0.{number}"},
        }
        for number, (name, role) in enumerate(roles.items(), 1)
    ]
    return Inventory(
        hosts, with_defaults({name: canonical(name, value) for name, value in {**USUAL, **written}.items()})
    )


def problems(**written):
    found = inventory(**written)
    stack, (networks, listed) = stack_named(found.values["stack"]), network_rules.subnets_of(found.values["networks"])
    listed += [*network_rules.vip_problems(found.values, networks, stack), *proxy_problems(found, networks, stack)]
    return "\n".join(map(str, listed))


def layout(**written):
    found = inventory(**written)
    values = found.values
    return proxy_layout.layout(
        topology(found.hosts, values["networks"], values["virtual_addresses"]), values, 5432
    ), values


@pytest.mark.parametrize("written", [True, "yes", {"Write_Port": "5000"}, "{max_lag: 16 MiB}"])
def test_spellings_of_the_defaults(written):
    assert readers.haproxy(written) == readers.HAPROXY


@pytest.mark.parametrize(
    "written",
    [
        {},
        {"stack": "vote", "networks": ROUTED, "virtual_addresses": {}, "pgbouncer": True},
        {"haproxy": {"write_port": 5432}, "pgpool": True, "pgbouncer": True, "proxy_vip": "10.0.0.102/24"},
        {"group": (), "haproxy": True, "proxy_vip": "10.0.0.102"},
    ],
)
def test_valid_inventories(written):
    assert not problems(**written)


@pytest.mark.parametrize(
    ("written", "message"),
    [
        *(
            ({"stack": stack, "virtual_addresses": {}}, "use the stack vote")
            for stack in ("pacemaker", "keepalived", "drbd")
        ),
        ({"stack": "vote", "networks": ROUTED}, "cannot move between the subnets"),
        ({"haproxy": "maybe"}, "must be true, false or a mapping"),
        ({"haproxy": {"port": 1}}, "port: is unknown"),
        ({"haproxy": {"max_lag": "10s"}}, "not an amount of WAL"),
        ({"haproxy": True, "health_port": 0}, "routes by the health endpoints"),
        ({"haproxy": True, "client_networks": []}, "accept no client"),
        ({"group": (), "haproxy": {"write_port": 5432}}, "already used by PostgreSQL"),
        ({"pgpool": {"port": 5000}}, "already used by pgha_haproxy.write_port"),
        ({"pgpool": {"settings": {"failover_command": "promote"}}}, "is managed by the cluster"),
        ({"pgpool": True, "users": [{"name": "app", "password": "SCRAM-SHA-256$4096:a$b:c"}]}, "not a verifier"),
        ({"pgbouncer": {"settings": {"auth_type": "trust"}}}, "is managed by the cluster"),
        ({"pgbouncer": {"settings": {"pool_mode": "session\nauth_type = trust"}}}, "one line of text"),
        ({"pgbouncer": True, "databases": []}, "there is none"),
        ({"pgbouncer": True, "databases": "café"}, "only ASCII"),
        ({"proxy_vip": "10.0.0.102"}, "leads nowhere"),
        ({"group": ("p1",), "haproxy": True, "proxy_vip": "10.0.0.102"}, "no host to move to"),
        ({"group": (), "pgbouncer": True, "proxy_vip": "10.0.0.102"}, "needs two hosts"),
        (
            {"group": ("n1", "n2"), "stack": "keepalived", "haproxy": True, "proxy_vip": "10.0.0.102"},
            "belongs to the stack",
        ),
    ],
)
def test_refusals(written, message):
    assert message in problems(**written)


def test_pgbouncer_uses_haproxy_only_without_a_write_vip():
    direct, _values = layout(pgbouncer=True)
    assert (direct["haproxy"], direct["primary"]["host"]) == ({}, "10.0.0.100")
    behind, _values = layout(pgbouncer=True, virtual_addresses={})
    assert (behind["haproxy"], behind["primary"]) == (readers.HAPROXY, {"host": "127.0.0.1", "port": 5000})
    assert [(one["host"], one["upstream_port"]) for one in proxy_layout.poolers(behind, "x")] == [
        ("10.0.0.3", 5000),
        ("10.0.0.4", 5000),
    ]


def test_without_a_vip_the_connection_string_names_every_node_and_the_owner():
    found, values = layout(virtual_addresses={})
    writes = proxy_layout.connection_strings(found, values, "/a b/ca.crt")[2]
    assert "postgresql://app@10.0.0.1:5432,10.0.0.2:5432/shop?" in writes
    assert writes.endswith("sslrootcert=/a%20b/ca.crt&target_session_attrs=read-write")


@pytest.mark.parametrize(
    ("written", "warning"),
    [
        ({"haproxy": {"max_lag": 16}}, "max_lag is 16 bytes"),
        ({"pgbouncer": True, "postgresql_settings": {"max_connections": 100}}, "default_pool_size is 100"),
        ({"pgbouncer": {"settings": {"default_pool_size": "500"}}}, "max_connections is 200"),
        (
            {"pgpool": {"settings": {"num_init_children": 95}}, "postgresql_settings": {"max_connections": 100}},
            "is 100",
        ),
    ],
)
def test_a_value_that_would_not_do_what_was_meant_gets_a_warning(written, warning):
    assert not problems(**written)
    (found,) = proxy_warnings(inventory(**written))
    assert warning in found
