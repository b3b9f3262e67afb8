#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports the state of sbd on a node."""

from __future__ import annotations

DOCUMENTATION = r"""
module: watchdog_info
short_description: Read the state of sbd and its watchdog
version_added: 0.2.0
description:
  - Reports whether sbd runs with its configuration file and has a watchdog open. A node without sbd is not a failure.
extends_documentation_fragment:
  - pgha.cluster.attributes.info
  - pgha.cluster.attributes.internal
options: {}
"""

EXAMPLES = r"""
- name: Read the state of sbd
  pgha.cluster.watchdog_info:
  register: found
"""

RETURN = r"""
watchdog:
  description: The state.
  returned: success
  type: dict
  contains:
    device: {description: The device that sbd has open; empty if it has none., type: str}
    timeout: {description: The configured timeout in seconds., type: int}
    current: {description: sbd and Pacemaker were started after the configuration last changed., type: bool}
    enabled: {description: sbd starts with Corosync., type: bool}
"""

from dataclasses import asdict
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.runner import Runner, run
from ..module_utils.fencing import watchdog


def work(runner: Runner) -> dict[str, Any]:
    """Read."""
    return {"changed": False, "watchdog": asdict(watchdog.read(runner, watchdog.CONFIG))}


def main() -> None:
    """Entry point."""
    run_module({}, lambda _module: work(run))


if __name__ == "__main__":
    main()
