#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a daemon active and enabled, with the files that are on disk."""

from __future__ import annotations

DOCUMENTATION = r"""
module: daemon
short_description: Keep a daemon active and enabled, with the files that are on disk
version_added: 0.1.0
author:
  - pgha.cluster contributors (@pgha)
description:
  - Starts and enables a systemd unit. A running unit is restarted or reloaded if one of its files changed after it
    started, regardless of what changed the file.
  - A handler does that only in the run that changes the file. If that run fails or is killed before its handlers, the
    daemon keeps the old configuration, and later runs find nothing to do.
  - A file with a timestamp in the future is ignored, because the clock was set back since it changed.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  name:
    description: The name of the unit, with its suffix.
    type: str
    required: true
  files:
    description:
      - The files that the unit reads at startup. Include the unit file if a change to it needs a restart.
      - A directory includes all files in it. Missing paths are ignored.
    type: list
    elements: path
    default: []
  on_change:
    description: What makes a running unit read its files again.
    type: str
    choices: [restarted, reloaded]
    default: restarted
  start:
    description: Whether to start and enable the unit. If not, as for one that a cluster manager runs, it is disabled.
    type: bool
    default: true
    version_added: 0.2.0
  port:
    description: After a start or restart, wait until this TCP port is open on the loopback address.
    type: int
    version_added: 0.3.0
"""

EXAMPLES = r"""
- name: Start and enable pgha-agent
  pgha.cluster.daemon:
    name: pgha-agent.service
    files:
      - /etc/pgha/agent.json
      - /etc/systemd/system/pgha-agent.service
"""

RETURN = r"""
steps:
  description: The systemctl commands that were run, or in check mode would be.
  returned: success
  type: list
  elements: str
  sample: [restart]
newer:
  description: The files that the running unit had not read.
  returned: success
  type: list
  elements: str
  sample: [/etc/pgha/agent.json]
"""

import time
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import finish
from ..module_utils.common.runner import Runner, run
from ..module_utils.common.system.systemd import (
    RELOADED,
    RESTARTED,
    START_SECONDS,
    Unit,
    apply_steps,
    managed_steps_of,
    newer_than,
    read_unit,
    steps_of,
)
from ..module_utils.common.wait import listens, wait_until


def _newer(unit: Unit, files: list[str], on_change: str) -> list[str]:
    if not unit.active:
        return []
    return newer_than(unit.state_changed if on_change == RELOADED else unit.started, files)


def work(params: dict[str, Any], runner: Runner, *, check_mode: bool) -> dict[str, Any]:
    """Read the unit's state, and run the necessary systemctl commands."""
    name, on_change = params["name"], params["on_change"]
    unit = read_unit(runner, name)
    newer = _newer(unit, params["files"], on_change)
    steps = (steps_of if params.get("start", True) else managed_steps_of)(unit, newer, on_change)
    if steps and not check_mode:
        apply_steps(runner, name, steps)
        if (port := params.get("port")) and {"start", "restart"} & set(steps):
            deadline = time.monotonic() + START_SECONDS
            wait_until(lambda: listens("127.0.0.1", port), deadline, f"{name} listens on port {port}", 0.05)
    return {
        "changed": bool(steps),
        "steps": steps,
        "newer": newer,
        "diff": {
            "before": "".join(f"{name} has not read {path}\n" for path in newer),
            "after": "".join(f"systemctl {step} {name}\n" for step in steps),
        },
    }


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "files": {"type": "list", "elements": "path", "default": []},
            "on_change": {"type": "str", "choices": [RESTARTED, RELOADED], "default": RESTARTED},
            "start": {"type": "bool", "default": True},
            "port": {"type": "int"},
        },
        supports_check_mode=True,
    )
    finish(module, lambda: work(module.params, run, check_mode=module.check_mode))


if __name__ == "__main__":
    main()
