#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pauses or resumes automatic failover."""

from __future__ import annotations

DOCUMENTATION = r"""
module: maintenance_mode
short_description: Pause or resume automatic failover
version_added: 0.2.0
description:
  - Under Pacemaker and Patroni it pauses the whole cluster. With pgha-agent it pauses the agent of this node,
    so run it on both. Either survives a reboot.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.instance.member
options:
  enabled:
    description: Whether failover is paused.
    type: bool
    required: true
"""

EXAMPLES = r"""
- name: Pause failover
  pgha.cluster.maintenance_mode:
    enabled: true
    manager: pacemaker
    name: "{{ inventory_hostname }}"
"""

RETURN = r"""
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import finish
from ..module_utils.common.runner import run
from ..module_utils.node.config import NodeConfig
from ..module_utils.node.managers.base import Manager, manager_of


def work(manager: Manager, *, enabled: bool, check_mode: bool) -> dict[str, Any]:
    """Read the mode, and change it if it differs."""
    before = manager.is_paused()
    if before != enabled and not check_mode:
        manager.set_paused(enabled)
    texts = {True: "failover is paused\n", False: "failover is active\n"}
    return {"changed": before != enabled, "diff": {"before": texts[before], "after": texts[enabled]}}


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "enabled": {"type": "bool", "required": True},
            "manager": {"type": "str", "choices": ["pacemaker", "agent", "patroni"], "required": True},
            "name": {"type": "str", "required": True},
        },
        supports_check_mode=True,
    )
    given = module.params
    # Not from node.json, which a cluster of an earlier release does not have.
    kind = given["manager"]
    config = NodeConfig("", given["name"], "", tolerance=30.0, agent=kind == "agent", patroni=kind == "patroni")
    manager = manager_of(config, run)
    finish(module, lambda: work(manager, enabled=given["enabled"], check_mode=module.check_mode))


if __name__ == "__main__":
    main()
