# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan and preconditions of ``upgrade.yml``.

Pure.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field
from typing import Any

from ..common.calls import Result, reads
from ..common.errors import PghaError
from ..model.replication import SLOT_PREFIX
from ..model.versions import Since
from ..postgres.instance import Instance
from ..upgrade.places import Upgrade
from ..upgrade.steps import PASSIVE, PRIMARY, STANDBY, SWITCHED, Node, NodeFacts

Nodes = Mapping[str, NodeFacts]
RESUBSCRIBE = (
    "TRUNCATE the subscribed tables, then run ALTER SUBSCRIPTION ... ENABLE and ALTER SUBSCRIPTION ... REFRESH "
    "PUBLICATION, which copies them again"
)


@dataclass(frozen=True)
class UpgradePlan:
    """What the playbook does.

    :ivar action: ``none``, ``upgrade``, ``roll_back`` or ``complete``.
    :ivar orders: after an interruption, those that are still in a journal; none if another node is the primary now.
    """

    action: str
    lines: Sequence[str]
    orders: Mapping[str, Node] = field(default_factory=dict)
    extensions: Sequence[str] = ()


def _refused(reason: str, next_step: str = "run the status playbook") -> PghaError:
    return PghaError(f"The upgrade is refused: {reason}. Nothing was changed.", next_step=next_step)


def _interrupted(nodes: Nodes) -> UpgradePlan:
    journals = {name: one.journal for name, one in nodes.items() if one.journal}
    # A node removes its journal last, so after the switch one without a journal has finished.
    forward = any(one.phase == SWITCHED for one in journals.values())
    for name, journal in journals.items():
        if forward and journal.upgrade.new != nodes[name].new:
            version = journal.upgrade.new.version
            raise _refused(f"an upgrade to {version} was interrupted", "run this again with the inventory of that run")
        if nodes[name].role == PRIMARY != journal.role and any(one.paused for one in nodes.values()):
            raise _refused(f"{name} was promoted since an upgrade was interrupted", "end maintenance mode first")
    ordered = [name for name, journal in journals.items() if journal.role == PRIMARY]
    replaced = any(one.role == PRIMARY and name not in ordered for name, one in nodes.items())
    orders = {} if replaced else journals
    if forward:
        return UpgradePlan("complete", ["The interrupted upgrade is completed."], orders)
    return UpgradePlan("roll_back", ["The interrupted upgrade is rolled back."], orders)


def _reset_subscriptions(primary: NodeFacts, old: Instance) -> str:
    """Return the subscriptions that lose their list of tables and their position."""
    return ", ".join(primary.subscriptions) if old.version < Since.UPGRADE_KEEPS_SUBSCRIPTIONS else ""


def _obstacles(
    nodes: Nodes, primary: str, old: Instance, *, streaming: bool, accepted: Collection[str]
) -> Iterator[PghaError]:
    own = nodes[primary]
    if own.new.version < max(old.version, Since.UPGRADE_COPIES_LOCALE):
        yield _refused(f"postgresql_version is {own.new.version}, and the cluster runs {old.version}", "correct it")
    if own.new.version >= Since.NO_RADIUS and "radius" in own.hba_methods:
        reason = f"PostgreSQL {own.new.version} does not start with the method radius, which pg_hba.conf has"
        yield _refused(reason, "replace it in postgresql_hba, and deploy that with the present version")
    if own.new.port != old.port:
        yield _refused("postgresql_port has changed too", "change one thing at a time")
    if any(one.paused for one in nodes.values()):
        yield _refused("failover is paused")
    if not own.redundant and len(nodes) > 1:
        yield _refused("the cluster is not redundant")
    for name in (name for name in nodes if name != primary and streaming):
        if nodes[name].role != STANDBY or name.lower() not in map(str.lower, own.streaming):
            yield _refused(f"{name} is not streaming from {primary}")
    if not streaming and own.new.data_directory != old.data_directory:
        keep = f"keep its path: set postgresql_data_directory: {old.data_directory}"
        yield _refused("the data must stay on the cluster's disk", keep)
    kept = "logical" if old.version >= Since.UPGRADE_KEEPS_LOGICAL_SLOTS else ""
    lost = [name for name, kind in own.slots.items() if not name.startswith(SLOT_PREFIX) and kind != kept]
    if lost and "slot_left_behind" not in accepted:
        accept = "drop them, or accept it: -e pgha_accept=slot_left_behind"
        yield _refused(f"pg_upgrade does not keep the replication slots {', '.join(lost)}", accept)
    if (reset := _reset_subscriptions(own, old)) and "subscription_reset" not in accepted:
        yield _refused(
            f"pg_upgrade disables the subscriptions {reset} and empties their lists of tables, so they would discard "
            "every change once they are enabled",
            f"add -e pgha_accept=subscription_reset. After the upgrade, {RESUBSCRIBE}",
        )


def plan(nodes: Nodes, *, streaming: bool, accepted: Collection[str]) -> UpgradePlan:
    """Check the preconditions, and give each node its order.

    :raises PghaError: for the first precondition that fails.
    """
    if any(one.journal for one in nodes.values()):
        return _interrupted(nodes)
    primaries = {name: one.places for name, one in nodes.items() if one.role == PRIMARY and one.places}
    if len(primaries) != 1:
        raise _refused("there is not exactly one primary")
    ((primary, old),) = primaries.items()
    own, new = nodes[primary], nodes[primary].new
    if old.version == new.version:
        return UpgradePlan(
            "none", [f"The cluster runs PostgreSQL {new.version}. To upgrade, raise postgresql_version."]
        )
    for obstacle in _obstacles(nodes, primary, old, streaming=streaming, accepted=accepted):
        raise obstacle
    standbys = [name for name in nodes if name != primary and streaming]
    slots = [name for name in own.slots if name.startswith(SLOT_PREFIX)]
    roles = dict.fromkeys(nodes, STANDBY if streaming else PASSIVE) | {primary: PRIMARY}
    orders = {
        name: Node(Upgrade(one.places or old, one.new), roles[name], one.agent, standbys, slots)
        for name, one in nodes.items()
    }
    lines = [
        f"PostgreSQL {old.version} is upgraded to {new.version}. Writes on {primary} pause while pg_upgrade recreates "
        f"{own.relations} relations and {own.large_objects} large objects. That time grows with their number, "
        "not with their size.",
        *own.repairs,
        f"A failure rolls back, up to the point of no return: the first start of {new.version}.",
        f"After that, only a backup leads back to {old.version}."
        + ("" if own.backups else " pgha_backup is NOT set up."),
    ]
    if reset := _reset_subscriptions(own, old):
        lines.append(f"The subscriptions {reset} stay disabled. For each, {RESUBSCRIBE}.")
    return UpgradePlan("upgrade", lines, orders, own.extensions)


@reads
def check(nodes: dict[str, dict[str, Any]], *, streaming: bool = True, accept: Sequence[str] = ()) -> Result:
    """Return the plan for what ``inspect`` has found on each node."""
    facts = {name: NodeFacts.of(found) for name, found in nodes.items()}
    return asdict(plan(facts, streaming=streaming, accepted=accept))
