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

from ..module_utils.common.boundary import run_module
from ..module_utils.common.runner import run
from ..module_utils.common.system.systemd import SERVICE_OPTIONS, converge


def main() -> None:
    """Entry point."""
    run_module(SERVICE_OPTIONS, lambda module: converge(run, module.params, check_mode=module.check_mode))


if __name__ == "__main__":
    main()
