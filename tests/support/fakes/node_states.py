# SPDX-License-Identifier: GPL-3.0-or-later
"""States of a node, as pgha-observer publishes them."""

from dataclasses import replace
from typing import Any

from ansible_collections.pgha.cluster.plugins.module_utils.node.state.snapshot import ManagerView, ServiceView, Snapshot

REPLICA = {"name": "n2", "state": "streaming", "sync_state": "sync", "lag_bytes": 0}
CLUSTER = ManagerView(
    running=True, quorum=True, primary="n1", candidates=["n2"], members={"n1": "online", "n2": "online"}
)
PRIMARY = Snapshot(
    "demo",
    "n1",
    "pacemaker",
    replace(CLUSTER, role="primary"),
    ServiceView("primary", 1, "0/3000060", replicas=[REPLICA]),
    redundant=True,
    valid_until=float(2**40),
)
STANDBY = replace(
    PRIMARY,
    name="n2",
    manager=replace(CLUSTER, role="standby", synchronous=True),
    service=ServiceView("standby", 1, "0/3000060", streaming=True, lag_bytes=2048),
)


def with_manager(given: Snapshot, **changes: Any) -> Snapshot:
    """Return the state with another report of the cluster manager."""
    return replace(given, manager=replace(given.manager, **changes))


def with_service(given: Snapshot, **changes: Any) -> Snapshot:
    """Return the state with another report of PostgreSQL."""
    return replace(given, service=replace(given.service, **changes))
