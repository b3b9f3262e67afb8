# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Filters for what lies between the clients and PostgreSQL: proxies, certificates and connection strings."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..module_utils.inventory.postgresql.certificates import alternative_names, own_certificate
from ..module_utils.inventory.proxy import access
from ..module_utils.inventory.proxy import layout as proxy_layout
from ..module_utils.inventory.variables import canonical
from ..module_utils.postgres.config.hba_file import entries
from ..module_utils.proxy import pgbouncer
from ..module_utils.proxy.pgpool import pool_passwd
from ..plugin_utils.controller_files import read_text
from ..plugin_utils.filter_errors import filter_errors


def _values(variables: Mapping[str, Any], *names: str) -> dict[str, Any]:
    """Return the canonical values of variables; one that is undefined has its default."""
    return {name: canonical(name, variables.get(f"pgha_{name}")) for name in names}


def proxies(topology: Mapping[str, Any], variables: Mapping[str, Any]) -> dict[str, Any]:
    """Return which proxies run where."""
    values = _values(variables, *proxy_layout.PROXIES, "proxy_vip", "virtual_addresses", "networks")
    return proxy_layout.layout(topology, values, int(variables.get("postgresql_port") or 5432))


def proxy_access(
    layout: Mapping[str, Any], hostvars: Mapping[str, Any], topology: Mapping[str, Any], host: str = ""
) -> dict[str, list[str]]:
    """Return who may use the proxies, and the rules of ``postgresql_hba`` that they cannot enforce."""
    nodes = [hostvars[name] for name in topology["database"]]
    with filter_errors():
        rules = [access.rules_of(entries(node.get("postgresql_hba"))) for node in nodes]
    # The proxies may admit other networks than the nodes do.
    proxy = hostvars[host if host in layout["hosts"] else next(iter(layout["hosts"]), topology["database"][0])]
    networks = _values(proxy, "client_networks")["client_networks"]
    found = access.access(layout, rules, networks, topology["all_addresses"])
    return {**vars(found), "networks": networks, "bypasses": list(dict.fromkeys(map(str, found.bypasses)))}


def hba_bypasses(hostvars: Mapping[str, Any], topology: Mapping[str, Any]) -> list[str]:
    """Return those rules for the status, which has to work whatever is wrong with these variables."""
    with contextlib.suppress(Exception):
        layout = proxies(topology, hostvars[topology["database"][0]])
        return proxy_access(layout, hostvars, topology)["bypasses"] if layout["hosts"] else []
    return []


def pooling(installed: Sequence[Mapping[str, Any]], settings: Mapping[str, Any]) -> dict[str, Any]:
    """Return PgBouncer's settings for the installed versions, and a warning."""
    return vars(pgbouncer.pooling(installed, settings))


def own_tls(written: Any) -> dict[str, str]:
    """Return the user's certificate, key and authority as PEM text."""
    with filter_errors():
        return own_certificate(written, read_text)


def tls_names(variables: Mapping[str, Any]) -> list[str]:
    """Return the further names that the inventory wants in a host's certificate."""
    with filter_errors():
        return alternative_names(variables.get("postgresql_tls_names"))


def authorities(hostvars: Mapping[str, Any], names: Sequence[str]) -> str:
    """Return the authorities of the hosts' own certificates, each once."""
    return "".join(dict.fromkeys(own_tls(hostvars[name].get("pgha_tls")).get("ca", "") for name in names))


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {
            "pool_passwd": pool_passwd,
            "pooling": pooling,
        }
