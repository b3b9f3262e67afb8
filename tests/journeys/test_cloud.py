# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""example_cloud with a busy application: three hosts without fencing, each of which may fail."""

from ansible_collections.pgha.cluster.tests.support import etcd_steps, faults, steps
from ansible_collections.pgha.cluster.tests.support.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.drills import report_in
from ansible_collections.pgha.cluster.tests.support.examples import Example

EXAMPLE = Example("cloud", "jcloud", "10.170", "trixie")


def test_deploy(application):
    must_deploy_and_start(application)


def test_power_cut(application):
    steps.must_survive_power_cut(application)


def test_power_cut_of_the_standby(application):
    steps.must_survive_standby_loss(application, "power cut of the standby", faults.power_cut)


def test_a_frozen_primary_resumes_after_a_minute(application):
    etcd_steps.must_survive_freeze(application, 60)


def test_a_member_is_replaced(application):
    etcd_steps.must_replace_a_member(application)


def test_the_drill_loses_each_node_without_a_fence_device(cluster, tmp_path):
    cluster.playbooks.must("drill", pgha_confirm=cluster.cluster_name, pgha_output_directory=str(tmp_path))
    moved = {one["fault"]: one["primary_before"] != one["primary_after"] for one in report_in(tmp_path)["faults"]}
    assert moved == {
        "switchover": True,
        "kill": True,
        "stall": False,
        "isolate_standby": False,
        "isolate_primary": True,
    }


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()


def test_removal(cluster, application):
    steps.must_remove_cluster(application)
    assert [server.name for server in cluster.lab if server.ssh("pgrep -x etcd").rc == 0] == []
