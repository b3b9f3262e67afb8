# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about a DRBD device or a shared disk. A disk that is merely behind is reported as a standby."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ..model.advice import RECHECK
from ..model.cluster import ClusterState, NodeState
from ..model.codes import Code
from ..model.findings import Finding
from ..storage.drbd import split_brain
from ..storage.shared_disk.plan import differences
from .disk_owner import common_ids, ids_differ
from .disk_replication import fence_constraint
from .disks import DrbdDisk, SharedDisk, differing_bytes, owner_of
from .pacemaker_cib import Cib

TAKEOVER_RESOURCES = ("filesystem", "write-address", "postgresql", "application")
"""The resources that a node must be able to start in order to take over."""


def _shared_access(name: str, disk: SharedDisk) -> Iterator[Finding]:
    view = disk.view
    if not view.seen:
        yield Finding(
            Code.SHARED_DISK_INACCESSIBLE,
            f"{name} cannot access the shared disk: {view.problem}. The service cannot move there",
            f"on {name}: repair its paths to the storage (cables, zoning, multipath -ll, iscsiadm -m session)",
        )
    elif view.filesystem is None:
        yield Finding(
            Code.SHARED_DISK_WITHOUT_FILE_SYSTEM,
            f"{name} sees a shared disk without the cluster's file system ({view.device})",
            "check with blkid that pgha_disk names the right device; if the disk is lost: docs/runbooks/disks.md",
        )
    elif not view.filesystem.protected:
        yield Finding(
            Code.SHARED_DISK_UNPROTECTED,
            f"the shared disk has no multi-mount protection: {name} could mount it a second time",
        )


def _shared(cluster: ClusterState) -> Iterator[Finding]:
    disks = {node.name: node.disk for node in cluster.nodes if isinstance(node.disk, SharedDisk)}
    for name, disk in disks.items():
        yield from _shared_access(name, disk)
    views = {name: disk.view for name, disk in disks.items() if disk.view.seen}
    uuids = {name: view.filesystem.uuid for name, view in views.items() if view.filesystem is not None}
    reasons = [reason.message for reason in differences(views)]
    if len(set(uuids.values())) > 1:
        listed = ", ".join(f"{name} {one}" for name, one in uuids.items())
        reasons.append(f"the nodes see different file systems ({listed}).")
    if reasons:
        yield Finding(
            Code.SHARED_DISK_MISMATCH,
            f"TWO DIFFERENT DISKS: {' '.join(reasons)} Neither node sees what the other writes",
            "keep Pacemaker from moving the service (crm maintenance on), then correct the LUN mapping",
        )
    mounted = [name for name, view in views.items() if view.mounted]
    if len(mounted) > 1:
        yield Finding(
            Code.SHARED_DISK_MOUNTED_TWICE,
            f"THE SHARED DISK IS MOUNTED ON {' AND '.join(mounted)}: this corrupts the file system",
            cluster.advice.stop_primary,
        )


def _failures(node: NodeState, cib: Cib) -> Iterator[Finding]:
    """A failure can ban a node for several minutes, and nothing that runs there shows it."""
    name = node.name
    cleanup = f"fix the cause, then on {name}: crm_resource --cleanup --node {name}"
    for failure in (one for one in cib.failures if one.node == name and one.resource in TAKEOVER_RESOURCES):
        why = f" ({failure.reason})" if failure.reason else ""
        if failure.task == "start":
            message = (
                f"{name} cannot take over: {failure.resource} could not be started there{why}, and Pacemaker "
                "retries only after the failure timeout"
            )
            yield Finding(Code.RESOURCE_START_FAILED, message, cleanup)
        else:
            message = (
                f"{failure.resource} has failed on {name}{why}: until the failure timeout, Pacemaker may not move "
                "the service there"
            )
            yield Finding(Code.RESOURCE_FAILED, message, cleanup)


def _owner_mismatch(active: NodeState, node: NodeState, service: str) -> Iterator[Finding]:
    writer, reader = owner_of(active.disk), owner_of(node.disk)
    if writer is None or reader is None or not ids_differ(writer, reader):
        return
    wanted = common_ids([writer, reader])
    steps = [f"on {node.name}: {command}"] if (command := reader.renumber_command(wanted)) else []
    if command := writer.renumber_command(wanted):
        stop, start = f"crm --wait resource stop {service}", f"crm resource start {service}"
        steps.append(f"on {active.name}, with the service stopped meanwhile: {stop} && {command}; {start}")
    yield Finding(
        Code.DISK_OWNER_MISMATCH,
        f"{node.name} cannot take over: {reader.user.name} has a different UID or GID there than on {active.name}, "
        "and the file system stores owners by ID",
        "; then ".join(steps),
    )


def _diverged(cluster: ClusterState, disks: Mapping[str, DrbdDisk]) -> Iterator[Finding]:
    compared = split_brain.report([disk.copy for disk in disks.values()])
    if compared.relation is split_brain.Relation.SPLIT:
        yield Finding(
            Code.DRBD_SPLIT_BRAIN,
            "SPLIT BRAIN in DRBD: each node has writes that the other lacks, and the disks stay disconnected. "
            + " ".join([*(compared.as_victim(one) for one in compared.copies), compared.evidence()]),
            f"choose whose writes to discard: {cluster.config.play('drbd_resolve_split_brain')} -e pgha_victim=<node>",
        )
    if compared.relation is split_brain.Relation.UNRELATED:
        # Only the operator knows which disk is the cluster's: DRBD may have promoted the foreign one.
        yield Finding(
            Code.DRBD_UNRELATED_DATA,
            f"the disks of {' and '.join(disks)} hold the data of DIFFERENT CLUSTERS, and DRBD refuses to connect them",
            "inspect both disks and keep a copy. Then, on the node whose data can be destroyed: crm node standby "
            "<node> && crm_resource --wait && drbdadm create-md pgha && crm node online <node>",
        )


def _out_of_sync(cluster: ClusterState, disks: Mapping[str, DrbdDisk]) -> Iterator[Finding]:
    differs = differing_bytes(disks.values())
    if not differs:
        return
    # While the service is stopped, neither disk is authoritative.
    standbys = [name for name, disk in disks.items() if disk.peer_active]
    yield Finding(
        Code.DRBD_OUT_OF_SYNC,
        f"{differs // 1024} kB of the two disks differ, according to an online verification; a failover would expose "
        "the standby's version of those blocks",
        f"resynchronize the standby from the primary: {cluster.config.play('rebuild_standby', standbys[0])}"
        if standbys
        else "when the service is running again, status names the node to resynchronize",
    )


def _not_started(cluster: ClusterState, disks: Mapping[str, DrbdDisk], cib: Cib) -> Iterator[Finding]:
    """Report a member on which Pacemaker does not run DRBD. Brought up by hand, such a disk looks healthy."""
    instances = [one for one in cib.resources if one.id == "disk"]
    if not instances or not cluster.manager.quorum:
        return
    started = {name for one in instances for name in one.nodes}
    for name in (node.name for node in cluster.nodes if node.name in disks and node.member.online):
        if name in started and disks[name].up:
            continue
        failed = [one for one in cib.failures if one.node == name and one.resource.partition(":")[0] == "disk"]
        why = f" ({failed[0].reason or failed[0].status})" if failed else ""
        yield Finding(
            Code.DRBD_NOT_STARTED,
            f"Pacemaker has not started DRBD on {name}{why}: {name} cannot take over",
            f"fix the cause, then on {name}: crm_resource --cleanup --node {name}" if failed else RECHECK,
        )


def _leftover_ban(disks: Mapping[str, DrbdDisk], cib: Cib) -> Iterator[Finding]:
    """DRBD's handler removes its constraint once, after a resync, and nothing retries if that fails."""
    ban = fence_constraint(cib.constraints)
    if ban is None or not all(disk.replicating for disk in disks.values()):
        return
    for name in disks:
        if name != ban.node:
            yield Finding(
                Code.DRBD_LEFTOVER_BAN,
                f"{name} is still banned by DRBD's fencing constraint, although its disk has every commit",
                f"if status reports this again, on {name}: "
                f"cibadmin --delete --xpath \"//rsc_location[@id='{ban.id}']\"",
            )


def _reconnect_command(cluster: ClusterState, name: str) -> str:
    """Return the playbook that reconnects a disk. A rebuild needs a primary whose own disk accepts connections."""
    sources = [one.disk for one in cluster.others(name) if one.is_primary and one.disk]
    if any(not disk.disconnected for disk in sources):
        return cluster.config.play("rebuild_standby", name)
    return cluster.config.play("deploy")


def _replicated(cluster: ClusterState, cib: Cib) -> Iterator[Finding]:
    disks = {node.name: node.disk for node in cluster.nodes if isinstance(node.disk, DrbdDisk)}
    diverged = list(_diverged(cluster, disks))
    yield from diverged
    yield from _out_of_sync(cluster, disks)
    yield from _not_started(cluster, disks, cib)
    yield from _leftover_ban(disks, cib)
    for name, disk in disks.items():
        if disk.state in ("Diskless", "Failed"):
            yield Finding(
                Code.DRBD_DISKLESS,
                f"{name} runs without its backing device ({disk.state}): the device failed or was detached",
                f"on {name}, once the device is repaired: drbdadm attach all",
            )
        if disk.disconnected and not diverged:
            yield Finding(
                Code.DRBD_STANDALONE,
                f"DRBD on {name} is StandAlone and does not try to reconnect",
                _reconnect_command(cluster, name),
            )


def findings(cluster: ClusterState, cib: Cib, own_cibs: Mapping[str, Cib]) -> Iterator[Finding]:
    """Report what is wrong with the disks.

    :param own_cibs: the CIB as each node sees it.
    """
    yield from _shared(cluster)
    for node in cluster.nodes:
        if node.disk and not node.is_primary:
            yield from _failures(node, own_cibs[node.name])
    if active := cluster.primary:
        for node in cluster.nodes:
            yield from _owner_mismatch(active, node, "application" if active.service.unit else "postgresql")
    yield from _replicated(cluster, cib)
