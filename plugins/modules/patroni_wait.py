#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waits until a Patroni member has a role."""

from __future__ import annotations

DOCUMENTATION = r"""
module: patroni_wait
short_description: Wait until this Patroni member has a role
version_added: 0.2.0
description:
  - Polls ZooKeeper or etcd, and the REST API of the leader, with the certificate that the role C(patroni) has set up.
extends_documentation_fragment:
  - pgha.cluster.attributes.info
  - pgha.cluster.attributes.internal
options:
  until:
    description:
      - V(primary) waits until this member holds the leader lease and accepts writes.
      - V(standby) waits until it streams from the leader, and in synchronous mode until some standby can take over.
      - V(leader) waits until any member holds the lease, and serves the dynamic configuration.
      - V(configured) waits until this member has applied the current dynamic configuration.
    type: str
    choices: [primary, standby, leader, configured]
    required: true
  timeout:
    description: Seconds.
    type: float
    default: 300
"""

EXAMPLES = r"""
- name: Wait until the node streams
  pgha.cluster.patroni_wait:
    until: standby
"""

RETURN = r"""
leader:
  description: The member that holds the lease.
  returned: success
  type: str
"""

import time
from collections.abc import Mapping
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.common.wait import poll_until
from ..module_utils.patroni.gateway import Gateway
from ..module_utils.patroni.report import leader_of, roles_of, streaming_from
from ..module_utils.patroni.store import SYNCHRONOUS, Store

POLL_SECONDS = 0.3


def missing(gateway: Gateway, cluster: Mapping[str, Any], until: str) -> tuple[str, str]:
    """Return what is still missing, or an empty string, and the leader."""
    leader, why = leader_of(cluster), ""
    if not cluster:
        why = "ZooKeeper or etcd has no quorum, or no Patroni has connected to it"
    elif until == "configured":
        why = "" if gateway.applied() == cluster["configuration"] else "Patroni has not applied its configuration"
    elif not leader:
        why = "no member holds the leader lease"
    elif not (status := gateway.get("/primary", leader)) or status.get("role") == "replica":
        why = f"the leader {leader} does not accept writes"
    elif until == "leader" and not gateway.get("/config", leader):
        # The first leader stores it one loop after it has taken the lease, and answers from a cache that lags further.
        why = f"the leader {leader} does not serve the dynamic configuration"
    elif until == "primary" and leader != gateway.name:
        why = f"{leader} is the primary"
    elif until == "standby" and gateway.name not in streaming_from(status):
        why = f"{gateway.name} does not stream from {leader}"
    elif until == "standby" and SYNCHRONOUS not in roles_of(cluster).values():
        why = "no standby is synchronous" if cluster["configuration"].get("synchronous_mode") else ""
    return why, leader


def work(gateway: Gateway, store: Store, until: str, timeout: float) -> dict[str, Any]:
    """Poll until nothing is missing."""
    why = leader = ""

    def reached() -> bool:
        nonlocal why, leader
        why, leader = missing(gateway, store.read(), until)
        return not why

    def late() -> PghaError:
        step = f"on {gateway.name}: journalctl -u patroni. The status playbook names the next command"
        return PghaError(f"After {timeout:g} seconds, {why}.", next_step=step)

    poll_until(reached, time.monotonic() + timeout, late, POLL_SECONDS, clock=time.monotonic, pause=time.sleep)
    return {"changed": False, "leader": leader}


def main() -> None:
    """Entry point."""
    arguments = {
        "until": {"type": "str", "choices": ["primary", "standby", "leader", "configured"], "required": True},
        "timeout": {"type": "float", "default": 300},
    }

    def wait(params: dict[str, Any]) -> dict[str, Any]:
        gateway = Gateway.load()
        return work(gateway, Store(gateway), params["until"], params["timeout"])

    run_module(arguments, lambda module: wait(module.params))


if __name__ == "__main__":
    main()
