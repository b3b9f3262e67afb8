# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derives a node's view of the cluster, and whether it may rejoin, from one copy of the CIB.

Pure. This module util is private to the collection.
"""

from __future__ import annotations

import datetime
import xml.etree.ElementTree as ET
from collections.abc import Mapping
from dataclasses import dataclass

from ...ocf.core.attributes import ASYNC, CURRENT, DATA_STATUS, NEVER, QUORUM, SCORE, STATUS, SYNC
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


@dataclass(frozen=True)
class _Member:
    attributes: Mapping[str, str]
    state: ET.Element

    @property
    def online(self) -> bool:
        # Keywords before Pacemaker 2.1.7, timestamps since.
        return all(self.state.get(name, "0") not in ("0", "false", "offline") for name in ("in_ccm", "crmd"))

    @property
    def membership(self) -> str:
        return "online" if self.online else "offline" if self.state.get("expected") == "down" else "lost"

    def has(self, flag: str) -> bool:
        return self.attributes.get(flag, "").lower() in TRUE

    @property
    def in_service(self) -> bool:
        return self.online and not self.has("standby") and not self.has("maintenance")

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


def _could_take_over(member: _Member, cib: ET.Element, config: NodeConfig) -> bool:
    """Apply the location rules of the CIB."""
    attributes = member.attributes
    if not member.in_service or _is_primary(member, config):
        return False
    if config.streaming:
        complete = attributes.get(DATA_STATUS) in ((ASYNC,) if config.mode == "async" else (SYNC, QUORUM))
        promotable = CURRENT in attributes and attributes.get(SCORE) != NEVER
        return complete and attributes.get(STATUS, "").startswith("HS:") and promotable
    if any(map(member.is_banned_for, cib.iterfind("configuration/resources/group[@id='service']/primitive"))):
        return False
    if cib.find("configuration/resources/clone[@id='disk-clone']") is None:
        return True
    constraints = cib.iterfind("configuration/constraints/rsc_location")
    outdated = any(one.get("id", "").startswith("drbd-fence-by-handler") for one in constraints)
    score = attributes.get("master-disk", "")
    return not outdated and score.isdecimal() and int(score) >= LOWEST_DISK_SCORE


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
    primaries = [name for name, one in members.items() if _is_primary(one, config)]
    # Without quorum, or with a second claim, another node may have been promoted.
    primary = primaries[0] if quorum and len(primaries) == 1 else ""
    standby = own.attributes.get(STATUS, "").startswith("HS:")
    switchover = bool(window_end(cib, now)) or cib.find(_MOVE) is not None
    return ManagerView(
        running=True,
        quorum=quorum,
        paused=in_maintenance(cib) or any(one.has("maintenance") for one in members.values()),
        switchover=switchover,
        planned=switchover,
        primary=primary,
        role=PRIMARY if primary == config.name else STANDBY if standby else "",
        synchronous=quorum and own.attributes.get(DATA_STATUS) in (SYNC, QUORUM),
        candidates=[name for name, one in members.items() if quorum and _could_take_over(one, cib, config)],
        members={name: one.membership for name, one in members.items()},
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
    obstacle = "maintenance mode or standby mode is on" if view.paused or view.switchover or not own.in_service else ""
    vips = [name for name in SOURCE_VIPS if cib.find(f"configuration/resources/primitive[@id='{name}']") is not None]
    if not obstacle and vips and not members[view.primary].runs(vips[0]):
        obstacle = "the primary does not have its VIP yet"
    return Situation(needed=True, doubt=doubt, obstacle=obstacle)
