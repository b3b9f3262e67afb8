# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derives from the inventory what the base roles need to know about all hosts.

Pure: plain data in and out. It expects a validated inventory; a host without a usable address raises
:class:`PghaError`.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ..common.errors import PghaError
from ..common.text.spellings import structured
from ..model.inventory import WITNESS_NETWORKS, witness_network
from ..model.replica import replica_slot
from ..model.replication import slot_name
from ..patroni import settings as patroni
from ..postgres.config.setting_rules import OWNED, OWNED_BY_AGENT, OWNED_BY_REPLICA
from ..stacks.manager_report import corosync_node_ids
from ..stacks.registry import collect
from .backup.rules import OWNED_SETTINGS
from .failover import timeout_rules
from .variables import default_of, with_key_defaults

# The order of the Corosync links. The replication network matters most to the data, so it carries link 0. If it is cut,
# the public and the management network take over, and then any other.
LINK_ORDER = ("replication", "public", "management")
MAX_LINKS = 8
"""Corosync's limit."""

VIRTUAL_NETWORK = {"write": "public", "read": "public", "replication": "replication"}

PRIORITY, ZONE, DELAY = "pgha_failover_priority", "pgha_zone", "pgha_apply_delay"
# The role variables and PostgreSQL settings that validation checks.
ROLE_VARIABLES = (*timeout_rules.VARIABLES, "corosync_settings")
SETTINGS = {*timeout_rules.SETTINGS, *OWNED, *OWNED_BY_AGENT, *OWNED_SETTINGS, *OWNED_BY_REPLICA}


def _validated_settings(settings: Any) -> dict[str, Any]:
    """Select the validated settings, ignoring case. The others may depend on facts that are not gathered yet."""
    settings = structured(settings)
    names = {name: str(name).strip().lower() for name in settings} if isinstance(settings, Mapping) else {}
    return {name: settings[written] for written, name in names.items() if name in SETTINGS}


def servers_of(
    hostvars: Mapping[str, Any],
    database: Sequence[str],
    vote: Sequence[str],
    leaving: str = "",
    proxy: Sequence[str] = (),
    *,
    backup: Sequence[str] = (),
    replicas: Sequence[str] = (),
) -> list[dict[str, Any]]:
    """Collect each host's variables unchanged, because validation has to quote what the operator wrote.

    :param leaving: a node or a replica that is being removed. It is omitted.
    :param proxy: the group ``pgha_proxy``. A node or witness in it keeps its role.
    :param backup: the group ``pgha_backup``, likewise.
    """
    servers = []
    roles = {
        "database": [name for name in database if name != leaving],
        "vote": vote,
        "proxy": [name for name in proxy if name not in database and name not in vote],
        "backup": [name for name in backup if name not in (*database, *vote, *proxy)],
        "replica": [name for name in replicas if name != leaving],
    }
    for role, names in roles.items():
        for name in names:
            variables = hostvars[name]
            servers.append(
                {
                    "name": name,
                    "role": role,
                    "ansible_host": variables.get("ansible_host"),
                    "addresses": variables.get("pgha_addresses", default_of("addresses")),
                    "fence_devices": variables.get("pgha_fence_devices", default_of("fence_devices")),
                    "disk": variables.get("pgha_disk"),
                    "corosync": {one: variables[one] for one in ROLE_VARIABLES if one in variables},
                    "settings": _validated_settings(variables.get("pgha_postgresql_settings")),
                    **({"failover_priority": variables[PRIORITY]} if PRIORITY in variables else {}),
                    **({"zone": variables[ZONE]} if ZONE in variables else {}),
                    **({"apply_delay": variables[DELAY]} if DELAY in variables else {}),
                    **({"proxy": True} if name in proxy else {}),
                    **({"backup": True} if name in backup else {}),
                }
            )
    return servers


def _discovered(hostvars: Mapping[str, Any], database: Sequence[str], stack: str) -> dict[str, Any]:
    return {name: hostvars[name].get(f"stack_{stack}_discovered") or {} for name in database}


def discovered_of(hostvars: Mapping[str, Any], database: Sequence[str], stack: str) -> list[dict[str, Any]]:
    """Collect each database node's facts for an operation. Those of an unreachable node are empty."""
    return collect(stack, _discovered(hostvars, database, stack))


def observed_of(hostvars: Mapping[str, Any], database: Sequence[str], stack: str) -> list[dict[str, Any]]:
    """Collect each database node's facts for status. Those of an unreachable node are empty."""
    answers = {name: (hostvars[name].get(f"stack_{stack}_observed") or {}).get("server") or {} for name in database}
    return collect(stack, answers)


def known_ids(hostvars: Mapping[str, Any], database: Sequence[str], stack: str) -> dict[str, int]:
    """Collect the node IDs that Corosync has already assigned to the database nodes."""
    return corosync_node_ids(_discovered(hostvars, database, stack))


def numbered(names: Sequence[str], known: Mapping[str, int]) -> dict[str, int]:
    """Assign Corosync node IDs. A node keeps its ID, because Corosync cannot change it while running."""
    numbers = {name: known[name] for name in names if name in known}
    for name in names:
        if name not in numbers:
            numbers[name] = max([*known.values(), *numbers.values()], default=0) + 1
    return numbers


def _first(addresses: Mapping[str, str], order: Sequence[str], server: str) -> str:
    for network in order:
        if network in addresses:
            return addresses[network]
    raise PghaError(
        f"The host {server} has no address in any of these networks: {', '.join(order)}.",
        next_step=f"set pgha_addresses of {server} in the inventory",
    )


def _links(database: Sequence[Mapping[str, Any]], networks: Iterable[str]) -> list[str]:
    """Return the networks that all nodes share: Corosync needs each link on each node."""
    ordered = dict.fromkeys((*LINK_ORDER, *networks))
    return [name for name in ordered if all(name in server["addresses"] for server in database)][:MAX_LINKS]


def _certificate_names(
    database: Sequence[Mapping[str, Any]], virtual_addresses: Mapping[str, str]
) -> dict[str, list[str]]:
    """Return every name and address by which a client may reach each node."""
    return {
        server["name"]: sorted(
            {f"DNS:{server['name']}", "DNS:localhost"}
            | {f"IP:{address}" for address in (*server["addresses"].values(), *virtual_addresses.values())}
        )
        for server in database
    }


def _fence_devices(database: Sequence[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Return all fence devices, each with the node that it fences."""
    return [
        {**with_key_defaults("fence_devices", device), "server": server["name"]}
        for server in database
        for device in server["fence_devices"]
    ]


def _vote_address(vote: Mapping[str, Any], database: Sequence[Mapping[str, Any]]) -> str:
    network = witness_network(vote, database)
    return _first(vote["addresses"], (network,) if network else WITNESS_NETWORKS, vote["name"])


def _virtual(networks: Mapping[str, str], virtual_addresses: Mapping[str, str]) -> dict[str, dict[str, Any]]:
    return {
        kind: {"address": address, "prefix": ipaddress.ip_network(networks[VIRTUAL_NETWORK[kind]]).prefixlen}
        for kind, address in virtual_addresses.items()
    }


def _nodes(
    database: Sequence[Mapping[str, Any]], links: Sequence[str], known: Mapping[str, int]
) -> list[dict[str, Any]]:
    """Return Corosync's node list."""
    numbers = numbered([server["name"] for server in database], known)
    return [
        {
            "name": server["name"],
            "id": numbers[server["name"]],
            "addresses": [server["addresses"][link] for link in links],
        }
        for server in database
    ]


def _disks(database: Sequence[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Return each node's disk, and the address at which its peer replicates to it."""
    return [
        {
            "name": server["name"],
            "address": _first(server["addresses"], LINK_ORDER, server["name"]),
            "disk": server.get("disk"),
            "id": number,
        }
        for number, server in enumerate(database)
    ]


def _replica(replica: Mapping[str, Any], database: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Return a replica's addresses and slot, and as ``sources`` the address at which it reaches each node."""
    own = replica["addresses"]
    shared = [network for network in LINK_ORDER if network in own]
    return {
        "address": _first(own, ("public",), replica["name"]),
        "addresses": list(own.values()),
        "sources": [_first(node["addresses"], shared, node["name"]) for node in database],
        "slot": replica_slot(replica["name"]),
        "delayed": replica.get("apply_delay", "0s") != "0s",
    }


def topology(
    servers: Sequence[Mapping[str, Any]],
    networks: Mapping[str, str],
    virtual_addresses: Mapping[str, str],
    known: Mapping[str, int] | None = None,
) -> dict[str, Any]:
    """Derive nodes, peers, addresses, fence devices and certificate names of a cluster.

    :param servers: as :func:`servers_of` returns them.
    :param networks: network name to CIDR.
    :param virtual_addresses: ``write``, ``read`` and ``replication`` to an address.
    :param known: the existing Corosync node IDs.
    """
    database = [server for server in servers if server["role"] == "database"]
    vote = [server for server in servers if server["role"] == "vote"]
    replicas = [server for server in servers if server["role"] == "replica"]
    links = _links(database, networks)
    return {
        "database": [server["name"] for server in database],
        "vote": vote[0]["name"] if vote else None,
        "vote_address": _vote_address(vote[0], database) if vote else None,
        "zones": {server["name"]: server["zone"] for server in (*database, *vote) if server.get("zone")},
        "links": links,
        "nodes": _nodes(database, links, known or {}),
        "hosts": [
            {"name": server["name"], "address": _first(server["addresses"], ("public", "management"), server["name"])}
            for server in servers
        ],
        # The address at which the other nodes reach each node.
        "peers": {server["name"]: _first(server["addresses"], LINK_ORDER, server["name"]) for server in database},
        "disks": _disks(database),
        "slots": {server["name"]: slot_name(server["name"]) for server in database},
        "database_addresses": [address for server in database for address in server["addresses"].values()],
        "all_addresses": [address for server in servers for address in server["addresses"].values()],
        "virtual": _virtual(networks, virtual_addresses),
        # Where a clone or rewind finds the primary on the stack pacemaker.
        "primary_address": virtual_addresses.get("replication") or virtual_addresses.get("write"),
        "proxies": [server["name"] for server in servers if server.get("proxy")],
        "backup": next((server["name"] for server in servers if server.get("backup")), None),
        # Without the replicas, which no operation waits for.
        "addresses": {one["name"]: list(one["addresses"].values()) for one in servers if one not in replicas},
        "replicas": {replica["name"]: _replica(replica, database) for replica in replicas},
        "certificate_names": _certificate_names(database, virtual_addresses) | _certificate_names(replicas, {}),
        "fence_devices": _fence_devices(database),
    }


def patroni_layout(chosen: Mapping[str, Any], cluster: Mapping[str, Any]) -> dict[str, Any]:
    """Return where Patroni and ZooKeeper listen.

    That is the clients' network, so that a primary that clients cannot reach loses its lease.
    """
    addresses = {one["name"]: one["address"] for one in cluster["hosts"]}
    ensemble = patroni.ensemble(chosen, cluster["database"], [cluster["vote"]] if cluster["vote"] else [])
    return {
        "nodes": {name: addresses[name] for name in cluster["database"]},
        "port": chosen.get("port", patroni.REST_PORT),
        "zookeeper": {name: addresses[name] for name in ensemble},
        "zookeeper_port": patroni.ZOOKEEPER_PORT,
        "ensemble_ports": list(patroni.ENSEMBLE_PORTS),
    }
