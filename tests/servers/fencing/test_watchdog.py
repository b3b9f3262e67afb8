# SPDX-License-Identifier: GPL-3.0-or-later
"""Watchdog fencing: a failover without a BMC, and a watchdog that freezes with its machine."""

import contextlib
import time
from collections.abc import Iterator
from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.drill import history
from ansible_collections.pgha.cluster.tests.support.clients.traffic import Traffic
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until

pytestmark = [pytest.mark.on("drbd_watchdog", "pacemaker_watchdog"), pytest.mark.before_deploy(order=1)]
BOOT_ID = "cat /proc/sys/kernel/random/boot_id"
# As systemd stops it: sbd then disarms the watchdog. Pacemaker does not notice.
DISARM = "kill -TERM $(cat /run/sbd.pid); while pgrep -x sbd >/dev/null; do sleep 0.2; done"
RETURN_SECONDS = 300


def reasons(cluster: Cluster) -> dict[str, tuple[str, set[str]]]:
    fencing = cluster.status()["fencing"]
    return {name: (one["verdict"], {reason.get("code") for reason in one["reasons"]}) for name, one in fencing.items()}


def must_have_reset(server: Server, boot: str) -> None:
    wait_until(lambda: server.ssh(BOOT_ID).stdout.strip() not in ("", boot), 120, f"{server.name} has reset itself")


@contextlib.contextmanager
def bmc_failing(cluster: Cluster, server: Server) -> Iterator[None]:
    """The BMC fails at once, so that the test does not wait for its timeout. Afterwards the failure is cleared."""
    with faults.bmc_blind(server):
        yield
    cluster.wait_healthy(RETURN_SECONDS)
    cluster.primary().must(f"stonith_admin --history {server.name} --cleanup")


def test_watchdog_fencing_is_deployed(cluster: Cluster) -> None:
    if "pgha_fence_devices" not in cluster.playbooks.variables:
        # On a running cluster, Pacemaker must not rely on sbd before it runs.
        cluster.playbooks.must("deploy", pgha_watchdog=False)
        assert "takes effect only when Corosync has restarted" in " ".join(
            cluster.playbooks.must("deploy").output.split()
        )
        assert "watchdog-timeout" not in cluster.primary().must("cibadmin --query --scope crm_config")
        assert all(verdict == "unknown" and "watchdog_pending" in why for verdict, why in reasons(cluster).values())
        cluster.playbooks.must("rolling_restart", pgha_restart="corosync")
    cluster.playbooks.must("deploy")
    cluster.wait_healthy()
    cluster.playbooks.must("fence_check")
    assert all(verdict == "safe" and "watchdog_armed" in why for verdict, why in reasons(cluster).values())
    again = cluster.playbooks.must("deploy", pgha_thorough=True)
    assert not again.changed, again.changes


@pytest.mark.usefixtures("healed")
def test_a_power_cut_that_takes_the_bmc_with_it_fails_over(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "power cut with the BMC") as run:
        run.mark_fault()
        with faults.power_cut_with_bmc(run.primary):
            run.writes_return(180)
            run.primary_is(run.standby)
        clients.wait_healthy(RETURN_SECONDS)
    kinds = run.standby.must("pgha events")
    assert "failover: " in kinds
    assert f"fenced: {run.primary.name}" in kinds


@pytest.mark.usefixtures("healed")
def test_an_isolated_primary_resets_itself_before_the_failover(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "isolated, watchdog") as run, bmc_failing(clients, run.primary):
        boot = run.primary.must(BOOT_ID)
        run.mark_fault()
        with faults.cables_cut(run.primary):
            run.writes_return(180)
            run.primary_is(run.standby)
            promoted = min(
                one.ended
                for one in run.traffic.ledger()
                if one.outcome == "acknowledged" and one.started > run.fault_time + 5
            )
        must_have_reset(run.primary, boot)
        uptime = float(run.primary.must("cat /proc/uptime").split()[0])
        assert time.monotonic() - uptime < promoted, "the node reset itself only after the failover"


@pytest.mark.usefixtures("healed")
@pytest.mark.parametrize("watchdog", ["fires on resume", "never fires"])
def test_a_freeze_longer_than_the_timeout_loses_no_commit(clients: Cluster, watchdog: str) -> None:
    """Here the guest's clock jumps on resume, so softdog fires at once. A hypervisor may stop the clock instead."""
    clients.wait_healthy()
    old = clients.primary()
    new, boot = clients.other(old), old.must(BOOT_ID)
    with contextlib.ExitStack() as undo:
        traffic = undo.enter_context(clients.traffic("frozen-watchdog"))
        # A client that stays with the old primary, whatever happens to the VIP.
        place = replace(traffic.place, write=old.addresses["public"], read="", replication="")
        direct = undo.enter_context(Traffic(place, traffic.directory / "direct", f"{traffic.name}-direct"))
        with bmc_failing(clients, old):
            if watchdog == "never fires":
                old.must(DISARM)
                assert reasons(clients)[old.name][0] == "unsafe"
                assert clients.playbooks.run("fence_check").rc != 0
            with faults.frozen(old):
                traffic.wait_writes(time.monotonic(), 180, f"clients commit on {new.name}")
            resumed = time.monotonic()
            if watchdog == "never fires" and not clients.stack.reads_on_standbys:
                # DRBD keeps its writes suspended, and Pacemaker fences it when it cannot demote it.
                wait_until(lambda: any(one.started > resumed + 45 for one in direct.ledger()), 90, "45 s have passed")
                if old.ssh(BOOT_ID).stdout.strip() == boot:
                    old.power_cut()
                    old.power_on()
            must_have_reset(old, boot)
            if not clients.stack.reads_on_standbys:
                # Pacemaker stops a service that it finds active on two nodes, and starts it after the fencing.
                wait_until(lambda: "primary" in clients.roles().values(), 180, "the service runs again")
            assert direct.acknowledged_since(resumed) == 0
            assert clients.primary().name == new.name
        traffic.wait_writes(time.monotonic(), 60, "clients commit")
    for one in (traffic, direct):
        assert not history.lost_commits(one.ledger(), clients.rows(one))


@pytest.mark.on("drbd_watchdog")
@pytest.mark.usefixtures("healed")
def test_a_fence_test_resets_a_node_that_has_only_a_watchdog(clients: Cluster) -> None:
    standby = clients.other(clients.primary())
    assert "has rejoined" in clients.playbooks.must("fence_check", pgha_fence_test=standby.name).output
    clients.wait_healthy(RETURN_SECONDS)


@pytest.mark.on("pacemaker_watchdog")
def test_watchdog_fencing_can_be_turned_off(clients: Cluster) -> None:
    # Enabled but not running, as before the first restart of Corosync.
    clients.other(clients.primary()).must(DISARM)
    clients.playbooks.must("deploy", pgha_watchdog=False)
    assert "stonith-watchdog-timeout" not in clients.primary().must("cibadmin --query --scope crm_config")
    assert [server.ssh("systemctl is-enabled sbd").stdout.strip() for server in clients.servers()] == ["disabled"] * 2
    clients.playbooks.must("fence_check", pgha_watchdog=False)
