# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates the variables of the proxies and the group ``pgha_proxy``. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ...common.text import spellings
from ...common.text.sizes import size_in_bytes
from ...model.inventory import PORTS, Inventory, Problem, among, is_number_in, mapping
from ...model.versions import Since
from ...postgres.config.sizing import CONNECTIONS
from ...proxy import pgbouncer
from ...proxy.pgpool import MAX_PASSWORD_BYTES
from ...stacks.base import Stack
from ..network.ports import TAKEN
from ..network.rules import Subnets, vip_in
from ..postgresql.application_rules import unknown_keys
from ..schema import VARIABLES
from .layout import PROXIES, enabled

OWNED = {
    "pgbouncer": re.compile(
        r"listen_(addr|port)|unix_socket_.*|auth_.*|admin_users|user|pidfile|logfile"
        r"|(client|server)_tls_(sslmode|\w+_file)"
    ),
    "pgpool": re.compile(
        r"port|listen_addresses|backend_.*|pcp_.*|.*socket_dir(ectories)?|pid_file_name|logdir|pool_passwd"
        r"|enable_pool_hba|allow_clear_text_frontend_auth|ssl(_key|_cert|_ca_cert)?|use_watchdog|auto_failback"
        r"|detach_false_primary|failover_on_.*|(failover|failback|follow_primary)_command|(health|sr)_check_.*"
    ),
}
"""The settings on which authentication and routing depend."""
POOL_SIZES = {
    "pgbouncer": ("default_pool_size", "min_pool_size", "reserve_pool_size"),
    "pgpool": ("num_init_children",),
}
RESERVED_CONNECTIONS = 10
SMALL_LAG_BYTES = 8192


def _settings(name: str, settings: Any) -> Iterator[Problem]:
    where = f"pgha_{name}.settings"
    if not isinstance(settings, Mapping):
        yield Problem(where, "must map names to values")
    for key, value in mapping(settings).items():
        if not re.fullmatch("[a-z][a-z0-9_]*", str(key)):
            yield Problem(where, f"{key!r} is not the name of a setting")
        elif OWNED[name].fullmatch(key):
            yield Problem(f"{where}.{key}", "is managed by the cluster; remove it")
        elif not isinstance(value, str | int | float) or not str(value).isprintable():
            yield Problem(f"{where}.{key}", "must be a number, a boolean or one line of text")
        elif (name, key) == ("pgbouncer", "pool_mode"):
            yield from among(f"{where}.{key}", [value], pgbouncer.MODES)


def _ports(inventory: Inventory, proxies: Mapping[str, Any]) -> Iterator[Problem]:
    values = inventory.values
    hosts = inventory.proxies or inventory.nodes
    taken: dict[str, str] = {}
    if any(host in inventory.nodes for host in hosts):
        taken |= {str(port): user for port, user in TAKEN.items()} | {
            str(values["health_port"]): "the health endpoints"
        }
    if any(host in inventory.witnesses for host in hosts):
        taken |= {"5403": "corosync-qnetd", str(values["relay_port"]): "the witness's relay"}
    for name, settings in proxies.items():
        for key in (key for key in VARIABLES[name].keys if key.endswith("port")):
            where, port = f"pgha_{name}.{key}", settings[key]
            if not is_number_in(port, PORTS):
                yield Problem(where, f"{port!r} is not a port from {PORTS[0]} to {PORTS[-1]}")
            elif str(port) in taken:
                yield Problem(where, f"{port} is already used by {taken[str(port)]}")
            taken.setdefault(str(port), where)


def _vip(inventory: Inventory, networks: Subnets, stack: Stack, proxies: Mapping[str, Any]) -> Iterator[Problem]:
    where, rules = "pgha_proxy_vip", stack.inventory_rules
    yield from vip_in(where, inventory.values["proxy_vip"], "public", networks)
    if len(inventory.proxies) == 1:
        yield Problem(where, "has no host to move to; add a second one to the group pgha_proxy")
    elif not inventory.proxies and not (rules.runs_proxy_clone and list(proxies) == ["haproxy"]):
        yield Problem(
            where,
            "needs two hosts in the group pgha_proxy, which may be nodes or the witness. Only HAProxy alone on the "
            "stack pacemaker can do without that group",
        )
    elif rules.uses_keepalived and any(host in inventory.nodes for host in inventory.proxies):
        yield Problem(where, "cannot be on a node, whose keepalived belongs to the stack; use other hosts as proxies")


def _pgpool_users(users: list[dict[str, Any]]) -> Iterator[Problem]:
    """Pgpool-II logs in to PostgreSQL itself, so it needs each password."""
    passwords = {one.get("name"): str(one["password"]) for one in users if one.get("password")}
    if not passwords:
        yield Problem("pgha_pgpool", "accepts only the roles that have a password in pgha_users, and there is none")
    for name, password in passwords.items():
        if password.startswith("SCRAM-SHA-256$") or len(password.encode()) > MAX_PASSWORD_BYTES:
            yield Problem(
                f"pgha_users[{name}].password",
                f"Pgpool-II needs the password itself, not a verifier, and of at most {MAX_PASSWORD_BYTES} bytes",
            )


def _needs(values: Mapping[str, Any], proxies: Mapping[str, Any]) -> Iterator[Problem]:
    if values["service"]:
        yield Problem("pgha_service", "replaces PostgreSQL, so there is nothing for a proxy to lead to")
    if not values["client_networks"]:
        yield Problem("pgha_client_networks", "is empty, so the proxies would accept no client")
    if "haproxy" in proxies and not values["health_port"]:
        yield Problem("pgha_health_port", "is 0, and HAProxy routes by the health endpoints")
    if "haproxy" in proxies and size_in_bytes(lag := proxies["haproxy"]["max_lag"]) is None:
        yield Problem("pgha_haproxy.max_lag", f"{lag!r} is not an amount of WAL, such as 16MB")
    if "pgbouncer" in proxies and not any(one["state"] == "present" for one in values["databases"]):
        yield Problem("pgha_pgbouncer", "serves only the databases in pgha_databases, and there is none")
    for name in (str(one.get("name")) for one in values["databases"] if "pgbouncer" in proxies):
        if not re.fullmatch("[A-Za-z0-9_.-]+", name):
            yield Problem(f"pgha_databases[{name}]", "PgBouncer reads only ASCII letters, digits and _ - . in a name")
    if "pgpool" in proxies:
        yield from _pgpool_users([one for one in values["users"] if isinstance(one.get("name"), str)])


def proxy_problems(inventory: Inventory, networks: Subnets, stack: Stack) -> Iterator[Problem]:
    """Check the canonical values."""
    values = inventory.values
    for name in PROXIES:
        if not isinstance(values[name], Mapping):
            yield Problem(f"pgha_{name}", f"must be true, false or a mapping with {', '.join(VARIABLES[name].keys)}")
    proxies = enabled(values)
    if not proxies:
        if values["proxy_vip"]:
            yield Problem("pgha_proxy_vip", "leads nowhere; set pgha_haproxy, pgha_pgbouncer or pgha_pgpool")
        return
    for name, settings in proxies.items():
        yield from unknown_keys(f"pgha_{name}", settings, VARIABLES[name].keys)
        if name in OWNED:
            yield from _settings(name, settings["settings"])
    yield from _ports(inventory, proxies)
    yield from _needs(values, proxies)
    if values["proxy_vip"]:
        yield from _vip(inventory, networks, stack, proxies)


def _pool_warnings(inventory: Inventory, proxies: Mapping[str, Any]) -> Iterator[str]:
    """Warn about pools that PostgreSQL cannot fill. The surplus clients would fail, and so would a new monitor."""
    allowed = spellings.integer(mapping(inventory.values["postgresql_settings"]).get("max_connections", CONNECTIONS))
    for name, keys in POOL_SIZES.items():
        settings = proxies.get(name, {}).get("settings", {})
        if name == "pgbouncer" and name in proxies:
            settings = pgbouncer.pooling([{"version": Since.PGBOUNCER_TRACKS_STATEMENTS}], settings).settings
        for key in keys:
            size = spellings.integer(settings.get(key))
            if isinstance(size, int) and isinstance(allowed, int) and size > allowed - RESERVED_CONNECTIONS:
                yield (
                    f"pgha_{name}.settings.{key} is {size}, but max_connections is {allowed}, of which the cluster "
                    f"needs {RESERVED_CONNECTIONS}. Lower it, or raise max_connections in pgha_postgresql_settings."
                )


def proxy_warnings(inventory: Inventory) -> Iterator[str]:
    """Warn about a proxy that is missing or a single point of failure."""
    proxies = enabled(inventory.values)
    if inventory.proxies and not proxies:
        yield "The group pgha_proxy runs no proxy: set pgha_haproxy, pgha_pgbouncer or pgha_pgpool."
    if len(inventory.proxies) == 1 and proxies:
        yield "There is only one host in pgha_proxy: while it is down, its clients have no database."
    if "haproxy" in proxies and (lag := size_in_bytes(proxies["haproxy"]["max_lag"]) or 0) < SMALL_LAG_BYTES:
        yield f"pgha_haproxy.max_lag is {lag} bytes, so a standby gets no reads under load. Add a unit, such as 16MB."
    yield from _pool_warnings(inventory, proxies)
