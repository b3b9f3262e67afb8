#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge what the probes have found on all hosts."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _preflight_check
short_description: Judge what the probes have found on all hosts
description:
  - Runs on the controller. It does not fail, so that the playbook can print the whole report.
extends_documentation_fragment:
  - pgha.cluster.attributes.info
  - pgha.cluster.attributes.internal
options:
  hosts:
    description: The C(name) of each host, whether it is a C(node), its C(facts), the C(problems) of its variables,
      and its C(probes) or an C(error).
    type: list
    elements: dict
    required: true
  ports:
    description: The ports of all hosts.
    type: list
    elements: dict
    required: true
  since:
    description: The controller's time before the probes.
    type: float
    required: true
  drbd_exposed_on:
    description: The clients' subnets, if DRBD would replicate over them.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Judge what the probes have found on all hosts
  pgha.cluster._preflight_check:
    hosts: [{name: n1, error: unreachable}]
    ports: []
    since: 1700000000
"""

RETURN = r"""
obstacles:
  description: The code of each obstacle.
  returned: success
  type: list
  elements: str
lines:
  description: The report.
  returned: success
  type: list
  elements: str
"""

import time
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.verdict import Value
from ..module_utils.model.ports import Port
from ..module_utils.operations.preflight import PYTHON, FenceAnswer, Host, Probes, findings


def _host(given: dict[str, Any]) -> Host:
    facts, found = given.get("facts") or {}, given.get("probes")
    if found:
        blocked, fencing = [Port(**port) for port in found["blocked"]], [FenceAnswer(**row) for row in found["fencing"]]
        found = Probes(**{**found, "blocked": blocked, "fencing": fencing})
    return Host(
        given["name"],
        node=bool(given.get("node")),
        error=" ".join(str(given.get("error") or "").split()),
        family=facts.get("os_family", ""),
        platform=f"{facts['distribution']} {facts['distribution_major_version']}" if "distribution" in facts else "",
        architecture=facts.get("architecture", ""),
        python=tuple(facts.get("python", {}).get("version_info", PYTHON)[:2]),
        problems=given.get("problems") or (),
        probes=found or None,
    )


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated parameters."""
    hosts, ports = list(map(_host, params["hosts"])), [Port(**port) for port in params["ports"]]
    found = list(findings(hosts, ports, (params["since"], time.time()), params.get("drbd_exposed_on", ())))
    obstacles = [reason for reason in found if reason.value is not Value.SAFE]
    lines = [f"Obstacle: {reason.message}" for reason in obstacles]
    lines += [f"Note: {reason.message}" for reason in found if reason.value is Value.SAFE]
    lines += [] if obstacles else [f"No obstacle on {', '.join(host.name for host in hosts)}."]
    return {"changed": False, "obstacles": [reason.code for reason in obstacles], "lines": lines}


ARGUMENTS: dict[str, Any] = {
    "hosts": {"type": "list", "elements": "dict", "required": True},
    "ports": {"type": "list", "elements": "dict", "required": True},
    "since": {"type": "float", "required": True},
    "drbd_exposed_on": {"type": "list", "elements": "str", "default": []},
}


def main() -> None:
    """Entry point."""
    run_module(ARGUMENTS, lambda module: decide(module.params))


if __name__ == "__main__":
    main()
