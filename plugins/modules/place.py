# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Places several files in one step; the action plugin of the same name shows what that changes."""

from __future__ import annotations

DOCUMENTATION = r"""
module: place
short_description: Places several files and directories, and looks at all of them at once
version_added: 0.1.0
author:
  - pgha.cluster contributors (@pgha)
description:
  - Looks at everything that it is given, and places what differs, all in one run of a module. M(ansible.builtin.copy)
    takes two for each file, and that was much of what a deploy cost.
  - They are placed in the order in which they are given. The first one that cannot be placed ends it; another run goes
    on from there.
  - A file gets its owner and its mode before its name, so that nobody reads a secret or half a file in between.
extends_documentation_fragment:
  - pgha.cluster.attributes
options:
  files:
    description: What is to be placed.
    type: list
    elements: dict
    required: true
    suboptions:
      path:
        description: Where, an absolute path.
        type: path
        required: true
      content:
        description: What a file holds. Required for a file.
        type: str
      state:
        description: Whether it is a directory.
        type: str
        choices: [file, directory]
        default: file
      owner:
        description: Its user, by name.
        type: str
        default: root
      group:
        description: Its group, by name.
        type: str
        default: root
      mode:
        description: Its mode, as four octal digits.
        type: str
        required: true
      validate:
        description:
          - A command that has to succeed before the file takes its place; C(%s) stands for the file.
          - In check mode it does not run.
        type: str
      backup:
        description: Keep a copy of what is replaced beside it.
        type: bool
        default: false
      force:
        description: Replace a file that is there with another content. Otherwise one that is there is left alone.
        type: bool
        default: true
"""

EXAMPLES = r"""
- name: Place a service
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
import os
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import finish
from ..module_utils.common.errors import PghaError
from ..module_utils.common.files import Wanted, attributes_of, write


def _seen(path: Path) -> dict[str, str]:
    """Return what is there now. The text is encoded: what it has in common with the new one would be cut out of it."""
    if not path.exists():
        return {"attributes": "", "text": ""}
    text = path.read_bytes() if path.is_file() else b""
    return {"attributes": attributes_of(path.lstat()), "text": base64.b64encode(text).decode()}


def _place(module: AnsibleModule) -> dict[str, Any]:
    given = module.params["files"]
    wanted = [Wanted.of(one) for one in given]
    outcome: dict[str, Any] = {"changed": False, "placed": [], "before": []}
    for one, options in zip(wanted, given, strict=True):
        if one.is_so():
            continue
        # Only for who asks what changes.
        if module._diff:
            outcome["before"].append(_seen(one.path))
        if not module.check_mode:
            _make_so(module, one, options)
        outcome["changed"] = True
        outcome["placed"].append(str(one.path))
    return outcome


def _make_so(module: AnsibleModule, wanted: Wanted, options: dict[str, Any]) -> None:
    if options["validate"] and wanted.content is not None:
        _validate(module, wanted, options["validate"])
    if options["backup"] and wanted.path.is_file():
        module.backup_local(str(wanted.path))
    wanted.make_so()


def _validate(module: AnsibleModule, wanted: Wanted, command: str) -> None:
    # Not beside its place: that may belong to another user, who could exchange what root reads.
    copy = Path(module.tmpdir) / wanted.path.name
    write(copy, wanted.content or b"", (os.geteuid(), os.getegid(), wanted.mode))
    status, out, err = module.run_command(command % copy)
    if status:
        raise PghaError(f"{wanted.path} was refused, and is as it was.", ran=[command], said=err + out)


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
