# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether each node can use the disk that is to hold the cluster's data.

These checks run before a node is touched, because nothing that a deploy installs would help. The contents of the disk
are not known yet; the role checks them before it installs anything.
"""

from __future__ import annotations

from ..common.errors import PghaError
from ..common.system.platform_facts import FULL_KERNELS
from ..model.cluster import ClusterState
from ..storage.shared_disk.model import label_of
from .disk_owner import common_ids
from .disks import DrbdDisk, SharedDisk, owner_of


def _is_deployed(cluster: ClusterState) -> bool:
    return any(node.member.verified for node in cluster.nodes) or "filesystem" in cluster.manager.resources


def _refuse_another_disk(cluster: ClusterState) -> None:
    """Refuse a device name that resolves to another disk, which Pacemaker would mount. DRBD checks that itself."""
    if not cluster.config.name or "disk" in cluster.manager.resources:
        return
    label, foreign = label_of(cluster.config.name), []
    for node in cluster.nodes:
        if not isinstance(node.disk, SharedDisk):
            continue
        view = node.disk.view
        own = view.filesystem is not None and view.filesystem.label == label
        # A passive node may just have lost its paths to the disk, which status reports.
        if (view.seen or node.is_primary) and not own:
            foreign.append(f"on {node.name}: {view.problem or view.device}")
    if foreign:
        raise PghaError(
            f"pgha_disk is not the disk of this cluster ({'; '.join(foreign)}).",
            expected=f"the disk whose file system has the label {label} (`blkid`), under any of its names",
            next_step="set pgha_disk to that disk. To move to another disk, create a new cluster and restore the "
            "data there. Nothing was changed.",
        )


def check_disks(cluster: ClusterState) -> None:
    """Refuse nodes that cannot use the disk.

    :raises PghaError: for a kernel without DRBD, a shared disk that a node of a new cluster cannot access, or one that
        does not belong to the deployed cluster.
    """
    without = [node.name for node in cluster.nodes if isinstance(node.disk, DrbdDisk) and node.disk.module_missing]
    if without:
        raise PghaError(
            f"The kernel of {' and '.join(without)} has no drbd module.",
            expected="a kernel with DRBD support",
            next_step=f"install the distribution's full kernel and boot it ({FULL_KERNELS}; cloud kernels "
            "lack DRBD). A container shares its host's kernel and cannot use DRBD. Nothing was changed.",
        )
    if _is_deployed(cluster):
        _refuse_another_disk(cluster)
        return
    inaccessible = [
        f"{node.name} cannot access the disk: {node.disk.view.problem}."
        for node in cluster.nodes
        if isinstance(node.disk, SharedDisk) and not node.disk.view.seen
    ]
    if inaccessible:
        raise PghaError(
            " ".join(inaccessible),
            expected="one disk that both nodes can access",
            next_step="correct pgha_disk, or the LUN mapping for that node. Nothing was changed.",
        )


def service_ids(cluster: ClusterState, first: str) -> dict[str, int]:
    """Return the UID and GID with which to create the service's user; empty if that user is not known on every node.

    :param first: the node that a new cluster starts from.
    :raises PghaError: if the nodes of a new cluster disagree on the IDs. For a deployed cluster status reports that
        instead, because the deploy may be needed to fix something worse.
    """
    ordered = sorted(cluster.nodes, key=lambda node: (not node.is_primary, node.name != first))
    owners = {node.name: owner for node in ordered if (owner := owner_of(node.disk))}
    if not owners or len(owners) < len(ordered):
        return {}
    wanted = common_ids(list(owners.values()))
    steps = [f"on {name}: {command}" for name, owner in owners.items() if (command := owner.renumber_command(wanted))]
    if steps and not _is_deployed(cluster):
        raise PghaError(
            f"{owners[first].user.name} has a different UID or GID on {' and '.join(sorted(owners))}, or its ID "
            "belongs to another account there. The file system stores owners by ID, so the service would start on "
            "one node only.",
            next_step="\n".join([*steps, "then run this again. Nothing was changed."]),
        )
    return wanted
