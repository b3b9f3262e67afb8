#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuses a new way around postgresql_hba."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_access_check
short_description: Refuse a new way around the rules of pg_hba.conf
version_added: 0.3.0
description:
  - Runs on the controller. Fails if a proxy cannot enforce a rule, unless that combination is deployed already.
extends_documentation_fragment:
  - pgha.cluster.attributes.info
  - pgha.cluster.attributes.internal
options:
  bypasses:
    description: The key C(bypasses) of C(pgha_config.proxy_access).
    type: list
    elements: str
    required: true
  layout:
    description: The value of C(pgha_config.proxies).
    type: dict
    required: true
  networks:
    description: The client networks.
    type: list
    elements: str
    required: true
  deployed:
    description: The result of M(pgha.cluster.proxy_info) on each node and proxy host.
    type: list
    elements: dict
    required: true
"""

EXAMPLES = r"""
- name: Check that the proxies can enforce postgresql_hba
  pgha.cluster.cluster_access_check:
    bypasses: "{{ access.bypasses }}"
    layout: "{{ layout }}"
    networks: "{{ pgha_client_networks }}"
    deployed: "{{ ansible_play_hosts | map('extract', hostvars, 'found') }}"
"""

RETURN = r"""#"""

from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.inventory.proxy.access import TITLES, bypasses, rules_of
from ..module_utils.postgres.config.hba_file import Entry


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated arguments."""
    hosts = params["deployed"]
    existing = {
        str(bypass)
        for proxy in TITLES
        if any(host["proxies"][proxy]["configured"] for host in hosts)
        for rules in (rules_of(Entry(**entry) for entry in host["hba"]) for host in hosts)
        for address in params["layout"]["hosts"].values()
        for bypass in bypasses(proxy, rules, {}, params["networks"], address)
    }
    if new := [bypass for bypass in params["bypasses"] if bypass not in existing]:
        raise PghaError(
            "A proxy cannot enforce postgresql_hba:\n" + "\n".join(f"  - {bypass}" for bypass in new),
            next_step='change the rules (docs/guides/proxies.md, "Who may connect"), or set pgha_accept_hba_bypass: '
            "true. No host was changed.",
        )
    return {"changed": False, "warnings": [f"postgresql_hba: {bypass}." for bypass in params["bypasses"]]}


ARGUMENTS: dict[str, Any] = {
    "bypasses": {"type": "list", "elements": "str", "required": True, "no_log": False},
    "layout": {"type": "dict", "required": True},
    "networks": {"type": "list", "elements": "str", "required": True},
    "deployed": {"type": "list", "elements": "dict", "required": True},
}


def main() -> None:
    """Entry point."""
    run_module(ARGUMENTS, lambda module: decide(module.params))


if __name__ == "__main__":
    main()
