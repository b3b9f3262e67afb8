# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""example_patroni on etcd with a busy application: a switchover, a power cut, a freeze, a lost member and a restore."""

from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.operations import etcd_steps, steps
from ansible_collections.pgha.cluster.tests.support.servers.examples import BACKUPS, Example

EXAMPLE = Example("patroni", "jpatronietc", "10.172", "trixie", (BACKUPS, "all: {vars: {pgha_etcd: true}}"))


def test_deploy(cluster, application):
    must_deploy_and_start(application)
    assert [server.name for server in cluster.lab if server.ssh("command -v java").rc == 0] == []


def test_switchover(application):
    steps.must_switch_over(application)


def test_power_cut(application):
    steps.must_survive_power_cut(application)


def test_freeze(application):
    steps.must_fail_over(application, "freeze", faults.frozen, resumes=True)


def test_a_member_is_replaced(application):
    etcd_steps.must_replace_a_member(application)


def test_a_change_to_zookeeper_is_refused(cluster):
    assert "cannot change between ZooKeeper and etcd" in cluster.playbooks.run("deploy", pgha_etcd=False).errors


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()


def test_restore(application):
    steps.must_restore(application)
