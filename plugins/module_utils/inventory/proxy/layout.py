# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derives from the inventory which proxies run where, and how clients reach the cluster. Pure."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping, Sequence
from typing import Any
from urllib.parse import quote

from ...common.text.endpoint import endpoint
from ...model.inventory import mapping
from ..readers import HAPROXY

PROXIES = ("haproxy", "pgbouncer", "pgpool")
ROLE = "pgha_proxy"
"""PgBouncer looks up verifiers as this database role, which is also the administrator of its console."""
LOOPBACK = "127.0.0.1"
CLIENT_OPTIONS = "sslmode=verify-full&connect_timeout=2&tcp_user_timeout=10000"
JDBC_OPTIONS = "sslmode=verify-full&connectTimeout=2&tcpKeepAlive=true"
JDBC_TARGETS = {"read-write": "primary", "prefer-standby": "preferSecondary"}


def enabled(values: Mapping[str, Any]) -> dict[str, Any]:
    """Return the settings of each proxy that runs.

    Pgpool-II finds the nodes through HAProxy, and so does PgBouncer if there is no write VIP.
    """
    found = {name: values[name] for name in PROXIES if mapping(values[name])}
    if "pgpool" in found or ("pgbouncer" in found and "write" not in mapping(values["virtual_addresses"])):
        return {"haproxy": dict(HAPROXY), **found}
    return found


def _ports(proxies: Mapping[str, Any], hosts: Mapping[str, str], vip: str | None) -> Iterator[dict[str, Any]]:
    """Yield what the primary checks. See ``NodeConfig.proxies``."""
    for host, address in {**hosts, **({"the VIP": vip} if vip else {})}.items():
        for name, settings in proxies.items():
            for key in (key for key in sorted(settings) if key.endswith("port")):
                place = {"name": f"{name} on {host} port {settings[key]}", "host": address, "port": settings[key]}
                use = {"entry": not vip or address == vip, "writes": key != "read_port"}
                yield {**place, "tls": name != "haproxy", "program": name, **use}


def _vips(vips: Mapping[str, str], port: int) -> Iterator[dict[str, Any]]:
    for kind in (kind for kind in ("write", "read") if kind in vips):
        place = {"name": f"the {kind} VIP port {port}", "host": vips[kind], "port": port}
        yield {**place, "tls": False, "program": "", "entry": True, "writes": kind == "write"}


def layout(topology: Mapping[str, Any], values: Mapping[str, Any], port: int) -> dict[str, Any]:
    """Return the proxies' settings, hosts and addresses.

    :param values: the canonical cluster-wide variables.
    :param port: that of PostgreSQL.
    """
    proxies, vip = enabled(values), values["proxy_vip"]
    public = {host["name"]: host["address"] for host in topology["hosts"]}
    hosts = (topology["proxies"] or topology["database"]) if proxies else []
    addresses = [address for name in hosts for address in topology["addresses"][name]] + ([vip] if vip else [])
    nodes = [address for name in topology["database"] for address in topology["addresses"][name]]
    write, replicas = values["virtual_addresses"].get("write"), topology.get("replicas", {})
    vip_ports = [] if values["service"] else list(_vips(values["virtual_addresses"], port))
    return {
        **{name: proxies.get(name, {}) for name in PROXIES},
        "hosts": {name: public[name] for name in hosts},
        "nodes": {name: public[name] for name in topology["database"]},
        # Those behind the shared endpoint, and the others.
        "replicas": {name: one["address"] for name, one in replicas.items() if not one["delayed"]},
        "delayed": {name: one["address"] for name, one in replicas.items() if one["delayed"]},
        "replica_port": values.get("replica_port"),
        "port": port,
        "ports": list(_ports(proxies, {name: public[name] for name in hosts}, vip)),
        "vip_ports": vip_ports,
        # Where the probe's logins come from. A node's connection may have one of its VIPs as the source.
        "probe_sources": list(dict.fromkeys([*nodes, *values["virtual_addresses"].values(), *addresses]))
        if proxies or vip_ports
        else [],
        "vip": vip,
        "prefix": ipaddress.ip_network(values["networks"]["public"]).prefixlen if vip else None,
        "mover": ("keepalived" if topology["proxies"] else "pacemaker") if vip else "",
        # What clients connect to.
        "endpoints": [vip] if vip else [public[name] for name in hosts],
        # What PostgreSQL sees them come from.
        "addresses": addresses,
        # HAProxy passes TLS through, so the nodes' certificates need these too.
        "certificate_names": [f"DNS:{name}" for name in hosts] + [f"IP:{address}" for address in addresses],
        "primary": (
            {"host": write, "port": port}
            if write
            else {"host": LOOPBACK, "port": proxies.get("haproxy", HAPROXY)["write_port"]}
        ),
    }


def poolers(found: Mapping[str, Any], password: str) -> list[dict[str, Any]]:
    """Return the console login of each PgBouncer of a layout that a switchover has to pause."""
    settings, primary = found["pgbouncer"], found["primary"]
    if not settings or settings["settings"].get("pool_mode") == "session":
        return []
    login = {"port": settings["port"], "user": ROLE, "password": password, "optional": True}
    login |= {
        "upstream_port": primary["port"],
        "upstream_host": None if primary["host"] == LOOPBACK else primary["host"],
    }
    return [{"host": address, **login} for address in found["hosts"].values()]


def _endpoints(found: Mapping[str, Any], vips: Mapping[str, str]) -> Iterator[tuple[str, Sequence[str], int, str]]:
    """Yield the purpose, hosts, port and target_session_attrs of each way to the cluster."""
    if found["pgpool"]:
        yield "writes and reads, Pgpool-II", found["endpoints"], found["pgpool"]["port"], ""
    if found["pgbouncer"]:
        yield "writes, PgBouncer", found["endpoints"], found["pgbouncer"]["port"], ""
    if found["haproxy"]:
        yield "writes, HAProxy", found["endpoints"], found["haproxy"]["write_port"], ""
        yield "reads, HAProxy", found["endpoints"], found["haproxy"]["read_port"], ""
    nodes = list(found["nodes"].values())
    if "write" in vips:
        yield "writes, VIP", [vips["write"]], found["port"], ""
    else:
        yield "writes, direct", nodes, found["port"], "read-write"
    if "read" in vips:
        yield "reads, VIP", [vips["read"]], found["port"], ""
    elif not found["haproxy"]:
        yield "reads, direct", nodes, found["port"], "prefer-standby"
    if found["replicas"] and found["haproxy"]:
        yield "replicas, HAProxy", found["endpoints"], found["replica_port"], ""
    elif found["replicas"]:
        yield "replicas, direct", list(found["replicas"].values()), found["port"], ""
    for name, address in found["delayed"].items():
        yield f"the delayed replica {name}", [address], found["port"], ""


def _forms(purpose: str, place: str, user: str, ca_file: str, attributes: str) -> list[str]:
    """Return one way for each driver. asyncpg sends an option that it does not know to the server, which refuses it."""
    trust, target = f"&sslrootcert={ca_file}", f"&target_session_attrs={attributes}" if attributes else ""
    server_type = f"&targetServerType={JDBC_TARGETS[attributes]}" if attributes else ""
    return [
        f"{purpose}: postgresql://{user}@{place}?{CLIENT_OPTIONS}{trust}{target}",
        f"  JDBC: jdbc:postgresql://{place}?user={user}&{JDBC_OPTIONS}{trust}{server_type}",
        f"  asyncpg: postgresql://{user}@{place}?sslmode=verify-full{trust}{target}",
    ]


def connection_strings(found: Mapping[str, Any], values: Mapping[str, Any], ca_file: str) -> list[str]:
    """Return a URI without password for each way to the first declared database, with a heading."""
    database = next((one for one in values["databases"] if one["state"] == "present"), {"name": "DATABASE"})
    users = [one["name"] for one in values["users"] if one["state"] == "present" and one.get("password")]
    owner = database.get("owner") or "USER"
    user = owner if owner in users else next(iter(users), owner)
    lines = [
        f"CA certificate: {ca_file}",
        "Connection strings (the first of each is for libpq, and so for psql and psycopg):",
    ]
    for purpose, hosts, port, attributes in _endpoints(found, values["virtual_addresses"]):
        places = ",".join(endpoint(host, port) for host in hosts)
        lines += _forms(
            purpose, f"{places}/{quote(database['name'], safe='')}", quote(user), quote(ca_file), attributes
        )
    if not values["client_networks"]:
        lines.append("No client may connect yet: set pgha_client_networks.")
    return lines
