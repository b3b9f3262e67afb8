#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Change the record of the resource agent on a node."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _pgsql_record
short_description: Change the record of the resource agent on a node
description:
  - Does nothing where the resource agent is not installed.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  state:
    description: V(primary) starts a term of this node without an election. V(rebuilt) withdraws its vote until the
      primary has admitted it again. V(taken_over) starts the first term on a running primary,
      unless a node has one.
      V(cleaned) removes the helpers of the former resource agent.
    type: str
    required: true
    choices: [primary, rebuilt, taken_over, cleaned]
"""

EXAMPLES = r"""
- name: Change the record of the resource agent on a node
  pgha.cluster._pgsql_record:
    state: rebuilt
"""

RETURN = r"""
#"""

from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.runner import run
from ..module_utils.migrations import resource_agent
from ..module_utils.ocf import operator


def work(state: str, *, check: bool) -> dict[str, Any]:
    """Change the record."""
    settings = operator.installed()
    if settings is None:
        return {"changed": False}
    if state == "cleaned":
        return {"changed": resource_agent.remove_former_files(check=check)}
    if state == "rebuilt":
        return {"changed": operator.forget(settings, check=check)}
    return {"changed": (operator.force if state == "primary" else resource_agent.take_over)(settings, run, check=check)}


def main() -> None:
    """Entry point."""
    arguments = {"state": {"type": "str", "required": True, "choices": ["primary", "rebuilt", "taken_over", "cleaned"]}}
    run_module(arguments, lambda module: work(module.params["state"], check=module.check_mode))


if __name__ == "__main__":
    main()
