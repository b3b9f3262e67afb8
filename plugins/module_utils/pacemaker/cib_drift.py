# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Detects changes since the deploy to the parts of the CIB that the safety rules depend on.

Pure. This module util is private to the collection.
"""

from __future__ import annotations

import xml.etree.ElementTree as ET
from collections.abc import Iterator, Mapping

from .parse import parse_properties

BANS = {
    "data-must-be-proven": {("pgha-data", "not_defined", ""), ("pgha-data", "ne", "ready")},
    "memory-must-be-current": {("pgha-current", "not_defined", "")},
    "only-with-every-commit": {
        ("postgresql-data-status", "defined", ""),
        ("postgresql-data-status", "ne", "LATEST"),
        ("postgresql-data-status", "ne", "STREAMING|SYNC"),
    },
    "only-who-answers": {("postgresql-status", "eq", "STOP")},
    "only-a-complete-disk": {("master-disk", "not_defined", ""), ("master-disk", "lt", "10")},
}
"""Location rules with the score -INFINITY, and their expressions."""
ASYNC = ("postgresql-data-status", "ne", "STREAMING|ASYNC")
STREAMING = (
    *(name for name in BANS if name != "only-a-complete-disk"),
    "write-with-primary",
    "replication-with-primary",
    "promote-before-write",
    "promote-before-replication",
)
DRBD = ("only-a-complete-disk", "service-with-disk", "promote-before-service")
LEFT_ON = {
    "startup-fencing": "a node that has not been seen counts as off without being fenced",
    "enable-startup-probes": "a primary that is already running goes unnoticed",
}
"""Properties that a deploy never sets, and the consequence of setting them to false."""
FALSE = ("false", "no", "n", "off", "0")


def _constraint(cib: ET.Element, name: str, mode: str) -> str:
    element = cib.find(f"configuration/constraints/*[@id='{name}']")
    if element is None:
        return f"the constraint {name} is missing from the CIB"
    if name in BANS:
        wanted = BANS[name] | ({ASYNC} if name == "only-with-every-commit" and mode == "async" else set())
        found = {
            (one.get("attribute"), one.get("operation"), one.get("value", "")) for one in element.iter("expression")
        }
        intact = found == wanted and [rule.get("score") for rule in element.iterfind("rule")] == ["-INFINITY"]
    elif element.tag == "rsc_order":
        intact = element.get("kind", "Mandatory") == "Mandatory"
    else:
        intact = element.get("score") in ("INFINITY", "+INFINITY")
    return "" if intact else f"the constraint {name} has been changed in the CIB"


def _pairs(element: ET.Element, kind: str) -> Mapping[str, str]:
    return {one.get("name", ""): one.get("value", "") for one in element.iterfind(f"{kind}/nvpair")}


def _postgresql(cib: ET.Element, mode: str) -> Iterator[str]:
    clone = cib.find("configuration/resources/clone[@id='postgresql-clone']")
    primitive = None if clone is None else clone.find("primitive")
    if clone is None or primitive is None:
        yield "the resource postgresql-clone is missing from the CIB"
        return
    params, meta = _pairs(primitive, "instance_attributes"), _pairs(clone, "meta_attributes")
    if primitive.get("provider") != "pgha":
        yield "the resource postgresql does not use the wrapper ocf:pgha:pgsql"
    for name in ("pgctl", "psql"):
        if "/pgha-" not in params.get(name, ""):
            yield f"the parameter {name} of the resource postgresql is not our wrapper"
    for pairs, name, wanted in ((params, "rep_mode", mode), (meta, "promoted-max", "1"), (meta, "notify", "true")):
        if pairs.get(name) != wanted:
            yield f"{name} of the resource postgresql is {pairs.get(name, 'not set')} instead of {wanted}"
    for one in primitive.iterfind("operations/op"):
        if one.get("on-fail") in ("ignore", "block") or one.get("enabled", "").lower() in FALSE:
            yield f"the operation {one.get('id')} of the resource postgresql is disabled, or its failure is ignored"


def drift(cib: ET.Element, *, streaming: bool, mode: str, fenced: bool) -> Iterator[tuple[str, str]]:
    """Yield each difference with the command that reverts it; the command is empty if a deploy reverts it."""
    properties = parse_properties(cib)
    fencing = properties.get("stonith-enabled", "true").lower() not in FALSE
    if fenced and not fencing:
        yield "stonith-enabled is false in the CIB: a lost primary is replaced without being fenced", ""
    policy, wanted = properties.get("no-quorum-policy", "stop"), "freeze" if fenced else "stop"
    if policy != wanted:
        yield f"no-quorum-policy is {policy} in the CIB instead of {wanted}", ""
    for name, cost in LEFT_ON.items():
        if properties.get(name, "").lower() in FALSE:
            yield f"{name} is false in the CIB: {cost}", f"on any node: crm_attribute --name {name} --delete"
    for holder in cib.iterfind("configuration//meta_attributes/nvpair[@name='requires']/../.."):
        requires, name = _pairs(holder, "meta_attributes")["requires"], holder.get("id", holder.tag)
        ours = name in ("rsc_defaults", "postgresql", "postgresql-clone", "disk", "disk-clone", "service", "filesystem")
        if fenced and ours and requires in ("nothing", "quorum"):
            text = f"requires is {requires} for {name} in the CIB: a failover does not wait for fencing"
            yield text, f"on any node: crm configure edit, and remove requires={requires}"
    if not streaming:
        replicated = cib.find("configuration/resources/clone[@id='disk-clone']") is not None
        found = [_constraint(cib, name, mode) for name in DRBD if replicated]
    else:
        found = [*(_constraint(cib, name, mode) for name in STREAMING), *_postgresql(cib, mode)]
    yield from ((text, "") for text in found if text)
