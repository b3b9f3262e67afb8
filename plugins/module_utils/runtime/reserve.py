# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Disk space that is set aside, so that a failover needs none. See docs/adr/S11-a-sick-primary-is-replaced.md."""

from __future__ import annotations

import contextlib
import errno
import os
import shutil
from collections.abc import Iterator
from pathlib import Path

from ..common.files import exchange, sync

NAME, RESERVE_BYTES = "reserve", 64 * 2**20
"""A promotion writes a timeline history, a WAL segment and some configuration files."""
SPARE_BYTES = 4096


def _allocate(path: Path, size: int) -> None:
    # An attempt to create it would wait for a disk that hangs.
    if path.exists():
        return
    with contextlib.suppress(OSError), path.open("xb") as file:
        try:
            os.posix_fallocate(file.fileno(), 0, size)
        except OSError:
            path.unlink()


def keep(directory: Path) -> None:
    """Create the reserve in the state directory of a cluster manager, if there is ample space."""
    if shutil.disk_usage(directory).free > 4 * RESERVE_BYTES:
        _allocate(directory / NAME, RESERVE_BYTES)


def release(directory: Path) -> None:
    """Free it if space is short. Call this as late as possible: whatever has filled the disk takes this space too."""
    with contextlib.suppress(OSError):
        if shutil.disk_usage(directory).free < RESERVE_BYTES:
            (directory / NAME).unlink()
            # The blocks are free only when that is in the journal.
            sync(directory)


def _spare_of(path: Path) -> Path:
    return path.with_name(f".{path.name}.spare")


def keep_spare(path: Path) -> None:
    """Set aside a block for the next version of a small file."""
    _allocate(_spare_of(path), SPARE_BYTES)


@contextlib.contextmanager
def even_if_full(path: Path, text: str, mode: int) -> Iterator[None]:
    """If the block cannot replace a file for lack of space, overwrite its spare and exchange the two atomically."""
    try:
        yield
    except OSError as error:
        if error.errno not in (errno.ENOSPC, errno.EDQUOT) or not (spare := _spare_of(path)).exists():
            raise
        with os.fdopen(os.open(spare, os.O_WRONLY | os.O_NOFOLLOW), "wb") as file:
            os.fchmod(file.fileno(), mode)
            file.truncate(file.write(text.encode(errors="surrogateescape")))
            os.fsync(file.fileno())
        exchange(spare, path)
        sync(path.parent)
