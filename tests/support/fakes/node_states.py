# SPDX-License-Identifier: GPL-3.0-or-later
"""States of a node, as pgha-observer publishes them."""

from dataclasses import replace
from typing import Any

from ansible_collections.pgha.cluster.plugins.module_utils.model.config import Mode
from ansible_collections.pgha.cluster.plugins.module_utils.model.manager import Commits, Member, Membership
from ansible_collections.pgha.cluster.plugins.module_utils.model.report import ManagerReport
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.state.snapshot import ManagerView, ServiceView, Snapshot
from ansible_collections.pgha.cluster.plugins.module_utils.node.state.verdict import with_verdict

REPLICA = {"name": "n2", "state": "streaming", "sync_state": "sync", "lag_bytes": 0}
_MEMBER = Member("n1", Membership.ONLINE, connected=True, commits=Commits.ALL)
MEMBERS = (replace(_MEMBER, promoted=True), replace(_MEMBER, name="n2", streaming=True))
REPORT = ManagerReport(MEMBERS[0], running=True, quorum=True, members=MEMBERS, fencing_enabled=True)
CLUSTER = ManagerView.of(REPORT, Mode.SYNC, quorum=True, primary="n1")
PRIMARY = Snapshot(
    "demo",
    "n1",
    "pacemaker",
    replace(CLUSTER, role="primary"),
    ServiceView("primary", 1, "0/3000060", replicas=[REPLICA]),
    redundant=True,
    state="ok",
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


def judged(given: Snapshot, obstacles: Any = None) -> Snapshot:
    """Return the state with pgha-observer's verdict on it."""
    config = NodeConfig("demo", given.name, given.stack, streaming=given.stack != "drbd", peers={"n1": "", "n2": ""})
    obstacles = obstacles or {}
    own = replace(given.vitals, obstacles=obstacles.get(given.name, given.vitals.obstacles))
    return with_verdict(config, replace(given, vitals=own), obstacles)
