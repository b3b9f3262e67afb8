# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of the suite. A part is one Molecule scenario on one stack and one Debian release, in its own lab."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from .catalog import ServerTest

STREAMING_STACKS = ("pacemaker", "keepalived", "vote", "patroni")

OPERATIONS = (
    "deploy",
    "status",
    "switchover",
    "failover",
    "rebuild_standby",
    "add_standby",
    "remove_standby",
    "reload",
    "rolling_restart",
    "fence_check",
    "maintenance",
    "drill",
)
"""The core tier fails unless each of these playbooks succeeded on a streaming stack."""

EXTRA = ("keepalived", "drbd")
"""The tests marked ``core`` in these parts form the extra tier, which runs after the core if there is time."""


@dataclass(frozen=True)
class Part:
    """One part.

    :ivar stack: the lab inventory, ``inventories/lab_<stack>``.
    :ivar lab: name of the lab, at most 11 characters.
    :ivar prefix: first two octets of the lab's networks. Name and prefix are unique, so any parts can run together.
    :ivar faults: the value of PGHA_FAULTS.
    :ivar alone: no other lab runs at the same time.
    """

    name: str
    scenario: str
    stack: str
    lab: str
    prefix: str
    release: str = "bookworm"
    faults: str = "full"
    alone: bool = False

    @property
    def own_kernel(self) -> bool:
        """Whether the nodes run User-mode Linux, where everything takes about twice as long."""
        return self.stack not in (*STREAMING_STACKS, "proxy", "routed")

    @property
    def uses_pacemaker(self) -> bool:
        """Whether the stack is built on Pacemaker, whose timeouts are shorter than those of pgha-agent."""
        return self.stack not in ("keepalived", "vote", "routed", "patroni")

    def tests(self, catalog: Sequence[ServerTest]) -> list[ServerTest]:
        """Return all tests of this part."""
        return [test for test in catalog if test.applies(self.scenario, self.stack, self.faults)]


LAB = Part("lab", "default", "pacemaker", "tlab", "10.101", alone=True)
"""Tests the lab role itself. It runs first and alone, because it installs the packages that every lab needs."""

# Long parts first, so that the two labs finish at about the same time.
ALL = (
    LAB,
    Part("pacemaker", "pacemaker", "pacemaker", "tpacemaker", "10.102"),
    Part("keepalived", "keepalived", "keepalived", "tkeepalived", "10.103"),
    Part("vote", "vote", "vote", "tvote", "10.104"),
    Part("patroni", "patroni", "patroni", "tpatroni", "10.142"),
    Part("drbd_operations", "drbd_operations", "drbd", "tdrbdops", "10.105"),
    Part("shared_disk", "shared_disk", "shared", "tshared", "10.106"),
    Part("drbd", "drbd", "drbd", "tdrbd", "10.107"),
    Part("upgrade-vote", "upgrade", "vote", "tupvote", "10.113"),
    Part("pacemaker-trixie", "pacemaker", "pacemaker", "tpacemak13", "10.108", "trixie", "short"),
    Part("san", "san", "san", "tsan", "10.109"),
    Part("vote-trixie", "vote", "vote", "tvote13", "10.110", "trixie", "short"),
    Part("watchdog-drbd", "watchdog", "drbd", "twatchdrbd", "10.118"),
    Part("unattended-pacemaker", "unattended", "pacemaker", "tunpacemak", "10.119"),
    Part("unattended-keepalived", "unattended", "keepalived", "tunkeep", "10.120"),
    Part("unattended-vote", "unattended", "vote", "tunvote", "10.123", "trixie"),
    Part("proxy", "proxy", "proxy", "tproxy", "10.124"),
    Part("routed", "routed", "routed", "trouted", "10.125", "trixie"),
    Part("backup-vote", "backup", "vote", "tbackvote", "10.126"),
    Part("backup-pacemaker", "backup", "pacemaker", "tbackpace", "10.127", "trixie"),
    Part("backup-drbd", "backup", "drbd", "tbackdrbd", "10.128", faults="short"),
    Part("major_upgrade-pacemaker", "major_upgrade", "pacemaker", "tmajorpace", "10.129", "trixie"),
    Part("major_upgrade-vote", "major_upgrade", "vote", "tmajorvote", "10.140", "trixie"),
    Part("major_upgrade-drbd", "major_upgrade", "drbd", "tmajordrbd", "10.141", "trixie"),
    Part("patroni-trixie", "patroni", "patroni", "tpatroni13", "10.143", "trixie", "short"),
    Part("backup-patroni", "backup", "patroni", "tbackpatr", "10.144", faults="short"),
    Part("nfs", "nfs", "nfs", "tnfs", "10.145"),
    Part("web", "web", "drbd", "tweb", "10.111"),
    Part("upgrade-pacemaker", "upgrade", "pacemaker", "tuppacemak", "10.112"),
    Part("take_over-keepalived", "take_over", "keepalived", "ttakekeep", "10.114"),
    Part("take_over-pacemaker", "take_over", "pacemaker", "ttakepace", "10.115"),
    Part("take_over-vote", "take_over", "vote", "ttakevote", "10.116"),
    # The pgsql resource agent starts many processes, which is slow under User-mode Linux. Beside another lab, its
    # monitor can time out.
    Part("watchdog", "watchdog", "watchdog", "twatchdog", "10.117", alone=True),
)
PARTS = {part.name: part for part in ALL}

SLICE_LABS = (("tslice1", "10.121"), ("tslice2", "10.122"))
"""A slice has its own labs: it may start while the core tests of the same part are still running."""
