# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""example_keepalived with proxy hosts, monitoring and a busy application: a switchover, a crash, a power cut."""

from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.failures import sickness
from ansible_collections.pgha.cluster.tests.support.operations import steps
from ansible_collections.pgha.cluster.tests.support.servers.examples import PROXY_PAIR, Example

EXAMPLE = Example("keepalived", "jkeepalived", "10.152", additions=(PROXY_PAIR,), disks=("/var",))


def holders_of_the_proxy_vip(cluster):
    return [server.name for server in cluster.lab if f"{cluster.prefix}.0.120/" in server.must("ip address")]


def test_deploy(cluster, application):
    cluster.declare("monitoring", {"pgha_monitoring": True})
    must_deploy_and_start(application)


def test_a_thorough_deploy_changes_nothing(cluster):
    [holder] = holders_of_the_proxy_vip(cluster)
    again = cluster.playbooks.must("deploy", pgha_thorough=True)
    assert (holders_of_the_proxy_vip(cluster), again.changes) == ([holder], [])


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
