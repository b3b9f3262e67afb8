# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is done to the two disks of a cluster: one answers with errors, or they part."""

from __future__ import annotations

from . import faults
from .client import DATABASE
from .cluster import Cluster
from .drbd import disk_state
from .lab import Server, wait_until
from .strikes import boot_and_vouch, written


class Worn:
    """The usual disk of a server, by another name, which can be let fail."""

    name = "/dev/mapper/worn"

    def __init__(self, clients: Cluster, server: Server) -> None:
        self.clients, self.server = clients, server
        self.usual = {one.name: one.must("drbdadm sh-ll-dev pgha") for one in clients.servers()}
        self.size = int(server.must(f"blockdev --getsz {self.usual[server.name]}"))

    def table(self, *, sound: bool) -> str:
        """Return the device mapper's table: one line, of ``linear`` or of ``error``."""
        return f"0 {self.size} {f'linear {self.usual[self.server.name]} 0' if sound else 'error'}"

    def create(self) -> None:
        """Give the disk its other name; nothing may hold it."""
        self.server.must(f"dmsetup create worn --table '{self.table(sound=True)}'")

    def become(self, *, sound: bool) -> None:
        """Let it answer with errors, or be sound again."""
        # Without a flush, which a disk that answers with errors would refuse.
        load = f"dmsetup load worn --table '{self.table(sound=sound)}' && dmsetup suspend --noflush --nolockfs worn"
        self.server.must(f"{load}; dmsetup resume worn")
        if sound and disk_state(self.server).startswith("Diskless"):
            self.server.must("drbdadm attach pgha")

    def bear_the_service(self) -> None:
        """Let the service run on it."""
        if self.clients.primary().name != self.server.name:
            self.clients.playbooks.must("switchover")


def is_barred(server: Server) -> bool:
    """Return whether the cluster's configuration bars every disk but one, as DRBD's fence handler writes it."""
    return "drbd-fence-by-handler" in server.must("cibadmin --query --scope constraints")


def has_score(server: Server) -> bool:
    """Return whether DRBD's agent has told the cluster that a server's disk is good to be promoted."""
    score = f"crm_attribute --node={server.name} --name=master-disk --lifetime=reboot --query --quiet"
    return server.ssh(score).stdout.strip() in ("1000", "10000")


def break_off_failover(cluster: Cluster, target: Server) -> None:
    """Lose the controller when the disk has been vouched for; fail if the cluster promotes it before it is claimed."""
    wanted = {"pgha_target": target.name, "pgha_accept_loss": target.name}
    assert cluster.playbooks.interrupted("failover", "Prevent the lost node from taking the service back", **wanted)
    assert disk_state(target).startswith("UpToDate/")
    # Only then the cluster would.
    wait_until(lambda: has_score(target), 120, "the cluster knows of the disk")
    cluster.stack.settle([target])
    assert cluster.roles()[target.name] != "primary", cluster.stack.show(target)


def part(cluster: Cluster, *, broken_off: bool = False) -> tuple[Server, Server, str, str]:
    """Let the disks part; return the old primary, the present one, and SQL that tells whether the row of each is there.

    Only a person can do that: the standby is vouched for, and takes writes, while the primary has more.

    :param broken_off: the first failover does not come to its end, and is run again.
    """
    cluster.wait_whole()
    old = cluster.primary()
    new = cluster.other(old)
    with faults.power_cut(new):
        wait_until(lambda: disk_state(old).endswith("/Outdated"), 180, "the other one is barred")
        old_has = written(cluster, old)
        with faults.bmc_blind(old), faults.power_cut(old):
            boot_and_vouch(cluster, new, old, 180)
            wait_until(lambda: disk_state(new).startswith("Consistent"), 240, "its disk is there")
            refused = cluster.playbooks.run("failover", pgha_target=new.name)
            assert refused.rc != 0 and "may lack acknowledged commits" in refused.output, refused.output[-3000:]
            if broken_off:
                break_off_failover(cluster, new)
            cluster.playbooks.must("failover", pgha_target=new.name, pgha_accept_loss=new.name)
            new_has = written(cluster, new)
    assert wait_until(lambda: "SPLIT BRAIN" in str(cluster.status()["problems"]), 240, "the status says so")
    # A person has chosen. The old primary's configuration bars every disk but its own, and has counted more changes.
    cluster.stack.settle([new])
    assert cluster.roles()[new.name] == "primary", cluster.stack.show(new)
    return old, new, old_has, new_has


def on_the_primary(cluster: Cluster, *asked: str) -> list[str]:
    """Return what the primary answers to each."""
    return [cluster.must_sql(cluster.primary(), sql, DATABASE) for sql in asked]
