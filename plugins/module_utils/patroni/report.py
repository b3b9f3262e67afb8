# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes a Patroni cluster in the terms of the model."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace
from typing import Any

from ..common.errors import PghaError
from ..model.manager import Admission, Commits, Member, Membership
from ..model.report import ManagerReport
from .gateway import VERIFIED, Gateway
from .settings import has_quorum_mode
from .store import LEADER, SYNCHRONOUS, Store

Facts = Mapping[str, Any]


def roles_of(cluster: Facts) -> dict[str, str]:
    """Return the role of each member that has a session in ZooKeeper."""
    return {member["name"]: member["role"] for member in cluster.get("members") or ()}


def leader_of(cluster: Facts) -> str:
    """Return the member that holds the leader lease; empty if there is none."""
    return next((name for name, role in roles_of(cluster).items() if role == LEADER), "")


def without_quorum_mode(cluster: Facts) -> list[str]:
    """Return the members whose Patroni is too old for it."""
    return [member["name"] for member in cluster.get("members") or () if not has_quorum_mode(member["version"])]


def streaming_from(leader: Facts) -> set[str]:
    """Return the standbys that have caught up, from the leader's ``/patroni``."""
    return {
        standby["application_name"] for standby in leader.get("replication") or () if standby["state"] == "streaming"
    }


def is_paused(own: Facts, cluster: Facts) -> bool:
    """Return whether the cluster is paused, or this member has not noticed the end of that yet."""
    return bool(own.get("pause") or cluster.get("configuration", {}).get("pause"))


def _member(name: str, role: str, *, streams: bool) -> Member:
    """Only ZooKeeper's record makes a standby eligible, and not PostgreSQL's ``sync_state``."""
    behind = Commits.ASYNCHRONOUS if streams else Commits.BEHIND
    return replace(
        _stored(name, verified=True),
        membership=Membership.ONLINE,
        connected=True,
        promoted=role == LEADER,
        commits=Commits.ALL if role in (LEADER, SYNCHRONOUS) else behind,
        streaming=streams,
        vetoed=not streams,
    )


def _as_voters(members: Mapping[str, Member], cluster: Facts, streaming: Collection[str]) -> dict[str, Member]:
    """Return the standbys of a quorum, in which none is known to have every commit. A lost one is still a voter."""
    sync, leader = cluster.get("sync", {}), leader_of(cluster)
    if not sync.get("quorum"):
        return {}
    # A new leader has not yet replaced its name with that of its predecessor.
    voters = {*sync["standbys"], sync["leader"] if leader else ""}.intersection(members) - {leader}
    too_few = len(voters.intersection(streaming)) <= sync["quorum"]
    return {
        name: replace(members[name], commits=Commits.QUORUM, vetoed=too_few or name not in streaming) for name in voters
    }


def _stored(name: str, *, verified: bool) -> Member:
    return Member(name, has_record=True, admission=Admission.VERIFIED if verified else Admission.NONE)


def report_of(
    gateway: Gateway, own: Facts, cluster: Facts, streaming: Collection[str], *, verified: bool
) -> ManagerReport:
    """Combine the answers, each of which is empty if there was none.

    :param own: this member's ``/patroni``.
    :param cluster: ZooKeeper's state.
    :param streaming: the standbys that stream from the leader.
    """
    roles = roles_of(cluster)
    # Without ZooKeeper, nothing is known about the others' leases.
    members = {name: Member(name, Membership.OFFLINE if roles else Membership.PENDING) for name in gateway.nodes}
    if not roles:
        members[gateway.name] = Member(gateway.name, Membership.ONLINE, connected=True)
    members |= {name: _member(name, role, streams=name in streaming) for name, role in roles.items()}
    members |= _as_voters(members, cluster, streaming)
    return ManagerReport(
        members[gateway.name] if gateway.name in roles else _stored(gateway.name, verified=verified),
        running=bool(own),
        quorum=bool(roles),
        members=tuple(members.values()) if own else (),
        maintenance=is_paused(own, cluster),
    )


@dataclass(frozen=True)
class Observed:
    """A node's report, with Patroni's dynamic configuration, and whether each server of its store is in a quorum.

    :ivar outdated: the members that do not have the quorum mode.
    """

    report: ManagerReport
    configuration: Facts = field(default_factory=dict)
    zookeeper: Mapping[str, bool] = field(default_factory=dict)
    etcd: Mapping[str, bool] = field(default_factory=dict)
    outdated: tuple[str, ...] = ()


def look(name: str) -> Observed:
    """Query this node's Patroni and the ensemble. A node on which neither is installed reports nothing."""
    try:
        gateway = Gateway.load()
    except PghaError:
        # The deploy that writes the file begins with this query, and must not take verified data for foreign.
        return Observed(ManagerReport(_stored(name, verified=True) if VERIFIED.exists() else Member(name)))
    with ThreadPoolExecutor() as pool:
        serving = pool.map(gateway.serves, gateway.zookeeper)
        etcd = pool.submit(gateway.etcd_gateway.serving)
        try:
            own = gateway.request("/patroni")[1]
        except PghaError:
            own = {}
        cluster = Store(gateway).read() if own else {}
        holder = leader_of(cluster)
        leader = own if holder == name else gateway.get("/patroni", holder) if holder else {}
        report = report_of(gateway, own, cluster, streaming_from(leader), verified=VERIFIED.exists())
        zookeeper = dict(zip(gateway.zookeeper, serving, strict=True))
        outdated = tuple(without_quorum_mode(cluster))
        return Observed(report, cluster.get("configuration", {}), zookeeper, etcd.result(), outdated)
