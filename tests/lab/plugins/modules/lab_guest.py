#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the kernel and root disk of lab machines."""

from __future__ import annotations

DOCUMENTATION = r"""
module: lab_guest
short_description: Build the kernel and root disk of lab machines
version_added: 0.1.0
description:
  - Runs on the lab host. Builds with mmdebstrap the root disk of servers that have their own kernel, and stores it in a
    podman volume together with User Mode Linux.
  - The services of the installed packages are disabled.
  - The volume is named after a checksum of its inputs, and is built only if it does not exist.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.lab.lab
  - pgha.cluster.attributes.internal
options:
  files:
    description: Directories that are copied over the root file system, in order.
    type: list
    elements: path
    required: true
"""

EXAMPLES = r"""
- name: Build the root disk
  pgha.lab.lab_guest:
    release: bookworm
    packages: [systemd, systemd-sysv, dbus, udev, openssh-server, python3]
    files: [/usr/share/pgha/image, /usr/share/pgha/guest]
"""

RETURN = r"""
volume:
  description: The name of the volume.
  returned: always
  type: str
  sample: pgha-lab-machine-bookworm-0123456789ab
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.pgha.cluster.plugins.module_utils.common.boundary import run_module
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Runner, run

from ..module_utils.guest import Recipe, Volumes
from ..module_utils.image import build_lock


def ensure(module: AnsibleModule, runner: Runner) -> dict[str, Any]:
    """Build the volume unless it exists."""
    options = module.params
    recipe = Recipe(options["release"], options["packages"], options["files"])
    volumes = Volumes(runner)
    result = {"changed": False, "volume": recipe.volume, "diff": {"before": "", "after": ""}}
    if volumes.exists(recipe.volume):
        return result
    if not module.check_mode:
        with build_lock():
            if volumes.exists(recipe.volume):
                return result
            volumes.build(recipe)
        if not volumes.exists(recipe.volume):
            raise PghaError(f"The volume {recipe.volume} is missing after its build.", next_step="run this again")
    return result | {"changed": True, "diff": {"before": "", "after": f"{recipe.volume}\n"}}


def main() -> None:
    """Run the module."""
    arguments = {
        "release": {"type": "str", "required": True},
        "packages": {"type": "list", "elements": "str", "required": True},
        "files": {"type": "list", "elements": "path", "required": True},
    }
    run_module(arguments, lambda module: ensure(module, run))


if __name__ == "__main__":
    main()
