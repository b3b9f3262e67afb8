# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates an inventory on the controller, before any host is changed.

Pure. Accepts values of any type and returns all problems at once, each with its variable and a correction. The rules
that differ between stacks come from the stack adapters.
"""

from __future__ import annotations

import itertools
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ..common.text import spellings
from ..common.text.ip import address, comparable, network
from ..model.inventory import Host, Inventory, Problem, addresses_of, among, is_number_in, mapping
from ..model.replication import SLOT_PREFIX, slot_name
from ..postgres.config import packages
from ..postgres.config.setting_rules import OWNED, OWNED_BY_AGENT
from ..stacks.base import Stack
from ..stacks.registry import stack_named
from .backup.rules import backup_problems
from .failover.etcd_layout import etcd_problems, zone_problems
from .failover.fencing_rules import devices, fence_devices, reservations, shared_devices, watchdog_problems
from .failover.timeout_rules import timing, timing_warnings
from .network.ports import node_services
from .network.rules import Subnets, address_in, subnets_of, vip_problems
from .postgresql.application_rules import application_problems
from .postgresql.parsing import NO_RATE, clone_rate
from .proxy.rules import proxy_problems, proxy_warnings
from .readers import as_in_inventory
from .replicas import replica_problems
from .schema import VARIABLES
from .service import service
from .site import site_problems
from .topology import PRIORITY
from .variables import default_of, with_defaults

CHECKED = (
    *(name for name, one in VARIABLES.items() if one.uniform),
    "ping_targets",
    "client_networks",
    "clone_max_rate",
    "rebuild",
)
"""The variables that are checked with the controller's value. The others are checked per host."""
NAME = re.compile(r"[A-Za-z][A-Za-z0-9]*((\.|-+)[A-Za-z0-9]+)*")
MAX_NAME, MAX_NODE_NAME = 64, 63 - len(SLOT_PREFIX)
"""The limits of a certificate's common name, and of a replication slot."""
MAX_PRIORITY = 100
NAME_RULE = "lower-case letters, digits and hyphens, starting with a letter"


def _server(server: Mapping[str, Any], networks: Subnets) -> Iterator[Problem]:
    name = server.get("name")
    longest = MAX_NODE_NAME if server.get("role") == "database" else MAX_NAME
    if not isinstance(name, str) or len(name) > longest or not NAME.fullmatch(name):
        rule = f"up to {longest} letters, digits, hyphens and dots, starting with a letter"
        yield Problem(str(name), f"is not a valid host name; use {rule}")
    addresses = server.get("addresses")
    if not isinstance(addresses, Mapping):
        yield Problem(f"{name}: pgha_addresses", "must map the networks to this host's addresses")
        return
    replicates = server.get("role") == "database" and "replication" in networks
    for needed in ("public", "replication") if replicates else ("public",):
        if needed not in addresses:
            yield Problem(f"{name}: pgha_addresses", f"has no address in the network {needed}")
    for network_name, text in addresses.items():
        yield from address_in(f"{name}: pgha_addresses.{network_name}", text, str(network_name), networks)


def _duplicates(servers: Sequence[Mapping[str, Any]], virtual: Any, proxy_vip: Any) -> Iterator[Problem]:
    used: dict[str, str] = {}
    named = [
        (f"{server.get('name')}: pgha_addresses.{name}", text)
        for server in servers
        for name, text in addresses_of(server).items()
    ]
    named += [(f"pgha_virtual_addresses.{kind}", text) for kind, text in mapping(virtual).items()]
    if proxy_vip:
        named.append(("pgha_proxy_vip", proxy_vip))
    for where, text in named:
        if comparable(text) in used:
            yield Problem(where, f"{text} is already used by {used[comparable(text)]}")
        used.setdefault(comparable(text), where)
    for server, _device, options in fence_devices(servers):
        # A device without an address and a host whose address is null are not duplicates.
        address = options.get("ip")
        if address is not None and comparable(address) in used:
            yield Problem(f"{server}: pgha_fence_devices", f"{address} is already used by {used[comparable(address)]}")


def _names(servers: Sequence[Mapping[str, Any]]) -> Iterator[Problem]:
    names = [str(server.get("name")) for server in servers]
    voters = [str(server.get("name")) for server in servers if server.get("role") != "replica"]
    for name in sorted({name for name in voters if voters.count(name) > 1}):
        yield Problem(name, "is in pgha_database and in pgha_vote; a node cannot be its own witness")
    for first, second in itertools.combinations(sorted(set(names)), 2):
        if slot_name(first) == slot_name(second):
            yield Problem(second, f"differs from {first} only in case, dots or hyphens; rename one of them")


def _mode(mode: Any, stack: Stack) -> Iterator[Problem]:
    where, rules = "pgha_replication_mode", stack.inventory_rules
    if isinstance(mode, str) and mode in rules.refused_modes:
        yield Problem(where, f"{mode} is refused on the stack {stack.name}: {rules.refused_modes[mode]}")
    else:
        yield from among(where, [mode], rules.modes)


def _ping_targets(inventory: Inventory, stack: Stack) -> Iterator[Problem]:
    """Check that the ping targets are addresses outside the cluster."""
    where, targets = "pgha_ping_targets", inventory.values["ping_targets"]
    if not isinstance(targets, list) or any(address(target) is None for target in targets):
        yield Problem(where, "must be a list of addresses, which may be empty")
    own = [addresses_of(host) for host in stack.inventory_rules.forbidden_ping_targets(inventory)]
    own.append(mapping(inventory.values["virtual_addresses"]))
    used = {comparable(text) for one in own for text in one.values()}
    for target in targets if isinstance(targets, list) else ():
        if isinstance(target, str) and comparable(target) in used:
            yield Problem(where, f"{target} belongs to the cluster itself; use an address outside of it")


def _cluster_variables(inventory: Inventory, stack: Stack) -> Iterator[Problem]:
    values = inventory.values
    cluster = values["cluster_name"]
    if not isinstance(cluster, str) or not re.fullmatch(r"[a-z][a-z0-9-]{0,31}", cluster):
        yield Problem("pgha_cluster_name", f"{cluster!r} is not a valid name; use up to 32 {NAME_RULE}")
    yield from among("pgha_stack", [values["stack"]], VARIABLES["stack"].allowed)
    if not isinstance(values["firewall"], bool):
        yield Problem("pgha_firewall", f"{values['firewall']!r} is neither true nor false")
    names, primary = [node.get("name") for node in inventory.nodes], values["primary"]
    if as_in_inventory(primary, names) not in names:
        yield Problem("pgha_primary", f"{primary!r} is not a node in pgha_database ({', '.join(map(str, names))})")
    yield from _mode(values["replication_mode"], stack)
    yield from among("pgha_storage", [values["storage"]], VARIABLES["storage"].allowed)
    if values["storage"] == "shared" and not stack.inventory_rules.has_shared_disk(inventory):
        yield Problem("pgha_storage", f"shared is for the stack drbd; on {values['stack']} each node has its own disk")
    if values["patroni"] and not stack.capabilities.lease:
        yield Problem("pgha_patroni", f"has no effect on the stack {values['stack']}; remove it")
    yield from service(values)
    yield from node_services(values)
    yield from application_problems(values)
    for package in values["packages"]:
        if not packages.NAME.fullmatch(str(package)):
            yield Problem("pgha_packages", f"{package!r} is not the name of a package, such as postgresql-17-cron")
    yield from watchdog_problems(inventory, stack)
    yield from etcd_problems(inventory, stack)
    yield from zone_problems(inventory, stack)
    yield from site_problems(inventory, stack)
    yield from replica_problems(inventory, stack)
    yield from _ping_targets(inventory, stack)
    if clone_rate(values["clone_max_rate"]) is None:
        yield Problem("pgha_clone_max_rate", f"{values['clone_max_rate']!r} {NO_RATE}")
    clients = values["client_networks"]
    if not isinstance(clients, list) or any(network(one) is None for one in clients):
        yield Problem("pgha_client_networks", "must be a list of networks such as 10.0.0.0/24")


def priority_problems(inventory: Inventory, stack: Stack) -> Iterator[Problem]:
    """Check that each priority is a number in range, and that some node can be the primary."""
    default, priorities = default_of("failover_priority"), []
    unused = stack.inventory_rules.without_priorities(inventory)
    for node in inventory.nodes:
        written, where = node.get("failover_priority"), f"{node.get('name')}: {PRIORITY}"
        priorities.append(priority := default if spellings.is_empty(written) else spellings.integer(written))
        if not is_number_in(priority, range(MAX_PRIORITY + 1)):
            yield Problem(where, f"{written!r} is not a whole number from 0 to {MAX_PRIORITY}")
        elif priority != default and unused:
            yield Problem(where, f"has no effect {unused}; remove it")
    if priorities and all(priority == 0 for priority in priorities):
        yield Problem(PRIORITY, "is 0 on every node, so none could be the primary")


def setting_problems(servers: Sequence[Host], agent: bool) -> Iterator[Problem]:
    """Check that no node overrides a setting that the cluster depends on.

    :param agent: the stack uses pgha-agent.
    """
    owned = OWNED | (OWNED_BY_AGENT if agent else {})
    found = [
        Problem("pgha_postgresql_settings", f"{name} = {written} is refused: {owned[name][1]}")
        for server in servers
        if server.get("role") == "database"
        for name, written in mapping(server.get("settings")).items()
        if name in owned and not owned[name][0](written)
    ]
    # Report a value that all nodes share only once.
    yield from dict.fromkeys(found)


def problems(servers: Any, values: Mapping[str, Any]) -> list[Problem]:
    """Return all problems; an empty list means that the inventory can be deployed.

    :param servers: one mapping per host, with name, role, addresses and fence_devices.
    :param values: the cluster-wide variables without the prefix ``pgha_``.
    """
    if not isinstance(servers, list) or not all(isinstance(server, Mapping) for server in servers):
        return [Problem("inventory", "has no hosts in the groups pgha_database and pgha_vote")]
    values = with_defaults(values)
    inventory, stack = Inventory(servers, values), stack_named(values["stack"])
    rules = stack.inventory_rules
    networks, found = subnets_of(values["networks"])
    found += _cluster_variables(inventory, stack)
    for server in servers:
        found += _server(server, networks)
        if server.get("role") == "database":
            found += devices(server)
    found += vip_problems(values, networks, stack)
    found += proxy_problems(inventory, networks, stack)
    found += backup_problems(inventory)
    found += _names(servers)
    found += _duplicates(servers, values["virtual_addresses"], values["proxy_vip"])
    found += shared_devices(servers)
    found += reservations(servers, rules.has_shared_disk(inventory))
    found += setting_problems(servers, stack.capabilities.agent)
    found += priority_problems(inventory, stack)
    found += rules.problems(inventory)
    return found + timing(servers, values)


def warnings(values: Mapping[str, Any], servers: Sequence[Mapping[str, Any]]) -> list[str]:
    """Return the warnings about a valid inventory."""
    rules = stack_named(values["stack"]).inventory_rules
    inventory = Inventory(servers, with_defaults(values))
    return [*timing_warnings(servers, values), *rules.warnings(inventory), *proxy_warnings(inventory)]


def summary(values: Mapping[str, Any], servers: Sequence[Mapping[str, Any]]) -> list[str]:
    """Describe the cluster that a valid inventory defines, for the operator."""
    inventory, rules = Inventory(servers, with_defaults(values)), stack_named(values["stack"]).inventory_rules
    nodes = ", ".join(str(node["name"]) for node in inventory.nodes)
    fenced = ", ".join(rules.fenced(inventory))
    if inventory.values["watchdog"]:
        fenced = f"{fenced}, then the watchdogs" if fenced else "the watchdogs"
    data, vips = rules.describe_data(inventory), inventory.values["virtual_addresses"]
    if unit := inventory.values["service"]:
        data += f" on {unit['directory']}, for {unit['unit']}"
    primary = as_in_inventory(values["primary"], (node["name"] for node in inventory.nodes))
    return [
        f"cluster {values['cluster_name']}: {nodes}; {data}; initial primary: {primary}",
        "VIPs: " + (", ".join(f"{kind} {vips[kind]}" for kind in rules.vips if kind in vips) or "none"),
        f"fencing: {fenced or 'none'}; witness: {rules.describe_witness(inventory)}",
        *([f"replicas: {', '.join(str(one['name']) for one in inventory.replicas)}"] if inventory.replicas else []),
    ]
