# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates the inventory on the controller, before any host is changed."""

from __future__ import annotations

from typing import Any

from ..common.errors import PghaError
from ..common.text.ip import HAS_NETADDR
from ..common.text.redaction import without
from ..model.inventory import Problem, mapping
from . import validation
from .variables import canonical, canonical_server, conflicting_prefixes


def _secrets(servers: Any) -> set[str]:
    """Return the values that must be masked: fence device secrets and connection strings."""
    listed = [mapping(canonical_server(server)) for server in servers] if isinstance(servers, list) else []
    found = [mapping(server.get("settings")).get("primary_conninfo") for server in listed]
    for server in listed:
        devices = server.get("fence_devices")
        for device in devices if isinstance(devices, list) else []:
            found += mapping(mapping(device).get("secrets")).values()
    return {str(secret) for secret in found if secret}


def _prefixes(servers: Any, values: dict[str, Any]) -> list[Problem]:
    """Check the prefix lengths that the canonical form of an address no longer has."""
    written = {"pgha_virtual_addresses": values.get("virtual_addresses")}
    for server in map(mapping, servers if isinstance(servers, list) else []):
        written[f"{server.get('name')}: pgha_addresses"] = server.get("addresses")
    return [
        Problem(f"{where}.{key}", what)
        for where, addresses in written.items()
        for key, what in conflicting_prefixes(addresses, values.get("networks"))
    ]


def _validate(servers: Any, values: dict[str, Any]) -> dict[str, Any]:
    prefixes = _prefixes(servers, values)
    servers = [canonical_server(server) for server in servers] if isinstance(servers, list) else servers
    values = {name: canonical(name, value) for name, value in values.items()}
    found = validation.problems(servers, values) + prefixes
    if found:
        listing = "\n".join(f"  - {problem}" for problem in found)
        raise PghaError(
            f"The inventory has {len(found)} problem(s):\n{listing}",
            next_step="correct the inventory and run this again. No host was changed.",
        )
    return {
        "lines": validation.summary(values, servers),
        "warnings": validation.warnings(values, servers),
    }


def check(servers: Any, values: dict[str, Any]) -> dict[str, Any]:
    """Return a summary and the warnings, or raise all problems at once. Secrets are masked.

    :param servers: ``pgha_config.servers``.
    :param values: the cluster-wide variables as written, without their prefix.
    """
    if not HAS_NETADDR:
        raise PghaError(
            "The inventory cannot be checked without the Python package netaddr on the controller.",
            next_step="install the packages in meta/requirements.txt of the collection into Ansible's Python",
        )
    secrets = _secrets(servers)
    try:
        result = _validate(servers, values)
    except PghaError as error:
        raise PghaError(without(error.message, secrets), next_step=error.next_step) from None
    return result | {key: [without(line, secrets) for line in result[key]] for key in ("lines", "warnings")}
