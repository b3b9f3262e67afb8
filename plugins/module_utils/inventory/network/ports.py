# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ports on which each host of a cluster listens. Pure.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ...model.ports import Port
from ...node.config import EXPORTER_PORTS
from ...patroni import settings as patroni
from ..backup.readers import repositories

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
    if witnesses and not can["lease"]:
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
        for name in [*topology["database"], *[topology["backup"]] * (one["repository"] == "host")]:
            yield Port(name, "pgBackRest", one["port"], address=public[name])
    for name, address in config["proxies"]["hosts"].items():
        for proxy in config["proxies"]["ports"]:
            if proxy["host"] == address:
                yield Port(name, proxy["name"].split()[0], proxy["port"], address=address)
