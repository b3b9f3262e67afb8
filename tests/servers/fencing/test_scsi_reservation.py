# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fencing by SCSI reservation: when a node cannot be powered off, and when it keeps running afterwards."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.daemons.scsi_watchdog import (
    Registrations,
    read_argv,
    registrations,
)
from ansible_collections.pgha.cluster.plugins.module_utils.fencing.device import reservation_key
from ansible_collections.pgha.cluster.tests.lab.plugins.module_utils.san import NETWORK
from ansible_collections.pgha.cluster.tests.support import guides
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until
from ansible_collections.pgha.cluster.tests.support.servers.stacks import San

pytestmark = [pytest.mark.on("san"), pytest.mark.usefixtures("healed")]
DISK = San.disk
WATCH = "pgha-disk-watch"
BOOT = "cat /proc/sys/kernel/random/boot_id"
# Rewrites the first block of the disk, which ext4 leaves to boot loaders, with its own content.
REWRITE_BLOCK = (
    f"dd if={DISK} of=/run/block bs=512 count=1 iflag=direct && dd if=/run/block of={DISK} bs=512 count=1 oflag=direct"
)


def query_disk(server: Server, what: str) -> str:
    """Query the disk from a node. The first query may fail with a unit attention about the node's key."""

    def answer() -> str:
        result = server.ssh(" ".join(read_argv(DISK, what)))
        return result.stdout if result.rc == 0 else ""

    return wait_until(answer, 30, f"the disk answers {server.name}")


def keys_seen_by(server: Server) -> Registrations:
    """Return the registered keys and the reservation as a node sees them."""
    return registrations(query_disk(server, "keys"), query_disk(server, "reservation"))


def keys_of(*servers: Server) -> set[str]:
    """Return the reservation keys of nodes."""
    return {reservation_key(server.name) for server in servers}


def wait_unfenced(cluster: Cluster) -> None:
    """Wait until both keys are registered and status reports a redundant cluster."""
    primary = cluster.primary()
    wait_until(
        lambda: keys_seen_by(primary).keys == keys_of(*cluster.servers()), 180, "both nodes have their key on the disk"
    )
    cluster.wait_healthy()
    report = cluster.status()
    assert report["redundant"], report
    assert {one["verdict"] for one in report["fencing"].values()} == {"safe"}, report["fencing"]


def test_each_node_has_a_registered_key_and_may_write(clients: Cluster) -> None:
    """It does not matter which node holds the reservation: every registrant may write."""
    clients.wait_healthy()
    for server in clients.servers():
        seen = keys_seen_by(server)
        assert seen.keys == keys_of(*clients.servers())
        assert seen.holder in seen.keys
        assert "Write Exclusive, registrants only" in query_disk(server, "reservation")
        assert server.ssh(REWRITE_BLOCK).rc == 0


def test_a_node_without_its_key_cannot_write_and_reboots(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "the standby's key taken away") as run:
        primary, standby = run.primary, run.standby
        before = standby.must(BOOT)
        standby.must(f"systemctl stop {WATCH}")
        run.mark_fault()
        names = {"<disk>": DISK, "<key of the standby>": reservation_key(standby.name)}
        taken = primary.ssh(guides.example("guides/storage.md", "action=off", names))
        assert taken.rc == 0, taken.stderr
        assert keys_seen_by(standby).keys == keys_of(primary)
        refused = standby.ssh(REWRITE_BLOCK)
        assert refused.rc != 0
        assert "reservation conflict" in standby.must("dmesg")
        # So far it has only lost its key, and nothing has notified it.
        standby.must(f"systemctl start {WATCH}")
        wait_until(lambda: standby.ssh(BOOT, timeout=10).stdout.strip() not in ("", before), 120, "it has rebooted")
        run.must_stay()
    wait_unfenced(clients)


def test_a_node_that_cannot_reach_the_disk_stays_out_and_blocks_nothing(clients: Cluster, fault_log: FaultLog) -> None:
    """As a member it would have to be probed before any resource starts, and it could not be."""
    with fault_log.run(clients, "kill -9 while the standby cannot be unfenced") as run:
        primary, standby = run.primary, run.standby
        standby.must("systemctl stop pacemaker")
        with faults.cables_cut(standby, NETWORK):
            standby.must("systemctl start --no-block pacemaker")
            # It has joined, or its first start has timed out.
            tried = "crmadmin -D -t 5s || test $(systemctl show --property NRestarts --value pacemaker) != 0"
            wait_until(lambda: standby.ssh(tried).rc == 0, 90, "it has tried to join")
            run.mark_fault()
            with faults.killed(primary, "postgres"):
                wait_until(lambda: len(run.traffic.terms_since(0)) > 1, 20, "PostgreSQL has restarted")
            run.writes_return(10)
            assert DISK in standby.must("journalctl --boot --unit pacemaker --grep 'Waiting until'")
        wait_unfenced(clients)
        run.primary_is(primary)


def test_a_failed_unfencing_is_fixed_by_the_command_that_status_advises(clients: Cluster, fault_log: FaultLog) -> None:
    """Not by restarting Pacemaker there: that leaves probes unanswered, and each of them stops the service."""
    with fault_log.run(clients, "the standby's key cannot be put on the disk") as run:
        primary, standby = run.primary, run.standby
        run.mark_fault()
        standby.must("systemctl stop pacemaker && mount --bind /bin/false /usr/bin/sg_persist")
        standby.must("systemctl start pacemaker")
        command = f"stonith_admin --reboot {standby.name} && crm_resource --refresh --resource service"
        wait_until(lambda: command in " ".join(clients.status()["next"]), 90, "status advises the command")
        primary.must(command, timeout=180)
        wait_unfenced(clients)
        run.must_stay()


def test_the_fence_agent_works_on_a_node_that_it_has_not_unfenced(clients: Cluster) -> None:
    """As after a boot at which only the BMC answered the unfencing."""
    standby = clients.other(clients.primary())
    standby.must(f"rm /run/cluster.key /run/cluster.dev && systemctl restart {WATCH}")
    monitor = f"devices={DISK}\naction=monitor\n"
    wait_until(lambda: standby.ssh("fence_scsi", stdin=monitor).rc == 0, 15, "fence_scsi finds this node's key")
    assert standby.must("cat /run/cluster.key").strip() == reservation_key(standby.name)


def test_the_reservation_fences_a_node_with_a_dead_bmc(clients: Cluster, fault_log: FaultLog) -> None:
    """As on any shared disk, except that the operator need not confirm that the node is off."""
    with fault_log.run(clients, "power cut, and no proof of it") as run:
        primary, standby = run.primary, run.standby
        with faults.bmc_dead(primary), faults.power_cut(primary):
            run.mark_fault()
            run.writes_return(300)
            run.primary_is(standby)
            assert keys_seen_by(standby) == Registrations(frozenset(keys_of(standby)), reservation_key(standby.name))
            assert clients.status()["primary"] == standby.name
    wait_unfenced(clients)
    assert clients.primary().name == standby.name


def test_a_node_that_thaws_without_its_key_reboots(clients: Cluster, fault_log: FaultLog) -> None:
    """It still has the VIP, the mounted disk, and unacknowledged commits in memory."""
    with fault_log.run(clients, "frozen, and a dead BMC") as run:
        primary, standby = run.primary, run.standby
        before = primary.must(BOOT)
        # Until it reboots it answers for the VIP beside the new primary, but accepts no write.
        run.shared.add(clients.write)
        with faults.bmc_dead(primary):
            with faults.frozen(primary):
                run.mark_fault()
                run.writes_return(300)
                run.primary_is(standby)
            wait_until(lambda: primary.ssh(BOOT, timeout=10).stdout.strip() not in ("", before), 180, "it has rebooted")
        run.primary_is(standby)
    wait_unfenced(clients)
