# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derives a node's view of the cluster from its Patroni and the state in ZooKeeper or etcd. Pure."""

from __future__ import annotations

from dataclasses import replace

from ...model.config import Mode
from ...patroni.gateway import Gateway
from ...patroni.report import Facts, leader_of, report_of, roles_of
from ...patroni.store import SYNCHRONOUS
from ..state.snapshot import PRIMARY, STANDBY, ManagerView


def _role(own: Facts, *, leads: bool) -> str:
    if own.get("state") != "running":
        return ""
    if own.get("role") == "replica":
        return STANDBY
    return PRIMARY if leads else ""


def view_of(
    gateway: Gateway, own: Facts, cluster: Facts, *, mode: str, leads: bool, etcd: dict[str, bool]
) -> ManagerView:
    """Convert this member's ``/patroni`` and the state in the store.

    :param cluster: empty if the store does not answer.
    :param leads: this member holds the lease, or continues without the store in failsafe mode.
    :param etcd: whether each member of etcd is in a quorum.
    """
    leader = leader_of(cluster)
    # From the store, because a query of the leader could delay the health endpoints.
    running = {one["name"] for one in cluster.get("members") or () if one.get("state") in ("running", "streaming")}
    report = report_of(gateway, own, cluster, running - {leader}, verified=True)
    view = ManagerView.of(
        report,
        Mode(mode),
        quorum=report.quorum,
        paused=report.maintenance,
        primary=gateway.name if leads else leader,
        role=_role(own, leads=leads),
        synchronous=roles_of(cluster).get(gateway.name) == SYNCHRONOUS,
        etcd=etcd,
    )
    # It has answered, even if it has no session in the store yet.
    return replace(view, members={**view.members, gateway.name: "online"})
