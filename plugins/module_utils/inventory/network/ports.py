# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ports of a cluster: where each host listens, who may connect, and the checks of the node's services. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ...common.text.ip import network
from ...model.inventory import PORTS, Problem, among
from ...model.ports import Port
from ...node.config import EXPORTER_PORTS
from ...patroni import settings as patroni
from ..backup.readers import repositories
from ..schema import VARIABLES

COROSYNC, QNETD, AGENT, DRBD = 5405, 5403, 5480, 7788


def _of_node(config: Any, name: str, public: str, variables: Mapping[str, Any]) -> Iterator[Port]:
    can, peer = config["capabilities"], config["topology"]["peers"][name]
    if not config["service"]:
        yield Port(name, "PostgreSQL", config["proxies"]["port"], address=peer)
    if config["health_port"]:
        yield Port(name, "pgha-health", config["health_port"], address=public)
    if config["control_port"]:
        yield Port(name, "pgha-control", config["control_port"], address=peer)
    if can["corosync"]:
        yield from (Port(name, "Corosync", COROSYNC + link, "udp") for link in range(len(config["topology"]["links"])))
    if can["agent"]:
        yield Port(name, "pgha-agent", int(variables.get("stack_keepalived_agent_port") or AGENT), "udp")
    if can["lease"]:
        yield Port(name, "Patroni", config["patroni"].get("port", patroni.REST_PORT), address=public)
    if not can["streaming"] and config["storage"] != "shared":
        yield Port(name, "DRBD", int(variables.get("drbd_port") or DRBD), address=peer)
    if config["monitoring"]:
        yield from (Port(name, f"the {job} exporter", number) for job, number in EXPORTER_PORTS.items())


def ports(config: Any, variables: Mapping[str, Any]) -> Iterator[Port]:
    """Yield the ports of all hosts.

    :param config: the resolved configuration.
    :param variables: the inventory variables of a node.
    """
    topology, can = config["topology"], config["capabilities"]
    public = {host["name"]: host["address"] for host in topology["hosts"]}
    for name in topology["database"]:
        yield from _of_node(config, name, public[name], variables)
    witnesses = [topology["vote"]] if topology["vote"] else []
    if witnesses and not (can["lease"] or can["election"]):
        service, number = ("corosync-qnetd", QNETD) if can["corosync"] else ("the relay", config["relay_port"])
        yield Port(topology["vote"], service, number, address=topology["vote_address"])
    etcd = config["etcd_layout"]
    for name, address in etcd.get("members", {}).items():
        yield from (Port(name, "etcd", etcd[key], address=address) for key in ("port", "peer_port"))
    for name in (
        patroni.ensemble(config["patroni"], topology["database"], witnesses) if can["lease"] and not etcd else ()
    ):
        for number in (patroni.ZOOKEEPER_PORT, *patroni.ENSEMBLE_PORTS):
            yield Port(name, "ZooKeeper", number, address=public[name])
    for one in repositories(config["backup"]):
        repository_hosts = [topology["backup"]] if one["repository"] == "host" else []
        for name in [*topology["database"], *repository_hosts]:
            yield Port(name, "pgBackRest", one["port"], address=public[name])
    for name, address in config["proxies"]["hosts"].items():
        for proxy in config["proxies"]["ports"]:
            if proxy["host"] == address:
                yield Port(name, proxy["name"].split()[0], proxy["port"], address=address)
        if config["proxies"]["haproxy"] and config["proxies"]["replicas"]:
            yield Port(name, "haproxy", config["proxies"]["replica_port"], address=address)


def _rule(name: str, ports: Sequence[int], sources: Sequence[str]) -> dict[str, Any]:
    return {"name": name, "protocol": "tcp", "ports": list(map(str, ports)), "sources": list(sources)}


def firewall(
    topology: Mapping[str, Any], host: str, values: Mapping[str, Any], askers: Sequence[str], monitors: Sequence[str]
) -> list[dict[str, Any]]:
    """Return the rules for the role ``host``.

    :param values: ``health_port``, ``monitoring`` and ``backup``.
    :param askers: who may use the health endpoints.
    :param monitors: who may use the exporters.
    """
    rules = []
    if values["health_port"] and host in topology["database"]:
        rules.append(_rule("monitoring", [values["health_port"]], askers))
    if values["monitoring"] and host in topology["database"]:
        # They have no access control of their own.
        rules.append(_rule("exporters", list(EXPORTER_PORTS.values()), monitors) | {"always": True})
    members = [name for name in (*topology["database"], topology["backup"]) if name]
    if values["backup"] and host in members:
        addresses = [address for name in members for address in topology["addresses"][name]]
        rules.append(_rule("pgbackrest", [one["port"] for one in repositories(values["backup"])], addresses))
    return rules


TAKEN = {5432: "PostgreSQL", 7788: "DRBD", **dict.fromkeys(EXPORTER_PORTS.values(), "an exporter")}


def node_services(values: Mapping[str, Any]) -> Iterator[Problem]:
    """Check the cluster-wide variables."""
    for name in ("health_port", "control_port"):
        port = values[name]
        if isinstance(port, bool) or not isinstance(port, int) or (port and port not in PORTS):
            yield Problem(f"pgha_{name}", f"{port!r} is neither a port from {PORTS[0]} to {PORTS[-1]}, nor 0 for none")
        elif port in TAKEN:
            yield Problem(f"pgha_{name}", f"{port} is reserved for {TAKEN[port]}; use another port")
    if values["control_port"] and values["control_port"] == values["health_port"]:
        yield Problem("pgha_control_port", "is also pgha_health_port; use another port")
    monitors = values["monitors"]
    for one in monitors if isinstance(monitors, list) else [monitors]:
        if network(one) is None:
            yield Problem("pgha_monitors", f"{one!r} is not an IP address or a network such as 10.0.0.0/24")
    if not isinstance(values["monitoring"], bool):
        yield Problem("pgha_monitoring", f"{values['monitoring']!r} is neither true nor false")
    yield from among("pgha_rejoin", [values["rejoin"]], VARIABLES["rejoin"].allowed)
