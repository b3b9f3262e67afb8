#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check whose writes may be discarded after a DRBD split brain."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_split_brain_check
short_description: Check whether a node may discard what it wrote during a DRBD split brain
version_added: 0.1.0
description:
  - Fails unless the disks of the two nodes have diverged, and the victim does not run the service.
  - Changes nothing.
extends_documentation_fragment:
  - pgha.cluster.discovered
  - pgha.cluster.attributes.internal
options:
  victim:
    description: The node that discards the writes that its peer lacks.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Check what n2 would lose
  pgha.cluster.cluster_split_brain_check:
    victim: n2
    servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], 'drbd') }}"
"""

RETURN = r"""
needed:
  description: Whether there is a split brain.
  returned: success
  type: bool
victim:
  description: The node that was named.
  returned: success
  type: str
lines:
  description: What will happen, as text.
  returned: success
  type: list
  elements: str
"""

from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.operations.drbd_resolve_split_brain import compare, resolved, victim_verdict
from ..module_utils.stacks.registry import read_discovered


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated parameters."""
    cluster, victim = read_discovered(params["servers"]), params["victim"]
    if cluster.node(victim) and resolved(cluster):
        line = "The disks are connected and share one history: there is nothing to resolve."
        return {"changed": False, "needed": False, "victim": victim, "lines": [line]}
    verdict = victim_verdict(cluster, victim)
    if verdict.blocks:
        compared = compare(cluster)
        raise PghaError(
            "Nothing was discarded: " + " ".join(reason.message for reason in verdict.reasons),
            said=" ".join(compared.as_victim(one) for one in compared.copies).strip() or None,
            expected="two disks that are up and have diverged, and a victim that does not run the service",
            next_step="run the status playbook, which reports the problems; name the victim with -e pgha_victim=<node>",
        )
    plan = f"{victim} is resynchronized from its peer."
    return {
        "changed": False,
        "needed": True,
        "victim": victim,
        "lines": [*(reason.message for reason in verdict.reasons), plan],
    }


ARGUMENTS: dict[str, Any] = {
    "victim": {"type": "str", "required": True},
    "servers": {"type": "list", "elements": "dict", "required": True},
}


def main() -> None:
    """Entry point."""
    run_module(ARGUMENTS, lambda module: decide(module.params))


if __name__ == "__main__":
    main()
