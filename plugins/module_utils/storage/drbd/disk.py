# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What speaks for or against DRBD's metadata on a backing device.

This module util is private to the collection.
"""

from __future__ import annotations

import os
from pathlib import Path

from ...common.runner import Runner
from ..block import Block
from ..device import Device
from ..shared_disk.model import label_of
from ..shared_disk.parse import HEAD, head
from .gateway import Gateway

METADATA = "drbd"
"""How ``wipefs`` calls them."""


class Disk(Block):
    """A backing device.

    :ivar cluster: the name of a cluster that is new; empty for one that runs, which goes on with whatever is on it.
    """

    def __init__(self, run: Runner, path: str, cluster: str = "") -> None:
        super().__init__(run, path)
        self.cluster = cluster

    @property
    def label(self) -> str:
        """That of the new cluster's file system, by which it knows the disk again."""
        return label_of(self.cluster) if self.cluster else ""

    def look(self, gateway: Gateway) -> Device:
        """Read everything that speaks for or against metadata on it."""
        place = Path(self.path)
        if not place.exists():
            return Device(self.path, exists=False)
        if not self.is_block():
            return Device(self.path, exists=True)
        other, signatures = self._other(gateway), self.signatures()
        if gateway.name in gateway.resources():
            own = gateway.generations() is not None and self._same(gateway.disk_of(gateway.name))
        else:
            # Judged before its file is placed. Nothing else tells whose metadata it has: it is looked at again then.
            own = METADATA in signatures
        if own and self._foreign(signatures):
            # One name for all of it: what DRBD has replicated goes with DRBD's metadata, or stays with them.
            own, signatures = False, (METADATA,)
        return Device(
            path=self.path,
            exists=True,
            block=True,
            size=self.size(),
            users=self.users(),
            signatures=signatures,
            zero=self.edges_are_zero(),
            taken_by=f"the DRBD resource {other}" if other else "",
            own=own,
        )

    def _foreign(self, signatures: tuple[str, ...]) -> bool:
        """Tell whether a new cluster finds data that is not its own. Metadata of 8.4 name no cluster."""
        if not self.cluster:
            return False
        found = head(self.read_now(0, HEAD))
        if found is not None:
            return found.filesystem.label != self.label
        return any(one != METADATA for one in signatures)

    def _same(self, other: str) -> bool:
        return os.path.realpath(other) == os.path.realpath(self.path)

    def _other(self, gateway: Gateway) -> str:
        others = (one for one in gateway.resources() if one != gateway.name)
        return next((one for one in others if self._same(gateway.disk_of(one))), "")
