#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the container image of lab servers."""

from __future__ import annotations

DOCUMENTATION = r"""
module: lab_image
short_description: Build the container image of lab servers
version_added: 0.1.0
description:
  - Runs on the lab host. Builds a minimal Debian with mmdebstrap and imports it into podman.
  - The image is named after a checksum of its inputs, and is built only if it does not exist.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.lab.lab
  - pgha.cluster.attributes.internal
options:
  files:
    description: A directory that is copied over the image's root file system.
    type: path
    required: true
  preinstalled:
    description: Further packages, whose services stay disabled.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Build the image
  pgha.lab.lab_image:
    release: bookworm
    packages: [systemd, systemd-sysv, dbus, openssh-server, python3]
    files: /usr/share/pgha/image
"""

RETURN = r"""
image:
  description: The name of the image.
  returned: always
  type: str
  sample: localhost/pgha-lab:bookworm-0123456789ab
"""

from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.pgha.cluster.plugins.module_utils.common.boundary import run_module
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Runner, run

from ..module_utils.image import Images, build_lock, contents, reference


def ensure(module: AnsibleModule, runner: Runner) -> dict[str, Any]:
    """Build the image unless it exists."""
    options = module.params
    files = Path(options["files"])
    name = reference(options["release"], options["packages"], contents(files), options["preinstalled"])
    images = Images(runner)
    result = {"changed": False, "image": name, "diff": {"before": "", "after": ""}}
    if images.exists(name):
        return result
    if not module.check_mode:
        with build_lock():
            if images.exists(name):
                return result
            images.build(name, options["release"], options["packages"], files, options["preinstalled"])
    return result | {"changed": True, "diff": {"before": "", "after": f"{name}\n"}}


def main() -> None:
    """Run the module."""
    arguments = {
        "release": {"type": "str", "required": True},
        "packages": {"type": "list", "elements": "str", "required": True},
        "files": {"type": "path", "required": True},
        "preinstalled": {"type": "list", "elements": "str", "default": []},
    }
    run_module(arguments, lambda module: ensure(module, run))


if __name__ == "__main__":
    main()
