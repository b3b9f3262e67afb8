# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of a node, which pgha-observer publishes and the health service and the command ``pgha`` read.

Readers never query PostgreSQL or the cluster manager, so no number of them can disturb a failover.
"""

from __future__ import annotations

import functools
import json
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ...common.settings_file import known_fields
from ...model.backups import BackupState
from ...model.capabilities import is_pair
from ...model.config import Mode
from ...model.manager import Member, Membership
from ...model.report import ManagerReport
from ...model.vitals import Vitals
from ..config import RUN_DIRECTORY

PATH = RUN_DIRECTORY / "state.json"
PRIMARY, STANDBY = "primary", "standby"
STOPPED, STARTING, UNRESPONSIVE = "stopped", "starting or stopping", "not responding"


def _presence(member: Member) -> str:
    if member.connected:
        return "online"
    return "lost" if member.membership in (Membership.LOST, Membership.PENDING) else "offline"


@dataclass(frozen=True)
class ManagerView:
    """What the cluster manager on this node reports.

    :ivar paused: failover is suspended by the operator, for the cluster or for a node.
    :ivar switchover: a switchover is in progress.
    :ivar planned: the current primary is being, or was, promoted by a switchover.
    :ivar primary: the name of the primary; empty if it knows none.
    :ivar role: ``primary`` or ``standby`` if it runs the service in that role on this node, else empty.
    :ivar synchronous: this standby has every acknowledged commit.
    :ivar candidates: the nodes that could take over.
    :ivar members: ``online``, ``offline`` or ``lost``, by node.
    :ivar fencing: the result of the last attempt to fence each absent node: ``fenced`` or ``failed``.
    :ivar etcd: whether each member of etcd has a quorum; empty without etcd.
    :ivar sick: why an absent node was replaced or fenced, if it was sick.
    :ivar report: the same in the terms of the model; None if it does not run. It is not published, and is left out
        of comparisons because it holds ages.
    """

    running: bool = False
    quorum: bool = False
    paused: bool = False
    switchover: bool = False
    planned: bool = False
    primary: str = ""
    role: str = ""
    synchronous: bool = False
    candidates: list[str] = field(default_factory=list)
    members: dict[str, str] = field(default_factory=dict)
    fencing: dict[str, str] = field(default_factory=dict)
    etcd: dict[str, bool] = field(default_factory=dict)
    sick: dict[str, str] = field(default_factory=dict)
    report: ManagerReport | None = field(default=None, compare=False, repr=False)

    @classmethod
    def of(cls, report: ManagerReport, mode: Mode, **rest: Any) -> ManagerView:
        """Return the view of a cluster manager that runs, with the members and candidates of its report."""
        standbys = (one for one in report.members if not one.promoted)
        election = report.agent is not None and not is_pair(len(report.members))
        candidates = [one.name for one in standbys if one.promotable and one.has_caught_up(mode, election=election)]
        members = {one.name: _presence(one) for one in report.members}
        return cls(running=True, candidates=candidates if report.quorum else [], members=members, report=report, **rest)


@dataclass(frozen=True)
class ServiceView:
    """What PostgreSQL on this node reports, or systemd about the service that replaces it.

    :ivar lag_bytes: on a streaming standby, the WAL of the primary that it has not replayed.
    :ivar replicas: on a primary, ``name``, ``state``, ``sync_state`` and ``lag_bytes`` of each standby.
    :ivar synchronous_replication: on a primary, ``synchronous_standby_names`` is set.
    """

    state: str = STOPPED
    timeline: int | None = None
    lsn: str | None = None
    streaming: bool = False
    lag_bytes: int | None = None
    replicas: list[dict[str, Any]] = field(default_factory=list)
    synchronous_replication: bool = False


@dataclass(frozen=True)
class RejoinView:
    """The state of the automatic rejoin; :mod:`.rejoin.plan` defines the values.

    :ivar manual: it waits only because ``pgha_rejoin`` is ``manual``.
    """

    state: str = "idle"
    reason: str = ""
    attempts: int = 0
    manual: bool = False


@dataclass(frozen=True)
class Snapshot:
    """One node at one moment.

    :ivar valid_until: the time on the monotonic clock after which this is stale.
    :ivar events: how many events of each kind this node has recorded.
    :ivar unmanaged: the service runs on, while the cluster manager was stopped in maintenance mode.
    :ivar state: with ``redundant`` and ``findings`` the verdict, as in the status JSON; empty from release 0.4.0.
    :ivar presumed_role: the role that the cluster manager still gives to a service that has stopped responding.
    :ivar last_lag_bytes: the lag of a standby at the last poll that it has answered.
    """

    cluster: str
    name: str
    stack: str
    manager: ManagerView = field(default_factory=ManagerView)
    service: ServiceView = field(default_factory=ServiceView)
    rejoin: RejoinView = field(default_factory=RejoinView)
    redundant: bool = False
    events: dict[str, int] = field(default_factory=dict)
    valid_until: float = 0.0
    backup: BackupState | None = None
    unmanaged: bool = False
    vitals: Vitals = field(default_factory=Vitals)
    state: str = ""
    findings: list[dict[str, str]] = field(default_factory=list)
    presumed_role: str = ""
    last_lag_bytes: int | None = None

    @property
    def role(self) -> str:
        """The role on which the cluster manager and the service agree; empty if they do not."""
        return self.manager.role if self.manager.role == self.service.state else ""

    @property
    def routed_role(self) -> str:
        """The role for load balancers, which close the sessions of a node that loses it."""
        return self.role or self.presumed_role

    @property
    def routed_lag_bytes(self) -> int | None:
        """The lag of this standby for load balancers; None if it does not stream."""
        return self.last_lag_bytes if self.presumed_role else self.service.lag_bytes

    @property
    def synchronous(self) -> bool:
        """Whether this is a standby that commits wait for."""
        return self.role == STANDBY and self.manager.synchronous and self.service.streaming

    @property
    def lag_bytes(self) -> int | None:
        """The lag of this standby, or on a primary that of its slowest standby; None if unknown."""
        lags = [one["lag_bytes"] for one in self.service.replicas if one["lag_bytes"] is not None]
        return max(lags, default=self.service.lag_bytes)

    def as_json(self) -> str:
        """Return the content of the file."""
        manager = {name: value for name, value in vars(self.manager).items() if name != "report"}
        return json.dumps(known_fields(Snapshot, vars(self)) | {"manager": manager}, default=vars)

    @functools.cached_property
    def report_line(self) -> str:
        """The body of the health endpoints."""
        return json.dumps(self.report()) + "\n"

    def report(self) -> dict[str, Any]:
        """Return the public JSON of ``/status`` and ``pgha status --json``."""
        data = json.loads(self.as_json())
        del data["valid_until"], data["presumed_role"], data["last_lag_bytes"], data["manager"]["planned"]
        return {"stale": False, "role": self.role or None, **data}


@functools.lru_cache(maxsize=1)
def parse(text: str) -> Snapshot:
    """Read what :meth:`Snapshot.as_json` returned. Load balancers ask for each state many times."""
    data = known_fields(Snapshot, json.loads(text))
    for name, kind in (("manager", ManagerView), ("service", ServiceView), ("rejoin", RejoinView)):
        data[name] = kind(**known_fields(kind, data[name]))
    data["vitals"] = Vitals.of(data.get("vitals", {}))
    data["backup"] = BackupState.of(data["backup"]) if data.get("backup") else None
    return Snapshot(**data)


def read(now: float, path: Path = PATH) -> Snapshot | None:
    """Return the published state; None if there is none or it is stale.

    :param now: the time on the monotonic clock.
    """
    try:
        with path.open("rb", buffering=0) as file:
            snapshot = parse(file.readall().decode())
    except (OSError, ValueError, KeyError, TypeError):
        return None
    return snapshot if now <= snapshot.valid_until else None
