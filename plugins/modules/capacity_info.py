#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read what PostgreSQL's settings are sized from."""

from __future__ import annotations

DOCUMENTATION = r"""
module: capacity_info
short_description: Read the memory, cores and disk size of a node, and its sized settings
version_added: 0.2.0
description:
  - Takes the memory limit of a container into account. Changes nothing.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
attributes:
  diff_mode:
    support: none
options:
  storage:
    description: The directory or block device that holds the WAL. A directory need not exist yet.
    type: path
    required: true
  settings_file:
    description: The file with the sized settings.
    type: path
    required: true
  adopted:
    description: Whether the cluster starts from the existing server on this node.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Read the node's capacity
  pgha.cluster.capacity_info:
    storage: /var/lib/postgresql/17/main
    settings_file: /etc/postgresql/17/main/conf.d/00-pgha-sizing.conf
"""

RETURN = r"""
capacity:
  description: C(memory) and C(disk) in bytes, C(cores), and the C(settings) in the file.
  returned: success
  type: dict
inherited:
  description: The file with the settings that all nodes take over from an earlier server; empty if there are none.
  returned: success
  type: str
"""

import os
import shutil
from pathlib import Path
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.system.hardware import MEMORY_LIMITS, memory_bytes
from ..module_utils.postgres.config import inherited
from ..module_utils.postgres.config.sizing import parse


def _text(path: Path) -> str:
    return path.read_text(encoding="utf-8") if path.is_file() else ""


def _disk(storage: Path) -> int:
    if storage.is_block_device():
        with storage.open("rb") as device:
            return device.seek(0, os.SEEK_END)
    return shutil.disk_usage(next(one for one in (storage, *storage.parents) if one.exists())).total


def work(
    storage: Path, settings_file: Path, limits: tuple[Path, ...] = MEMORY_LIMITS, *, adopted: bool = False
) -> dict[str, Any]:
    """Read the node."""
    capacity = {
        "memory": memory_bytes(limits),
        "cores": len(os.sched_getaffinity(0)),
        "disk": _disk(storage),
        "settings": parse(_text(settings_file)),
    }
    read = inherited.of_adopted if adopted else inherited.read
    return {"changed": False, "capacity": capacity, "inherited": read(settings_file.parent.parent)}


def main() -> None:
    """Entry point."""
    path = {"type": "path", "required": True}
    arguments = {"storage": path, "settings_file": path, "adopted": {"type": "bool", "default": False}}

    def read(params: dict[str, Any]) -> dict[str, Any]:
        return work(Path(params["storage"]), Path(params["settings_file"]), adopted=params["adopted"])

    run_module(arguments, lambda module: read(module.params))


if __name__ == "__main__":
    main()
