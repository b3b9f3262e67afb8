#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes a node over from its automatic rejoin."""

from __future__ import annotations

DOCUMENTATION = r"""
module: rejoin_hold
short_description: Keep the automatic rejoin away from a node that a playbook rebuilds
version_added: 0.2.0
description:
  - Waits for an attempt that is in progress, because an interrupted rewind needs a full clone. No further attempt
    starts until the node has been a streaming standby or a primary again.
  - Does nothing on a node without the automatic rejoin.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
attributes:
  diff_mode:
    support: none
options:
  state_directory:
    description: The state directory of the node's services.
    type: path
    default: /var/lib/pgha-node
"""

EXAMPLES = r"""
- name: Wait for an automatic rejoin, and prevent another
  pgha.cluster.rejoin_hold:
"""

RETURN = r"""
"""

from pathlib import Path
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.node.config import STATE_DIRECTORY
from ..module_utils.node.rejoin.ledger import LedgerFile
from ..module_utils.node.rejoin.plan import HELD, Ledger


def work(directory: Path, *, check_mode: bool) -> dict[str, Any]:
    """Mark the ledger as held, under its lock."""
    ledger = LedgerFile(directory)
    before = ledger.read()
    if not directory.is_dir() or (isinstance(before, Ledger) and before.outcome == HELD):
        return {"changed": False}
    if not check_mode:
        with ledger.locked():
            ledger.write(0, HELD)
    return {"changed": True}


def main() -> None:
    """Entry point."""
    spec = {"state_directory": {"type": "path", "default": str(STATE_DIRECTORY)}}
    run_module(spec, lambda module: work(Path(module.params["state_directory"]), check_mode=module.check_mode))


if __name__ == "__main__":
    main()
