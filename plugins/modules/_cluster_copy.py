#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fill an empty data directory from another cluster's backup."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _cluster_copy
short_description: Fill an empty data directory from another cluster's backup
description:
  - Run it as C(postgres). It only reads the repository.
  - The work runs detached and survives a lost connection. Repeat the call until RV(finished) is true.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
attributes:
  diff_mode:
    support: none
options:
  settings:
    description: The C(stanza) of the source, and this node's directories as in the settings of C(pgha-backup).
    type: dict
    required: true
  repository:
    description: The options of pgBackRest, as the text of a JSON object.
    type: str
    required: true
  target:
    description: The C(kind), C(value) and C(timeline) of the target.
    type: dict
    required: true
  token:
    description: Identifies the playbook run.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Copy the latest state
  pgha.cluster._cluster_copy:
    settings: {stanza: orders, data_directory: /var/lib/postgresql/17/main, bin_directory: /usr/lib/postgresql/17/bin}
    repository: "{{ {'repo1-path': '/mnt/backup'} | to_json }}"
    target: {}
    token: first
"""

RETURN = r"""
finished:
  description: Whether the copy is complete.
  returned: success
  type: bool
progress:
  description: What it is doing.
  returned: while it runs
  type: str
lines:
  description: What was done, as text.
  returned: when it has finished
  type: list
  elements: str
"""

import json
from typing import Any

from ..module_utils.backup import new_cluster
from ..module_utils.backup.config import config_of
from ..module_utils.backup.target import Target
from ..module_utils.common.boundary import run_module
from ..module_utils.postgres import pgdata
from ..module_utils.runtime import detached
from ..module_utils.runtime.progress import last_line

WAIT_SECONDS = 10.0


def work(params: dict[str, Any], *, check_mode: bool) -> dict[str, Any]:
    """Start or follow the copy."""
    if check_mode:
        return {"changed": True, "finished": True, "lines": []}
    config, target = config_of(params["settings"]), Target(**params["target"])

    def job() -> dict[str, Any]:
        return {"lines": new_cluster.copy(config, json.loads(params["repository"]), target)}

    base, key = pgdata.beside(config.data, "copy"), f"{config.stanza} {target}"
    if (found := detached.follow(base, key, job, WAIT_SECONDS, params["token"])) is None:
        return {"changed": True, "finished": False, "progress": last_line(pgdata.beside(config.data, "progress"))}
    return {"changed": True, "finished": True, **found}


def main() -> None:
    """Entry point."""
    arguments = {
        "settings": {"type": "dict", "required": True},
        # As a dict, each of its values would be masked wherever it occurs in the result.
        "repository": {"type": "str", "required": True, "no_log": True},
        "target": {"type": "dict", "required": True},
        "token": {"type": "str", "required": True, "no_log": False},
    }
    run_module(arguments, lambda module: work(module.params, check_mode=module.check_mode))


if __name__ == "__main__":
    main()
