#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check whether a standby may take over in a switchover."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_switchover_check
short_description: Check whether a standby may take over from the primary in a switchover
version_added: 0.1.0
description:
  - Fails unless there is one primary, and the target is a standby that can take over at once without losing commits.
  - Changes nothing.
extends_documentation_fragment:
  - pgha.cluster.discovered
  - pgha.cluster.discovered.planned
  - pgha.cluster.attributes.internal
options:
  target:
    description: The node that is to become primary. Empty for the standby with the least lag.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Check whether n2 may take over
  pgha.cluster.cluster_switchover_check:
    target: n2
    servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], 'pacemaker') }}"
"""

RETURN = r"""
needed:
  description: Whether there is anything to do; false if the target is already the primary.
  returned: success
  type: bool
primary:
  description: The node that is primary now.
  returned: success
  type: str
target:
  description: The node that may take over.
  returned: success
  type: str
lines:
  description: What will happen and why it may, as text.
  returned: success
  type: list
  elements: str
"""

from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.model.config import ClusterConfig, Mode
from ..module_utils.operations.switchover import ACCEPTABLE, plan_switchover
from ..module_utils.stacks.registry import read_discovered


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated parameters."""
    cluster = read_discovered(params["servers"], ClusterConfig(mode=Mode(params["mode"])))
    return {"changed": False, **vars(plan_switchover(cluster, params["target"], params["accept"]))}


ARGUMENTS: dict[str, Any] = {
    "target": {"type": "str", "default": ""},
    "mode": {"type": "str", "choices": ["sync", "strict", "async"], "default": "sync"},
    "accept": {"type": "list", "elements": "str", "default": [], "choices": sorted(ACCEPTABLE)},
    "servers": {"type": "list", "elements": "dict", "required": True},
}


def main() -> None:
    """Entry point."""
    run_module(ARGUMENTS, lambda module: decide(module.params))


if __name__ == "__main__":
    main()
