#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan a restore, and swap the recovered copy in."""

from __future__ import annotations

DOCUMENTATION = r"""
module: pgbackrest_restore
short_description: Plan a restore, and swap the recovered copy in
version_added: 0.2.0
description:
  - The steps of C(restore.yml) on the node that becomes the primary. Run it as C(postgres).
  - M(pgha.cluster.pgbackrest_job) recovers the copy between V(planned) and V(stopping).
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  cluster:
    description: The name of the cluster, which is that of its stanza.
    type: str
    required: true
  state:
    description:
      - V(planned) checks the target and the disk space. It makes a running primary archive its current WAL file.
      - V(swapped) exchanges the copy with the data directory, which is moved aside.
      - The others record the phase from which a second run continues.
    type: str
    choices: [planned, stopping, swapped, started, complete]
    required: true
  target:
    description: The target, as M(pgha.cluster.cluster_backup_check) returns it.
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: Check a restore to the end of the archive
  pgha.cluster.pgbackrest_restore:
    cluster: main
    state: planned
  become: true
  become_user: postgres
"""

RETURN = r"""
phase:
  description: The phase of an interrupted restore; empty if there is none.
  returned: for V(planned)
  type: str
lines:
  description: What was or will be done, as text.
  returned: success
  type: list
  elements: str
"""

from typing import Any

from ..module_utils.backup import restore
from ..module_utils.backup.config import BackupConfig, load
from ..module_utils.backup.pgbackrest import SETTLE_SECONDS, PgBackRest
from ..module_utils.backup.target import Target
from ..module_utils.common.boundary import run_module

STATES = ["planned", "stopping", "swapped", "started", "complete"]


def work(config: BackupConfig, params: dict[str, Any], *, check_mode: bool) -> dict[str, Any]:
    """Run one step."""
    if params["state"] == "planned":
        tool = PgBackRest(config.stanza, settle_seconds=SETTLE_SECONDS)
        return {
            "changed": False,
            **restore.describe(config, tool, Target(**params["target"])),
            "warnings": tool.warnings,
        }
    return {"changed": True, "lines": [] if check_mode else restore.advance(config, params["state"])}


def main() -> None:
    """Entry point."""
    arguments = {
        "cluster": {"type": "str", "required": True},
        "state": {"type": "str", "choices": STATES, "required": True},
        "target": {"type": "dict", "default": {}},
    }
    run_module(
        arguments, lambda module: work(load(module.params["cluster"]), module.params, check_mode=module.check_mode)
    )


if __name__ == "__main__":
    main()
