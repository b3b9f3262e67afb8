#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates an inventory."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_check
short_description: Validate the inventory of a cluster
version_added: 0.1.0
description:
  - Runs on the controller before any host is changed, and reports all problems at once.
  - Accepts values of any type, and normalises them like P(pgha.cluster.normalise#filter) before it checks them.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
attributes:
  diff_mode:
    support: none
options:
  servers:
    description: The value of C(pgha_config.servers).
    type: raw
    required: true
  values:
    description:
      - The cluster-wide variables without their prefix C(pgha_).
      - By default, the C(pgha_*) variables of the task.
    type: dict
requirements:
  - netaddr on the controller
"""

EXAMPLES = r"""
- name: Check the inventory
  pgha.cluster.cluster_check:
    servers: "{{ pgha_config.servers }}"
    values:
      stack: "{{ pgha_stack }}"
      cluster_name: "{{ pgha_cluster_name }}"
      primary: "{{ pgha_primary }}"
      networks: "{{ pgha_networks }}"
      virtual_addresses: "{{ pgha_virtual_addresses }}"
"""

RETURN = r"""
lines:
  description: A summary of the cluster that the inventory defines.
  returned: success
  type: list
  elements: str
"""

from typing import Any

from ansible.module_utils.basic import missing_required_lib

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.common.text.ip import HAS_NETADDR
from ..module_utils.common.text.redaction import without
from ..module_utils.inventory import validation
from ..module_utils.inventory.variables import canonical, canonical_server, conflicting_prefixes
from ..module_utils.model.inventory import Problem, mapping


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
        "changed": False,
        "lines": validation.summary(values, servers),
        "warnings": validation.warnings(values, servers),
    }


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated arguments, with all secrets masked."""
    if not HAS_NETADDR:
        raise PghaError(missing_required_lib("netaddr"))
    secrets = _secrets(params["servers"])
    try:
        result = _validate(params["servers"], params["values"] or {})
    except PghaError as error:
        raise PghaError(without(error.message, secrets), next_step=error.next_step) from None
    return result | {key: [without(line, secrets) for line in result[key]] for key in ("lines", "warnings")}


# The action validates these. no_log would mask each of their values, even a host name, in all later output.
ARGUMENTS: dict[str, Any] = {"servers": {"type": "raw", "required": True}, "values": {"type": "dict"}}


def main() -> None:
    """Entry point."""
    # A separate process logs its arguments, and these contain the passwords of the fence devices and of pgha_users.
    hidden = {name: {**spec, "no_log": True} for name, spec in ARGUMENTS.items()}
    run_module(hidden, lambda module: decide(module.params))


if __name__ == "__main__":
    main()
