# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses the facts that a node reports on every stack: the service, the disk and the fence checks."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ..common.settings_file import known_fields
from ..common.verdict import Value
from ..fencing.check import WRONG_TARGET_CODES
from ..model.backups import BackupState
from ..model.cluster import FenceCheck, FenceReason, NodeState, Rejoin
from ..model.manager import Member
from ..model.replication import Replica, ReplicationState, Slot
from ..model.service import (
    Condition,
    DataDirectory,
    DirectoryLayout,
    FileSystemUsage,
    Role,
    ServiceState,
    StoredObjects,
)
from ..model.settings import Assignment, Origin, Settings
from ..model.vitals import Vitals
from ..model.wal import Position, Wal
from ..node.state.snapshot import RejoinView
from ..node.state.verdict import rejoin_of
from ..postgres.model import HALF_REWOUND, REPLAYS, UPDATE, Lsn, State
from ..postgres.wal.wal_extent import Extent
from .disks import read_disk

Facts = Mapping[str, Any]

NAMED_CONDITIONS = {REPLAYS: Condition.REPLAYING, HALF_REWOUND: Condition.REWIND_INTERRUPTED}
_RUNNING_AS = {State.PRIMARY.value: Role.PRIMARY, State.STANDBY.value: Role.STANDBY}


def _condition(postgres: Facts) -> Condition:
    """A peer of release 0.4.0 sends none, but names the two conditions that a promotion depends on by constants."""
    if "condition" in postgres:
        return Condition[postgres["condition"]]
    return NAMED_CONDITIONS.get(postgres.get("problem") or "", Condition.NORMAL)


def _service(postgres: Facts) -> ServiceState:
    return ServiceState(
        role=Role(postgres.get("role") or Role.UNKNOWN),
        condition=_condition(postgres),
        running=bool(postgres.get("running")),
        unit=str(postgres.get("unit") or ""),
        problem=str(postgres.get("problem") or ""),
        port_taken_by=str(postgres.get("elsewhere") or ""),
        longest_transaction_seconds=float(postgres.get("longest_transaction_seconds") or 0),
        base_backups=int(postgres.get("backups") or 0),
        archive_backlog=int(postgres.get("archive_waits") or 0),
        unarchived=int(postgres.get("unarchived") or 0),
        binaries_replaced=UPDATE in (postgres.get("restart_pending") or ()),
    )


def wal_of(extent: Extent) -> Wal:
    """Convert what was read from a node's WAL files."""
    return Wal(
        timeline=extent.history.timeline,
        switches=tuple(Position(one.timeline, one.lsn.value) for one in extent.history.switches),
        end=extent.end.value,
        searched_from=extent.searched_from.value,
        last_commit=extent.last_commit.value if extent.last_commit else None,
        last_start=extent.last_start.value if extent.last_start else None,
        origin=extent.origin,
        wrote=extent.wrote,
    )


def _slots(facts: Facts) -> tuple[Slot, ...]:
    return tuple(
        Slot(
            one["name"],
            one.get("type", "physical"),
            bool(one.get("temporary")),
            one.get("wal_status") == "lost",
            failover=one.get("failover"),
            synced=bool(one.get("synced")),
        )
        for one in facts.get("slots") or ()
    )


def _data(postgres: Facts) -> DataDirectory:
    timeline, lsn, extent = postgres.get("timeline"), postgres.get("lsn"), Extent.of(postgres.get("wal"))
    state = str((postgres.get("control") or {}).get("state"))
    stored, layout = postgres.get("stored"), postgres.get("ground") or {}
    return DataDirectory(
        system_identifier=str(postgres.get("system_identifier") or ""),
        version=int(postgres["version"]) if postgres.get("version") else None,
        timeline=timeline,
        lsn=lsn,
        position=Position(int(timeline), Lsn.parse(lsn).value) if timeline and lsn else None,
        wal=wal_of(extent) if extent else None,
        age_seconds=postgres.get("age_seconds"),
        running_as=_RUNNING_AS.get(state),
        was_standby=state in (State.STANDBY.value, State.STANDBY_STOPPED.value),
        stored=StoredObjects(_slots(stored), stored["origins"], stored["prepared"]) if stored else None,
        layout=DirectoryLayout(
            path=layout.get("data_directory", ""),
            parent_shared=bool(layout.get("shared")),
            mount_point=bool(layout.get("mounted")),
            siblings=tuple(layout.get("beside") or ()),
        ),
        file_systems=tuple(
            FileSystemUsage(one["directory"], one["bytes"], one["free_bytes"]) for one in postgres.get("room") or ()
        ),
    )


def _replication(postgres: Facts) -> ReplicationState:
    quorum = re.match(r"ANY (\d+)", postgres.get("synchronous_standby_names") or "")
    return ReplicationState(
        streaming=bool(postgres.get("streaming")),
        replay_lag_bytes=int(postgres.get("lag_bytes") or 0),
        synchronous=bool(postgres.get("synchronous_standby_names")),
        replicas=tuple(
            Replica(one["name"], one.get("state"), one.get("sync_state"), one.get("lag_bytes"), one.get("lag_seconds"))
            for one in postgres.get("replicas") or ()
        ),
        slots=_slots(postgres),
        last_synchronous_standby=postgres.get("last_synchronous_standby"),
        differing_bytes=int(postgres.get("differs") or 0),
        owner_mismatch=bool(postgres.get("cannot_read")),
        confirmations=int(quorum[1]) if quorum else 1,
    )


def _settings(postgres: Facts, wanted: Facts) -> Settings:
    control = postgres.get("control") or {}
    return Settings(
        effective=postgres.get("settings") or {},
        wanted={str(name).lower(): value for name, value in wanted.items()},
        in_wal={name: int(value) for name, value in (control.get("settings") or {}).items() if value is not None},
        wal_level=control.get("wal_level") or "",
        assignments=tuple(
            Assignment(one["name"], one["value"], Origin(one["origin"]), tuple(one["sources"]), one["deployed"])
            for one in postgres.get("configured") or ()
        ),
        altered=tuple(postgres.get("altered") or ()),
        restart_pending=tuple(postgres.get("restart_pending") or ()),
        restart_lowers=tuple(postgres.get("restart_lowers") or ()),
        can_lower=bool(postgres.get("can_lower")),
    )


def _fence_check(check: Facts) -> FenceCheck:
    reasons = tuple(
        FenceReason(one["message"], one.get("code"), Value(one["verdict"]) if "verdict" in one else None)
        for one in check["reasons"]
    )
    return FenceCheck(
        verdict=Value(check["verdict"]),
        reasons=reasons,
        wrong_target=any(one.code in WRONG_TARGET_CODES for one in reasons),
        may_be_suspended=any(one.code == "off_or_suspended" for one in reasons),
        power=check.get("power"),
        seconds=check.get("seconds"),
        fingerprint=check.get("fingerprint"),
    )


def _rejoin(rejoin: Facts) -> Rejoin | None:
    """With ``pgha_rejoin: manual``, the cause of the stop says more than that the rejoin waits."""
    view = RejoinView(**known_fields(RejoinView, rejoin))
    return None if view.manual else rejoin_of(view)


def read_node(server: Facts, member: Member) -> NodeState:
    """Parse one element of the result of :func:`registry.collect`."""
    postgres = server.get("postgres") or {}
    reached = bool(server.get("reached", postgres))
    return NodeState(
        name=member.name,
        reached=reached,
        member=member,
        service=_service(postgres) if reached else ServiceState(),
        data=_data(postgres),
        replication=_replication(postgres),
        settings=_settings(postgres, server.get("settings") or {}),
        disk=read_disk(member.name, server.get("disk") or {}),
        addresses=tuple(server.get("addresses") or ()),
        not_listening=tuple(server.get("unheard") or ()),
        fence_checks={name: _fence_check(check) for name, check in (server.get("fencing") or {}).items()},
        watchdog=_fence_check(server["watchdog"]) if server.get("watchdog") else None,
        rejoin=_rejoin(server.get("rejoin") or {}),
        package_version=str(server.get("version") or ""),
        updates_available=bool(server.get("updates")),
        backup=BackupState.of(server["backup"]) if server.get("backup") else None,
        vitals=Vitals.of(server.get("vitals") or {}),
        upgrading=bool(server.get("upgrading")),
    )
