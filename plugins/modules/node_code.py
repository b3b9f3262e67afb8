# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Installs the collection's Python code on a node."""

from __future__ import annotations

DOCUMENTATION = r"""
module: node_code
short_description: Install this collection's Python programs on a node
version_added: 0.2.0
description:
  - Writes the code of C(pgha-agent) and the other node programs to a new directory below C(releases), compiles it, and
    switches the symbolic link C(current) to it in one step.
  - Keeps the previous release for the daemons that still run from it, and removes older ones.
  - Restarts nothing. Give the link to M(pgha.cluster.daemon) for that.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  path:
    description: The directory that holds C(releases) and C(current).
    type: path
    default: /usr/lib/pgha
  programs:
    description: Launcher scripts to install. Each key is a path, and its value the Python module that the script runs.
    type: dict
    default: {}
  sources:
    description: The packed source files. The action plugin sets this.
    type: str
"""

EXAMPLES = r"""
- name: Install the promotion guard
  pgha.cluster.node_code:
    programs:
      /usr/local/sbin/pgha-guard: ocf.guard
"""

RETURN = r"""
release:
  description: The name of the current release. In check mode, the digest of the release that would be installed.
  returned: success
  type: str
  sample: 3f5a0c19be72
"""

from ..module_utils.common.boundary import run_module
from ..module_utils.common.deploy.releases import ROOT, install_code


def main() -> None:
    """Entry point."""
    arguments = {
        "path": {"type": "path", "default": str(ROOT)},
        "programs": {"type": "dict", "default": {}},
        "sources": {"type": "str"},
    }
    run_module(arguments, lambda module: install_code(module.params, check_mode=module.check_mode))


if __name__ == "__main__":
    main()
