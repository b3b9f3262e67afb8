# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the group pgha_replica accepts, and what follows from it."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.check import check
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.proxy import layout
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.replicas import settings_of
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.topology import servers_of, topology
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.variables import (
    canonical,
    canonical_server,
    with_defaults,
)
from ansible_collections.pgha.cluster.plugins.module_utils.model.replica import replica_slot
from ansible_collections.pgha.cluster.plugins.module_utils.model.replication import slot_name

VALUES = {
    "stack": "vote",
    "etcd": True,
    "cluster_name": "shop",
    "primary": "n1",
    "networks": {"public": "10.0.0.0/24"},
    "client_networks": ["10.0.0.0/24"],
}


def servers(replicas=("r1", "r2"), **variables):
    names = dict.fromkeys(("n1", "n2", "n3", *replicas))
    hosts = {
        name: {"pgha_addresses": {"public": f"10.0.0.{number}"}, **variables.get(name, {})}
        for number, name in enumerate(names, 1)
    }
    return servers_of(hosts, ["n1", "n2", "n3"], [], replicas=replicas)


def test_a_valid_inventory_names_its_replicas():
    assert check(servers(r2={"pgha_apply_delay": "1h"}), VALUES)["lines"][-1] == "replicas: r1, r2"


@pytest.mark.parametrize(
    ("hosts", "values", "expected"),
    [
        (servers(["n3"]), {}, "n3: is in pgha_replica and in another group"),
        (servers(["r" * 50]), {}, "too long for the name of a replica"),
        (servers(["r-1", "r.1"]), {}, "differs from r-1 only in"),
        (servers(r1={"pgha_addresses": {"public": "10.0.0.1"}}), {}, "already used by n1"),
        (servers(r1={"pgha_apply_delay": 30}), {}, "r1: pgha_apply_delay: '30' is not a time with its unit"),
        (servers(r1={"pgha_apply_delay": "-1h"}), {}, "is not a time"),
        (servers(r1={"pgha_apply_delay": "4 weeks"}), {}, "up to 24d"),
        (servers(n2={"pgha_apply_delay": "1h"}), {}, "n2: pgha_apply_delay: is only for"),
        (servers(r1={"pgha_postgresql_settings": {"Recovery_Min_Apply_Delay": "1h"}}), {}, "set pgha_apply_delay"),
        (servers(r1={"pgha_postgresql_settings": {"recovery_end_command": "true"}}), {}, "from being promoted"),
        (servers(r1={"pgha_postgresql_settings": {"hot_standby": "off"}}), {}, "r1: pgha_postgresql_settings: hot_"),
        (servers(["r1", "r2", "r3", "r4"]), {}, "needs max_wal_senders of at least 11, and it is 10"),
        (servers(), {"postgresql_settings": {"max_replication_slots": 4}}, "max_replication_slots of at least 5"),
        (servers(), {"postgresql_settings": {"max_slot_wal_keep_size": "-1"}}, "needs a limit"),
        (servers(), {"stack": "drbd"}, "pgha_replica: is refused on the stack drbd"),
        (servers(), {"stack": "patroni", "replication_mode": "strict"}, "let a replica confirm commits"),
        (servers(), {"haproxy": True, "replica_port": "5001"}, "5001 is already used by pgha_haproxy.read_port"),
        (servers(), {"replica_port": [1, 2]}, "pgha_replica_port: [1, 2] is not a port"),
    ],
)
def test_refused(hosts, values, expected):
    with pytest.raises(PghaError) as refused:
        check(hosts, VALUES | values)
    assert expected in refused.value.message


@pytest.mark.parametrize("written", ["90min", "1.5 h", "1h30m", " 1 hour 30 Minutes ", "5400s"])
def test_spellings_of_a_delay(written):
    assert canonical("apply_delay", written) == "5400s"


def test_no_node_can_have_the_name_or_the_slot_of_a_replica():
    assert replica_slot("R1.example") == "pgha__replica_r1_example" != slot_name("replica-r1.example")


@pytest.mark.parametrize(("version", "locks"), [(18, 100), (19, 128)])
def test_a_replica_has_at_least_the_default_limit_of_its_version(version, locks):
    assert settings_of({}, {"max_locks_per_transaction": 100}, version)["max_locks_per_transaction"] == locks


def test_a_replica_has_the_nodes_settings_then_our_defaults_then_its_own_but_no_lower_limit():
    node = {"shared_preload_libraries": "pg_cron", "hot_standby_feedback": "on", "max_locks_per_transaction": 128}
    assert settings_of(node, node)["hot_standby_feedback"] == "off"
    own = {"max_locks_per_transaction": 64, "MAX_CONNECTIONS": "20", "max_standby_streaming_delay": "5min"}
    assert settings_of(node, own) == {
        "shared_preload_libraries": "pg_cron",
        "hot_standby_feedback": "off",
        "max_locks_per_transaction": 128,
        "max_connections": 200,
        "max_standby_streaming_delay": "5min",
        "max_standby_archive_delay": -1,
    }


@pytest.mark.parametrize(("haproxy", "shared"), [(True, "10.0.0.3:5002/"), (False, "@10.0.0.4:5432/")])
def test_only_its_own_connection_strings_lead_to_a_replica(haproxy, shared):
    values = with_defaults({name: canonical(name, one) for name, one in (VALUES | {"haproxy": haproxy}).items()})
    hosts = list(map(canonical_server, servers(r2={"pgha_apply_delay": "1h"})))
    found = layout.layout(topology(hosts, values["networks"], {}), values, 5432)
    lines = dict(line.split(": ", 1) for line in layout.connection_strings(found, values, "ca") if "ql://" in line)
    assert shared in lines.pop("replicas, HAProxy" if haproxy else "replicas, direct")
    assert "@10.0.0.5:5432/" in lines.pop("the delayed replica r2")
    assert not [line for purpose, line in lines.items() if purpose[0] != " " and ("0.0.4" in line or "0.0.5" in line)]
    assert list(found["replicas"]) == ["r1"]
