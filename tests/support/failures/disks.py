# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults of a DRBD cluster's disks: I/O errors and split brain."""

import shlex

from ..clients.client import SHOP
from ..servers.cluster import Cluster
from ..servers.drbd import disk_state
from ..servers.lab import Server, wait_until
from . import faults
from .fault_cases import boot_and_confirm, written


class FaultyDisk:
    """A node's usual disk under a device-mapper name, so that it can be made to fail."""

    name = "/dev/mapper/worn"

    def __init__(self, clients: Cluster, server: Server) -> None:
        self.clients, self.server = clients, server
        self.usual = {one.name: one.must("drbdadm sh-ll-dev pgha") for one in clients.servers()}
        self.size = int(server.must(f"blockdev --getsz {self.usual[server.name]}"))

    def table(self, *, working: bool) -> str:
        """Return the device mapper's table: one line, of ``linear`` or of ``error``."""
        return f"0 {self.size} {f'linear {self.usual[self.server.name]} 0' if working else 'error'}"

    def create(self) -> None:
        """Create the mapping; the disk must not be in use."""
        self.server.must(f"dmsetup create worn --table '{self.table(working=True)}'")

    def set_state(self, *, working: bool) -> None:
        """Make the disk return I/O errors, or work again."""
        # Without a flush, which a failing disk would reject.
        load = f"dmsetup load worn --table '{self.table(working=working)}' && dmsetup suspend --noflush --nolockfs worn"
        self.server.must(f"{load}; dmsetup resume worn")
        if working and disk_state(self.server).startswith("Diskless"):
            self.server.must("drbdadm attach pgha")

    def host_the_service(self) -> None:
        """Move the service to this disk."""
        if self.clients.primary().name != self.server.name:
            self.clients.playbooks.must("switchover")


def is_banned(server: Server) -> bool:
    """Return whether the CIB has the constraint by which DRBD's fence handler bans all nodes but one."""
    return "drbd-fence-by-handler" in server.must("cibadmin --query --scope constraints")


def has_score(server: Server) -> bool:
    """Return whether DRBD's resource agent has given a node a score that allows promotion."""
    score = f"crm_attribute --node={server.name} --name=master-disk --lifetime=reboot --query --quiet"
    return server.ssh(score).stdout.strip() in ("1000", "10000")


def interrupt_failover(cluster: Cluster, target: Server) -> None:
    """Kill a failover after it has forced the disk UpToDate; fail if Pacemaker promotes it before it is claimed."""
    wanted = {"pgha_target": target.name, "pgha_accept_loss": target.name}
    fatal = 'case "$1 $(drbdadm dstate all)" in "--modify UpToDate/"*) kill -9 $PPID; exit 1;; esac'
    script = shlex.quote(f'#!/bin/sh\n{fatal}\nexec /usr/sbin/cibadmin "$@"')
    target.must(f"echo {script} | install /dev/stdin /usr/local/sbin/cibadmin")
    try:
        assert "The job was killed" in cluster.playbooks.run("failover", **wanted).errors
    finally:
        target.must("rm /usr/local/sbin/cibadmin")
    assert disk_state(target).startswith("UpToDate/")
    # Pacemaker could promote it only once it has a score.
    wait_until(lambda: has_score(target), 120, "the disk has a promotion score")
    cluster.stack.settle([target])
    assert cluster.roles()[target.name] != "primary", cluster.stack.show(target)


def cause_split_brain(cluster: Cluster, *, interrupted: bool = False) -> tuple[Server, Server, str, str]:
    """Cause a split brain; return the old primary, the new one, and SQL that checks for the commit of each.

    Only an operator can do this, by forcing the promotion of a standby while the primary has more data.

    :param interrupted: the first failover is interrupted and run again.
    """
    cluster.wait_healthy()
    old = cluster.primary()
    new = cluster.other(old)
    with faults.power_cut(new):
        wait_until(lambda: disk_state(old).endswith("/Outdated"), 180, "the peer is Outdated")
        old_has = written(cluster, old)
        with faults.bmc_blind(old), faults.power_cut(old):
            boot_and_confirm(cluster, new, old, 180)
            wait_until(lambda: disk_state(new).startswith("Consistent"), 240, "its disk is there")
            refused = cluster.playbooks.run("failover", pgha_target=new.name)
            assert refused.rc != 0 and "may lack acknowledged commits" in refused.output, refused.output[-3000:]
            if interrupted:
                interrupt_failover(cluster, new)
            cluster.playbooks.must("failover", pgha_target=new.name, pgha_accept_loss=new.name)
            new_has = written(cluster, new)
    assert wait_until(lambda: "drbd_split_brain" in cluster.finding_codes(), 240, "status reports the split brain")
    # The operator's choice must hold, although the old primary's CIB bans the other node and has a higher epoch.
    cluster.stack.settle([new])
    assert cluster.roles()[new.name] == "primary", cluster.stack.show(new)
    return old, new, old_has, new_has


def on_the_primary(cluster: Cluster, *queries: str) -> list[str]:
    """Return the result of each query on the primary."""
    return [cluster.must_sql(cluster.primary(), sql, SHOP) for sql in queries]
