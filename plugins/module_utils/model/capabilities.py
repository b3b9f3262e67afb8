# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a stack can do. Code outside ``stacks`` tests these, never a stack's name."""

from __future__ import annotations

from dataclasses import dataclass, replace


@dataclass(frozen=True)
class Capabilities:
    """The properties in which stacks differ.

    :ivar manager: the cluster manager, as the option ``manager`` of the modules names it.
    :ivar streaming: each node has its own data directory, kept current by streaming replication. Otherwise there is
        one data directory, on a disk that moves with the service.
    :ivar agent: pgha-agent runs on the nodes and connects to PostgreSQL.
    :ivar election: those agents elect the primary through etcd. Otherwise they are a pair, with a witness.
    :ivar corosync: Corosync provides membership and quorum.
    :ivar scalable: the cluster can have more than two database nodes.
    :ivar always_starts_as_standby: the cluster manager starts even a former primary as a standby, so a node that is
        replaying WAL accepts no writes when it has finished.
    :ivar failover_needs_quorum: even a manual failover needs quorum.
    :ivar manages_auto_conf: the cluster manager writes the replication connection to ``postgresql.auto.conf``.
    :ivar lease: nothing is fenced. The primary holds a lease from a service that has its own quorum, and demotes itself
        without it.
    :ivar failover_slots: logical replication slots can follow the primary to a standby.
    :ivar major_upgrade: ``upgrade.yml`` supports it.
    """

    manager: str = "pacemaker"
    streaming: bool = True
    agent: bool = False
    election: bool = False
    corosync: bool = False
    scalable: bool = False
    always_starts_as_standby: bool = False
    failover_needs_quorum: bool = True
    manages_auto_conf: bool = False
    lease: bool = False
    failover_slots: bool = True
    major_upgrade: bool = True

    @property
    def fences(self) -> bool:
        """Whether it uses the fence devices that there are."""
        return not (self.lease or self.election)


# The operator's decision replaces the witness's vote. pgha-agent still requires proof that its peer is off.
_AGENT = Capabilities(manager="agent", agent=True, failover_needs_quorum=False, manages_auto_conf=True)

CAPABILITIES = {
    "pacemaker": Capabilities(corosync=True, scalable=True, always_starts_as_standby=True),
    "keepalived": _AGENT,
    "vote": _AGENT,
    "drbd": Capabilities(streaming=False, failover_slots=False, corosync=True),
    "patroni": Capabilities(
        manager="patroni",
        lease=True,
        scalable=True,
        always_starts_as_standby=True,
        major_upgrade=False,
    ),
}
"""By stack. :func:`capabilities_of` also considers the number of nodes."""

_ELECTION = replace(_AGENT, election=True, scalable=True, always_starts_as_standby=True)
_UNLESS_A_PAIR = {"vote": _ELECTION}


def is_pair(nodes: int) -> bool:
    """Return whether the agents of that many nodes are a pair. Otherwise they elect their primary."""
    return nodes == 2


def capabilities_of(stack: str, nodes: int) -> Capabilities:
    """Return what a cluster with that many database nodes can do."""
    return CAPABILITIES[stack] if is_pair(nodes) else _UNLESS_A_PAIR.get(stack, CAPABILITIES[stack])
