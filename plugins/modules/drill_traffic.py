#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controls the client of a drill."""

from __future__ import annotations

DOCUMENTATION = r"""
module: drill_traffic
short_description: Write to a cluster during a drill, and check every acknowledged commit
version_added: 0.2.0
description:
  - Runs on a client of the cluster. In the background, a writer commits 50 rows a second to the database C(pgha_drill),
    and an observer for each node checks whether it accepts writes.
  - They end by themselves an hour after the last call.
requirements:
  - psycopg2
extends_documentation_fragment:
  - pgha.cluster.attributes.drill
  - pgha.cluster.attributes.internal
options:
  state:
    description:
      - V(started) starts the traffic. V(marked) notes that O(fault) comes next. V(measured) returns the figures so far,
        and V(stopped) also ends the traffic.
    type: str
    choices: [started, marked, measured, stopped]
    required: true
  directory:
    description: The directory for the ledger. It is created, and removed at the end.
    type: path
    required: true
  address:
    description: The clients' endpoint.
    type: str
    required: true
  port:
    description: The port of PostgreSQL.
    type: int
    default: 5432
  password:
    description: The password of the drill's role.
    type: str
    required: true
  nodes:
    description: The address of each database node, by name.
    type: dict
    default: {}
  streaming:
    description: Whether the standbys answer queries.
    type: bool
    default: true
  fault:
    description: The fault that comes next.
    type: str
    default: ""
  node:
    description: The node that it hits.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Start the traffic
  pgha.cluster.drill_traffic:
    state: started
    directory: ~/.ansible/pgha-drill-shop
    address: 192.0.2.100
    password: "{{ password }}"
    nodes: {n1: 192.0.2.11, n2: 192.0.2.12}
"""

RETURN = r"""
figures:
  description: The input of the drill's report.
  returned: with V(measured) and V(stopped)
  type: dict
violations:
  description: How the guarantees were broken so far.
  returned: with V(measured) and V(stopped)
  type: list
  elements: str
"""

from pathlib import Path
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.drill.client import Login
from ..module_utils.drill.traffic import NAME, Traffic
from ..module_utils.drill.verdict import violations


def work(params: dict[str, Any]) -> dict[str, Any]:
    """Carry out one call."""
    traffic = Traffic(
        Path(params["directory"]), params["address"], Login(NAME, NAME, params["password"], params["port"])
    )
    if params["state"] == "started":
        traffic.start(params["nodes"], standbys_answer=params["streaming"])
        return {"changed": True}
    if params["state"] == "marked":
        traffic.begin(params["fault"], params["node"])
        return {"changed": False}
    figures = traffic.measure()
    if params["state"] == "stopped":
        traffic.stop()
    return {"changed": params["state"] == "stopped", "figures": figures, "violations": list(violations(figures))}


def main() -> None:
    """Entry point."""
    arguments = {
        "state": {"type": "str", "choices": ["started", "marked", "measured", "stopped"], "required": True},
        "directory": {"type": "path", "required": True},
        "address": {"type": "str", "required": True},
        "port": {"type": "int", "default": 5432},
        "password": {"type": "str", "required": True, "no_log": True},
        "nodes": {"type": "dict", "default": {}},
        "streaming": {"type": "bool", "default": True},
        "fault": {"type": "str", "default": ""},
        "node": {"type": "str", "default": ""},
    }
    run_module(arguments, lambda module: work(module.params), supports_check_mode=False)


if __name__ == "__main__":
    main()
