# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Installs the credential files of the fence devices, in a directory that holds nothing else."""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ..common.calls import Result, acts
from ..common.files import write_atomically
from .device import devices_of, files


def _is_current(path: Path, mode: int, content: bytes) -> bool:
    if not path.is_file() or path.is_symlink():
        return False
    seen = path.stat()
    return (seen.st_mode & 0o7777, seen.st_uid) == (mode, os.geteuid()) and path.read_bytes() == content


@acts
def install(
    directory: Path,
    devices: Sequence[Mapping[str, Any]],
    ipmitool_agents: Sequence[str],
    ipmitool: str,
    check_mode: bool,
) -> Result:
    """Restrict the directory to root, and then write the files of these devices.

    The other files are returned as ``unlisted``: the cluster uses a removed device until its configuration has changed.
    """
    wanted = {
        Path(file["path"]): (int(file["mode"], 8), file["content"].encode())
        for device in devices_of(devices)
        for file in files(device, str(directory), ipmitool_agents, ipmitool)
    }
    present = set(directory.iterdir()) if directory.is_dir() else set()
    placed = sorted(path for path, (mode, content) in wanted.items() if not _is_current(path, mode, content))
    open_directory = directory.is_dir() and directory.stat().st_mode & 0o077 != 0
    make = bool(wanted) and not directory.is_dir()
    if not check_mode:
        if make:
            directory.parent.mkdir(mode=0o755, parents=True, exist_ok=True)
            directory.mkdir(mode=0o700)
        if make or open_directory:
            directory.chmod(0o700)
        for path in placed:
            mode, content = wanted[path]
            write_atomically(path, content, mode, (os.geteuid(), os.getegid()))
    return {
        "changed": bool(placed or open_directory or make),
        "placed": [str(path) for path in placed],
        "unlisted": sorted(str(path) for path in present - set(wanted)),
        "diff": {"before": "", "after": "".join(f"{path} (content not shown)\n" for path in placed)},
    }
