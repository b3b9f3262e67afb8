#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check whether the operator may promote a node."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_failover_check
short_description: Check whether a node may be promoted manually
version_added: 0.1.0
description:
  - Fails unless no other node can accept a write, and the node has every acknowledged commit.
  - Changes nothing.
extends_documentation_fragment:
  - pgha.cluster.discovered
  - pgha.cluster.attributes.internal
options:
  target:
    description: The node that is to become primary.
    type: str
    required: true
  accept_loss:
    description: The name of O(target) once more, to accept the loss of the commits that it lacks.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Check whether n1 may become primary
  pgha.cluster.cluster_failover_check:
    target: n1
    servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], 'pacemaker') }}"
"""

RETURN = r"""
lines:
  description: What will happen and why it may, as text.
  returned: success
  type: list
  elements: str
may_lose_commits:
  description: Whether the promotion relies on O(accept_loss).
  returned: success
  type: bool
"""

from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.operations.failover import LOSS_ACCEPTED, failover_verdict
from ..module_utils.operations.reasons import SEE_STATUS
from ..module_utils.stacks.registry import read_discovered


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated parameters."""
    target = params["target"]
    verdict = failover_verdict(read_discovered(params["servers"]), target, params["accept_loss"])
    if verdict.blocks:
        raise PghaError(
            "The failover is refused: " + " ".join(reason.message for reason in verdict.reasons),
            expected="no other node that could accept a write, and a target with every acknowledged commit",
            next_step=f"{SEE_STATUS}. Only if the missing commits cannot be recovered, add: -e "
            f"pgha_accept_loss={target or '<node>'}",
        )
    lossy = any(reason.code == LOSS_ACCEPTED for reason in verdict.reasons)
    lines = [reason.message for reason in verdict.reasons]
    lines += ["Logical subscriptions, if there are any, are disabled and have to be resynchronised."] * lossy
    return {"changed": False, "lines": [*lines, f"{target} becomes primary."], "may_lose_commits": lossy}


ARGUMENTS: dict[str, Any] = {
    "target": {"type": "str", "required": True},
    "accept_loss": {"type": "str", "default": ""},
    "servers": {"type": "list", "elements": "dict", "required": True},
}


def main() -> None:
    """Entry point."""
    run_module(ARGUMENTS, lambda module: decide(module.params))


if __name__ == "__main__":
    main()
