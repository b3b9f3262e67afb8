# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A small real file system that can be filled and frozen."""

import contextlib
import os
import subprocess
from pathlib import Path

import pytest


@contextlib.contextmanager
def small_disk(mount: Path, megabytes: int = 32):
    if os.geteuid() != 0 or not Path("/dev/loop-control").exists():
        pytest.skip("NOT RUN: needs root and loop devices")
    mount.mkdir(exist_ok=True)
    image = f"{mount}.img"
    subprocess.run(["mke2fs", "-q", "-text4", "-b4096", "-m0", "-d", mount, image, f"{megabytes}M"], check=True)
    subprocess.run(["mount", "-o", "loop", image, mount], check=True)
    try:
        yield mount
    finally:
        subprocess.run(["umount", "--lazy", mount], check=True)


def fill(mount: Path) -> None:
    assert mount.is_mount()
    with (mount / "filler").open("ab") as file:
        for size in (2**20, 2**12):
            with contextlib.suppress(OSError):
                while True:
                    os.posix_fallocate(file.fileno(), os.fstat(file.fileno()).st_size, size)


@contextlib.contextmanager
def hung(mount: Path):
    # Anything else would be the file system of this machine.
    assert mount.is_mount() and Path(f"{mount}.img").exists()
    subprocess.run(["fsfreeze", "--freeze", mount], check=True)
    try:
        yield
    finally:
        subprocess.run(["fsfreeze", "--unfreeze", mount], check=True)
