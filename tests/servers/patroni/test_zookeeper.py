# SPDX-License-Identifier: GPL-3.0-or-later
"""The loss of ZooKeeper servers, and who may change the cluster through ZooKeeper or the REST API."""

import contextlib

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import wait_until_ok
from ansible_collections.pgha.cluster.tests.support.servers import health
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = [pytest.mark.on("patroni_faults"), pytest.mark.usefixtures("healed")]
UNIT, TTL = "pgha-zookeeper", 30
NODE = "/etc/pgha/patroni/node"
SERVER = "/etc/pgha/zookeeper/server"
REST = """
import http.client, ssl
context = ssl._create_unverified_context()
if {identity!r}: context.load_cert_chain({identity!r} + ".crt", {identity!r} + ".key")
connection = http.client.HTTPSConnection({address!r}, 8009, source_address=({source!r}, 0), context=context)
connection.request("PATCH", "/config", '{{"use_slots": null}}')
print(connection.getresponse().status)
"""
ZNODE = """
from kazoo.client import KazooClient
files = dict(certfile={identity!r} + ".crt", keyfile={identity!r} + ".key") if {identity!r} else dict()
client = KazooClient("{address}:2281", use_ssl=True, verify_certs=False, **files)
try:
    client.start(5)
    print(client.get("/pgha/{scope}/leader")[0].decode())
except Exception as error:
    print(type(error).__name__)
"""


def python(server, program, **values):
    return server.ssh("python3 -", stdin=program.format(**values), timeout=60).stdout.strip()


def test_only_a_member_may_change_the_cluster(clients):
    primary = clients.primary()
    member, other = primary.addresses["public"], primary.addresses["replication"]
    target = {"address": member, "scope": clients.cluster_name}
    assert python(primary, REST, identity=NODE, source=member, **target) == "200"
    assert python(primary, REST, identity="", source=member, **target) == "", "TLS refuses it"
    # Locally, because the firewall drops a request from any other host before Patroni can check its address.
    assert python(primary, REST, identity=NODE, source=other, **target) == "403"
    assert python(primary, ZNODE, identity=NODE, **target) == primary.name
    assert python(primary, ZNODE, identity=SERVER, **target) == "NoAuthError"
    assert python(primary, ZNODE, identity="", **target) == "KazooTimeoutError"


def test_the_loss_of_one_server_has_no_effect(clients, fault_log):
    with fault_log.run(clients, "one ZooKeeper server lost") as run:
        run.mark_fault()
        with faults.power_cut(clients.lab["vote1"]):
            run.must_stay(TTL + 5)
            report = clients.status()
            assert "ZooKeeper on vote1 is down" in str(report["problems"]), report
    wait_until_ok(clients, 90)


@contextlib.contextmanager
def without_quorum(clients, run):
    with faults.service_stopped(clients.lab["vote1"], UNIT), faults.service_stopped(run.standby, UNIT):
        yield


def test_without_quorum_a_primary_that_reaches_its_standby_continues(clients, fault_log):
    with fault_log.run(clients, "ZooKeeper's quorum lost") as run:
        run.mark_fault()
        with without_quorum(clients, run):
            run.must_stay(TTL + 10)
            assert health.code(run.primary, "/primary") == 200
            assert {"no_quorum", "zookeeper_not_serving"} <= clients.finding_codes()
    wait_until_ok(clients, 90)


def test_without_quorum_and_standby_the_primary_demotes_itself(clients, fault_log):
    with fault_log.run(clients, "quorum and standby lost") as run:
        # A server on another host falls silent, whereas the local one would close the connection.
        with faults.service_stopped(run.primary, UNIT):
            remote = f"ss -Htnp state established dport = :2281 and not dst {run.primary.addresses['public']}"
            wait_until(lambda: '"patroni"' in run.primary.must(remote), 30, "Patroni uses another server")
        run.mark_fault()
        with faults.power_cut(clients.lab["vote1"], run.standby):
            wait_until(lambda: clients.sql(run.primary, "SELECT pg_is_in_recovery()") == "t", 3 * TTL, "it is demoted")
            assert health.code(run.primary, "/primary") == 503
        run.writes_return(120)
