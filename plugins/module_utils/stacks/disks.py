# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses the results of the modules drbd_info and shared_disk_info."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Any

from ..common.verdict import Verdict
from ..model.cluster import DiskState
from ..storage.drbd import split_brain
from ..storage.drbd.model import Generations, format_time
from ..storage.drbd.verification import verification
from ..storage.shared_disk.model import DiskView
from ..storage.shared_disk.plan import differences
from .disk_owner import Account, Owner

UP_TO_DATE = "UpToDate"
_STATES = ("role", "connection", "replication", "disk", "peer_disk", "peer_role")


@dataclass(frozen=True)
class DrbdDisk(DiskState):
    """A node's DRBD resource. The states are DRBD's own, and empty while the resource is down.

    :ivar out_of_sync: the bytes that are marked as different from the peer's.
    :ivar module_missing: the kernel has no DRBD module.
    :ivar copy: its data generations, for split brain detection.
    :ivar verifiable: whether an online verification can run now.
    """

    owner: Owner | None
    up: bool
    connection: str
    replication: str
    state: str
    peer_state: str
    peer_active: bool
    out_of_sync: int | None
    module_missing: bool
    copy: split_brain.Copy
    verifiable: Verdict

    @property
    def connected(self) -> bool:
        """Whether it is connected to its peer."""
        return self.connection == "Connected"

    @property
    def replicating(self) -> bool:
        """Whether both disks receive every write, as seen from this side."""
        return self.connected and self.state == self.peer_state == UP_TO_DATE

    def has_all_commits(self, *, banned: bool = False) -> bool:
        """Return whether it has every acknowledged commit. Consistent is not enough: the peer may have written since.

        :param banned: the peer has fenced it by a constraint and continued alone. DRBD 8.4 still reports UpToDate
            until it reconnects to the peer's disk; a connection to a diskless peer does not change that.
        """
        return self.state == UP_TO_DATE and (not banned or self.replicating)


@dataclass(frozen=True)
class SharedDisk(DiskState):
    """A node's view of a disk that both nodes access."""

    owner: Owner | None
    view: DiskView

    @property
    def usable(self) -> bool:
        """Whether the node can read the disk, and it holds a file system."""
        return self.view.seen and self.view.filesystem is not None

    def same_as(self, other: SharedDisk) -> bool:
        """Return whether both nodes see the same file system on the same disk."""
        mine, theirs = self.view.filesystem, other.view.filesystem
        if not (self.view.seen and other.view.seen) or mine is None or theirs is None:
            return False
        return mine.uuid == theirs.uuid and not any(differences({"one": self.view, "other": other.view}))


def owner_of(disk: DiskState | None) -> Owner | None:
    """Return the owner of the files on a disk; None without a disk, or for a service that runs as root."""
    return disk.owner if isinstance(disk, DrbdDisk | SharedDisk) else None


def differing_bytes(disks: Iterable[DiskState | None]) -> int:
    """Return how many bytes an online verification has marked on disks that otherwise look identical.

    Each node keeps its own bitmap, so a difference that only one of them knows counts too.
    """
    return max((one.out_of_sync or 0 for one in disks if isinstance(one, DrbdDisk) and one.replicating), default=0)


def _last_verification(last: Mapping[str, Any] | None) -> str:
    if not last:
        return "never verified"
    found = last["bytes_out_of_sync"]
    return f"verified {format_time(last['at'])}" + (f" and {found // 1024} kB differed" if found else "")


def _drbd_summary(disk: DrbdDisk, progress: Mapping[str, Any], verified: Mapping[str, Any] | None) -> str:
    words = [disk.copy.role, disk.state, disk.connection]
    if progress:
        share, left = progress.get("percent"), progress.get("seconds_left")
        words.append(progress["kind"] + (f" {share:.0f} %" if share is not None else ""))
        words += [f"{left} s left"] if left is not None else []
    elif disk.out_of_sync:
        words.append(f"{disk.out_of_sync // 1024} kB out of sync")
    if disk.suspended:
        words.append("I/O SUSPENDED until the peer is fenced")
    if disk.replicating and not progress:
        words.append(_last_verification(verified))
    return ", ".join(words)


def _drbd(name: str, facts: Mapping[str, Any], owner: Owner | None) -> DrbdDisk:
    up = bool(facts.get("resource"))
    resource = {**dict.fromkeys(_STATES, ""), **(facts.get("resource") or {})}
    out_of_sync, progress = resource.get("out_of_sync"), resource.get("progress") or {}
    generations = Generations.of(facts.get("generations"))
    disk = DrbdDisk(
        shared=False,
        active=resource["role"] == "Primary",
        suspended=bool(resource.get("suspended")),
        disconnected=resource["connection"] == "StandAlone",
        resyncing=(progress.get("kind"), progress.get("direction")) == ("resync", "target"),
        summary="down",
        owner=owner,
        up=up,
        connection=resource["connection"],
        replication=resource["replication"],
        state=resource["disk"],
        peer_state=resource["peer_disk"],
        peer_active=resource["peer_role"] == "Primary",
        out_of_sync=out_of_sync,
        module_missing="module" in facts and not facts["module"]["available"],
        copy=split_brain.Copy(name, generations, out_of_sync, resource["role"], facts.get("split_brain_seen")),
        verifiable=verification(resource if up else {}),
    )
    return replace(disk, summary=_drbd_summary(disk, progress, facts.get("verified"))) if up else disk


def _shared_summary(view: DiskView) -> str:
    if not view.seen:
        return f"NOT ACCESSIBLE ({view.problem})"
    if view.filesystem is None:
        return f"{view.device}, without the cluster's file system"
    where = f"mounted on {' and '.join(view.mounted)}" if view.mounted else "accessible, not mounted here"
    return f"{where}; file system {view.filesystem.uuid}, MMP owner {view.filesystem.holder or 'none'}"


def read_disk(name: str, facts: Mapping[str, Any]) -> DrbdDisk | SharedDisk | None:
    """Parse the disk facts of a node; None if it has reported none."""
    if not facts:
        return None
    ids = facts.get("owner")
    owner = Owner(Account(ids["user"], ids["users"]), Account(ids["group"], ids["groups"])) if ids else None
    if not facts.get("shared"):
        return _drbd(name, facts, owner)
    view = DiskView.of(facts)
    return SharedDisk(
        shared=True,
        active=bool(view.mounted),
        suspended=False,
        disconnected=False,
        resyncing=False,
        summary=_shared_summary(view),
        owner=owner,
        view=view,
    )
