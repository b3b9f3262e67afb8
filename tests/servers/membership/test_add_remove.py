# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A third node is added and removed under load, without stopping PostgreSQL on the other nodes.

The tests continue from one another.
"""

from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.client import SHOP
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.failures.pacemaker import must_fail_over_to_a_lagging_standby
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import Playbooks
from ansible_collections.pgha.cluster.tests.support.operations.steps import must_hold_no_secret
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.examples import PAIR, THIRD_NODE
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until
from ansible_collections.pgha.cluster.tests.support.servers.provision import run_lab

pytestmark = [pytest.mark.on("pacemaker_changes"), pytest.mark.usefixtures("healed")]

BULK = "CREATE TABLE bulk AS SELECT repeat(md5(n::text), 30) AS text FROM generate_series(1, 200000) AS n"
BEHIND = "SELECT pg_current_wal_flush_lsn() - flush_lsn FROM pg_stat_replication WHERE application_name = '{}'"
SLOTS = "SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'pgha_db3'"


@pytest.fixture(scope="module")
def three(clients: Cluster) -> Iterator[Playbooks]:
    """The playbooks with a third node in the inventory; the lab has that node for the tests of this module."""
    original = clients.playbooks
    playbooks = clients.playbooks_with(THIRD_NODE)
    run_lab(clients, further=playbooks.further)
    clients.lab["db3"].wait_booted()
    try:
        yield playbooks
    finally:
        clients.playbooks, clients.database, clients.watched = original, PAIR, ()
        if known(clients):
            # The removal has failed or was not selected, and later tests need two nodes.
            playbooks.run("remove_standby", pgha_target="db3")
        run_lab(clients, drop=["db3"])
    clients.wait_healthy()


def known(cluster: Cluster) -> bool:
    """Return whether the CIB names the third node."""
    # Not crm_node --list, which keeps showing it as lost from a daemon's cache.
    return 'uname="db3"' in cluster.primary().must("cibadmin --query")


def started(cluster: Cluster) -> dict[str, str]:
    """Return the postmaster start times on the first two nodes."""
    return {name: cluster.must_sql(cluster.lab[name], "SELECT pg_postmaster_start_time()") for name in PAIR}


def device_daemons(cluster: Cluster) -> dict[str, str]:
    """Return the PIDs of corosync-qdevice on the first two nodes; restarting it can delay a new membership."""
    asked = "systemctl show --property MainPID --value corosync-qdevice"
    return {name: cluster.lab[name].must(asked).strip() for name in PAIR}


def partitions(cluster: Cluster) -> dict[str, list[str]]:
    """Return the memberships since boot in which one of the first two nodes had lost the other.

    A late token, which Corosync also logs as a failed processor, does not count: both are in the next membership.
    """
    formed = "journalctl -u corosync --boot --no-pager | grep -E 'A new membership .* left:.* [12]( |$)'"
    return {name: cluster.lab[name].ssh(formed).stdout.splitlines() for name in PAIR}


def test_status_advises_adding_a_node_that_is_only_in_the_inventory(clients: Cluster, three: Playbooks) -> None:
    assert "add_standby.yml -e pgha_target=db3" in str(three.status()["next"])
    refused = three.run("add_standby", pgha_target="n9")
    assert refused.rc != 0
    assert "pgha_target names n9" in refused.output
    assert not refused.changed


def test_a_node_is_added_under_load(clients: Cluster, three: Playbooks, fault_log: FaultLog) -> None:
    clients.wait_healthy()
    before, daemons, seen = started(clients), device_daemons(clients), partitions(clients)
    clients.watched = ("db3",)
    with fault_log.run(clients, "standby added") as run:
        run.mark_fault()
        three.must("add_standby", pgha_target="db3")
        clients.playbooks, clients.database, clients.watched = three, (*PAIR, "db3"), ()
        run.primary_is(run.primary)
    assert started(clients) == before
    assert device_daemons(clients) == daemons
    assert partitions(clients) == seen
    report = clients.status()
    assert (report["state"], report["redundant"]) == ("ok", True), report
    assert [server["name"] for server in report["servers"]] == ["db1", "db2", "db3"]
    assert clients.must_sql(clients.primary(), SLOTS) == "1"
    quorum = clients.primary().ssh("corosync-quorumtool -s").stdout
    assert "Expected votes:   4" in quorum, quorum


def test_adding_it_again_and_deploying_change_nothing(clients: Cluster, three: Playbooks) -> None:
    again = three.must("add_standby", pgha_target="db3")
    assert "there is nothing to do" in again.output
    assert not again.changed, again.changes
    deployed = three.must("deploy")
    assert not deployed.changed, deployed.changes


def test_the_third_node_loses_power_and_returns(clients: Cluster, three: Playbooks, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "third node's power cut") as run:
        run.mark_fault()
        with faults.power_cut(clients.lab["db3"]):
            run.writes_return(60)
            run.primary_is(run.primary)


def test_commits_do_not_wait_for_a_standby_that_is_far_behind(
    clients: Cluster, three: Playbooks, fault_log: FaultLog
) -> None:
    """One standby is lost, and the third node is minutes behind on a slow link."""
    with fault_log.run(clients, "standby lost, third far behind") as run:
        primary = run.primary
        synchronous = run.standby.name
        far = next(one for one in clients.servers() if one.name not in (synchronous, primary.name))
        with faults.slowed(far, "500 kbytes/second"):
            # A synchronous commit could end up waiting for the slow link itself.
            clients.must_sql(primary, f"SET synchronous_commit = local; {BULK}", SHOP, timeout=120)
            assert int(clients.must_sql(primary, BEHIND.format(far.name))) > 2**26
            run.mark_fault()
            with faults.power_cut(clients.lab[synchronous]):
                run.writes_return(40)
                assert int(clients.must_sql(primary, BEHIND.format(far.name))) > 2**26, "it was waited for"
    clients.must_sql(clients.primary(), "DROP TABLE bulk", SHOP)


def test_priorities_choose_the_successor_and_cost_no_commit(
    clients: Cluster, three: Playbooks, fault_log: FaultLog
) -> None:
    """Only the node that is never promoted has the last commits, so the other one fetches them first."""
    old = clients.primary()
    preferred, never = (one for one in clients.servers() if one.name != old.name)
    priorities = {old.name: 1, preferred.name: 5, never.name: 0}
    with clients.deployed(pgha_failover_priority=f"{{{{ {priorities}[inventory_hostname] | default(1) }}}}"):
        refused = clients.playbooks.run("switchover", pgha_target=never.name)
        assert f"pgha_failover_priority of {never.name} is 0" in refused.output
        must_fail_over_to_a_lagging_standby(clients, fault_log, preferred)
    if clients.primary().name != old.name:
        clients.playbooks.must("switchover", pgha_target=old.name)


def test_a_new_machine_replaces_the_third_node(clients: Cluster, three: Playbooks, fault_log: FaultLog) -> None:
    """It has the name of the old node, whose data the CIB records as verified."""
    before, fenced = started(clients), "stonith_admin --history db3 --verbose"
    with fault_log.run(clients, "third node replaced") as run:
        history = run.primary.ssh(fenced).stdout
        run.mark_fault()
        clients.lab["db3"].must("systemctl stop pacemaker corosync-qdevice corosync", timeout=120)
        run_lab(clients, drop=["db3"])
        run_lab(clients, further=three.further)
        clients.lab["db3"].wait_booted()
        assert "add_standby.yml -e pgha_target=db3" in str(three.status()["next"])
        three.must("add_standby", pgha_target="db3")
        run.primary_is(run.primary)
        assert run.primary.ssh(fenced).stdout == history, "it was fenced while it joined"
    assert started(clients) == before


def test_the_primary_is_not_removed(clients: Cluster, three: Playbooks) -> None:
    primary = clients.primary().name
    others = {"pgha_primary": next(name for name in clients.database if name != primary)}
    refused = three.run("remove_standby", pgha_target=primary, **others)
    assert refused.rc != 0
    assert f"{primary} is the primary: run switchover.yml first" in refused.output
    assert not refused.changed
    assert clients.primary().name == primary


def test_a_node_is_removed_under_load_even_after_an_interruption(
    clients: Cluster, three: Playbooks, fault_log: FaultLog
) -> None:
    clients.wait_healthy()
    before, daemons, seen, third = started(clients), device_daemons(clients), partitions(clients), clients.lab["db3"]
    with fault_log.run(clients, "standby removed") as run:
        run.mark_fault()
        assert three.interrupted("remove_standby", "Stop and disable the cluster services", pgha_target="db3")
        report = three.status()
        assert "the removal of db3 was started" in str(report["problems"]), report
        assert "remove_standby.yml -e pgha_target=db3" in str(report["next"]), report
        result = three.must("remove_standby", pgha_target="db3")
        assert "remove db3 from the inventory" in result.output
        assert "db3 has left the cluster. Its data is kept on it, in /var/lib/postgresql/" in result.output
        clients.playbooks = Playbooks(three.inventory, three.variables)
        clients.database = PAIR
        run.primary_is(run.primary)
    assert started(clients) == before
    assert device_daemons(clients) == daemons
    assert partitions(clients) == seen
    assert not known(clients)
    assert [clients.must_sql(server, SLOTS) for server in clients.servers()] == ["0", "0"]
    # The node keeps its data, and nothing there would start PostgreSQL.
    third.must("test -s /var/lib/postgresql/*/main/global/pg_control")
    assert third.ssh("pgrep -x postgres").rc == 1
    must_hold_no_secret(third)
    for unit in ("pacemaker", "corosync"):
        assert third.ssh(f"systemctl is-enabled {unit}").stdout.strip() == "disabled"


def test_a_deploy_without_the_removed_node_changes_nothing(clients: Cluster, three: Playbooks) -> None:
    report = clients.status()
    assert (report["state"], report["redundant"]) == ("ok", True), report
    assert report["votes"] == {"expected": 3, "total": 3}, report
    deployed = clients.playbooks.must("deploy", pgha_thorough=True)
    assert not deployed.changed, deployed.changes


def test_a_removed_node_starts_nothing_at_boot(clients: Cluster, three: Playbooks) -> None:
    third = clients.lab["db3"]
    with faults.power_cut(third):
        assert not third.is_on()
    wait_until(
        lambda: third.ssh("systemctl is-system-running").stdout.strip() in {"running", "degraded"}, 60, "db3 has booted"
    )
    assert third.ssh("pgrep -x 'postgres|corosync|pacemakerd'").rc == 1
    assert not known(clients)
