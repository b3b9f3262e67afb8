#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check whether a DRBD online verification may run."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_verify_check
short_description: Check whether a DRBD online verification may run now
version_added: 0.1.0
description:
  - Fails unless both nodes report their disks as connected and UpToDate, no resync is running, and one disk is Primary.
    A verification that is already running is not a failure.
  - Changes nothing.
extends_documentation_fragment:
  - pgha.cluster.discovered
  - pgha.cluster.attributes.internal
"""

EXAMPLES = r"""
- name: Check whether the disks may be compared
  pgha.cluster.cluster_verify_check:
    servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], 'drbd') }}"
"""

RETURN = r"""
server:
  description: The node on which the verification begins.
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
from ..module_utils.operations.drbd_verify import source, verification_verdict
from ..module_utils.operations.reasons import SEE_STATUS
from ..module_utils.stacks.registry import read_discovered


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated parameters."""
    cluster = read_discovered(params["servers"])
    verdict, name = verification_verdict(cluster), source(cluster)
    if verdict.blocks:
        raise PghaError(
            "The verification is refused: " + " ".join(verdict.objections),
            expected="one Primary and one Secondary disk, connected and UpToDate, with no resync running",
            next_step=f"{SEE_STATUS}; then run this again",
        )
    plan = f"Every block of {name} is compared with the other disk's. Status shows the progress."
    return {"changed": False, "server": name, "lines": [*(reason.message for reason in verdict.reasons), plan]}


ARGUMENTS: dict[str, Any] = {"servers": {"type": "list", "elements": "dict", "required": True}}


def main() -> None:
    """Entry point."""
    run_module(ARGUMENTS, lambda module: decide(module.params))


if __name__ == "__main__":
    main()
