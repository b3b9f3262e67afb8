# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inspects, copies and clears a block device."""

from __future__ import annotations

import fcntl
import mmap
import os
import stat
import struct
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from ..common.errors import PghaError
from ..common.runner import Runner, output_of
from .device import Action, Decision, Device, parse_signatures, preparation

MIB = 1024 * 1024
MAX_BLANK_CHECK_BYTES = 1024 * MIB
"""A device up to this size is read completely to prove that it is blank. A larger one gets a full sync instead."""
_BLKGETSIZE64 = 0x80081272


class Block:
    """A block device, by its path."""

    # The page cache may be stale: another node, or DRBD below the cache, may have written since.
    uncached = os.O_DIRECT

    def __init__(self, run: Runner, path: str) -> None:
        self._run = run
        self.path = path

    def is_block(self) -> bool:
        """Whether it is a block device."""
        return stat.S_ISBLK(Path(self.path).stat().st_mode)

    def size(self) -> int:
        """Its size in bytes."""
        with self._open(os.O_RDONLY) as handle:
            answer = fcntl.ioctl(handle, _BLKGETSIZE64, b"\0" * 8)
        return int(struct.unpack("Q", answer)[0])

    def users(self) -> tuple[str, ...]:
        """Return what uses the device: holders, partitions, an exclusive open (mount, swap), or /etc/fstab."""
        kernel = Path("/sys/class/block") / Path(os.path.realpath(self.path)).name
        holders = kernel / "holders"
        found = sorted(one.name for one in holders.iterdir()) if holders.is_dir() else []
        found += sorted(f"partition {one.parent.name}" for one in kernel.glob("*/partition"))
        try:
            with self._open(os.O_RDONLY | os.O_EXCL):
                pass
        except OSError as held:
            found.append(f"opened exclusively ({held.strerror})")
        # It may be free now, but the next boot would mount it first.
        argv = ["findmnt", "--fstab", "--evaluate", "--noheadings", "--output=SOURCE"]
        listed = self._run(argv, timeout=60).stdout.split()
        if os.path.realpath(self.path) in map(os.path.realpath, listed):
            found.append("a line in /etc/fstab")
        return tuple(found)

    def signatures(self) -> tuple[str, ...]:
        """Return the types of all signatures on the device."""
        argv = ["wipefs", "--no-act", "--json", self.path]
        output = output_of(argv, f"{self.path} could not be examined.", timeout=60, runner=self._run)
        return parse_signatures(output)

    def examine(self, signatures: tuple[str, ...], *, own: bool, taken_by: str = "") -> Device:
        """Return the state of a block device that exists."""
        return Device(
            path=self.path,
            exists=True,
            block=True,
            size=self.size(),
            users=self.users(),
            signatures=signatures,
            zero=self.edges_are_zero(),
            taken_by=taken_by,
            own=own,
        )

    def read_direct(self, start: int, length: int) -> bytes:
        """Read without the page cache. O_DIRECT needs a page-aligned buffer."""
        with self._open(os.O_RDONLY | self.uncached) as handle, mmap.mmap(-1, length) as buffer:
            got = os.preadv(handle, [buffer], start)
            return buffer[:got]

    def edges_are_zero(self) -> bool | None:
        """Whether its first and last MiB are zero; None when they cannot be read."""
        try:
            size = self.size()
            return self._zero(0, min(MIB, size)) and self._zero(max(size - MIB, 0), size)
        except OSError:
            return None

    def is_blank(self, end: int | None = None) -> bool:
        """Whether every byte was read and is zero. A device that is too large to be read counts as not blank.

        :param end: the offset at which the data ends and the metadata begins; None for the whole device.
        """
        last = self.size() if end is None else end
        return 0 < last <= MAX_BLANK_CHECK_BYTES and self._zero(0, last)

    def keep_copy(self, place: str) -> int:
        """Copy the device, including metadata, to a new file; return its size. Never overwrites a file."""
        size, target = self.size(), Path(place)
        partial = target.with_name(f"{target.name}.partial")
        if target.exists():
            raise PghaError(f"{place} exists.", next_step="name another file, or move that one away")
        free = os.statvfs(target.parent)
        if free.f_bavail * free.f_frsize < size:
            raise PghaError(
                f"{target.parent} has less than {size} bytes free.",
                next_step="name a file on a larger file system, or free disk space; nothing was discarded",
            )
        handle = os.open(partial, os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_CLOEXEC, 0o600)
        # Bypass the page cache: DRBD writes below it.
        reading = os.O_RDONLY | self.uncached
        with self._open(reading) as source, os.fdopen(handle, "wb") as copy, mmap.mmap(-1, MIB) as buffer:
            copied = 0
            while got := os.preadv(source, [buffer], copied):
                block = buffer[:got]
                if block.count(0) == len(block):
                    copy.seek(len(block), os.SEEK_CUR)
                else:
                    copy.write(block)
                copied += len(block)
            copy.truncate(copied)
            copy.flush()
            os.fsync(copy.fileno())
        if copied != size or partial.stat().st_size != size:
            raise PghaError(f"The copy has {copied} bytes and the device {size}.", next_step="nothing was discarded")
        partial.rename(target)
        return copied

    def clear(self) -> None:
        """Zero the first and last MiB. The kernel refuses while the device is in use."""
        size = self.size()
        with self._open(os.O_WRONLY | os.O_EXCL) as handle:
            for start in (0, max(size - MIB, 0)):
                os.pwrite(handle, b"\0" * min(MIB, size - start), start)
            os.fsync(handle)

    @contextmanager
    def _open(self, flags: int) -> Iterator[int]:
        handle = os.open(self.path, flags | os.O_CLOEXEC)
        try:
            yield handle
        finally:
            os.close(handle)

    def _zero(self, start: int, end: int) -> bool:
        with self._open(os.O_RDONLY) as handle:
            while start < end:
                block = os.pread(handle, min(MIB, end - start), start)
                if not block or block.count(0) != len(block):
                    return False
                start += len(block)
        return True


def prepare(
    disk: Block,
    decision: Decision,
    overwrite: str,
    *,
    probe: Callable[[], Device],
    make: Callable[[], None],
    refuse: Callable[[Decision], PghaError],
) -> None:
    """Prepare a device as decided, and verify the result.

    :param probe: inspects the device again.
    :param make: writes the cluster's metadata or file system.
    :param refuse: returns the error for a device that turns out to hold other data.
    """
    if decision.clear:
        disk.clear()
        # Clearing may expose another signature, which the operator has not allowed to be overwritten.
        again = preparation(probe(), overwrite)
        if again.action is not Action.CREATE or again.clear:
            raise refuse(again)
    make()
    left = preparation(probe(), overwrite)
    if left.action is not Action.KEEP:
        raise PghaError(f"{disk.path} was prepared, and cannot be read back: {left.message}")
