# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waits until a Patroni member has a role."""

from __future__ import annotations

import time
from collections.abc import Mapping
from typing import Any, Literal

from ..common.calls import Result, reads
from ..common.errors import PghaError
from ..common.wait import poll_until
from .gateway import Gateway
from .report import leader_of, roles_of, streaming_from
from .settings import in_quorum_mode
from .store import SYNCHRONOUS, Store

POLL_SECONDS = 0.3


def missing(gateway: Gateway, cluster: Mapping[str, Any], until: str, standby: str = "") -> tuple[str, str]:
    """Return what is still missing, or an empty string, and the leader."""
    leader, standby, why = leader_of(cluster), standby or gateway.name, ""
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
    elif until == "standby" and standby not in streaming_from(status):
        why = f"{standby} does not stream from {leader}"
    elif until == "standby" and in_quorum_mode(cluster["configuration"]):
        why = "" if roles_of(cluster).get(standby) == SYNCHRONOUS else f"{standby} is not in the quorum"
    elif until == "standby" and SYNCHRONOUS not in roles_of(cluster).values():
        why = "no standby is synchronous" if cluster["configuration"].get("synchronous_mode") else ""
    return why, leader


def wait_for(gateway: Gateway, store: Store, until: str, timeout: float, standby: str = "") -> str:
    """Poll until nothing is missing, and return the leader."""
    why = leader = ""

    def reached() -> bool:
        nonlocal why, leader
        why, leader = missing(gateway, store.read(), until, standby)
        return not why

    def late() -> PghaError:
        step = f"on {gateway.name}: journalctl -u patroni. The status playbook names the next command"
        return PghaError(f"After {timeout:g} seconds, {why}.", next_step=step)

    poll_until(reached, time.monotonic() + timeout, late, POLL_SECONDS, clock=time.monotonic, pause=time.sleep)
    return leader


@reads
def wait(until: Literal["primary", "standby", "leader", "configured"], timeout: float = 300) -> Result:
    """Wait until this member is the primary or a standby, any member leads, or the configuration is applied."""
    gateway = Gateway.load()
    return {"leader": wait_for(gateway, Store(gateway), until, timeout)}
