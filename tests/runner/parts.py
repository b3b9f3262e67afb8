# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The journeys and the parts. A part is one Molecule scenario on one stack and Debian release, in its own lab."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cache
from pathlib import Path

import yaml

from .catalog import TESTS, ServerTest, with_prerequisites

CHECKS = "checks"
JOURNEY = "journey-"
"""The prefix of a journey's name as a job."""
EVERY_RUN = ("minimal", "vote")
ROTATION = (
    "keepalived",
    "drbd",
    "patroni",
    "three_nodes",
    "major_upgrade",
    "release_upgrade",
    "ordinary_days",
    "whole_life",
    "cloud",
    "sites_mixed",
)
TWO_SITES = (
    "sites",
    "sites_pacemaker",
    "sites_patroni",
    "sites_repository",
    "migration",
    "deleted_data",
    "move",
    "move_patroni",
    "move_plain",
)
JOURNEYS = (
    *EVERY_RUN,
    *ROTATION,
    "etcd_faults",
    "patroni_etcd",
    "older_upgrade",
    "pacemaker_upgrade",
    "sick_pacemaker",
    "sick_cloud",
    "changed_pacemaker",
    "changed_cloud",
    *TWO_SITES,
)
"""Those that are not in rotation run in `make test-all`, and when a change affects them."""


@cache
def placement() -> dict[str, list[str]]:
    """Return the parts to which tests are limited, by the beginning of their ids."""
    rules = yaml.safe_load(Path(__file__).with_name("placement.yml").read_text(encoding="utf-8"))
    return {TESTS + start: names for start, names in rules.items()}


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
        return self.stack not in ("pacemaker", "keepalived", "vote", "patroni", "proxy", "routed")

    @property
    def uses_pacemaker(self) -> bool:
        """Whether the stack is built on Pacemaker, whose timeouts are shorter than those of pgha-agent."""
        return self.stack not in ("keepalived", "vote", "routed", "patroni")

    def tests(self, catalog: Sequence[ServerTest]) -> list[ServerTest]:
        """Return the tests that apply to this part, without those that placement.yml leaves to other parts."""
        applying = [test for test in catalog if test.applies(self.scenario, self.stack, self.faults)]

        def here(test: ServerTest) -> bool:
            starts = [start for start in placement() if test.id.startswith(start)]
            return not starts or self.name in placement()[max(starts, key=len)]

        return with_prerequisites({test.id for test in applying if here(test)}, applying)


LAB = Part("lab", "default", "pacemaker", "tlab", "10.101", alone=True)
"""Tests the lab role itself. It runs first and alone, because it installs the packages that every lab needs."""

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
    # Five deploys under User-mode Linux take both cores: another lab beside it runs four times slower.
    Part("watchdog", "watchdog", "watchdog", "twatchdog", "10.117", alone=True),
)
