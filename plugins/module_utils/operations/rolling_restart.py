# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan of ``rolling_restart.yml``: which nodes restart PostgreSQL, in which order, and whether they may.

Standbys restart first. The primary restarts last, after a switchover, so clients see a single interruption.
A standby starts with at least the limits in its WAL, and a promotion keeps them. So to lower one, the primary restarts
in place, and then the standbys.
"""

from __future__ import annotations

import enum
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from ..common.calls import Result, reads
from ..common.errors import PghaError
from ..common.verdict import Reason, Verdict, judge, safe, unknown, unsafe
from ..migrations.lower_limits import lowered_by_restart
from ..model.cluster import ClusterState, NodeState
from ..model.config import ClusterConfig, Mode
from ..model.rehearsal import Obstacle
from ..stacks.registry import read_cluster
from .reasons import last_standby, no_postgresql
from .switchover import (
    ACCEPTABLE,
    NOT_READY,
    apply_acceptance,
    choose,
    interrupted_backup,
    refusal,
    refuse_unknown_codes,
    switchover_verdict,
)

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
    OS_UPDATES = "os_updates"
    """The hosts with updates of any package, or with one that was installed since their boot. They reboot."""
    REBOOT = "reboot"

    @property
    def reboots(self) -> bool:
        """Whether whole hosts restart, and not only the nodes."""
        return self in (Scope.OS_UPDATES, Scope.REBOOT)


@dataclass(frozen=True)
class Host:
    """A host before a rolling reboot: a node, the witness, a proxy host or the repository host.

    :ivar changed: a package was installed since its boot.
    :ivar busy: a backup job runs on it.
    :ivar holds_vip: that of the proxies.
    """

    name: str
    reached: bool = False
    proxy: bool = False
    updates: int = 0
    changed: bool = False
    busy: bool = False
    holds_vip: bool = False

    def is_due(self, scope: Scope) -> bool:
        """Return whether it reboots."""
        return scope is Scope.REBOOT or (scope is Scope.OS_UPDATES and bool(self.updates or self.changed))


@dataclass(frozen=True)
class Order:
    """The order of the restarts.

    :ivar standbys: restart one at a time, in this order.
    :ivar primary: restarts last, after a switchover to ``target``. Both are empty if it need not restart.
    :ivar hosts: the other hosts that reboot, afterwards and in this order.
    :ivar in_place: before all that, this primary restarts without a switchover.
    :ivar first: and before it these standbys, which may need a higher limit for its WAL.
    """

    standbys: tuple[str, ...]
    primary: str
    target: str
    verdict: Verdict
    hosts: tuple[str, ...] = ()
    in_place: str = ""
    first: tuple[str, ...] = ()

    @property
    def needed(self) -> bool:
        """Whether any node restarts."""
        return bool(self.standbys or self.primary or self.hosts or self.in_place)


def _is_due(node: NodeState, scope: Scope, in_place: str) -> bool:
    everything = scope in (Scope.ALL, Scope.COROSYNC, Scope.REBOOT)
    pending = node.name != in_place if in_place else bool(node.settings.restart_pending)
    return everything or pending or (scope is Scope.UPDATES and node.updates_available)


def _broken_by_update(node: NodeState) -> bool:
    """After a package update, the old binary cannot load the new libpqwalreceiver."""
    return node.is_standby and not node.replication.streaming and node.service.binaries_replaced


def _against_reboots(hosts: Sequence[Host], scope: Scope, accepted: Collection[str]) -> Iterator[Reason]:
    proxies = [host for host in hosts if host.proxy]
    for host in hosts:
        if not host.reached:
            yield unknown("host_unreachable", f"{host.name} is unreachable, so no other host may go down.")
        elif host.is_due(scope) and host.busy:
            yield apply_acceptance(unsafe("backup_running", f"A backup job is running on {host.name}."), accepted)
    if len(proxies) == 1 and proxies[0].is_due(scope):
        outage = f"{proxies[0].name} is the only proxy host, so its clients cannot connect while it reboots."
        yield apply_acceptance(unsafe("proxy_outage", outage), accepted)


def _of_single_node(node: NodeState, scope: Scope, accepted: Collection[str], hosts: Sequence[Host]) -> Order:
    """It restarts as the primary, or reboots like a host without a role."""
    rebooting = tuple(host.name for host in sorted(hosts, key=lambda host: host.holds_vip) if host.is_due(scope))
    in_place = node.name if node.name not in rebooting and _is_due(node, scope, "") else ""
    reasons = list(_against_reboots(hosts, scope, accepted))
    if in_place or node.name in rebooting:
        obstacles = (unsafe(NOT_READY, f"{Obstacle(**one).with_fix(node.name)}.") for one in node.vitals.obstacles)
        reasons += [apply_acceptance(reason, accepted) for reason in (*interrupted_backup(node), *obstacles)]
    nothing = safe("nothing_waits", f"Nothing on {node.name} is waiting for a restart.")
    return Order((), "", "", judge(reasons or [nothing]), rebooting, in_place)


def restart_order(cluster: ClusterState, scope: Scope, accepted: Collection[str], hosts: Sequence[Host] = ()) -> Order:
    """Plan the restarts, and decide whether they may go ahead."""
    if cluster.units:
        # Restarting a unit in place takes one command, and moving it there and back takes two.
        return Order((), "", "", judge([no_postgresql(cluster)]))
    if scope is Scope.COROSYNC and not cluster.capabilities.corosync:
        return Order((), "", "", judge([unsafe("no_corosync", "This cluster does not use Corosync.")]))
    if cluster.primary and len(cluster.nodes) == 1:
        return _of_single_node(cluster.primary, scope, accepted, hosts)
    primary = cluster.primary.name if cluster.primary else ""
    if primary and (broken := tuple(node.name for node in cluster.nodes if _broken_by_update(node))):
        message = f"{', '.join(broken)} cannot stream since a package update, and restarts first. Then run this again."
        return Order(broken, "", "", judge([safe("cut_off_by_update", message)]))
    if primary and (
        paused := tuple(node.name for node in cluster.nodes if node.is_standby and node.settings.below_wal)
    ):
        message = f"{', '.join(paused)} has too low limits to replay its WAL, and restarts first. Then run this again."
        return Order(paused, "", "", judge([safe("limits_too_low", message), *lowered_by_restart(cluster)]))
    in_place = (
        primary
        if cluster.capabilities.streaming and cluster.primary and cluster.primary.settings.restart_lowers
        else ""
    )
    first = tuple(
        node.name
        for node in cluster.others(primary)
        if in_place and {*node.settings.restart_pending} - {*node.settings.restart_lowers}
    )
    due = {node.name for node in cluster.nodes if _is_due(node, scope, in_place)}
    rebooting = [host for host in hosts if host.is_due(scope)]
    due |= {host.name for host in rebooting}
    standbys = [node for node in cluster.others(primary) if node.name in due]
    reasons = [*lowered_by_restart(cluster), *_against_reboots(hosts, scope, accepted)]
    # The proxies' VIP moves only once if its holder is the last.
    nodes = {node.name for node in cluster.nodes}
    others = tuple(host.name for host in sorted(rebooting, key=lambda host: host.holds_vip) if host.name not in nodes)
    # A standby's restart interrupts only its own backup. It need not be the synchronous standby: of three nodes, the
    # other standby takes that role meanwhile. Replay lag matters only for the node that takes over.
    tolerated = {*ACCEPTABLE - {NOT_READY}, *accepted}
    for standby in standbys:
        checked = switchover_verdict(cluster, standby.name, tolerated).reasons
        reasons += [reason for reason in checked if reason.code not in _SWITCHOVER_ONLY]
        reasons += [apply_acceptance(reason, accepted) for reason in interrupted_backup(standby)]
        reasons += last_standby(cluster, standby.name)
    target = ""
    if not primary or primary in due or in_place:
        target = choose(cluster)
        candidate = target or next((node.name for node in cluster.others(primary)), "")
        reasons += switchover_verdict(cluster, candidate, accepted).reasons
    if not reasons and scope.reboots:
        reasons = [safe("nothing_waits", "No node has an update, or a package that was installed since its boot.")]
    if not reasons:
        updates = " or an update of PostgreSQL's packages" if scope is Scope.UPDATES else ""
        reasons = [safe("nothing_waits", f"No node has a setting that is pending a restart{updates}.")]
    names = tuple(node.name for node in standbys)
    return Order(
        names,
        primary if primary in due else "",
        target if primary in due else "",
        judge(dict.fromkeys(reasons)),
        others,
        in_place,
        first,
    )


def _lines(order: Order, restarts: str) -> list[str]:
    if not order.needed:
        return [reason.message for reason in order.verdict.reasons]
    lines = [f"{name} {restarts} as a standby." for name in order.first]
    if order.in_place:
        why = ", to lower a limit" if order.standbys else ""
        lines.append(f"{order.in_place} restarts as the primary{why}. Clients are disconnected.")
    lines += [f"{name} {restarts} as a standby." for name in order.standbys]
    if order.primary:
        lines += [
            f"A standby takes over from {order.primary} (currently {order.target}).",
            f"{order.primary} then {restarts} as a standby.",
        ]
    return lines + [f"{name} reboots." for name in order.hosts]


@reads
def check(
    servers: list[dict[str, Any]],
    *,
    which: Scope = Scope.PENDING,
    hosts: dict[str, dict[str, Any]] | None = None,
    proxies: Sequence[str] = (),
    target: str = "",
    mode: Mode = Mode.SYNC,
    accept: Sequence[str] = (),
) -> Result:
    """Check the preconditions of rolling_restart.yml, and return the order of the hosts.

    :param hosts: what was read of each host before a reboot; empty for one that is unreachable.
    """
    refuse_unknown_codes(accept, "pgha_accept")
    if target:
        raise PghaError(
            f"pgha_target ({target}) does not apply to this playbook: it restarts every node that needs it, "
            "the primary last, and chooses the new primary itself.",
            next_step="run it without pgha_target",
        )
    cluster = read_cluster(servers, ClusterConfig(mode=mode))
    read = [Host(name, bool(facts), name in proxies, **facts) for name, facts in (hosts or {}).items()]
    order = restart_order(cluster, which, accept, read if which.reboots else ())
    if order.verdict.blocks:
        raise refusal("restart", order.verdict.reasons)
    return {
        "needed": order.needed,
        "standbys": list(order.standbys),
        "primary": order.primary,
        "target": order.target,
        "hosts": list(order.hosts),
        "in_place": order.in_place,
        "first": list(order.first),
        "lines": _lines(order, "reboots" if which.reboots else "restarts"),
    }
