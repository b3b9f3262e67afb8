# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the hosts for ``backup.yml``, ``verify_backup.yml`` and ``restore.yml``, and checks their preconditions."""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass
from typing import Any

from ..backup.target import Target
from ..common.calls import Result, reads
from ..common.errors import PghaError
from ..inventory.backup.recovery import recovery_arguments, search_arguments
from ..inventory.backup.restore_target import restore_target
from ..model.backups import SECOND
from ..model.cluster import ClusterState, NodeState
from ..postgres.disk_space import spare_of
from ..stacks.registry import read_cluster

STATUS = "run the status playbook. Nothing was changed."


def _configured(cluster: ClusterState) -> list[NodeState]:
    nodes = [node for node in cluster.nodes if node.backup]
    if not nodes:
        raise PghaError("No reachable node is set up for backups.", next_step="set pgha_backup, and run deploy.yml")
    return nodes


def backup_node(cluster: ClusterState) -> str:
    """Return the primary, without which pgBackRest takes no backup."""
    _configured(cluster)
    if len(cluster.primaries) != 1:
        raise PghaError("A backup needs exactly one reachable primary.", next_step=STATUS)
    if "archive_mode" in cluster.primaries[0].settings.restart_pending:
        raise PghaError("WAL archiving begins only with a restart.", next_step="run rolling_restart.yml first")
    return cluster.primaries[0].name


def verify_node(cluster: ClusterState, wanted: str) -> str:
    """Return the named node; or else a standby with a disk of its own, to spare the primary."""
    nodes = _configured(cluster)
    if wanted and wanted not in [node.name for node in nodes]:
        raise PghaError(f"{wanted} is not a reachable node with backups.", next_step=STATUS)
    streaming = cluster.capabilities.streaming
    return wanted or min(nodes, key=lambda node: (not (streaming and node.is_standby), not node.is_primary)).name


def recovery_node(cluster: ClusterState, wanted: str) -> str:
    """Return the primary, on which alone a new database can be created."""
    _configured(cluster)
    if len(cluster.primaries) != 1:
        raise PghaError("A new database needs exactly one reachable primary; a dump file does not.", next_step=STATUS)
    if wanted not in ("", primary := cluster.primaries[0].name):
        raise PghaError(f"A new database is recovered on the primary, {primary}.", next_step="leave pgha_target out")
    return primary


def rooms_beside(cluster: ClusterState, name: str) -> dict[str, dict[str, int]]:
    """Return what each file system of the other nodes can spare."""
    return {
        node.name: {one.directory: spare_of(one.total_bytes, one.free_bytes) for one in node.data.file_systems}
        for node in cluster.nodes
        if node.name != name and node.data.file_systems and cluster.capabilities.streaming
    }


def stanzas(cluster: ClusterState, name: str, chosen: str) -> tuple[list[str], list[str]]:
    """Return the stanzas that work, the best for a restore first, and a warning for one that is left out.

    :param chosen: ``pgha_repository``.
    """
    nodes = sorted(cluster.nodes, key=lambda node: not node.is_primary)
    state = next((node.backup for node in nodes if node.backup), None)
    if chosen == "second" and state and not state.second:
        raise PghaError("There is no second repository.", next_step="set pgha_backup.second, and run deploy.yml")
    if chosen or not state:
        return [name + SECOND * (chosen == "second")], []
    every = state.stanzas(name)
    working = state.readable(name) or every
    return working, [
        f"The stanza {one} is left out: its repository cannot be read." for one in every if one not in working
    ]


@dataclass(frozen=True)
class RestoreOrder:
    """Where a restore runs.

    :ivar node: it recovers the copy, and becomes the primary.
    :ivar bare: the cluster must be installed first.
    """

    node: str
    bare: bool


def restore_order(cluster: ClusterState, primary: str) -> RestoreOrder:
    """Choose the node.

    :param primary: ``pgha_primary``, for a cluster that has none.
    :raises PghaError: not every node can be proven stopped (S1).
    """
    if missing := [node.name for node in cluster.nodes if not node.reached]:
        raise PghaError(
            f"The restore is refused: {', '.join(missing)} cannot be reached, and might go on with the old data.",
            next_step="bring it back, or replace it with a new machine of that name. Nothing was changed.",
        )
    if begun := [node.name for node in cluster.nodes if node.backup and node.backup.restoring]:
        return RestoreOrder(begun[0], bare=False)
    if cluster.manager.maintenance or cluster.manager.maintenance_until:
        raise PghaError("The restore is refused: failover is paused, or a switchover is in progress.", next_step=STATUS)
    has_disk = [node.name for node in cluster.nodes if node.disk and node.disk.active]
    node = next(iter([*(one.name for one in cluster.primaries), *has_disk]), primary)
    deployed = any(one.member.verified or one.disk_configured for one in cluster.nodes)
    return RestoreOrder(node, bare=not (deployed and all(one.backup for one in cluster.nodes)))


def _sources(cluster: ClusterState, name: str, repository: str) -> Result:
    usable, warnings = stanzas(cluster, name, repository)
    primary = next((node.name for node in cluster.primaries if node.backup), "")
    return {"primary": primary, "source": usable[0], "stanzas": usable, "warnings": warnings}


def _read_target(options: dict[str, Any]) -> Target:
    to, point = (str(options.get(name, "")) for name in ("restore_to", "restore_point"))
    return restore_target(to, point, options.get("restore_timeline", 0), options.get("restore_before", ""))


@reads
def check_backup(servers: list[dict[str, Any]], name: str = "", repository: str = "") -> Result:
    """Return the primary, the standbys and the stanzas of a backup.

    :param name: that of the cluster.
    :param repository: ``first`` or ``second``; empty for those that work.
    """
    cluster = read_cluster(servers)
    standbys = [node.name for node in cluster.nodes if node.is_standby and node.backup]
    order = {"node": backup_node(cluster), "standbys": standbys if cluster.capabilities.streaming else []}
    return {**order, **_sources(cluster, name, repository)}


@reads
def check_verification(servers: list[dict[str, Any]], name: str = "", repository: str = "", node: str = "") -> Result:
    """Return the node that restores the latest backup on trial."""
    cluster = read_cluster(servers)
    return {"node": verify_node(cluster, node), **_sources(cluster, name, repository)}


@reads
def check_search(
    servers: list[dict[str, Any]], options: dict[str, Any], name: str = "", repository: str = "", node: str = ""
) -> Result:
    """Return the job of find_transactions.yml, for its run options without their prefix."""
    return {"arguments": search_arguments(options), **check_verification(servers, name, repository, node)}


@reads
def check_recovery(
    servers: list[dict[str, Any]], options: dict[str, Any], name: str = "", repository: str = "", node: str = ""
) -> Result:
    """Return the job of recover_data.yml, for its run options without their prefix."""
    cluster, arguments = read_cluster(servers), recovery_arguments(options, _read_target(options))
    node = verify_node(cluster, node) if options["recover_dump"] else recovery_node(cluster, node)
    rooms = f"--rooms={json.dumps(rooms_beside(cluster, node))}"
    return {"node": node, "arguments": [*arguments, rooms], **_sources(cluster, name, repository)}


@reads
def check_restore(
    servers: list[dict[str, Any]], options: dict[str, Any], name: str = "", repository: str = "", node: str = ""
) -> Result:
    """Return the target and the job of restore.yml.

    :param node: the one to use if there is no primary.
    """
    cluster, target = read_cluster(servers), _read_target(options)
    order, sources = restore_order(cluster, node), _sources(cluster, name, repository)
    if order.bare:
        # New servers get every repository of the inventory.
        del sources["stanzas"]
    return {"target": asdict(target), "arguments": ["recover", *target.arguments()], **asdict(order), **sources}
