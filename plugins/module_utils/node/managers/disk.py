# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pacemaker with the data on a disk that moves: a DRBD device, or a shared disk."""

from __future__ import annotations

from typing import Any

from ...common.runner import Runner, output_of
from ...pacemaker import cib, parse
from ...pacemaker.changes import clear_failures
from ...pacemaker.move import move
from ...postgres.pooler import checkpoints
from ...storage.drbd import apply
from ...storage.drbd.gateway import Gateway as Drbd
from ..config import NodeConfig
from .base import Report, Switchover, promoted_meanwhile, wait_for
from .pacemaker import RESOURCE, PacemakerManager

GROUP, CLONE = "service", "disk-clone"
SYNC_SECONDS = 7 * 24 * 3600.0


class DiskManager(PacemakerManager):
    """Pacemaker promotes the disk, mounts it and starts the service. The passive node runs no PostgreSQL."""

    wait_seconds = 300.0

    def __init__(self, config: NodeConfig, runner: Runner, sync_seconds: float = 0) -> None:
        super().__init__(config, runner)
        self._sync_seconds = sync_seconds or SYNC_SECONDS

    def _drbd(self) -> Drbd | None:
        """Return the DRBD resource; None for a shared disk."""
        name = "configuration/resources//primitive[@id='disk']//nvpair[@name='drbd_resource']"
        found = cib.read(self._gateway.query_cib()).find(name)
        return None if found is None else Drbd(self._run, found.attrib["value"])

    def reach(self, state: str, seconds: float = 0, *, image: str = "", check_mode: bool = False) -> dict[str, Any]:
        """Bring DRBD into a state of the module drbd_resource, and return its result. A shared disk has none.

        :param image: where a disk is copied before its changes are discarded.
        """
        if (drbd := self._drbd()) is None:
            return {"changed": False}
        wanted = {"state": state, "keep_copy": image, "wait": seconds or self.wait_seconds}
        return apply.work(wanted, drbd, None, check_mode)

    def resynchronize(self, *, everything: bool) -> None:
        """Make this disk a copy of the primary's. A split brain stays: the operator must choose the victim."""
        self.reach("connected")
        # A full resynchronization includes the blocks that a verification found to differ.
        self.reach("invalidated" if everything else "repaired")

    def wait_until_admitted(self, standby: str) -> None:
        """Wait until the disks are synchronized."""
        self.reach("synchronized", self._sync_seconds)

    def wait_for_primary(self) -> str:
        """Wait until the last resource of the service runs. After a power loss that includes the crash recovery."""
        root = cib.read(self._gateway.query_cib())
        last = root.findall(f"configuration/resources/group[@id='{GROUP}']/primitive")[-1].attrib["id"]

        def places() -> list[str]:
            resources = parse.parse_monitor(self._gateway.must_monitor()).resources
            started = [one for one in resources if one.id == last and one.role == "Started" and not one.pending]
            return [node for resource in started for node in resource.nodes]

        wait_for(lambda: len(places()) == 1, self.wait_seconds, "Pacemaker has not started the service on any node")
        return next(iter(places()), "")

    def hand_over(self, switchover: Switchover) -> None:
        """Have Pacemaker move the service with its disk."""
        if not self._config.unit:
            checkpoints(self._config.instance.login())
        self._gateway.ready(self.wait_seconds)
        before, wait = [switchover.primary], int(self.wait_seconds)
        move(self._gateway, GROUP, before, switchover.target, switchover.poolers, wait=wait)

    def take_over(self, switchover: Switchover) -> None:
        """Pacemaker does that."""

    def force_promote(self, report: Report, *, peer_is_off: bool = False) -> None:
        """A DRBD disk that comes up alone cannot know whether its peer has newer data. A shared one has all."""
        if drbd := self._drbd():
            # This blocks the promotion, which would follow as soon as the disk is UpToDate. After an interruption at
            # that point, the returning peer would take the service over, and everything written since would be lost.
            apply.claim(drbd, self._gateway, CLONE, self._config.name)
            self.reach("vouched")
            # The lost node returns with its own CIB, in which it may be the only node that can be promoted.
            apply.claim(drbd, self._gateway, CLONE, self._config.name)
        clear_failures(self._gateway, GROUP, self._config.name, self.wait_seconds)
        self.wait_for_primary()

    def stop_standby(self, *, whole_node: bool) -> None:
        """Only DRBD runs here, which standby mode stops."""
        if whole_node:
            if self.read()[0].primary == self._config.name:
                raise promoted_meanwhile(self._config.name)
            self._set_mode("standby")

    def _set_target_role(self, *words: str) -> None:
        argv = ["crm_resource", "--resource", RESOURCE, "--meta", *words]
        output_of(argv, "crm_resource failed.", timeout=self.wait_seconds, runner=self._run)

    def suspend(self) -> None:
        """:meth:`halt` applies to all nodes at once."""

    def halt(self) -> None:
        """Stop PostgreSQL. The disk stays mounted."""
        self._set_target_role("--set-parameter", "target-role", "--parameter-value", "Stopped")
        self._gateway.settle(self.wait_seconds)

    def resume(self, *, restored: bool) -> None:
        """Let Pacemaker start PostgreSQL. Damaged data has failed to start."""
        if restored:
            clear_failures(self._gateway, RESOURCE, None, self.wait_seconds)
            self._set_target_role("--delete-parameter", "target-role")
            self.wait_for_primary()
