# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What every stack must do under load: a deploy, a second one, a switchover, a power cut and the rejoin.

The steps between them are for the features that a set-up has, and for the faults that its cluster manager must survive.
"""

import contextlib
import re
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.wait import listens
from ansible_collections.pgha.cluster.plugins.module_utils.drill.history import Outcome
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import EXPORTER_PORTS
from ansible_collections.pgha.cluster.tests.support import guides
from ansible_collections.pgha.cluster.tests.support.clients import drivers, proxies
from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.failures import faults, proxy_faults, sickness
from ansible_collections.pgha.cluster.tests.support.operations import (
    etcd_steps,
    slow_steps,
    steps,
    subscriber,
    upgrades,
)
from ansible_collections.pgha.cluster.tests.support.operations.calls import RemoteCalls
from ansible_collections.pgha.cluster.tests.support.operations.drills import report_in
from ansible_collections.pgha.cluster.tests.support.servers import health, users
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

on = pytest.mark.on
pytestmark = on("pacemaker", "vote", "cloud", "keepalived", "patroni", "drbd", "three_nodes", "patroni_etcd")
MAX_REMOTE_CALLS = {"vote": 127, "pacemaker": 86}
"""Each database costs one."""
RECORD = "/var/lib/pgha-agent/record.json"


@on("vote", "pacemaker")
def test_the_deploy_needs_few_remote_calls(cluster, application, monkeypatch):
    calls = RemoteCalls(cluster.work)
    for name, value in calls.environment.items():
        monkeypatch.setenv(name, value)
    must_deploy_and_start(application)
    calls.must_not_exceed(MAX_REMOTE_CALLS[cluster.stack.name])


@on("pacemaker")
def test_the_login_through_the_vip_is_tried(cluster):
    proxy_faults.must_log_in_through_the_vip(cluster)


@on("keepalived")
def test_deploy_with_monitoring(cluster, application):
    cluster.declare("monitoring", {"pgha_monitoring": True, "pgha_monitors": [f"{cluster.prefix}.2.1"]})
    cluster.declare("pooler", {"pgha_pgbouncer": {"settings": {"pool_mode": "session"}}})
    must_deploy_and_start(application)


@on("cloud")
def test_deploy_on_a_hardened_company_image(cluster, application):
    with ThreadPoolExecutor() as pool:
        list(pool.map(users.harden, cluster.lab))
    cluster.playbooks.variables["ansible_user"] = users.SUDO_USER
    cluster.playbooks.variables["pgha_databases"] = [{"name": "shop", "owner": "shop", "locale": "en_US.UTF-8"}]
    found = cluster.playbooks.run("preflight", postgresql_wal_directory="/home/dba/pg/wal").output
    assert re.findall(r"Obstacle: ([^,]*,[^,]*)", found) == [
        f"On {name}, postgres cannot enter /home/dba" for name in cluster.database
    ], found[-3000:]
    must_deploy_and_start(application)
    as_operator = f"runuser -u {users.SUDO_USER} -- sudo"
    for node in cluster.servers():
        assert node.must(f"{as_operator} sh -c 'umask; echo $PGPORT'").split() == ["0077", "6543"]
        assert application.ask("SELECT 'a' < 'B'", node) == "t"
    check = f"{as_operator} pgha switchover --check"
    wait_until(lambda: cluster.primary().ssh(check).rc == 0, 60, "pgha works in the operator's environment")


@on("patroni", "drbd", "three_nodes", "patroni_etcd")
def test_deploy(application):
    must_deploy_and_start(application)


def test_a_second_deploy_goes_unnoticed(application):
    steps.must_deploy_again_unnoticed(application)


@on("vote")
@pytest.mark.parametrize("entry", steps.ENTRIES)
@pytest.mark.parametrize("driver", drivers.DRIVERS)
def test_a_driver_gets_its_own_results(application, driver, entry):
    steps.must_serve_driver(application, driver, entry)


@on("keepalived")
def test_only_the_cluster_and_its_monitors_get_metrics(cluster):
    """The tests run in the clients' network, and the monitor is their address in the management network."""
    node = cluster.primary()
    for port in (EXPORTER_PORTS["node"], EXPORTER_PORTS["postgres"]):
        wait_until(lambda port=port: listens(node.addresses["management"], port), 60, "a monitor is answered")
        cluster.lab["proxy1"].must(f"bash -c '< /dev/tcp/{node.address}/{port}'")
        assert not listens(node.address, port)
    assert health.request(node, "/metrics", network="management")[0] == 200
    assert (health.code(node, "/primary"), health.code(node, "/metrics")) == (200, 403)


@on("keepalived")
def test_a_hanging_proxy_gives_up_the_vip(cluster):
    proxy_faults.must_move_the_vip(cluster, "HAProxy hangs")


@on(long=["keepalived"])
@pytest.mark.parametrize("fault", ["PgBouncer hangs", "route to the primary cut", "PgBouncer stopped"])
def test_a_failed_proxy_gives_up_the_vip(cluster, fault):
    proxy_faults.must_move_the_vip(cluster, fault)


@on(long=["keepalived"])
def test_what_both_proxies_share_moves_nothing(cluster):
    holder, primary = proxies.active(cluster), cluster.primary()
    with proxy_faults.vip_kept(cluster), contextlib.ExitStack() as broken:
        for host in (cluster.lab["proxy1"], cluster.lab["proxy2"]):
            broken.enter_context(faults.partitioned(host, *cluster.servers(), also=[cluster.write, cluster.read]))
        since = time.time()
        logged = f"journalctl -u pgha-vip-check --since @{since:.0f} --grep 'no other host does better'"
        wait_until(lambda: holder.ssh(logged).rc == 0, 60, "the holder has compared itself with the other host")
        # By then it would have left the VIP.
        wait_until(lambda: "clients_not_served" in health.kinds(primary, since), 120, "the primary raises the alert")
        broken.close()
        proxy_faults.wait_sound(cluster)
    # Until then, another fault of a proxy would raise no new alert.
    ended = f"{primary.name} no longer reports proxy_down"
    wait_until(lambda: ended in [event["text"] for event in health.events(primary, since)], 60, "the alert ends")


@on(long=["keepalived"])
def test_a_proxy_host_that_is_shut_down_raises_no_critical_alert(cluster):
    primary, since = cluster.primary(), time.time()
    with faults.shut_down(proxies.active(cluster)):
        wait_until(lambda: "proxy_down" in health.kinds(primary, since), 90, "the primary reports the host")
        assert "\npgha_client_ports_down 0" in health.metrics(primary)
    proxy_faults.wait_sound(cluster)
    assert not [event for event in health.events(primary, since) if event["severity"] == "critical"]


@on(long=["keepalived"])
def test_an_inherited_transaction_mode_is_refused_and_ends_with_a_restart(cluster):
    proxies, process = [cluster.lab["proxy1"], cluster.lab["proxy2"]], "systemctl show -p MainPID pgha-pgbouncer"
    proxies[1].must("sed -i 's/^pool_mode = session/pool_mode = transaction/' /etc/pgha-pgbouncer/pgbouncer.ini")
    upgrades.must_refuse(cluster, "PgBouncer runs in transaction mode", "deploy", pgha_pgbouncer=True)
    before = [proxy.must(process) for proxy in proxies]
    cluster.playbooks.must("deploy")
    assert [proxy.must(process) == was for proxy, was in zip(proxies, before, strict=True)] == [True, False]


@on("pacemaker", "cloud", "keepalived", "patroni", "drbd", "three_nodes", "patroni_etcd", long=["vote"])
def test_switchover(application):
    steps.must_switch_over(application)


@on("vote")
def test_switchover_from_a_node_behind_pgbouncer(cluster, application):
    steps.must_switch_over_from_a_node(application, cluster.lab["proxy1"])


@on("drbd", long=["keepalived", "patroni", "pacemaker"])
def test_switchover_from_a_node(application):
    steps.must_switch_over_from_a_node(application)


@on("three_nodes", long=["keepalived", "patroni"])
def test_rebuild_from_a_node(application):
    steps.must_rebuild_from_a_node(application)


@on(long=["keepalived"])
def test_failover_from_a_node_without_its_peer(application):
    steps.must_fail_over_without_a_peer(application)


@on("drbd", "three_nodes", long=["keepalived", "patroni"])
def test_crash(application):
    steps.must_survive_crash(application)


@on("three_nodes", long=["cloud"])
def test_a_subscription_skips_no_row(application):
    subscriber.must_skip_no_row(application)


@on("keepalived")
def test_a_catalog_lock_moves_nothing(application):
    slow_steps.must_outlast_a_catalog_lock(application)


@on("vote", long=["keepalived"])
def test_hung_disk(application):
    sickness.must_survive(application, "disk hung")


def test_power_cut_and_rejoin(application):
    steps.must_survive_power_cut(application)


@on("vote")
@pytest.mark.parametrize("entry", steps.ENTRIES)
def test_every_port_leads_to_the_new_roles(application, entry):
    steps.must_serve_driver(application, "psycopg", entry)


@on(long=["patroni"])
@pytest.mark.parametrize("replying", [False, True])
def test_power_cut_while_archiving(cluster, application, replying):
    steps.must_archive_after_power_cut(application, cluster.lab["vote1"], replying=replying)


@on("three_nodes", long=["cloud"])
def test_power_cut_of_a_standby(application):
    steps.must_survive_standby_loss(application, "power cut of a standby", faults.power_cut)


@on(long=["patroni"])
def test_reboots(application):
    steps.must_reboot(application)


@on("patroni_etcd")
def test_freeze(application):
    steps.must_fail_over(application, "freeze", faults.frozen, resumes=True)


@on(long=["cloud"])
def test_a_frozen_primary_resumes_after_a_minute(application):
    etcd_steps.must_survive_freeze(application, 60)


@on(long=["cloud"])
def test_a_standby_with_its_former_state_file_is_not_promoted(application):
    former = application.cluster.primary()
    former.must(f"cp {RECORD} /root/as-primary.json")
    steps.must_switch_over(application)
    with application.step("reverted state file") as run:
        former.must(f"cat /root/as-primary.json > {RECORD} && systemctl restart pgha-agent")
        run.primary.must(f": > {RECORD} && systemctl restart pgha-agent")
        run.must_stay(5)


@on(long=["cloud"])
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
        wait_until(lambda: old.ssh("pgha forget --stop").rc == 0, 60, "the old primary has given up its term")
        cluster.playbooks.must("failover", pgha_target=new.name, pgha_accept_loss=new.name)
        cluster.playbooks.must("rebuild_standby", pgha_target=old.name)


@on("patroni_etcd", long=["cloud"])
def test_a_member_of_etcd_is_replaced(cluster, application):
    etcd_steps.must_replace_a_member(application, damaged=cluster.stack.name == "vote")


@on(long=["cloud"])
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


@on(long=["pacemaker"])
def test_the_drill_powers_each_node_off(cluster, application, tmp_path):
    with application.step("drill"):
        cluster.playbooks.must("drill", pgha_confirm=cluster.cluster_name, pgha_output_directory=str(tmp_path))
    assert [fault["rpo_commits"] for fault in report_in(tmp_path)["faults"]] == [0] * 6


@on("patroni_etcd")
def test_zookeeper_is_neither_installed_nor_accepted(cluster):
    assert [server.name for server in cluster.lab if server.ssh("command -v java").rc == 0] == []
    assert "cannot change between ZooKeeper and etcd" in cluster.playbooks.run("deploy", pgha_etcd=False).errors


@on(long=["vote"])
def test_a_tablespace_is_dropped_as_the_manual_says(cluster, application):
    primary = cluster.primary()
    for server in cluster.servers():
        server.must("install -d -o postgres -m 700 /var/lib/postgresql/scratch")
    application.ask("CREATE TABLESPACE scratch LOCATION '/var/lib/postgresql/scratch'")
    probed = "SELECT count(*) FROM pg_tables WHERE tablespace = 'scratch'"
    wait_until(lambda: cluster.must_sql(primary, probed, "pgha") == "1", 30, "the write probe uses it")
    primary.must("cd / && " + guides.example("guides/maintenance.md", "pgha.spare", {"documents": "scratch"}))
    assert application.ask("SELECT count(*) FROM pg_tablespace WHERE spcname = 'scratch'") == "0"


@on("vote")
def test_backup(application):
    steps.must_not_interrupt(application, "backup", pgha_backup_type="full")


@on(long=["vote"])
def test_verify_backup(application):
    steps.must_not_interrupt(application, "verify_backup")


@on("vote")
def test_restore_to_the_time_before_a_mistake(cluster, application):
    application.ask("CREATE TABLE precious AS SELECT generate_series(1, 1000) AS n")
    application.ask("CREATE DATABASE doomed")
    with cluster.traffic("restore") as traffic:
        application.wait_busy()
        before = time.monotonic()
        target = application.ask("SELECT now()")
        after = time.monotonic()
        application.ask("DROP DATABASE doomed")
        application.ask("DROP TABLE precious")
        # Unlike the other two, it is older than the names that the last backup has recorded.
        application.ask_legacy("DROP TABLE tags")
        traffic.wait_writes(time.monotonic(), steps.OUTAGE_SECONDS, "clients commit after the mistake")
        found = " ".join(cluster.playbooks.must("find_transactions", pgha_search_from=target).output.split())
        assert "dropped public.tags in legacy" in found and " in pgha " not in found, found.partition("Commits")[2][
            :3000
        ]
        began = time.monotonic()
        cluster.playbooks.must("restore", pgha_confirm=cluster.cluster_name, pgha_restore_to=target)
        ended = time.monotonic()
        cluster.recover()
        traffic.wait_writes(ended, steps.OUTAGE_SECONDS, "clients commit on the restored cluster")

    assert application.ask("SELECT count(*) FROM precious") == "1000"
    assert cluster.must_sql(cluster.primary(), "SELECT 1", "doomed") == "1"
    rows = set(cluster.rows(traffic))
    commits = [attempt for attempt in traffic.ledger() if attempt.outcome is Outcome.ACKNOWLEDGED]
    assert not rows & {commit.number for commit in commits if after < commit.started < commit.ended < began}
    # What the restore discards is one run of commits, from the target until it stopped the old primary.
    missing = [commit for commit in commits if commit.number not in rows]
    assert before < missing[0].ended and missing[-1].started < ended
    assert not [number for number in rows if missing[0].number < number < missing[-1].number]
    traffic.check_guarantees([*rows, *(commit.number for commit in missing)], {cluster.read})
    assert application.ask_legacy("SELECT subenabled FROM pg_subscription") == "f"
    application.office.resynchronise(application.ask_legacy)


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()


@on("patroni_etcd", long=["patroni"])
def test_restore_to_a_restore_point(application):
    steps.must_restore(application)


@on(long=["cloud", "patroni"])
def test_removal(cluster, application):
    steps.must_remove_cluster(application)
    assert [server.name for server in cluster.lab if server.ssh("pgrep -x etcd").rc == 0] == []


@on("drbd")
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
