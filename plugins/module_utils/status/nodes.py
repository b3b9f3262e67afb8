# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about single nodes: membership, reachability and the cluster manager.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator

from ..model.cluster import ClusterState, NodeState
from ..model.codes import Code
from ..model.findings import Finding
from ..model.manager import Membership
from ..model.service import Role
from . import replication, stopped_nodes


def _membership_change(cluster: ClusterState, node: NodeState) -> Finding | None:
    """Report a node that is not part of the cluster now. Any other advice would assume that it is."""
    add = cluster.add_command(node.name)
    if cluster.manager.quorum and node.member.leaving:
        return Finding(
            Code.REMOVAL_INCOMPLETE,
            f"the removal of {node.name} was started but not completed",
            f"{cluster.config.play('remove_standby', node.name)}, or to keep it: {add}",
        )
    if cluster.manager.running and node.reached and not node.manager_running and node.never_joined:
        return Finding(
            Code.NODE_NOT_A_MEMBER, f"{node.name} is in the inventory but is not a member of the cluster", add
        )
    return None


def _recorded(cluster: ClusterState, node: NodeState) -> Iterator[Finding]:
    """Report a member that is not in service. A lost one is a finding about fencing."""
    state = node.member.membership
    if node.member.out_of_service:
        command = cluster.advice.return_to_service.get(state, "").format(name=node.name)
        yield Finding(Code.NODE_OUT_OF_SERVICE, f"{node.name} is in {state} mode", command)
    elif state in (Membership.OFFLINE, Membership.UNKNOWN, Membership.PENDING):
        message = f"the cluster reports {node.name} as {state}"
        if node.reached:
            message = (
                f"{node.name} is reachable, but the cluster reports it as {state}: it is partitioned or still joining"
            )
        yield Finding(Code.NODE_NOT_JOINED, message)


def _manager(cluster: ClusterState, node: NodeState) -> Iterator[Finding]:
    advice = cluster.advice
    if not node.manager_running:
        start = (cluster.config.witness and advice.start_with_witness) or advice.start
        yield Finding(
            Code.MANAGER_NOT_RUNNING, f"{advice.manager} is not running on {node.name}", start.format(name=node.name)
        )
    else:
        yield from _recorded(cluster, node)


def findings(cluster: ClusterState) -> Iterator[Finding]:
    """Report what is wrong with each node."""
    for node in cluster.nodes:
        if node.role is Role.NOT_ANSWERING and Code.DISK_HUNG.code in node.vitals.ailments:
            # Nothing else was read there, and no other advice would work.
            continue
        if change := _membership_change(cluster, node):
            yield change
        elif not node.queried:
            yield from _recorded(cluster, node) if cluster.manager.running else ()
        elif not node.reached:
            # An aborted run has not queried every node, so this does not prove that the node is down.
            yield Finding(
                Code.NODE_UNREACHABLE,
                f"{node.name} did not respond: it is unreachable over SSH, or this run ended before it was queried",
                f"run {cluster.config.play('status')} by itself; if {node.name} still does not respond, check power, "
                "cables and sshd",
            )
        else:
            yield from _manager(cluster, node)
            if node.is_primary or node.is_standby:
                yield from replication.node_findings(cluster, node)
            else:
                yield from stopped_nodes.findings(cluster, node)
