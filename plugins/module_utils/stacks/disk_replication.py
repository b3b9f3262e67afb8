# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derives roles and replication state from the disks.

The node that runs the service is the primary. The other is a standby if its disk is up, it is streaming if it would
have every commit now, and its lag is what its disk still lacks. A shared disk has no second copy: there a node is
streaming if it sees the same file system and is an online member.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, TypeAlias

from ..model.cluster import NodeState
from ..model.service import Role
from ..ocf.attributes import LATEST
from ..storage.drbd.forced_promotion import PREFIX
from .disk_owner import ids_differ
from .disks import DrbdDisk, SharedDisk, differing_bytes, owner_of, read_disk
from .manager_report import best_report, read_report
from .node_facts import Facts
from .pacemaker_cib import Constraint

Disk: TypeAlias = "DrbdDisk | SharedDisk"

DISK_CLONE = "disk-clone"
"""The ID of the DRBD resource in the CIB."""


def fence_constraint(constraints: Iterable[Constraint]) -> Constraint | None:
    """Return the constraint by which DRBD's fence-peer handler allows promotion on its own node only."""
    return next((one for one in constraints if one.id.startswith(PREFIX) and DISK_CLONE in one.resources), None)


def _streams(disk: Disk, active: Disk | None, *, online: bool) -> bool:
    if isinstance(disk, DrbdDisk):
        return disk.replicating
    return isinstance(active, SharedDisk) and disk.same_as(active) and online


def _replica(active: Disk | None, passive: Disk, *, streaming: bool) -> dict[str, Any]:
    """Describe the passive disk from the primary's side, because the passive node's own report may be older."""
    if isinstance(passive, SharedDisk):
        state, sync_state, lag = "disk not shared", "none", 0 if streaming else None
    elif isinstance(active, DrbdDisk):
        streaming = streaming and active.replicating
        state, sync_state, lag = active.replication or "unknown", active.peer_state or "unknown", active.out_of_sync
    else:
        streaming, state, sync_state, lag = False, "unknown", "unknown", None
    if streaming:
        state, sync_state = "streaming", "differs" if differing_bytes([active, passive]) else "sync"
    return {"state": state, "sync_state": sync_state, "lag_bytes": lag, "lag_seconds": 0.0}


def _passive(postgres: Facts, disk: Disk, primary: Facts, *, streaming: bool, differs: int) -> dict[str, Any]:
    if not (disk.up if isinstance(disk, DrbdDisk) else disk.view.seen):
        return {**postgres, "role": (Role.DISK_NOT_SEEN if disk.shared else Role.DISK_DOWN).value}
    return {
        **postgres,
        "role": Role.STANDBY.value,
        "streaming": streaming,
        "differs": differs,
        # The disk holds the same bytes as the primary's.
        "timeline": primary.get("timeline"),
        "system_identifier": primary.get("system_identifier") or postgres.get("system_identifier"),
    }


def disk_status(node: NodeState, survivor: str) -> str:
    """Return ``LATEST`` if a node's disk has every acknowledged commit, else why not; empty if that is not known.

    :param survivor: the node that has fenced its peer's disk by a constraint, if any.
    """
    disk, banned = node.disk, survivor not in ("", node.name)
    if isinstance(disk, SharedDisk) and disk.usable:
        return LATEST
    if isinstance(disk, DrbdDisk) and disk.has_all_commits(banned=banned):
        return LATEST
    return f"older than that of {survivor}" if banned else ""


def with_disk_roles(servers: Sequence[Facts]) -> list[dict[str, Any]]:
    """Return the nodes' entries with the roles and replication state that follow from their disks."""
    services: Mapping[str, Facts] = {one["name"]: one.get("postgres") or {} for one in servers}
    disks = {one["name"]: disk for one in servers if (disk := read_disk(one["name"], one.get("disk") or {}))}
    primary = next((name for name, service in services.items() if service.get("role") == Role.PRIMARY), "")
    active = disks.get(primary)
    report = read_report(best_report(one.get("crm") or {} for one in servers))
    streams = {name: _streams(disk, active, online=report.member(name).online) for name, disk in disks.items()}
    entries = [dict(one) for one in servers]
    for entry in entries if disks else ():
        name = entry["name"]
        service, disk = services[name], disks.get(name)
        if name == primary:
            replicas = [
                {"name": other, **_replica(active, theirs, streaming=streams[other])}
                for other, theirs in disks.items()
                if other != name
            ]
            entry["postgres"] = {**service, "replicas": replicas}
        # A service that hangs may resume at any moment, so it is not a standby.
        elif disk and service.get("role") not in (Role.PRIMARY, Role.NOT_ANSWERING, Role.UNMANAGED):
            differs = differing_bytes(disks.values())
            entry["postgres"] = _passive(
                service, disk, services.get(primary, {}), streaming=streams[name], differs=differs
            )
            entry["postgres"]["cannot_read"] = ids_differ(owner_of(active), disk.owner)
    return entries
