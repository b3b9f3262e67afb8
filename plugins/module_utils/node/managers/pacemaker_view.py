# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads Pacemaker's record of each node, and a node's view of the cluster and of its rejoin from the CIB.

Pure. The playbooks get the node attributes from ``crm_info``, and pgha-observer from its copy of the CIB.
"""

from __future__ import annotations

import datetime
import xml.etree.ElementTree as ET
from collections.abc import Mapping
from dataclasses import dataclass, replace

from ...model.config import Mode
from ...model.manager import Admission, Commits, Member, Membership
from ...model.report import ManagerReport
from ...ocf.attributes import (
    ASYNC,
    CURRENT,
    DATA_STATUS,
    DISCONNECTED,
    LATEST,
    NEVER,
    PRIORITY,
    QUORUM,
    SCORE,
    STATUS,
    SYNC,
)
from ...pacemaker import parse
from ...pacemaker.forced_promotion import READY
from ...pacemaker.maintenance import window_end
from ...pacemaker.model import TRUE
from ..config import NodeConfig
from ..rejoin.plan import Situation
from ..state.snapshot import PRIMARY, STANDBY, ManagerView

SERVICES = ("postgresql", "application")
SOURCE_VIPS = ("replication-address", "write-address")
"""A rejoin connects to the first of these that the cluster has."""
LOWEST_DISK_SCORE = 10
"""The promotion score of an UpToDate DRBD disk is at least this."""
_MOVE = "configuration/constraints/rsc_location[@id='cli-prefer-service']"


_COMMITS = {
    LATEST: Commits.ALL,
    SYNC: Commits.ALL,
    QUORUM: Commits.QUORUM,
    ASYNC: Commits.ASYNCHRONOUS,
    "STREAMING|POTENTIAL": Commits.CANDIDATE,
    DISCONNECTED: Commits.BEHIND,
}
_ADMISSION = {"": Admission.NONE, "ready": Admission.VERIFIED}


def with_attributes(member: Member, attributes: Mapping[str, str], *, streaming: bool) -> Member:
    """Add what the node attributes say about a member.

    :param streaming: it runs ``ocf:pgha:pgsql`` and pgha-guard, and not a service on a disk that moves.
    """
    data_status, status = attributes.get(DATA_STATUS, ""), attributes.get(STATUS)
    member = replace(
        member,
        has_record=bool(attributes),
        admission=_ADMISSION.get(attributes.get(READY) or "", Admission.PENDING),
        commits=_COMMITS.get(data_status, Commits.UNKNOWN),
        data_status=data_status,
        streaming=status in ("HS:sync", "HS:async", "HS:potential"),
        leaving=bool(attributes.get("pgha-leaving")),
        isolated=attributes.get("connectivity") == "0",
    )
    if not streaming:
        return member
    priority = str(attributes.get(PRIORITY, ""))
    return replace(
        member,
        current=attributes.get(CURRENT) == "yes",
        priority=int(priority) if priority.isdecimal() else 1,
        vetoed=attributes.get(SCORE) == NEVER or status in ("STOP", "PRI") or data_status == LATEST,
    )


@dataclass(frozen=True)
class _Member:
    attributes: Mapping[str, str]
    state: ET.Element

    @property
    def online(self) -> bool:
        # Keywords before Pacemaker 2.1.7, timestamps since.
        return all(self.state.get(name, "0") not in ("0", "false", "offline") for name in ("in_ccm", "crmd"))

    @property
    def membership(self) -> Membership:
        if not self.online:
            return Membership.OFFLINE if self.state.get("expected") == "down" else Membership.LOST
        if self.has("maintenance"):
            return Membership.MAINTENANCE
        return Membership.DRAINED if self.has("standby") else Membership.ONLINE

    def has(self, flag: str) -> bool:
        return self.attributes.get(flag, "").lower() in TRUE

    def failures_of(self, resource: str) -> float:
        """Return a resource's fail count, which is infinite after a failed start."""
        counts = (value for name, value in self.attributes.items() if name.startswith(f"fail-count-{resource}#"))
        return sum(map(float, counts))

    def is_banned_for(self, primitive: ET.Element) -> bool:
        """Return whether failures keep a resource away from this node."""
        threshold = parse.nvpairs(primitive, "meta_attributes").get("migration-threshold", "INFINITY")
        return self.failures_of(primitive.get("id", "")) >= float(threshold) > 0

    def runs(self, *resources: str) -> bool:
        """Return whether the last operation on one of them was a successful start, or a probe that found it running."""
        last = {f"{name}_last_0" for name in resources}
        return any(
            one.get("id") in last and one.get("operation") != "stop" and one.get("rc-code") == "0"
            for one in self.state.iter("lrm_rsc_op")
        )


def _members(cib: ET.Element) -> dict[str, _Member]:
    attributes, found = parse.parse_attributes(cib), {}
    for node in cib.iterfind("configuration/nodes/node"):
        state = cib.find(f"status/node_state[@id='{node.get('id')}']")
        permanent, transient = attributes[node.get("uname", "")]
        found[node.get("uname", "")] = _Member(
            {**permanent, **transient}, ET.Element("node_state") if state is None else state
        )
    return found


def _is_primary(member: _Member, config: NodeConfig) -> bool:
    # pgha-guard sets PRI at the promotion. Pacemaker's own role follows seconds later.
    return member.online and (member.attributes.get(STATUS) == "PRI" if config.streaming else member.runs(*SERVICES))


def _has_current_disk(member: _Member, cib: ET.Element) -> bool:
    """Return whether DRBD could be promoted there. A shared disk is always current."""
    if cib.find("configuration/resources/clone[@id='disk-clone']") is None:
        return True
    constraints = cib.iterfind("configuration/constraints/rsc_location")
    outdated = any(one.get("id", "").startswith("drbd-fence-by-handler") for one in constraints)
    score = member.attributes.get("master-disk", "")
    return not outdated and score.isdecimal() and int(score) >= LOWEST_DISK_SCORE


def _record(name: str, node: _Member, cib: ET.Element, config: NodeConfig) -> Member:
    member = Member(name, node.membership, connected=node.online, promoted=_is_primary(node, config))
    member = with_attributes(member, node.attributes, streaming=config.streaming)
    if config.streaming:
        return member
    current = node.online and _has_current_disk(node, cib)
    return replace(
        member,
        commits=Commits.ALL if current else Commits.BEHIND,
        streaming=current and not member.promoted,
        vetoed=any(map(node.is_banned_for, cib.iterfind("configuration/resources/group[@id='service']/primitive"))),
    )


def in_maintenance(cib: ET.Element) -> bool:
    """Return whether the operator has put the whole cluster into maintenance mode."""
    return parse.parse_properties(cib).get("maintenance-mode", "").lower() in TRUE


def view_of(cib: ET.Element, config: NodeConfig, now: datetime.datetime) -> ManagerView:
    """Return the cluster as this node sees it."""
    members = _members(cib)
    own = members.get(config.name)
    if own is None or not own.online:
        return ManagerView()
    quorum = cib.get("have-quorum", "") in TRUE
    records = {name: _record(name, node, cib, config) for name, node in members.items()}
    report = ManagerReport(
        records[config.name],
        running=True,
        quorum=quorum,
        members=tuple(records.values()),
        maintenance=in_maintenance(cib),
        fencing_enabled=parse.parse_properties(cib).get("stonith-enabled") != "false",
    )
    primaries = [one.name for one in report.members if one.promoted]
    # Without quorum, or with a second claim, another node may have been promoted.
    primary = primaries[0] if quorum and len(primaries) == 1 else ""
    standby = own.attributes.get(STATUS, "").startswith("HS:")
    switchover = bool(window_end(cib, now)) or cib.find(_MOVE) is not None
    return ManagerView.of(
        report,
        Mode(config.mode),
        quorum=quorum,
        paused=report.maintenance or any(one.has("maintenance") for one in members.values()),
        switchover=switchover,
        planned=switchover,
        primary=primary,
        role=PRIMARY if primary == config.name else STANDBY if standby else "",
        synchronous=quorum and own.attributes.get(DATA_STATUS) in (SYNC, QUORUM),
    )


def situation_of(
    cib: ET.Element, view: ManagerView, config: NodeConfig, *, locked: bool, doubt: str, resuming: bool
) -> Situation:
    """Return whether this node is a former primary that may rejoin.

    :param locked: PGSQL.lock exists.
    :param doubt: why it may hold acknowledged commits that the primary lacks.
    :param resuming: an automatic rejoin has removed ``pgha-data`` and has not finished.
    """
    members = _members(cib)
    own = members.get(config.name)
    if own is None or not view.running or not config.streaming or "pgha-leaving" in own.attributes:
        return Situation()
    # Until a start has failed, the resource agent may find that the data can stream as it is.
    failed = own.failures_of("postgresql") > 0
    if not resuming and not (locked and failed and own.attributes.get(READY) == "ready"):
        return Situation()
    if view.primary in ("", config.name) or own.state.get("join") != "member":
        # Only a node that has joined the primary's partition has the current CIB.
        return Situation(needed=True, obstacle="there is no primary to stream from")
    in_service = own.membership is Membership.ONLINE
    obstacle = "maintenance mode or standby mode is on" if view.paused or view.switchover or not in_service else ""
    vips = [name for name in SOURCE_VIPS if cib.find(f"configuration/resources/primitive[@id='{name}']") is not None]
    if not obstacle and vips and not members[view.primary].runs(vips[0]):
        obstacle = "the primary does not have its VIP yet"
    return Situation(needed=True, doubt=doubt, obstacle=obstacle)
