# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Servers with one data directory on a disk that moves, in the words of servers that have one each.

Pure. What may take over, what is redundant and what is to be rebuilt is judged alike for all stacks, by a primary and
what follows it. Here the server that PostgreSQL runs on is the primary. The other one is a standby if its disk takes
part, it streams if it would have each commit now, and it is behind by the bytes that its disk still lacks. Two disks
that a verification has found to differ are followed and not the same: nothing proves the standby's blocks. That is so
of a disk that is replicated; for one that both servers reach see :mod:`shared`.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ..model.cluster import OUTSIDE, Seen
from ..operations.deploy_owner import differ
from ..operations.failover import DOWN, RECORD, UNSEEN
from ..storage.drbd import split_brain
from ..storage.drbd.forced_promotion import PREFIX
from ..storage.drbd.model import Generations, moment
from . import shared_disk

UP_TO_DATE = "UpToDate"
DISK = "disk-clone"
"""What the cluster's configuration calls the replicated disk."""


def part(disk: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return what the module drbd_info says of a server's part of the replicated disk; empty where it is not up."""
    return disk.get("resource") or {}


def follows(disk: Mapping[str, Any]) -> bool:
    """Tell from one side whether the other server's disk, or its own, would have each commit now."""
    said = part(disk)
    return said.get("connection") == "Connected" and (said["disk"], said["peer_disk"]) == (UP_TO_DATE, UP_TO_DATE)


def differing(disks: Iterable[Mapping[str, Any]]) -> int:
    """Return how many bytes a verification has marked on disks of which nothing else would tell that they differ.

    Each server keeps its own mark, and what only one of them knows counts, too.
    """
    return max((int(part(disk).get("out_of_sync") or 0) for disk in disks if follows(disk)), default=0)


def bar_of(constraints: Iterable[Mapping[str, Any]]) -> Mapping[str, Any]:
    """Return the constraint that bars every disk but that of its C(node) from promotion; empty when none is barred."""
    return next((one for one in constraints if one["id"].startswith(PREFIX) and DISK in one["resources"]), {})


def holder_of(constraints: Iterable[Mapping[str, Any]]) -> str:
    """Return the server that has barred the other one's disk, by the cluster's constraints; empty when none has."""
    return str(bar_of(constraints).get("node", ""))


def complete(disk: Mapping[str, Any], barred: bool = False) -> bool:
    """Tell whether a disk has every acknowledged commit. Consistent is less: another server may have gone on since.

    :param barred: another server has barred it, and went on. DRBD 8.4 calls it UpToDate until it sees that one again.
    """
    if shared_disk.is_shared(disk):
        return shared_disk.sees(disk)
    said = part(disk)
    # Connected to a server without a disk it is called so as well, whatever it lacks.
    return said.get("disk") == UP_TO_DATE and (not barred or follows(disk))


def _passive(one: Mapping[str, Any], primary: Mapping[str, Any], streaming: bool, differs: int) -> dict[str, Any]:
    postgres, disk = dict(one.get("postgres") or {}), one["disk"]
    common = shared_disk.is_shared(disk)
    if not (disk.get("seen") if common else part(disk)):
        return {**postgres, "role": UNSEEN if common else DOWN}
    return {
        **postgres,
        "role": "standby",
        "streaming": streaming,
        "differs": differs,
        # The same bytes: what the primary has written to them, they tell.
        "timeline": primary.get("timeline"),
        "system_identifier": primary.get("system_identifier") or postgres.get("system_identifier"),
    }


def _streams(found: Sequence[Mapping[str, Any]], active: Mapping[str, Any] | None, one: Mapping[str, Any]) -> bool:
    """Tell whether a server would have each commit now, by what it says itself."""
    if not shared_disk.is_shared(one["disk"]):
        return follows(one["disk"])
    return (
        active is not None
        and shared_disk.follows(one["disk"], active["disk"])
        and shared_disk.counts_in(found, one["name"])
    )


def _replica(own: Mapping[str, Any], disk: Mapping[str, Any], streaming: bool) -> dict[str, Any]:
    """Return what the primary's disk says of the other one: its own word counts, as the other server's may be late."""
    if shared_disk.is_shared(disk):
        synced, state, sync_state, lag = streaming, "disk not shared", "none", 0 if streaming else None
    else:
        said = part(own)
        synced = follows(own) and streaming
        state, sync_state = str(said.get("replication") or "unknown"), str(said.get("peer_disk") or "unknown")
        lag = said.get("out_of_sync")
    alike = "differs" if differing([own, disk]) else "sync"
    return {
        "state": "streaming" if synced else state,
        "sync_state": alike if synced else sync_state,
        "lag_bytes": lag,
        "lag_seconds": 0.0,
    }


def on_one_disk(found: Sequence[Mapping[str, Any]], holder: str = "") -> list[dict[str, Any]]:
    """Return what the servers said, in the words of a primary and its standbys; unchanged where no disk is meant.

    :param holder: the server that has barred the other one's disk; empty when none has.
    """
    disks = {str(one["name"]): one.get("disk") or {} for one in found}
    if not any(disks.values()):
        return [dict(one) for one in found]
    active = next((one for one in found if (one.get("postgres") or {}).get("role") == "primary"), None)
    primary = dict(active["postgres"]) if active else {}
    streams = {str(one["name"]): bool(disks[str(one["name"])]) and _streams(found, active, one) for one in found}
    told = []
    for one in found:
        item, name, disk = dict(one), str(one["name"]), disks[str(one["name"])]
        if one is active:
            others = {other: theirs for other, theirs in disks.items() if other != name and theirs}
            replicas = [{"name": other, **_replica(disk, theirs, streams[other])} for other, theirs in others.items()]
            item["postgres"] = primary | {"replicas": replicas}
        # One that hangs may go on in a moment: it is no standby.
        elif disk and (one.get("postgres") or {}).get("role") not in ("primary", "not answering", OUTSIDE):
            item["postgres"] = _passive(one, primary, streams[name], differing(disks.values()))
            item["postgres"]["cannot_read"] = active is not None and differ(active["disk"], disk)
        if disk and "attributes" in item:
            barred = holder not in ("", name)
            less = f"older than that of {holder}" if barred else ""
            item["attributes"] = {**item["attributes"], RECORD: "LATEST" if complete(disk, barred) else less}
        told.append(item)
    return told


def _compared(disk: Mapping[str, Any]) -> str:
    """Say when this server's disk and the other one were compared last, and what was found then."""
    last = disk.get("verified")
    if not last:
        return "no comparison on record"
    found = last["bytes_out_of_sync"]
    return f"compared {moment(last['at'])}" + (f" and {found // 1024} kB differed" if found else "")


def suspended(servers: Sequence[Seen]) -> bool:
    """Return whether the writes of a primary wait until nobody can have taken over from it."""
    return any(server.role == "primary" and bool(part(server.disk).get("suspended")) for server in servers)


def line_of(server: Seen) -> str:
    """Say in one line what a server's disk is at; empty without one."""
    disk = server.disk
    if not disk:
        return ""
    if shared_disk.is_shared(disk):
        return shared_disk.line_of(server.name, disk)
    said = part(disk)
    if not said:
        return f"disk of {server.name}: down"
    words = [said["role"], said["disk"], said["connection"]]
    progress = said.get("progress")
    if progress:
        share, left = progress.get("percent"), progress.get("seconds_left")
        words.append(progress["kind"] + (f" {share:.0f} %" if share is not None else ""))
        words += [f"{left} s left"] if left is not None else []
    elif said.get("out_of_sync"):
        words.append(f"{said['out_of_sync'] // 1024} kB differ")
    if said.get("suspended"):
        words.append("WRITES WAIT until the other server is fenced")
    if follows(disk) and not progress:
        words.append(_compared(disk))
    return f"disk of {server.name}: " + ", ".join(words)


def copy_of(name: str, disk: Mapping[str, Any]) -> split_brain.Copy:
    """Return a server's part of the disk as the comparison of both wants it."""
    said = part(disk)
    return split_brain.Copy(
        name=name,
        generations=Generations.of(disk.get("generations")),
        written=said.get("out_of_sync"),
        role=str(said.get("role") or ""),
        detected=disk.get("split_brain_seen"),
    )
