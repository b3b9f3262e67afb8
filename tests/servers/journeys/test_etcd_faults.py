# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""example_vote with proxies and a busy application: etcd is turned on, replaces the fence devices, fails, and goes."""

import contextlib
import time
from functools import partial

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.operations import etcd_steps, steps
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = pytest.mark.on("etcd_faults")
LONGER_THAN_A_FAILOVER = 12


def stores(cluster):
    return {one.must("python3 -m json.tool /var/lib/pgha-agent/record.json | grep store") for one in cluster.servers()}


def must_deploy_without_restart(application, playbook="deploy", **variables):
    before = application.cluster.instances()
    steps.must_not_interrupt(application, playbook, **variables)
    assert application.cluster.instances() == before
    application.must_have_status_ok()


def test_deploy(application):
    must_deploy_and_start(application)


def test_etcd_is_turned_on(cluster, application):
    cluster.declare("etcd", {"pgha_etcd": "yes"})
    assert cluster.playbooks.must("deploy", "--check").changed
    must_deploy_without_restart(application)
    assert "pgha_etcd_members_down 0" in cluster.primary().must(
        f"python3 -c 'import urllib.request as r; print(r.urlopen(\"http://{cluster.primary().address}:8008/metrics\").read())'"
    )


def test_a_working_fence_device_is_used_before_the_promotion(application):
    steps.must_fail_over(application, "freeze", faults.frozen)


def test_a_host_dies_with_its_bmc(application):
    steps.must_fail_over(application, "power cut with the BMC", faults.power_cut_with_bmc)


def test_the_fence_devices_are_removed(cluster, application):
    cluster.playbooks.variables = {**cluster.playbooks.variables, "pgha_fence_devices": []}
    must_deploy_without_restart(application)


@pytest.mark.parametrize("fault", [faults.power_cut, faults.cables_cut])
def test_the_primary_is_lost(application, fault):
    steps.must_fail_over(application, fault.__name__, fault)
    for entry in steps.ENTRIES:
        steps.must_serve_driver(application, "psycopg", entry)


def test_a_frozen_primary_resumes_after_a_minute(application):
    etcd_steps.must_survive_freeze(application, 60)


@pytest.mark.parametrize("fault", [faults.power_cut, faults.frozen, faults.cables_cut])
def test_the_standby_is_lost(application, fault):
    steps.must_survive_standby_loss(application, f"{fault.__name__} of the standby", fault)


@pytest.mark.parametrize("fault", [faults.power_cut, faults.frozen, faults.cables_cut])
def test_the_witness_is_lost(cluster, application, fault):
    with application.step(f"{fault.__name__} of the witness") as run, fault(cluster.lab["vote1"]):
        run.must_stay(LONGER_THAN_A_FAILOVER)


@pytest.mark.parametrize(
    ("fault", "one", "other"),
    [
        (faults.partitioned, "primary", "standby"),
        (faults.partitioned, "primary", "witness"),
        (faults.partitioned, "standby", "witness"),
        (faults.deaf_to, "primary", "standby"),
        (faults.deaf_to, "standby", "primary"),
    ],
)
def test_a_partition_between_two_hosts_leaves_the_primary(cluster, application, fault, one, other):
    with application.step(f"{one} {fault.__name__} {other}") as run:
        hosts = {"primary": run.primary, "standby": run.standby, "witness": cluster.lab["vote1"]}
        with fault(hosts[one], hosts[other]):
            run.must_stay(LONGER_THAN_A_FAILOVER)
            run.writes_return(steps.OUTAGE_SECONDS)


@pytest.mark.parametrize("fault", [faults.partitioned, faults.deaf_to])
def test_a_primary_that_only_clients_reach_is_replaced(cluster, application, fault):
    steps.must_fail_over(application, fault.__name__, lambda one: fault(one, cluster.other(one), cluster.lab["vote1"]))


def test_stalls_move_nothing(application):
    with application.step("stalls") as run:
        for server in [run.primary, run.standby] * 3:
            server.stall(4)
            run.writes_return(steps.OUTAGE_SECONDS)
            application.cluster.wait_healthy()
        run.must_stay()


def test_without_etcd_writes_go_on_and_a_switchover_works(cluster, application):
    with (
        application.step("no etcd") as run,
        etcd_steps.stopped(cluster, run.primary, run.standby, cluster.lab["vote1"]),
    ):
        run.must_stay(LONGER_THAN_A_FAILOVER)
        assert {"etcd_not_serving", "etcd_cannot_decide"} <= cluster.finding_codes()
        run.primary.must("pgha switchover --yes", timeout=120)
        run.writes_return(steps.OUTAGE_SECONDS)


def test_without_a_quorum_a_failover_waits_for_it(cluster, application):
    with application.step("no quorum") as run, contextlib.ExitStack() as lost:
        with etcd_steps.stopped(cluster, cluster.lab["vote1"]):
            lost.enter_context(faults.power_cut(run.primary))
            run.mark_fault()
            run.watch(LONGER_THAN_A_FAILOVER)
            run.assert_no_writes()
            assert "waiting for etcd" in run.standby.must("pgha-agent status")
        run.writes_return(steps.OUTAGE_SECONDS)


def test_a_failover_succeeds_on_slow_disks(cluster, application):
    slow = partial(faults.fsync_delayed, program="etcd", seconds=1.5)
    with slow(cluster.other(cluster.primary())), slow(cluster.lab["vote1"]):
        steps.must_fail_over(application, "power cut, slow etcd", faults.power_cut)


def test_a_wiped_store_is_distrusted_until_both_nodes_enrol_it(cluster, application):
    before = stores(cluster)
    with application.step("wiped key") as run:
        with faults.partitioned(run.primary, run.standby):
            etcd_steps.etcdctl(cluster, run.primary, "del --prefix /pgha-agent/")
            wait_until(
                lambda: "wiped or rolled back: it cannot" in run.primary.must("pgha-agent status"), 30, "it waits"
            )
            assert not run.traffic.acknowledged_since(time.monotonic() - 2)
        run.must_stay(1)
    assert len(stores(cluster) - before) == 1


def test_a_deploy_forms_a_new_cluster_after_two_members_lost_their_data(cluster, application):
    for server in (cluster.primary(), cluster.lab["vote1"]):
        etcd_steps.wipe(cluster, server)
    must_deploy_without_restart(application)


def test_the_certificates_are_rotated(cluster, application):
    def certificates():
        return {
            line
            for one in cluster.lab
            for line in one.ssh("md5sum /etc/pgha/agent/cl*.crt /etc/pgha/etcd/*/m*.crt").stdout.splitlines()
        }

    before = certificates()
    must_deploy_without_restart(application, "rotate_secrets", pgha_rotate="certificates")
    assert len(certificates() - before) == 5
    steps.must_survive_power_cut(application)


def test_etcd_is_turned_off(cluster, application):
    cluster.declare("etcd", {"pgha_etcd": False})
    assert "pgha_etcd: true" in cluster.playbooks.run("deploy").output
    cluster.playbooks.variables = {"ansible_ssh_common_args": cluster.ssh_options}
    must_deploy_without_restart(application)
    assert [one.name for one in cluster.lab if one.ssh("pgrep -x etcd").rc == 0] == []
    steps.must_survive_power_cut(application)


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()
