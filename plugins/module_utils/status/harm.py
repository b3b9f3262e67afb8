# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the status after a playbook with the state that it found.

Pure. Only the loss of something that worked counts. The codes that are not listed here are ones that an operator asks
for (maintenance mode, a removed standby), that end by themselves however long it takes (a standby that catches up), or
that an operation does not look for when it begins (fence devices, drift).
"""

from __future__ import annotations

from ..model.codes import Code
from ..model.findings import Finding
from .report import Status

WRITES = {
    Code.MULTIPLE_PRIMARIES,
    Code.NO_PRIMARY,
    Code.CLUSTER_UNREACHABLE,
    Code.STALE_PRIMARY,
    Code.WRITES_BLOCKED,
    Code.NO_QUORUM,
    Code.SYSTEM_IDENTIFIER_MISMATCH,
    Code.VIP_DUPLICATED,
    Code.VIP_NOT_LISTENING,
    Code.DRBD_SPLIT_BRAIN,
    Code.SHARED_DISK_MOUNTED_TWICE,
    Code.DISK_HUNG,
    Code.DISK_FAILING,
    Code.ARCHIVING_FAILING,
}
"""Each is a harm of its own."""
NODE_DOWN = {
    Code.NODE_UNREACHABLE,
    Code.PRIMARY_UNREACHABLE,
    Code.NODE_NOT_JOINED,
    Code.NODE_OUT_OF_SERVICE,
    Code.NODE_WITHOUT_DATA,
    Code.MANAGER_NOT_RUNNING,
    Code.FORMER_PRIMARY_LOCKED_OUT,
    Code.NODE_AHEAD_OF_PRIMARY,
    Code.DATA_NOT_VERIFIED,
    Code.REJOIN_WAITING,
    Code.START_WITHHELD,
    Code.PROCESS_STOPPED,
    Code.SERVICE_STOPPED,
    Code.POSTGRES_NOT_RESPONDING,
    Code.STANDBY_NOT_STREAMING,
    Code.SOURCE_NOT_STREAMING,
    Code.RESOURCE_BLOCKED,
    Code.RESOURCE_START_FAILED,
    Code.DRBD_NOT_STARTED,
    Code.DRBD_DISKLESS,
    Code.DRBD_STANDALONE,
    Code.SHARED_DISK_INACCESSIBLE,
    Code.REHEARSAL_FAILED,
}
"""A node is down, or could not take over. One such node shows now one of these, now another."""
NODE_ON_ITS_WAY = {Code.NODE_NOT_A_MEMBER, Code.REJOIN_IN_PROGRESS, Code.STANDBY_REPLAYING, Code.POSTGRES_IN_RECOVERY}
VOTE_LOST = {
    Code.VOTES_MISSING,
    Code.WITNESS_NOT_VOTING,
    Code.ETCD_NOT_SERVING,
    Code.ETCD_CANNOT_DECIDE,
    Code.ZOOKEEPER_NOT_SERVING,
}


def _silent_proxies(before: Status, after: Status) -> bool:
    answered = {name for node in before.cluster.nodes for name, answers in node.vitals.proxies.items() if answers}
    return any(node.vitals.proxies.get(name) is False for node in after.cluster.nodes for name in answered)


def _missing_vips(status: Status) -> int:
    return sum(finding.code is Code.VIP_MISSING for finding in status.findings)


def harm(before: Status, after: Status) -> list[Finding]:
    """Return the findings by which the cluster is worse than it was."""
    known = {finding.code for finding in before.findings}
    was_serving = before.primary is not None or before.cluster.follows
    if not was_serving or before.cluster.follows != after.cluster.follows:
        # It was new or down, or its site has changed roles: there is nothing to compare.
        counted = {Code.MULTIPLE_PRIMARIES} - known
    else:
        counted = WRITES - known
        were_up = not known & (NODE_DOWN | NODE_ON_ITS_WAY)
        lost_redundancy = before.redundant and not (after.redundant or after.cluster.manager.paused)
        if (were_up and Code.NOT_REDUNDANT not in known) or lost_redundancy:
            counted |= NODE_DOWN
        if were_up and not known & VOTE_LOST:
            counted |= VOTE_LOST
        if _missing_vips(after) > _missing_vips(before):
            counted.add(Code.VIP_MISSING)
        if _silent_proxies(before, after):
            counted.add(Code.PROXY_DOWN)
    return [finding for finding in after.findings if finding.code in counted]
