# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""example_drbd with a busy application: a switchover, a crash, a power cut, and the loss of both disks."""

from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.operations import steps
from ansible_collections.pgha.cluster.tests.support.servers.examples import Example

EXAMPLE = Example("drbd", "jdrbd", "10.153")


def test_deploy(application):
    must_deploy_and_start(application)


def test_switchover(application):
    steps.must_switch_over(application)


def test_switchover_from_a_node(application):
    steps.must_switch_over_from_a_node(application)


def test_crash(application):
    steps.must_survive_crash(application)


def test_power_cut(application):
    steps.must_survive_power_cut(application)


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()


def test_a_cluster_that_has_lost_both_disks_starts_again(cluster):
    primary = cluster.primary()
    nodes, lost = (primary, cluster.other(primary)), {"pgha_confirm": cluster.cluster_name, "pgha_accept": "data_loss"}
    disks = [node.must("drbdadm sh-ll-dev pgha") for node in nodes]
    primary.must("crm --wait resource stop service")
    cluster.playbooks.must("remove_cluster", **lost)
    for node, disk in zip(nodes, disks, strict=True):
        node.must(f"blkdiscard --force --zeroout {disk}")
    cluster.playbooks.must("deploy")
    assert cluster.sql(cluster.primary(), "SELECT pg_is_in_recovery()") == "f"
