# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether each server can have the disk on which the cluster's data is going to be, and use what is on it.

Pure. Asked before a server is touched: nothing that a deploy installs there would help. What lies on the disk is not
known yet; the role looks at that before it installs anything.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ..common.errors import PghaError
from ..stacks.shared_disk import is_shared
from ..storage.shared_disk.model import Look, label_of
from .deploy import READY
from .deploy_owner import commands, numbers, owner_of


def resources(found: Sequence[Mapping[str, Any]]) -> list[str]:
    """Return what the cluster runs, by any server's copy of its configuration: it may be stopped, or a server new."""
    return sorted({str(name) for one in found for name in one.get("resources") or ()})


def refuse_without_disk(found: Sequence[Mapping[str, Any]], cluster: str) -> None:
    """Refuse servers that cannot have the disk.

    :param found: what the discovery collected.
    :param cluster: its name; empty where nobody asks whose disk it is.
    :raises PghaError: a kernel without DRBD, a shared disk that a server of a new cluster does not see, or one that
        is not that of a cluster which runs.
    """
    disks = {str(one["name"]): one.get("disk") or {} for one in found}
    bare = [name for name, disk in disks.items() if "module" in disk and not disk["module"]["available"]]
    if bare:
        raise PghaError(
            f"The kernel of {' and '.join(bare)} has no module drbd.",
            expected="a kernel that can replicate the disk",
            next_step="install the distribution's full kernel and boot it (Debian: linux-image-amd64; its cloud "
            "kernels have none). A container shares its host's kernel and cannot have one. Nothing was changed.",
        )
    if _knows_data(found):
        _refuse_another_disk(found, cluster)
        return
    unseen = [f"{name} does not see the disk: {disk['problem']}." for name, disk in disks.items() if _away(disk)]
    if unseen:
        raise PghaError(
            " ".join(unseen),
            expected="one disk that both servers reach",
            next_step="correct pgha_disk, or what the storage shows to that server. Nothing was changed.",
        )


def _refuse_another_disk(found: Sequence[Mapping[str, Any]], cluster: str) -> None:
    """Refuse a name that leads elsewhere: the cluster mounts what it is told to. DRBD sees to that by itself."""
    if not cluster or "disk" in resources(found):
        return
    strange = []
    for one in found:
        look = Look.of(one.get("disk") or {})
        active = (one.get("postgres") or {}).get("role") == "primary"
        own = look.filesystem is not None and look.filesystem.label == label_of(cluster)
        # One that does not run the service may have lost its way to the disk: the status says so.
        if is_shared(one.get("disk") or {}) and (look.seen or active) and not own:
            strange.append(f"{one['name']} to {look.problem or look.device}")
    if strange:
        raise PghaError(
            f"pgha_disk does not lead to the disk of this cluster: {', '.join(strange)}.",
            expected=f"the disk whose file system has the label {label_of(cluster)} (`blkid`), by whichever name",
            next_step="name that disk. The data does not move by itself: for another disk make a new cluster, and "
            "restore the data there. Nothing was changed.",
        )


def refuse_other_numbers(found: Sequence[Mapping[str, Any]], first: str) -> dict[str, int]:
    """Return the numbers by which a server gets to know the user of the service; nothing where no disk moves.

    :param found: what the discovery collected.
    :param first: the server that a new cluster starts from.
    :raises PghaError: on a new cluster, a server that knows that user by another number. Where there is data the status
        says so, and a deploy may be what mends something worse.
    """
    runs = {str(one["name"]): (one.get("postgres") or {}).get("role") == "primary" for one in found}
    ordered = sorted(found, key=lambda one: (not runs[str(one["name"])], one["name"] != first))
    owners = {str(one["name"]): owner_of(one.get("disk") or {}) for one in ordered}
    wanted = numbers(list(owners.values()))
    mends = {name: commands(owner, wanted) for name, owner in owners.items()} if wanted else {}
    steps = [f"on {name}: {mend}" for name, mend in mends.items() if mend]
    if steps and not _knows_data(found):
        raise PghaError(
            f"{owners[first]['user']} has not the same number on {' and '.join(sorted(owners))}, or somebody else has "
            "it there. The disk knows its files by number: the service would start on one server only.",
            next_step="\n".join([*steps, "and run this again. Nothing was changed."]),
        )
    return wanted


def _knows_data(found: Sequence[Mapping[str, Any]]) -> bool:
    ready = any((one.get("attributes") or {}).get("pgha-data") == READY for one in found)
    return ready or "filesystem" in resources(found)


def _away(disk: Mapping[str, Any]) -> bool:
    return is_shared(disk) and not disk["seen"]
