# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A tablespace on a failed or full disk: a primary that cannot write to every tablespace counts as failed."""

import contextlib
import time
from collections.abc import Callable, Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until
from ansible_collections.pgha.cluster.tests.support.servers.setups import FAR

pytestmark = [pytest.mark.on("keepalived_faults"), pytest.mark.usefixtures("healed")]
DISK, IMAGE = "/var/lib/postgresql/disk", "/var/lib/postgresql/disk.img"
SMALL = f"{DISK}/small"
INSTALL = "apt-get -qq update && DEBIAN_FRONTEND=noninteractive apt-get -qqy install --no-install-recommends e2fsprogs"
MAKE = f"""set -e
truncate -s 32M {IMAGE}
mke2fs -q -F -t ext4 {IMAGE}
mkdir -p {DISK}
mount -o loop {IMAGE} {DISK}
install -d -o postgres -g postgres -m 0700 {SMALL}
"""
# A node that was fenced no longer has it mounted. Leftover PostgreSQL processes keep it busy for a moment.
UNMOUNT = f"if mountpoint -q {DISK}; then umount {DISK} || exit 1; fi\n"
REPAIR = UNMOUNT + f"e2fsck -p {IMAGE} >/dev/null; test $? -le 1 && mount -o loop {IMAGE} {DISK}"
REMOVE = UNMOUNT + f"rm -rf {DISK}*"
TABLES = (
    "SELECT format('DROP TABLE %s', c.oid::regclass) FROM pg_class c JOIN pg_tablespace t ON t.oid = c.reltablespace"
    " WHERE t.spcname = 'small' AND c.relkind = 'r' \\gexec"
)


@contextlib.contextmanager
def dead(server: Server) -> Iterator[None]:
    """Abort the file system, as the kernel does after a disk error: it becomes read-only at once."""
    with contextlib.ExitStack() as undo:
        undo.callback(repair, server)
        server.must(f"mount -o remount,abort {DISK}")
        assert server.ssh(f"touch {DISK}/test").rc != 0, "the file system still takes writes"
        yield


@contextlib.contextmanager
def full(server: Server) -> Iterator[None]:
    """Fill the file system completely, including the blocks reserved for root."""
    with contextlib.ExitStack() as undo:
        undo.callback(repair, server, f"mountpoint -q {DISK} && rm -f {DISK}/filler || ")
        output = server.ssh(f"LC_ALL=C dd if=/dev/zero of={DISK}/filler bs=4k").stderr
        assert "No space left on device" in output, output
        yield


def repair(server: Server, unless: str = "") -> None:
    """Check the file system and mount it again.

    :param unless: a shell command that is sufficient if the file system is still mounted.
    """
    wait_until(lambda: server.ssh(f"{unless}{{ {REPAIR}; }}").rc == 0, 60, f"the disk of {server.name} is repaired")


def remove(server: Server) -> None:
    """Unmount and delete the file system."""
    wait_until(lambda: server.ssh(REMOVE).rc == 0, 60, f"the disk of {server.name} is gone")


def dropped(cluster: Cluster) -> bool:
    """Drop the tablespace and pgha-agent's tables in it; return whether it is gone."""
    primary = cluster.primary()
    cluster.ask(primary, TABLES, "pgha")
    cluster.ask(primary, "DROP TABLESPACE IF EXISTS small")
    return cluster.sql(primary, "SELECT count(*) FROM pg_tablespace WHERE spcname = 'small'") == "0"


@pytest.fixture(scope="module")
def disks(clients: Cluster) -> Iterator[Cluster]:
    """The cluster, deployed with an additional tablespace on a small separate disk."""
    clients.wait_healthy()
    with contextlib.ExitStack() as undo:
        undo.callback(clients.playbooks.must, "deploy")
        for server in clients.servers():
            server.must(INSTALL, timeout=120)
            undo.callback(remove, server)
            server.must(MAKE)
        undo.callback(wait_until, lambda: dropped(clients), 60, "the tablespace is dropped")
        undo.callback(clients.wait_healthy)
        clients.must_sql(clients.primary(), f"CREATE TABLESPACE small LOCATION '{SMALL}'")
        usual = clients.playbooks.variables
        undo.callback(setattr, clients.playbooks, "variables", usual)
        clients.playbooks.variables = {**usual, "postgresql_tablespace_directories": [FAR, SMALL]}
        clients.playbooks.must("deploy")
        yield clients


@pytest.mark.parametrize("fault", [dead, full])
def test_an_unwritable_tablespace_causes_a_failover(
    disks: Cluster, fault_log: FaultLog, fault: Callable[[Server], contextlib.AbstractContextManager[None]]
) -> None:
    with fault_log.run(disks, f"tablespace {fault.__name__}") as run:
        run.mark_fault()
        with fault(run.primary):
            run.primary_is(run.standby, 60)
            # The clients' tables are on another disk, so their commits succeed until the old primary stops.
            run.traffic.wait_writes(time.monotonic(), 30, "clients commit on the other node")


def test_a_full_disk_on_the_standby_causes_no_failover(disks: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(disks, "standby's tablespace full") as run:
        run.mark_fault()
        with full(run.standby):
            run.must_stay()
            run.traffic.wait_writes(time.monotonic(), 30, "clients commit")


def test_a_disk_stall_of_eight_seconds_causes_no_failover(disks: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(disks, "tablespace stalls") as run, contextlib.ExitStack() as undo:
        run.mark_fault()
        undo.callback(run.primary.ssh, f"fsfreeze --unfreeze {DISK}")
        run.primary.must(f"fsfreeze --freeze {DISK}")
        run.watch(8)
        assert '"healthy": false' in run.primary.must("pgha-agent status --json"), "the stall went unnoticed"
        undo.close()
        # Observe beyond the timeout for a slow disk: the end of the stall must be detected, too.
        run.must_stay(15)
