# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions on the wanted PostgreSQL settings, for ``deploy.yml`` and ``reload.yml``.

PostgreSQL does not start a standby with lower limits than its WAL was written with (PostgreSQL manual, "Hot Standby:
Administrator's Overview"), and under a cluster manager every node starts as a standby, the future primary too. A lower
value would sit unnoticed in the file and keep the node down at the next failover. That does not apply to a disk that
moves, where PostgreSQL starts as the primary.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ..common.errors import PghaError
from ..model.cluster import ClusterState, NodeState
from ..model.service import StoredObjects
from ..model.settings import HOT_STANDBY_LIMITS, Origin, origins_limit
from ..postgres.config.setting_values import integer, word


def _number(value: object) -> float | None:
    """Parse an inventory value. PostgreSQL itself rejects one that is not a number, before the file is installed."""
    try:
        return float(str(value))
    except ValueError:
        return None


def _highest_in_wal(cluster: ClusterState, kept: Collection[str], name: str) -> tuple[int, str] | None:
    """Return the highest value in the data that is kept, and where it is."""
    values = [
        (node.settings.in_wal[name], f"the WAL of {node.name} was")
        for node in cluster.nodes
        if node.name in kept and name in node.settings.in_wal
    ]
    return max(values, key=lambda pair: pair[0], default=None)


def lowered(cluster: ClusterState, kept: Collection[str], *, new: bool = False) -> list[str]:
    """Return a sentence for each setting that is wanted below the value in the WAL.

    :param kept: the nodes that keep their data; the others are cloned.
    :param new: the data is yet to be created, and initdb writes it with PostgreSQL's defaults.
    """
    nodes = [node for node in cluster.nodes if node.settings.wanted and cluster.capabilities.streaming]
    sentences = []
    for name, default in HOT_STANDBY_LIMITS.items():
        written = (default, "a new cluster is") if new else _highest_in_wal(cluster, kept, name)
        if written is None:
            continue
        low: dict[str, list[str]] = {}
        for node in nodes:
            # Removing a setting from the inventory resets it to the default, which may lower it too.
            wanted = node.settings.wanted.get(name, default)
            number = _number(wanted)
            if number is not None and number < written[0]:
                low.setdefault(str(wanted).strip(), []).append(node.name)
        sentences += [
            f"{name} = {wanted} on {' and '.join(names)}, but {written[1]} written with {written[0]}."
            for wanted, names in low.items()
        ]
    return sentences


def refuse_lowered(cluster: ClusterState, kept: Collection[str], *, new: bool = False) -> None:
    """Refuse settings with which a node would not start again."""
    if sentences := lowered(cluster, kept, new=new):
        raise PghaError(
            "PostgreSQL would not start as a standby with these settings: " + " ".join(sentences),
            expected="on every node at least the value that the WAL was written with",
            next_step="set it back in pgha_postgresql_settings, to that value or more; a setting that is not listed "
            "there has the role's default or PostgreSQL's own. Lowering it is not supported: PostgreSQL accepts a "
            "lower value only if the primary restarts as a primary, and the cluster starts every node as a standby. "
            "Nothing was changed.",
        )


def refuse_without_logical(first: NodeState) -> None:
    """Refuse to adopt a database that may use logical replication with a lower ``wal_level``.

    PostgreSQL would not start with a logical slot, and a promoted standby would serve no subscriber.
    """
    wanted = first.settings.wanted.get("wal_level")
    if first.settings.wal_level == "logical" and wanted and str(wanted).lower() != "logical":
        raise PghaError(
            f"The database on {first.name} runs with wal_level = logical, but the cluster would set {wanted}: "
            "PostgreSQL would not start if a logical replication slot exists.",
            next_step="set wal_level: logical in pgha_postgresql_settings, for all nodes. If nothing needs it, "
            "remove it again once the cluster is running. Nothing was changed.",
        )


def _needs(node: NodeState, stored: StoredObjects, standbys: int) -> Iterator[tuple[str, int, int, str]]:
    """Yield each limit with PostgreSQL's default, the value that the node's data needs, and the reason."""
    users = sum(not slot.managed for slot in stored.slots)
    own = max(len(stored.slots) - users, standbys)
    yield "max_replication_slots", 10, users + own, f"{users} replication slots, and {own} for the cluster's standbys"
    yield origins_limit(node.data.version or 0), 10, stored.origins, f"{stored.origins} replication origins"
    prepared = stored.prepared_transactions
    yield "max_prepared_transactions", 0, prepared, f"{prepared} prepared transactions"


def _overridden(node: NodeState) -> set[str]:
    """Return the settings that override the inventory on a deployed node. Status reports on those."""
    assignments = node.settings.assignments
    deployed = any(one.origin is Origin.DEPLOY for one in assignments)
    return {one.name for one in assignments if deployed and one.origin in (Origin.ALTER_SYSTEM, Origin.FILE)}


def refuse_too_few(cluster: ClusterState, kept: Collection[str]) -> None:
    """Refuse limits that are too low for the slots, origins and prepared transactions in the data that is kept.

    PostgreSQL would not start, or a standby would get no slot.
    """
    standbys = len(cluster.nodes) - 1 if cluster.capabilities.streaming else 0
    for node in cluster.nodes:
        stored, wanted, overridden = node.data.stored, node.settings.wanted, _overridden(node)
        if node.name not in kept or stored is None or not wanted:
            continue
        for name, default, needed, what in _needs(node, stored, standbys):
            limit = integer(wanted.get(name, default))
            if name not in overridden and limit is not None and limit < needed:
                raise PghaError(
                    f"{name} = {limit} is too low for the data of {node.name}: {what}.",
                    next_step=f"set {name} to {needed} or more in pgha_postgresql_settings. Nothing was changed.",
                )
        logical = [slot.name for slot in stored.slots if slot.kind == "logical"]
        if logical and "wal_level" not in overridden and word(wanted.get("wal_level", "replica")) != "logical":
            raise PghaError(
                f"{node.name} has the logical replication slots {', '.join(logical)}, with which PostgreSQL does not "
                "start unless wal_level is logical.",
                next_step="set wal_level: logical in pgha_postgresql_settings, or drop the slots. Nothing was changed.",
            )
