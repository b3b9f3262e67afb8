# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes several files in one task; the action plugin of the same name produces the diff."""

from __future__ import annotations

DOCUMENTATION = r"""
module: place
short_description: Manage several files and directories in one task
version_added: 0.1.0
author:
  - pgha.cluster contributors (@pgha)
description:
  - Checks all given paths and corrects those that differ, in one module run. M(ansible.builtin.copy) needs two runs per
    file, which would dominate the time of a deploy.
  - Processes the paths in the given order and stops at the first failure; the next run continues from there.
  - A file gets its owner and mode before it is renamed into place, so no reader sees an unprotected secret or a partial
    file.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  files:
    description: The files and directories.
    type: list
    elements: dict
    required: true
    suboptions:
      path:
        description: An absolute path.
        type: path
        required: true
      content:
        description:
          - The content of the file. Required for a file.
          - It counts as a secret, which ansible-core 2.22 masks in all later output. So write a file that holds only
            a number or a name with M(ansible.builtin.copy).
        type: str
      state:
        description: Whether the path is a file or a directory.
        type: str
        choices: [file, directory]
        default: file
      owner:
        description: The name of the owner.
        type: str
        default: root
      group:
        description: The name of the group.
        type: str
        default: root
      mode:
        description: The mode, as four octal digits.
        type: str
        required: true
      validate:
        description:
          - A command that must succeed before the file is replaced; C(%s) is the path of the new content.
          - It is not run in check mode.
        type: str
      backup:
        description: Keep a copy of the replaced file in the same directory.
        type: bool
        default: false
      force:
        description: Replace an existing file that differs. Otherwise an existing file is left unchanged.
        type: bool
        default: true
"""

EXAMPLES = r"""
- name: Install a service
  pgha.cluster.place:
    files:
      - path: /usr/local/sbin/greet
        content: "{{ lookup('ansible.builtin.file', 'greet', rstrip=false) }}"
        mode: "0755"
      - path: /etc/systemd/system/greet.service
        content: "{{ lookup('ansible.builtin.template', 'greet.service.j2') }}"
        mode: "0644"
"""

RETURN = r"""
placed:
  description: Paths that were, or in check mode would be, changed.
  returned: success
  type: list
  elements: str
  sample: [/usr/local/sbin/greet]
"""

import base64
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import finish
from ..module_utils.common.errors import PghaError
from ..module_utils.common.files import FileSpec, attributes_of, write_atomically


def _current(path: Path) -> dict[str, str]:
    """Return the current state. The text is encoded, or no_log would mask what it shares with the new content."""
    if not path.exists():
        return {"attributes": "", "text": ""}
    text = path.read_bytes() if path.is_file() else b""
    return {"attributes": attributes_of(path.lstat()), "text": base64.b64encode(text).decode()}


def _place(module: AnsibleModule) -> dict[str, Any]:
    given = module.params["files"]
    wanted = [FileSpec.of(one) for one in given]
    outcome: dict[str, Any] = {"changed": False, "placed": [], "before": []}
    for one, options in zip(wanted, given, strict=True):
        if one.matches():
            continue
        if module._diff:
            outcome["before"].append(_current(one.path))
        if not module.check_mode:
            _apply(module, one, options)
        outcome["changed"] = True
        outcome["placed"].append(str(one.path))
    return outcome


def _apply(module: AnsibleModule, wanted: FileSpec, options: dict[str, Any]) -> None:
    if options["validate"] and wanted.content is not None:
        _validate(module, wanted, options["validate"])
    if options["backup"] and wanted.path.is_file():
        module.backup_local(str(wanted.path))
    wanted.apply()


def _validate(module: AnsibleModule, wanted: FileSpec, command: str) -> None:
    # Not in the target directory: another user may own that, and could swap the file that root reads.
    copy = Path(module.tmpdir) / wanted.path.name
    write_atomically(copy, wanted.content or b"", wanted.mode)
    status, out, err = module.run_command(command % copy)
    if status:
        raise PghaError(f"Validation of {wanted.path} failed; the file was not changed.", ran=[command], said=err + out)


def main() -> None:
    """Entry point."""
    one = {
        "path": {"type": "path", "required": True},
        "content": {"type": "str", "no_log": True},
        "state": {"type": "str", "choices": ["file", "directory"], "default": "file"},
        "owner": {"type": "str", "default": "root"},
        "group": {"type": "str", "default": "root"},
        "mode": {"type": "str", "required": True},
        "validate": {"type": "str"},
        "backup": {"type": "bool", "default": False},
        "force": {"type": "bool", "default": True},
    }
    module = AnsibleModule(
        argument_spec={"files": {"type": "list", "elements": "dict", "required": True, "options": one}},
        supports_check_mode=True,
    )
    finish(module, lambda: _place(module))


if __name__ == "__main__":
    main()
