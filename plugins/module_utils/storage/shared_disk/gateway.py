# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and formats a shared disk."""

from __future__ import annotations

import os
from dataclasses import replace
from pathlib import Path

from ...common.errors import PghaError
from ...common.runner import Runner, output_of
from ..block import Block
from ..device import Device
from .model import MMP_INTERVAL, DiskView, FileSystem, label_of
from .parse import HEAD, head, holder, identity, mounted
from .plan import is_own


class SharedDisk(Block):
    """A block device that another node can access too."""

    mountinfo = Path("/proc/self/mountinfo")

    def __init__(self, run: Runner, path: str) -> None:
        super().__init__(run, path)
        self.node = os.uname().nodename

    def probe(self) -> DiskView:
        """Return what this node sees of the disk; a missing or unreadable disk is a result, not an error."""
        nothing = DiskView(self.path, self.node, seen=False)
        if not Path(self.path).exists():
            return replace(nothing, problem=f"{self.path} does not exist")
        if not self.is_block():
            return replace(nothing, problem=f"{self.path} is not a block device")
        try:
            return DiskView(
                device=self.path,
                node=self.node,
                seen=True,
                size=self.size(),
                identity=self._identity(),
                filesystem=self._filesystem(),
                mounted=mounted(self.mountinfo.read_text(encoding="utf-8"), self.numbers()),
            )
        except PghaError as broken:
            return replace(nothing, problem=broken.message.rstrip("."))
        except OSError as broken:
            return replace(nothing, problem=f"{self.path} cannot be read ({broken.strerror})")

    def for_preparation(self, look: DiskView, cluster: str) -> Device:
        """Collect everything that decides whether a file system may be created."""
        if not look.seen:
            return Device(self.path, exists=Path(self.path).exists(), block=look.seen)
        return self.examine(self.signatures(), own=is_own(look, cluster))

    def make(self, cluster: str) -> None:
        """Create the file system. It turns read-only on errors, which includes finding another node's MMP update."""
        argv = [
            *("mke2fs", "-q", "-F", "-t", "ext4", "-L", label_of(cluster), "-O", "mmp"),
            *("-E", f"mmp_update_interval={MMP_INTERVAL}", "-e", "remount-ro", self.path),
        ]
        output_of(argv, f"Could not create a file system on {self.path}.", timeout=3600, runner=self._run)

    def numbers(self) -> str:
        """Return the device's ``major:minor`` numbers."""
        number = Path(self.path).stat().st_rdev
        return f"{os.major(number)}:{os.minor(number)}"

    def _identity(self) -> str:
        done = self._run(["udevadm", "info", "--query=property", f"--name={self.path}"], timeout=30)
        return identity(done.stdout) if done.rc == 0 else ""

    def _filesystem(self) -> FileSystem | None:
        found = head(self.read_direct(0, HEAD))
        if found is None or not found.mark:
            return None if found is None else found.filesystem
        return replace(found.filesystem, holder=holder(self.read_direct(found.mark * found.block, found.block)))
