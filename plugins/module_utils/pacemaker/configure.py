# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Applies crmsh text to the cluster: read, plan, verify, write to an unchanged CIB, and render the diff."""

from __future__ import annotations

import copy
import xml.etree.ElementTree as ET
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from ..common.errors import PghaError
from . import cib, crmtext
from .gateway import Gateway
from .model import Action
from .parse import parse_actions
from .plan import Plan, make_plan, scratch

# A busy cluster updates its status often; each attempt takes well under a tenth of a second.
_ATTEMPTS = 20
# Settings that suspend Pacemaker's actions: for the cluster, for a node (permanent or transient), or for a resource.
_PAUSING = frozenset({"maintenance-mode", "maintenance", "is-managed"})
_PAUSING_PATHS = (
    "configuration/crm_config/cluster_property_set",
    "configuration/nodes/node/instance_attributes",
    "status/node_state/transient_attributes/instance_attributes",
    "configuration//meta_attributes",
)


@dataclass(frozen=True)
class Wanted:
    """The desired configuration.

    :ivar name: the managed set that owns these objects.
    """

    text: str
    name: str

    @property
    def statements(self) -> tuple[crmtext.Statement, ...]:
        """The parsed statements. Parse errors give line numbers only, so they quote no secret."""
        return crmtext.parse_text(self.text)


def read_and_plan(gateway: Gateway, wanted: Wanted) -> Plan:
    """Read the live CIB and plan."""
    live = cib.read(gateway.query_cib())
    base = scratch(live, wanted.statements, wanted.name)
    text, output = gateway.load(cib.write(base), crmtext.portable(wanted.text))
    hidden = crmtext.secret_values(wanted.text)
    found = tuple(crmtext.without_secrets(line, hidden) for line in crmtext.error_messages(output, wanted.statements))
    # crmsh accepts a group with a missing member, and silently drops the member.
    missing = [line for line in found if "refers to missing object" in line]
    if text is None and not any(line.startswith("line ") for line in found):
        found = _with_line(gateway, cib.write(base), wanted, found)
    if text is None or missing:
        raise PghaError(
            "The configuration is not valid; nothing was changed.",
            said="\n".join(missing or found) or crmtext.without_secrets(output, hidden),
            next_step="correct the configuration at the line shown",
        )
    return make_plan(live, base, cib.read(text), name=wanted.name)


def _with_line(gateway: Gateway, base: str, wanted: Wanted, found: Sequence[str]) -> tuple[str, ...]:
    """Find the statement that causes errors without a line number, such as schema violations.

    It is the last statement of the shortest prefix of the text that gives the same first error.
    """
    statements, hidden = wanted.statements, crmtext.secret_values(wanted.text)

    def reproduces(count: int) -> bool:
        text, output = gateway.load(base, "".join(f"{s.text}\n" for s in statements[:count]))
        return text is None and found[0] in crmtext.error_messages(crmtext.without_secrets(output, hidden), ())

    if not found or not reproduces(len(statements)):
        return tuple(found)
    low, high = 0, len(statements)
    while high - low > 1:
        middle = (low + high) // 2
        low, high = (low, middle) if reproduces(middle) else (middle, high)
    culprit = statements[high - 1]
    title = f"{culprit.kind} {culprit.name}".strip()
    return (f"line {culprit.line} ({title}): {found[0]}", *found[1:])


def check(gateway: Gateway, wanted: Wanted, plan: Plan) -> None:
    """Validate the desired CIB with crm_verify before anything changes."""
    # Without the status section: a removed clone that is still running is not a configuration error.
    alone = copy.deepcopy(plan.desired)
    for status in alone.findall("status"):
        status.clear()
    output = gateway.verify(cib.write(alone))
    if output is None:
        return
    hidden = crmtext.secret_values(wanted.text) | {pair.get("value", "") for pair in cib.secrets(plan.desired)}
    found = [crmtext.without_secrets(line, hidden) for line in crmtext.error_messages(output, wanted.statements)]
    raise PghaError(
        "Pacemaker would not accept the configuration; nothing was changed.",
        ran=["crm_verify", "--xml-file", "<the desired configuration>", "--verbose"],
        said="\n".join(found),
        next_step="correct the configuration at the line shown; errors without a line concern other CIB objects",
    )


def effect(gateway: Gateway, plan: Plan) -> tuple[Action, ...]:
    """Return what the cluster would do."""
    return parse_actions(gateway.simulate(cib.write(plan.desired)))


def resumed(plan: Plan) -> Plan:
    """Return the plan with all maintenance settings removed, to simulate what happens when maintenance ends.

    A resource's own parameters are kept, even if they have the same names.
    """
    desired = copy.deepcopy(plan.desired)
    for place in _PAUSING_PATHS:
        for attributes in desired.iterfind(place):
            for pair in [pair for pair in attributes if pair.get("name") in _PAUSING]:
                attributes.remove(pair)
    return replace(plan, desired=desired)


def apply(gateway: Gateway, plan: Plan) -> None:
    """Write the plan atomically, and only if the configuration has not changed since it was read."""
    for _attempt in range(_ATTEMPTS):
        if gateway.patch(cib.write(plan.live), cib.write(plan.desired)):
            return
        plan = rebase(plan, cib.read(gateway.query_cib()))
    raise PghaError(
        f"The CIB status changed during each of {_ATTEMPTS} attempts to write the configuration.",
        next_step="wait until the cluster is idle (crm_mon), then run again",
    )


def _stale(output: str | None = None) -> PghaError:
    return PghaError(
        "The CIB configuration changed after it was read; nothing was written.",
        said=output,
        next_step="run again to plan against the current CIB",
    )


def rebase(plan: Plan, fresh: ET.Element) -> Plan:
    """Rebase a plan onto a newer status. A newer configuration is refused: it would invalidate the plan and diff."""
    same = ET.tostring(cib.configuration(fresh)) == ET.tostring(cib.configuration(plan.live))
    if cib.version(fresh) != cib.version(plan.live) or not same:
        who = f"{fresh.get('update-user')} with {fresh.get('update-client')} on {fresh.get('update-origin')}"
        raise _stale(f"epoch was {plan.live.get('epoch')} and is {fresh.get('epoch')}, last changed by {who}")
    desired = copy.deepcopy(fresh)
    place = list(desired).index(cib.configuration(desired))
    desired[place] = copy.deepcopy(cib.configuration(plan.desired))
    desired.set("epoch", str(cib.version(fresh)[1] + 1))
    desired.set("num_updates", "0")
    return replace(plan, live=fresh, desired=desired)


def same_change(judged: Plan, now: Plan) -> Plan:
    """Return the newer plan if it makes the same changes as the one that was checked.

    :raises PghaError: one of these objects has changed since, so the write would differ from the diff shown.
    """
    if _written(judged) != _written(now):
        raise _stale()
    return now


def _written(plan: Plan) -> list[tuple[str, ...]]:
    def text(element: ET.Element | None) -> str:
        return "" if element is None else ET.tostring(element, encoding="unicode")

    return sorted(
        (change.key.section, change.key.id, text(change.before), text(change.after)) for change in plan.changes
    )


def difference(gateway: Gateway, wanted: Wanted, plan: Plan) -> dict[str, str]:
    """Return the change as crmsh text before and after, without secrets."""
    values = {pair.get("id"): pair.get("value") for pair in cib.secrets(plan.live)}
    after = _render(gateway, plan.desired, [(c.key, c.after) for c in plan.changes], values)
    before = _render(gateway, plan.live, [(c.key, c.before) for c in plan.changes], values)
    # An object whose change is shown needs no "managed" line.
    shown = {change.key for change in plan.changes}
    forgotten = [key.id for key in plan.no_longer_managed if key not in shown]
    taken = [key.id for key in plan.newly_managed if key not in shown]
    return {
        "before_header": f"configuration {wanted.name}",
        "after_header": f"configuration {wanted.name}",
        "before": before + "".join(f"# managed: {name}\n" for name in forgotten),
        "after": after + "".join(f"# managed: {name}\n" for name in taken),
    }


def _render(
    gateway: Gateway,
    root: ET.Element,
    shown: Iterable[tuple[cib.Key, ET.Element | None]],
    old: dict[str | None, str | None],
) -> str:
    there = {key: element for key, element in shown if element is not None}
    if not there:
        return ""
    root = copy.deepcopy(root)
    for key, element in cib.objects(root).items():
        # Show only the changed properties of a set.
        if element.tag == "nvpair" and key not in there:
            parent = next(part for part in root.iter() if any(child is element for child in part))
            parent.remove(element)
    cib.remove_unreadable(root, {key.id for key in there}.union(*map(cib.references, there.values())))
    for pair in cib.secrets(root):
        changed = old.get(pair.get("id"), pair.get("value")) != pair.get("value")
        pair.set("value", "(hidden, changed)" if changed else "(hidden)")
    ids: dict[str, None] = {}
    for key in there:
        if key.section == "fencing-topology":
            ids["type:fencing_topology"] = None
        elif key.section == "resources":
            ids.update(dict.fromkeys(sorted(cib.resource_ids(cib.objects(root)[key]))))
        else:
            ids[key.id.partition("/")[0]] = None
    return gateway.show(cib.write(root), list(ids))


def must_be_empty(plan: Plan) -> None:
    """Check that the plan made after applying is empty, so the cluster has the desired configuration."""
    if not plan.empty:
        left = sorted({c.key.id for c in plan.changes} | {k.id for k in plan.newly_managed})
        raise PghaError(
            "The configuration was written, but reading it again shows differences.",
            said=", ".join(left),
            expected="no difference",
            next_step="another client may be writing to the same objects: see 'journalctl -u pacemaker'",
        )
