#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check whether the cluster's secrets may be rotated."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_rotation_check
short_description: Check whether the cluster's secrets may be rotated
version_added: 0.2.0
description:
  - Fails unless there is one primary and every node is reachable. A node that missed the new passwords could not
    replicate.
  - Changes nothing.
extends_documentation_fragment:
  - pgha.cluster.discovered
  - pgha.cluster.attributes.internal
"""

EXAMPLES = r"""
- name: Check the preconditions
  pgha.cluster.cluster_rotation_check:
    servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], 'pacemaker') }}"
"""

RETURN = r"""
primary:
  description: The primary.
  returned: success
  type: str
"""

from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.stacks.registry import read_discovered


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated parameters."""
    cluster = read_discovered(params["servers"])
    missing = [node.name for node in cluster.nodes if not node.reached]
    if missing or cluster.primary is None:
        reason = f"Unreachable: {', '.join(missing)}." if missing else "There is not exactly one primary."
        raise PghaError(
            f"Nothing was changed: the secrets were not rotated. {reason}",
            expected="one primary, and every node reachable",
            next_step="run the status playbook",
        )
    return {"changed": False, "primary": cluster.primary.name}


ARGUMENTS: dict[str, Any] = {"servers": {"type": "list", "elements": "dict", "required": True}}


def main() -> None:
    """Entry point."""
    run_module(ARGUMENTS, lambda module: decide(module.params))


if __name__ == "__main__":
    main()
