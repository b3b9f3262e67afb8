#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait until every vote of the cluster is present."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _quorum_wait
short_description: Wait until every vote of the cluster is present
description:
  - Runs on a node. A host may reboot only while the other nodes, the witness and all ZooKeeper servers vote.
extends_documentation_fragment:
  - pgha.cluster.attributes.info
  - pgha.cluster.attributes.internal
  - pgha.cluster.instance.member
options:
  timeout:
    description: Seconds.
    type: float
    default: 180
"""

EXAMPLES = r"""
- name: Wait until every vote of the cluster is present
  pgha.cluster._quorum_wait:
    name: n1
    manager: agent
"""

RETURN = r"""
#"""

import time
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.runner import Runner, run
from ..module_utils.common.wait import wait_until
from ..module_utils.stacks import managers


def work(params: dict[str, Any], runner: Runner) -> dict[str, Any]:
    """Wait."""
    wait_until(
        lambda: managers.has_all_votes(params["manager"], params["name"], runner),
        time.monotonic() + params["timeout"],
        "every node and the witness vote; the status playbook names the one that does not",
        1.0,
    )
    return {"changed": False}


def main() -> None:
    """Entry point."""
    arguments = {
        "name": {"type": "str", "required": True},
        "manager": {"type": "str", "choices": ["pacemaker", "agent", "patroni"], "required": True},
        "timeout": {"type": "float", "default": 180},
    }
    run_module(arguments, lambda module: work(module.params, run))


if __name__ == "__main__":
    main()
