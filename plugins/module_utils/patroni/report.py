# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes a Patroni cluster with the keys of the module ``crm_info``, which the stack adapters read.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ..common.errors import PghaError
from .gateway import VERIFIED, Gateway
from .store import LEADER, SYNCHRONOUS, Store

Facts = Mapping[str, Any]


def roles_of(cluster: Facts) -> dict[str, str]:
    """Return the role of each member that has a session in ZooKeeper."""
    return {one["name"]: one["role"] for one in cluster.get("members") or ()}


def leader_of(cluster: Facts) -> str:
    """Return the member that holds the leader lease; empty if there is none."""
    return next((name for name, role in roles_of(cluster).items() if role == LEADER), "")


def streaming_from(leader: Facts) -> set[str]:
    """Return the standbys that have caught up, from the leader's ``/patroni``."""
    return {one["application_name"] for one in leader.get("replication") or () if one["state"] == "streaming"}


def is_paused(own: Facts, cluster: Facts) -> bool:
    """Return whether the cluster is paused, or this member has not noticed the end of that yet."""
    return bool(own.get("pause") or cluster.get("configuration", {}).get("pause"))


def _attributes(role: str, *, streams: bool) -> dict[str, str]:
    """Only ZooKeeper's record makes a standby eligible, and not PostgreSQL's ``sync_state``."""
    if role == LEADER:
        return {"pgha-data": "ready", "postgresql-data-status": "LATEST", "postgresql-status": "PRI"}
    status = "STREAMING|SYNC" if role == SYNCHRONOUS else "STREAMING|ASYNC" if streams else "DISCONNECT"
    state = {"postgresql-status": "HS:sync" if role == SYNCHRONOUS else "HS:async"} if streams else {}
    return {"pgha-data": "ready", "postgresql-data-status": status, **state}


def report_of(gateway: Gateway, own: Facts, cluster: Facts, leader: Facts, *, verified: bool) -> dict[str, Any]:
    """Combine the answers, each of which is empty if there was none.

    :param own: this member's ``/patroni``.
    :param cluster: ZooKeeper's state.
    :param leader: the leader's ``/patroni``.
    """
    roles = roles_of(cluster)
    streaming = streaming_from(leader)
    attributes = {name: _attributes(role, streams=name in streaming) for name, role in roles.items()}
    present = set(roles) if roles else {gateway.name}
    # Without ZooKeeper, nothing is known about the others' leases.
    nodes = [
        {"name": name, "online": name in present, "pending": not roles and name not in present}
        for name in dict.fromkeys((*gateway.nodes, *roles))
    ]
    itself = attributes.get(gateway.name) or ({"pgha-data": "ready"} if verified else {})
    return {
        "cluster_running": bool(own),
        "with_quorum": bool(roles),
        "nodes": nodes if own else [],
        "node_attributes": attributes,
        "itself": {gateway.name: itself},
        "promoted": [name for name, role in roles.items() if role == LEADER],
        "properties": {"maintenance-mode": "true" if is_paused(own, cluster) else "false"},
    }


def look(name: str) -> dict[str, Any]:
    """Query this node's Patroni and the ensemble. A node on which neither is installed reports nothing."""
    try:
        gateway = Gateway.load()
    except PghaError:
        # The deploy that writes the file begins with this query, and must not take verified data for foreign.
        itself = {name: {"pgha-data": "ready"}} if VERIFIED.exists() else {}
        return {"cluster_running": False, "itself": itself, "zookeeper": {}}
    with ThreadPoolExecutor() as pool:
        serving = pool.map(gateway.serves, gateway.zookeeper)
        try:
            own = gateway.request("/patroni")[1]
        except PghaError:
            own = {}
        cluster = Store(gateway).read() if own else {}
        holder = leader_of(cluster)
        leader = own if holder == name else gateway.get("/patroni", holder) if holder else {}
        return {
            **report_of(gateway, own, cluster, leader, verified=VERIFIED.exists()),
            "configuration": cluster.get("configuration", {}),
            "zookeeper": dict(zip(gateway.zookeeper, serving, strict=True)),
        }
