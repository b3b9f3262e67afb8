# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""example_keepalived with proxy hosts, monitoring and a busy application: a switchover, a crash, a power cut."""

from ansible_collections.pgha.cluster.plugins.module_utils.common.wait import listens
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import EXPORTER_PORTS
from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.failures import sickness
from ansible_collections.pgha.cluster.tests.support.operations import steps, upgrades
from ansible_collections.pgha.cluster.tests.support.servers import health
from ansible_collections.pgha.cluster.tests.support.servers.examples import PROXY_PAIR, Example
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

EXAMPLE = Example("keepalived", "jkeepalived", "10.152", additions=(PROXY_PAIR,), disks=("/var",))


def holders_of_the_proxy_vip(cluster):
    return [server.name for server in cluster.lab if f"{cluster.prefix}.0.120/" in server.must("ip address")]


def test_deploy(cluster, application):
    cluster.declare("monitoring", {"pgha_monitoring": True, "pgha_monitors": [f"{cluster.prefix}.2.1"]})
    cluster.declare("pooler", {"pgha_pgbouncer": {"settings": {"pool_mode": "session"}}})
    must_deploy_and_start(application)


def test_a_thorough_deploy_changes_nothing(cluster):
    [holder] = holders_of_the_proxy_vip(cluster)
    again = cluster.playbooks.must("deploy", pgha_thorough=True)
    assert (holders_of_the_proxy_vip(cluster), again.changes) == ([holder], [])


def test_only_the_cluster_and_its_monitors_get_metrics(cluster):
    """The tests run in the clients' network, and the monitor is their address in the management network."""
    node = cluster.primary()
    for port in (EXPORTER_PORTS["node"], EXPORTER_PORTS["postgres"]):
        wait_until(lambda port=port: listens(node.addresses["management"], port), 60, "a monitor is answered")
        cluster.lab["proxy1"].must(f"bash -c '< /dev/tcp/{node.address}/{port}'")
        assert not listens(node.address, port)
    assert health.request(node, "/metrics", network="management")[0] == 200
    assert (health.code(node, "/primary"), health.code(node, "/metrics")) == (200, 403)


def test_an_inherited_transaction_mode_is_refused_and_ends_with_a_restart(cluster):
    proxies, process = [cluster.lab["proxy1"], cluster.lab["proxy2"]], "systemctl show -p MainPID pgha-pgbouncer"
    proxies[1].must("sed -i 's/^pool_mode = session/pool_mode = transaction/' /etc/pgha-pgbouncer/pgbouncer.ini")
    upgrades.must_refuse(cluster, "PgBouncer runs in transaction mode", "deploy", pgha_pgbouncer=True)
    before = [proxy.must(process) for proxy in proxies]
    cluster.playbooks.must("deploy")
    assert [proxy.must(process) == was for proxy, was in zip(proxies, before, strict=True)] == [True, False]


def test_switchover(application):
    steps.must_switch_over(application)


def test_switchover_from_a_node(application):
    steps.must_switch_over_from_a_node(application)


def test_crash(application):
    steps.must_survive_crash(application)


def test_hung_disk(application):
    sickness.must_survive(application, "disk hung")


def test_power_cut(application):
    steps.must_survive_power_cut(application)


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()
