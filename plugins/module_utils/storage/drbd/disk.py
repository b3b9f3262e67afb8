# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inspects a DRBD backing device before metadata is written to it."""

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
"""The signature type that ``wipefs`` reports for DRBD metadata."""


class Disk(Block):
    """A backing device.

    :ivar cluster: the name of a new cluster; empty for an existing one, which keeps whatever is on the device.
    """

    def __init__(self, run: Runner, path: str, cluster: str = "") -> None:
        super().__init__(run, path)
        self.cluster = cluster

    @property
    def label(self) -> str:
        """The file system label by which the new cluster recognizes its disk."""
        return label_of(self.cluster) if self.cluster else ""

    def probe(self, gateway: Gateway) -> Device:
        """Collect everything that decides whether metadata may be written."""
        place = Path(self.path)
        if not place.exists():
            return Device(self.path, exists=False)
        if not self.is_block():
            return Device(self.path, exists=True)
        other, signatures = self._other(gateway), self.signatures()
        if gateway.name in gateway.resources():
            own = gateway.generations() is not None and self._same(gateway.disk_of(gateway.name))
        else:
            # The resource file is not installed yet, so the metadata's owner is unknown. It is checked again later.
            own = METADATA in signatures
        if own and self._foreign(signatures):
            # One signature for both: the replicated data is kept or overwritten together with DRBD's metadata.
            own, signatures = False, (METADATA,)
        return self.examine(signatures, own=own, taken_by=f"the DRBD resource {other}" if other else "")

    def _foreign(self, signatures: tuple[str, ...]) -> bool:
        """Return whether a new cluster finds data that is not its own. DRBD 8.4 metadata names no cluster."""
        if not self.cluster:
            return False
        found = head(self.read_direct(0, HEAD))
        if found is not None:
            return found.filesystem.label != self.label
        return any(one != METADATA for one in signatures)

    def _same(self, other: str) -> bool:
        return os.path.realpath(other) == os.path.realpath(self.path)

    def _other(self, gateway: Gateway) -> str:
        others = (one for one in gateway.resources() if one != gateway.name)
        return next((one for one in others if self._same(gateway.disk_of(one))), "")
