#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the fence devices' credentials in a directory that root alone can read."""

from __future__ import annotations

DOCUMENTATION = r"""
module: fence_credentials
short_description: Install the credential files of fence devices in a dedicated directory
version_added: 0.1.0
description:
  - Restricts the directory to root before it writes any secret.
  - Writes the files, and returns the other files in the directory. Those belong to devices that were removed from the
    inventory. The cluster uses them until its configuration has changed, so remove them only after that.
  - Each file is written atomically, with its final mode.
  - The diff shows file names, never contents.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  directory:
    description: The directory. It belongs to this module; nothing else may be kept in it.
    type: path
    required: true
  files:
    description: The files to install.
    type: list
    elements: dict
    required: true
    suboptions:
      path:
        description: Path of the file, directly in O(directory).
        type: path
        required: true
      mode:
        description: Its mode, which gives access to root only.
        type: str
        choices: ["0600", "0700"]
        required: true
      content:
        description: Its content.
        type: str
        required: true
"""

EXAMPLES = r"""
- name: Install a BMC password
  pgha.cluster.fence_credentials:
    directory: /etc/pgha/fencing
    files:
      - path: /etc/pgha/fencing/fence-n1.password
        mode: "0600"
        content: "{{ bmc_password }}"
  no_log: true
"""

RETURN = r"""
placed:
  description: Files that were, or in check mode would be, written.
  returned: success
  type: list
  elements: str
unlisted:
  description: Files of the directory that O(files) does not name.
  returned: success
  type: list
  elements: str
"""

import os
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.common.files import write_atomically


def _is_current(path: Path, mode: int, content: bytes) -> bool:
    if not path.is_file() or path.is_symlink():
        return False
    seen = path.stat()
    return (seen.st_mode & 0o7777, seen.st_uid) == (mode, os.geteuid()) and path.read_bytes() == content


def _keep(module: AnsibleModule) -> dict[str, Any]:
    directory = Path(module.params["directory"])
    wanted = {Path(one["path"]): (int(one["mode"], 8), one["content"].encode()) for one in module.params["files"]}
    outside = sorted(str(path) for path in wanted if path.parent != directory)
    if outside:
        raise PghaError(f"{outside[0]} is not directly in {directory}.", next_step="correct the list of files")
    present = set(directory.iterdir()) if directory.is_dir() else set()
    placed = sorted(path for path, (mode, content) in wanted.items() if not _is_current(path, mode, content))
    open_directory = directory.is_dir() and directory.stat().st_mode & 0o077 != 0
    make = bool(wanted) and not directory.is_dir()
    if not module.check_mode:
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


def main() -> None:
    """Entry point."""
    arguments = {
        "directory": {"type": "path", "required": True},
        "files": {
            "type": "list",
            "elements": "dict",
            "required": True,
            "options": {
                "path": {"type": "path", "required": True},
                "mode": {"type": "str", "choices": ["0600", "0700"], "required": True},
                "content": {"type": "str", "required": True, "no_log": True},
            },
        },
    }
    run_module(arguments, _keep)


if __name__ == "__main__":
    main()
