#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read what a rolling reboot needs to know about a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _reboot_info
short_description: Read what a rolling reboot needs to know about a host
description:
  - Reads the package lists as they are, and does not refresh them.
extends_documentation_fragment:
  - pgha.cluster.attributes.info
  - pgha.cluster.attributes.internal
options:
  updates:
    description: Whether to look for updates.
    type: bool
    default: false
  proxy_vip:
    description: The VIP of the proxies.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Read what a rolling reboot needs to know about a host
  pgha.cluster._reboot_info:
    updates: true
"""

RETURN = r"""
host:
  description: The number of C(updates), and whether packages have C(changed) since the boot, a backup job is
    C(busy), and the host C(holds_vip).
  returned: success
  type: dict
"""

from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.runner import Runner, run
from ..module_utils.common.system import os_updates


def work(params: dict[str, Any], runner: Runner) -> dict[str, Any]:
    """Read."""
    vip = params["proxy_vip"]
    host = {
        "updates": len(os_updates.upgradable(runner)) if params["updates"] else 0,
        "changed": os_updates.changed_since_boot(),
        "busy": os_updates.backup_is_running(runner),
        "holds_vip": bool(vip and runner(["ip", "-oneline", "address", "show", "to", vip], timeout=10).stdout),
    }
    return {"changed": False, "host": host}


def main() -> None:
    """Entry point."""
    arguments = {"updates": {"type": "bool", "default": False}, "proxy_vip": {"type": "str", "default": ""}}
    run_module(arguments, lambda module: work(module.params, run))


if __name__ == "__main__":
    main()
