# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Detects changes since the deploy to the parts of the CIB that the safety rules depend on.

Pure.
"""

from __future__ import annotations

import xml.etree.ElementTree as ET
from collections.abc import Collection, Iterable, Iterator

from ..fencing.properties import FALSE
from .parse import nvpairs, parse_properties
from .safety_constraints import PRIMARY_VIPS, Constraint, for_drbd, for_streaming

LEFT_ON = {
    "startup-fencing": "a node that has not been seen counts as off without being fenced",
    "enable-startup-probes": "a primary that is already running goes unnoticed",
}
"""Properties that a deploy never sets, and the consequence of setting them to false."""


def _constraints(cib: ET.Element, constraints: Iterable[Constraint]) -> Iterator[str]:
    for constraint in constraints:
        element = cib.find(f"configuration/constraints/*[@id='{constraint.name}']")
        if element is None:
            yield f"the constraint {constraint.name} is missing from the CIB"
        elif not constraint.is_intact(element):
            yield f"the constraint {constraint.name} has been changed in the CIB"


def _postgresql(cib: ET.Element, mode: str) -> Iterator[str]:
    clone = cib.find("configuration/resources/clone[@id='postgresql-clone']")
    primitive = None if clone is None else clone.find("primitive")
    if clone is None or primitive is None:
        yield "the resource postgresql-clone is missing from the CIB"
        return
    params, meta = nvpairs(primitive, "instance_attributes"), nvpairs(clone, "meta_attributes")
    if primitive.get("provider") != "pgha":
        yield "the resource postgresql does not use the resource agent ocf:pgha:pgsql"
    for pairs, name, wanted in ((params, "rep_mode", mode), (meta, "promoted-max", "1")):
        if pairs.get(name) != wanted:
            yield f"{name} of the resource postgresql is {pairs.get(name, 'not set')} instead of {wanted}"
    for one in primitive.iterfind("operations/op"):
        if one.get("on-fail") in ("ignore", "block") or one.get("enabled", "").lower() in FALSE:
            yield f"the operation {one.get('id')} of the resource postgresql is disabled, or its failure is ignored"


def _has(cib: ET.Element, resource: str) -> bool:
    return cib.find(f"configuration/resources/*[@id='{resource}']") is not None


def drift(
    cib: ET.Element, *, streaming: bool, mode: str, fenced: bool, vips: Collection[str] | None = None
) -> Iterator[tuple[str, str]]:
    """Yield each difference with the command that reverts it; the command is empty if a deploy reverts it.

    :param vips: the kinds of VIP in the inventory; by default those in the CIB.
    """
    properties = parse_properties(cib)
    if fenced and properties.get("stonith-enabled") == "false":
        yield "stonith-enabled is false in the CIB: a lost primary is replaced without being fenced", ""
    policy, wanted = properties.get("no-quorum-policy", "stop"), "freeze" if fenced else "stop"
    if policy != wanted:
        yield f"no-quorum-policy is {policy} in the CIB instead of {wanted}", ""
    for name, cost in LEFT_ON.items():
        if properties.get(name, "").lower() in FALSE:
            yield f"{name} is false in the CIB: {cost}", f"on any node: crm_attribute --name {name} --delete"
    for holder in cib.iterfind("configuration//meta_attributes/nvpair[@name='requires']/../.."):
        requires, name = nvpairs(holder, "meta_attributes")["requires"], holder.get("id", holder.tag)
        ours = name in ("rsc_defaults", "postgresql", "postgresql-clone", "disk", "disk-clone", "service", "filesystem")
        if fenced and ours and requires in ("nothing", "quorum"):
            text = f"requires is {requires} for {name} in the CIB: a failover does not wait for fencing"
            yield text, f"on any node: crm configure edit, and remove requires={requires}"
    if streaming:
        kinds = [kind for kind in PRIMARY_VIPS if _has(cib, f"{kind}-address")] if vips is None else vips
        found = [*_constraints(cib, for_streaming(kinds)), *_postgresql(cib, mode)]
    else:
        found = [*_constraints(cib, for_drbd() if _has(cib, "disk-clone") else [])]
    yield from ((text, "") for text in found)
