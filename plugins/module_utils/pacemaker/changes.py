# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes to the nodes and resources of a running cluster. With ``wait``, each ends when Pacemaker is idle."""

from __future__ import annotations

from dataclasses import asdict
from typing import Any

from ..common.errors import PghaError
from . import cib, parse, plan_node
from .gateway import Gateway
from .model import Failure

DEFAULT_WAIT = 30


def change_node(gateway: Gateway, wanted: plan_node.Wanted, wait: float, *, check_mode: bool = False) -> dict[str, Any]:
    """Set the state and the attributes of a node."""
    gateway.ready(wait or DEFAULT_WAIT)

    def plan() -> tuple[plan_node.Step, ...]:
        return plan_node.make_plan(parse.parse_attributes(cib.read(gateway.query_cib())), wanted)

    steps = plan()
    result = {
        "changed": bool(steps),
        "steps": [asdict(step) for step in steps],
        "diff": {"before": "".join(s.before_line for s in steps), "after": "".join(s.after_line for s in steps)},
    }
    if check_mode:
        return result
    for step in steps:
        gateway.set_attribute(wanted.node, step.name, step.value, step.lifetime)
    # Attributes reach the CIB through pacemaker-attrd, a moment after they were set.
    gateway.wait_until(lambda: not plan(), wait or DEFAULT_WAIT, lambda: _left(wanted, plan()))
    if wait:
        gateway.settle(wait)
    return result


def remove_node(gateway: Gateway, name: str, wait: float, *, check_mode: bool = False) -> dict[str, Any]:
    """Remove a node from the cluster, if it is in the CIB."""
    gateway.ready(wait or DEFAULT_WAIT)

    def known() -> bool:
        return name in parse.parse_attributes(cib.read(gateway.query_cib()))

    changed = known()
    result = {"changed": changed, "steps": [], "diff": {"before": f"node {name}\n" if changed else "", "after": ""}}
    if check_mode or not changed:
        return result
    online = {node.name for node in parse.parse_monitor(gateway.must_monitor()).nodes if node.online}
    if name in online:
        raise PghaError(
            f"{name} is online: a cluster member cannot be removed.",
            next_step=f"on {name}: systemctl stop pacemaker corosync",
        )
    gateway.remove_node(name)
    gateway.wait_until(lambda: not known(), wait or DEFAULT_WAIT, lambda: _still_present(name))
    if wait:
        gateway.settle(wait)
    return result


def _still_present(name: str) -> PghaError:
    """Return the error for a node that is still in the CIB after its removal."""
    return PghaError(
        f"{name} is still in the CIB after it was removed.",
        next_step="check that no node's corosync.conf still lists it, then run the playbook again",
    )


def _left(wanted: plan_node.Wanted, steps: tuple[plan_node.Step, ...]) -> PghaError:
    """Return the error for attributes that did not reach the CIB."""
    return PghaError(
        f"{wanted.node} still differs after its attributes were set.",
        said=", ".join(step.name for step in steps),
        next_step="see 'journalctl -u pacemaker' for another client that sets them",
    )


def clear_failures(
    gateway: Gateway, name: str | None, node: str | None, wait: float, *, check_mode: bool = False
) -> dict[str, Any]:
    """Clear the failures of a resource or all, on a node or all. It is an error if they recur."""
    gateway.ready(wait or DEFAULT_WAIT)

    def failures() -> tuple[Failure, ...]:
        monitor = parse.parse_monitor(gateway.must_monitor())
        attributes = parse.parse_attributes(cib.read(gateway.query_cib()))
        return plan_node.failures_of(monitor, attributes, name, node)

    found = failures()
    lines = [f"{f.resource}: {f.task} failed on {f.node}: {f.reason or f.status}\n" for f in found]
    result = {
        "changed": bool(found),
        "failures": [asdict(failure) for failure in found],
        "diff": {"before": "".join(lines), "after": ""},
    }
    if check_mode:
        return result
    if found:
        gateway.clean(name, node, refresh=False)
    if wait:
        gateway.settle(wait)
        back = failures()
        if back:
            raise PghaError(
                "The failures were cleaned up, but recurred.",
                said="; ".join(f"{f.resource}: {f.task} on {f.node}: {f.reason or f.status}" for f in back),
                next_step="fix the cause first: see 'journalctl -u pacemaker' on that node, and the service's own log",
            )
    return result


def promoted_nodes(gateway: Gateway, name: str, wait: float, *, check_mode: bool = False) -> list[str]:
    """Run the resource's monitor until an instance is promoted, and return where."""

    def roles() -> dict[str, str]:
        ours = plan_node.members_of(parse.parse_monitor(gateway.must_monitor()), name)
        # Pacemaker reports the role as soon as it has requested the action.
        return {place: one.role for one in ours if one.pending not in ("Starting", "Promoting") for place in one.nodes}

    def promoted() -> bool:
        held = roles().values()
        if "Promoted" in held:
            return True
        # Not during its start: the monitor would record it as stopped, possibly after the start has finished.
        if "Unpromoted" in held:
            gateway.check(name)
        return False

    def not_promoted() -> PghaError:
        return PghaError(
            f"{name} was not promoted on any node within {wait:g} seconds.",
            said=gateway.status_text(),
            next_step="run the status playbook to see what blocks the promotion of each node",
        )

    if not check_mode:
        gateway.wait_until(promoted, wait, not_promoted)
    return sorted(place for place, role in roles().items() if role == "Promoted")
