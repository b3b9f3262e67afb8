# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""example_cloud with a busy application: three hosts without fencing, each of which may fail."""

from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.operations import etcd_steps, steps, subscriber
from ansible_collections.pgha.cluster.tests.support.operations.drills import report_in
from ansible_collections.pgha.cluster.tests.support.servers.examples import Example
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

EXAMPLE = Example("cloud", "jcloud", "10.170", "trixie")
RECORD = "/var/lib/pgha-agent/record.json"


def test_deploy(application):
    must_deploy_and_start(application)


def test_a_subscription_skips_no_row(application):
    subscriber.must_skip_no_row(application)


def test_power_cut(application):
    steps.must_survive_power_cut(application)


def test_power_cut_of_the_standby(application):
    steps.must_survive_standby_loss(application, "power cut of the standby", faults.power_cut)


def test_a_frozen_primary_resumes_after_a_minute(application):
    etcd_steps.must_survive_freeze(application, 60)


def test_a_standby_with_its_former_state_file_is_not_promoted(application):
    former = application.cluster.primary()
    former.must(f"cp {RECORD} /root/as-primary.json")
    steps.must_switch_over(application)
    with application.step("reverted state file") as run:
        former.must(f"cat /root/as-primary.json > {RECORD} && systemctl restart pgha-agent")
        run.primary.must(f": > {RECORD} && systemctl restart pgha-agent")
        run.must_stay(5)


def test_a_primary_that_boots_with_a_standbys_state_file_keeps_its_commits(application):
    cluster = application.cluster
    with application.step("outdated state file") as run:
        old, new = run.primary, run.standby
        new.must(f"cp {RECORD} /root/as-standby.json")
        with faults.power_cut(old):
            run.primary_is(new, 90)
            run.writes_return(60)
            new.must(f"systemctl stop pgha-agent && cat /root/as-standby.json > {RECORD} && sync")
            with faults.power_cut(new):
                pass
        wait_until(lambda: '"reign": 0' in new.ssh(f"cat {RECORD}").stdout, 60, "the record is discarded")
        wait_until(lambda: old.ssh("pgha-agent forget --stop").rc == 0, 60, "the old primary has given up its term")
        cluster.playbooks.must("failover", pgha_target=new.name, pgha_accept_loss=new.name)
        cluster.playbooks.must("rebuild_standby", pgha_target=old.name)


def test_a_member_is_replaced(application):
    etcd_steps.must_replace_a_member(application, damaged=True)


def test_the_drill_loses_each_node_without_a_fence_device(cluster, tmp_path):
    cluster.playbooks.must("drill", pgha_confirm=cluster.cluster_name, pgha_output_directory=str(tmp_path))
    moved = {one["fault"]: one["primary_before"] != one["primary_after"] for one in report_in(tmp_path)["faults"]}
    assert moved == {
        "switchover": True,
        "kill": True,
        "hang": True,
        "stall": False,
        "isolate_standby": False,
        "isolate_primary": True,
    }


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()


def test_removal(cluster, application):
    steps.must_remove_cluster(application)
    assert [server.name for server in cluster.lab if server.ssh("pgrep -x etcd").rc == 0] == []
