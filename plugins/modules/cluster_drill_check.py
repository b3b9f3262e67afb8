#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks whether a drill may run, and chooses its faults."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_drill_check
short_description: Check whether a failover drill may run, and choose its faults
version_added: 0.2.0
description:
  - Fails unless the cluster is healthy and redundant, and the operator has accepted what the faults may cost.
extends_documentation_fragment:
  - pgha.cluster.attributes.info
  - pgha.cluster.attributes.internal
options:
  servers:
    description: The result of the filter P(pgha.cluster.observed#filter).
    type: list
    elements: dict
    required: true
  expected:
    description: As for M(pgha.cluster.cluster_status).
    type: dict
    required: true
  faults:
    description: The faults in order; empty for all that the cluster's fencing allows.
    type: list
    elements: str
    default: []
  accept:
    description: The risks that the operator accepts, which are V(data_loss) and those of a switchover.
    type: list
    elements: str
    default: []
  client:
    description: The host that writes during the drill.
    type: str
    default: localhost
  target:
    description: The node of a standby cluster that becomes the test copy; empty to choose one.
    type: str
    default: ""
    version_added: 0.4.0
  hold:
    description: That copy stays writable. Refused on any other cluster.
    type: bool
    default: false
    version_added: 0.4.0
"""

EXAMPLES = r"""
- name: Check whether a drill may run
  pgha.cluster.cluster_drill_check:
    servers: "{{ hostvars | pgha.cluster.observed(groups['pgha_database'], 'pacemaker') }}"
    expected: "{{ pgha_config.expected }}"
"""

RETURN = r"""
faults:
  description: The faults in order.
  returned: success
  type: list
  elements: str
node:
  description: The node that becomes the test copy, or is it.
  returned: on a standby cluster
  type: str
  version_added: 0.4.0
lines:
  description: What will happen, as text.
  returned: success
  type: list
  elements: str
"""

from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.common.verdict import Value
from ..module_utils.operations.drill import DATA_LOSS, drill_plan, takeover_plan
from ..module_utils.operations.reasons import SEE_STATUS
from ..module_utils.operations.switchover import ACCEPTABLE
from ..module_utils.stacks.registry import read_observed
from ..module_utils.status.report import assess


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated parameters."""
    status = assess(read_observed(params["servers"], params["expected"]))
    if status.cluster.follows:
        node, lines = takeover_plan(status, params["faults"], params["target"], hold=params["hold"])
        return {"changed": False, "faults": [], "node": node, "lines": lines}
    if params.get("hold"):
        raise PghaError("pgha_drill_hold is for a standby cluster, and this one is in production. Nothing was changed.")
    plan = drill_plan(status, params["faults"], params["accept"], params["client"])
    if plan.verdict.blocks:
        codes = sorted({one.code for one in plan.verdict.reasons if one.value is not Value.SAFE})
        acceptable = set(codes) <= {*ACCEPTABLE, DATA_LOSS}
        raise PghaError(
            f"The drill is refused: {' '.join(plan.verdict.objections)} Nothing was changed.",
            next_step=f"to accept that, add -e pgha_accept={','.join(codes)}" if acceptable else SEE_STATUS,
        )
    lines = [reason.message for reason in plan.verdict.reasons]
    lines.append(f"The drill of {status.cluster.config.name} interrupts your clients with each of these faults:")
    lines += [f"{number}. {fault.title}" for number, fault in enumerate(plan.faults, 1)]
    return {"changed": False, "faults": [fault.code for fault in plan.faults], "lines": lines}


ARGUMENTS: dict[str, Any] = {
    "servers": {"type": "list", "elements": "dict", "required": True},
    "expected": {"type": "dict", "required": True},
    "faults": {"type": "list", "elements": "str", "default": []},
    "accept": {"type": "list", "elements": "str", "default": []},
    "client": {"type": "str", "default": "localhost"},
    "target": {"type": "str", "default": ""},
    "hold": {"type": "bool", "default": False},
}


def main() -> None:
    """Entry point."""
    run_module(ARGUMENTS, lambda module: decide(module.params))


if __name__ == "__main__":
    main()
