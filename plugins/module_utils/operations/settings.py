# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions on the wanted PostgreSQL settings, for ``deploy.yml`` and ``reload.yml``."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ..common.errors import PghaError
from ..model.cluster import ClusterState, NodeState
from ..model.service import StoredObjects
from ..model.settings import Origin, origins_limit
from ..model.versions import decodes
from ..postgres.config.setting_rules import integer, word


def refuse_without_logical(first: NodeState) -> None:
    """Refuse to adopt a database that may use logical replication with a lower ``wal_level``.

    PostgreSQL would not start with a logical slot, and a promoted standby would serve no subscriber.
    """
    wanted = first.settings.wanted.get("wal_level")
    if first.settings.wal_level == "logical" and wanted and not decodes(first.data.version or 0, str(wanted).lower()):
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
    # A clone needs two, and the cluster manager one when the clients have taken every connection.
    yield "max_wal_senders", 10, standbys and standbys + 2, "its standbys, and a rebuild"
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
        wal_level = word(wanted.get("wal_level", "replica"))
        if logical and "wal_level" not in overridden and not decodes(node.data.version or 0, wal_level):
            raise PghaError(
                f"{node.name} has the logical replication slots {', '.join(logical)}, with which PostgreSQL does not "
                "start unless wal_level is logical.",
                next_step="set wal_level: logical in pgha_postgresql_settings, or drop the slots. Nothing was changed.",
            )
