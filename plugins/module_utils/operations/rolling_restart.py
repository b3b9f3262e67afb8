# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan of ``rolling_restart.yml``: which nodes restart PostgreSQL, in which order, and whether they may.

Standbys restart first. The primary restarts last, after a switchover, so clients see a single interruption.
PostgreSQL does not start a standby on which certain limits are lower than in its WAL (PostgreSQL manual, "Hot Standby:
Administrator's Overview"). Lowering one needs the opposite order, so it is refused wherever there are standbys.

This module util is private to the collection.
"""

from __future__ import annotations

import enum
from collections.abc import Collection, Iterator
from dataclasses import dataclass

from ..common.verdict import Reason, Verdict, judge, safe, unsafe
from ..model.cluster import ClusterState, NodeState
from .reasons import no_postgresql
from .switchover import ACCEPTABLE, apply_acceptance, choose, interrupted_backup, switchover_verdict

_SWITCHOVER_ONLY = ("not_synchronous", "much_to_replay", "backup_running")


class Scope(enum.StrEnum):
    """Which nodes restart."""

    PENDING = "pending"
    """Those with a setting that is pending a restart."""
    UPDATES = "updates"
    """Also those for which PostgreSQL package updates are available."""
    ALL = "all"
    COROSYNC = "corosync"
    """All, and Corosync too."""


@dataclass(frozen=True)
class Order:
    """The order of the restarts.

    :ivar standbys: restart one at a time, in this order.
    :ivar primary: restarts last, after a switchover to ``target``. Both are empty if it need not restart.
    """

    standbys: tuple[str, ...]
    primary: str
    target: str
    verdict: Verdict

    @property
    def needed(self) -> bool:
        """Whether any node restarts."""
        return bool(self.standbys or self.primary)


def _lowered(cluster: ClusterState) -> Iterator[Reason]:
    for node in cluster.nodes:
        if node.settings.restart_lowers and cluster.capabilities.streaming:
            yield unsafe(
                "setting_lowered",
                f"{', '.join(node.settings.restart_lowers)} would be lower on {node.name} than the value recorded in "
                "its WAL, and PostgreSQL would not start as a standby there.",
            )


def _is_due(node: NodeState, scope: Scope) -> bool:
    everything = scope in (Scope.ALL, Scope.COROSYNC)
    return everything or bool(node.settings.restart_pending) or (scope is Scope.UPDATES and node.updates_available)


def _broken_by_update(node: NodeState) -> bool:
    """After a package update, the old binary cannot load the new libpqwalreceiver."""
    return node.is_standby and not node.replication.streaming and node.service.binaries_replaced


def restart_order(cluster: ClusterState, scope: Scope, accepted: Collection[str]) -> Order:
    """Plan the restarts, and decide whether they may go ahead."""
    if cluster.units:
        # Restarting a unit in place takes one command, and moving it there and back takes two.
        return Order((), "", "", judge([no_postgresql(cluster)]))
    if scope is Scope.COROSYNC and not cluster.capabilities.corosync:
        return Order((), "", "", judge([unsafe("no_corosync", "This cluster does not use Corosync.")]))
    primary = cluster.primary.name if cluster.primary else ""
    if primary and (broken := tuple(node.name for node in cluster.nodes if _broken_by_update(node))):
        message = f"{', '.join(broken)} cannot stream since a package update, and restarts first. Then run this again."
        return Order(broken, "", "", judge([safe("cut_off_by_update", message)]))
    due = {node.name for node in cluster.nodes if _is_due(node, scope)}
    standbys = [node for node in cluster.others(primary) if node.name in due]
    reasons = list(_lowered(cluster))
    # A standby's restart interrupts only its own backup. It need not be the synchronous standby: of three nodes, the
    # other standby takes that role meanwhile. Replay lag matters only for the node that takes over.
    for standby in standbys:
        checked = switchover_verdict(cluster, standby.name, ACCEPTABLE).reasons
        reasons += [reason for reason in checked if reason.code not in _SWITCHOVER_ONLY]
        reasons += [apply_acceptance(reason, accepted) for reason in interrupted_backup(standby)]
    target = ""
    if not primary or primary in due:
        target = choose(cluster)
        candidate = target or next((node.name for node in cluster.others(primary)), "")
        reasons += switchover_verdict(cluster, candidate, accepted).reasons
    if not reasons:
        updates = " or an update of PostgreSQL's packages" if scope is Scope.UPDATES else ""
        reasons = [safe("nothing_waits", f"No node has a setting that is pending a restart{updates}.")]
    names = tuple(node.name for node in standbys)
    return Order(names, primary if primary in due else "", target, judge(dict.fromkeys(reasons)))
