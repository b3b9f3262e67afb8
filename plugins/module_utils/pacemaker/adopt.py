# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Applies changed parameters that a resource agent rereads at each operation, without restarting the resource.

Pacemaker restarts a resource whose parameters changed, on all nodes at once. For a database that is an outage, and
PGSQL.lock then keeps the old primary from starting. So the parameters are written in maintenance mode and the resource
is refreshed: Pacemaker probes it with the new parameters and finds it running.
"""

from __future__ import annotations

import copy
import xml.etree.ElementTree as ET
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace

from ..common.runner import Runner
from . import cib
from .gateway import Gateway
from .maintenance import MaintenanceWindow
from .plan import Plan

MAINTENANCE_SECONDS = 90.0
"""Maintenance mode expires after this long if the caller dies; the change itself takes a few seconds."""


def _primitive(root: ET.Element | None, name: str) -> ET.Element | None:
    if root is None:
        return None
    return next((one for one in root.iter("primitive") if one.get("id") == name), None)


def _parameters(primitive: ET.Element) -> set[tuple[str, str | None]]:
    pairs = primitive.findall("./instance_attributes/nvpair")
    return {(pair.get("name", ""), pair.get("value")) for pair in pairs}


def _agent(primitive: ET.Element) -> tuple[str | None, ...]:
    return tuple(primitive.get(name) for name in ("class", "provider", "type"))


def adopted(plan: Plan, without_restart: Mapping[str, Sequence[str]]) -> list[str]:
    """Return the resources in which only such parameters change; any other change needs a restart.

    :param without_restart: for each primitive, the parameters that its resource agent rereads at each operation.
    """
    found = []
    for name, allowed in without_restart.items():
        for change in plan.changes:
            before, after = _primitive(change.before, name), _primitive(change.after, name)
            if before is None or after is None or _agent(before) != _agent(after):
                continue
            differing = {parameter for parameter, _value in _parameters(before) ^ _parameters(after)}
            if differing and differing <= set(allowed):
                found.append(name)
    return found


def without(plan: Plan, resources: Sequence[str]) -> Plan:
    """Return the plan with the old parameters of these resources, to simulate the effect of the other changes."""
    desired = copy.deepcopy(plan.desired)
    for name in resources:
        before = _primitive(cib.configuration(plan.live), name)
        after = _primitive(cib.configuration(desired), name)
        if before is None or after is None:
            continue
        for attributes in after.findall("instance_attributes"):
            after.remove(attributes)
        after[:0] = [copy.deepcopy(attributes) for attributes in before.findall("instance_attributes")]
    return replace(plan, desired=desired)


def write_in_maintenance(gateway: Gateway, run: Runner, resources: Sequence[str], write: Callable[[], None]) -> None:
    """Enter maintenance mode, write, refresh these resources, and leave maintenance mode."""
    window = MaintenanceWindow(gateway, run, resources)
    window.open(MAINTENANCE_SECONDS)
    try:
        write()
    finally:
        window.close()
