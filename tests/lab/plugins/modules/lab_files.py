#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes the keys, identities and configuration of a lab."""

from __future__ import annotations

DOCUMENTATION = r"""
module: lab_files
short_description: Write the keys and configuration files of a lab
version_added: 0.1.0
description:
  - Runs on the lab host, after M(pgha.lab.lab_claim).
  - Generates the SSH login key, a host key for each server and the BMC password, once.
  - Writes each server's hardware identity and BMC configuration, and the lab's C(known_hosts) file.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
  - pgha.lab.lab.named
options:
  state:
    description: Whether the files exist. V(absent) removes the lab's directory and releases its subnets.
    type: str
    choices: [present, absent]
    default: present
"""

EXAMPLES = r"""
- name: Write the files of the lab
  pgha.lab.lab_files:
    name: demo
"""

RETURN = r"""
files:
  description: The paths that were written, or would be in check mode, relative to the lab's directory.
  returned: always
  type: list
  elements: str
  sample: [known_hosts]
"""

from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.pgha.cluster.plugins.module_utils.common.boundary import run_module
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Runner, run

from ..module_utils.files import LabFiles
from ..module_utils.gateway import Claims
from ..module_utils.plan import is_lab_name


def ensure(module: AnsibleModule, runner: Runner) -> dict[str, Any]:
    """Create what is missing, write what differs, and verify."""
    options = module.params
    if options["state"] == "absent":
        return remove(module)
    lab = Claims(Path(options["root"])).read(options["name"])
    if lab is None:
        if module.check_mode:
            return {"changed": True, "files": [], "diff": {"before": "", "after": "every file of the lab\n"}}
        raise PghaError(f"The lab {options['name']} is not reserved.", next_step="run lab_claim first")
    files = LabFiles(lab, runner)
    missing = files.missing()
    if missing and module.check_mode:
        outdated = []
    else:
        files.create()
        outdated = files.outdated()
    if not module.check_mode:
        for file in outdated:
            files.write(file)
        if files.missing() or files.outdated():
            raise PghaError(f"The files of the lab {lab.name} changed while they were written.", next_step="run again")
    names = [*missing, *(file.path for file in outdated)]
    # Only names: some of these files hold secrets.
    return {
        "changed": bool(names),
        "files": names,
        "diff": {"before": "", "after": "".join(f"{name}: written\n" for name in names)},
    }


def remove(module: AnsibleModule) -> dict[str, Any]:
    """Remove the lab's directory, provided that the name is a valid lab name."""
    options = module.params
    if not is_lab_name(options["name"]):
        raise PghaError(f"{options['name']!r} is not a valid lab name.", next_step="correct lab_name")
    directory = Path(options["root"]) / options["name"]
    exists = directory.exists()
    if not module.check_mode:
        Claims(directory.parent).release(directory)
    files = [str(directory)] if exists else []
    return {
        "changed": exists,
        "files": files,
        "diff": {"before": "".join(f"{path}\n" for path in files), "after": ""},
    }


def main() -> None:
    """Run the module."""
    arguments = {
        "name": {"type": "str", "required": True},
        "root": {"type": "path", "default": "/var/lib/pgha-lab"},
        "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    }
    run_module(arguments, lambda module: ensure(module, run))


if __name__ == "__main__":
    main()
