# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which node's data the cluster uses, and which nodes are cloned from it.

Data that the cluster has verified is never replaced by data that the inventory merely names.
"""

from __future__ import annotations

import enum
import re
from collections.abc import Sequence
from dataclasses import dataclass

from ..common.errors import PghaError
from ..model.cluster import ClusterState, NodeState
from ..model.service import Role
from ..model.wal import Position, lsn_text
from ..postgres.config import auto_conf

RECOVERY_TARGET = re.compile("recovery_target(_lsn|_name|_time|_xid)?")
RESTART_NOTE = (
    "; PostgreSQL restarts there, and takes its pg_hba.conf from the inventory. The settings in its postgresql.conf "
    "are not copied to the other nodes: set them for all in pgha_postgresql_settings"
)


class Action(enum.Enum):
    """What a node's data directory needs."""

    INITIALISE = "initialise"
    """Create the cluster's first data there."""
    ADOPT = "adopt"
    """Make its existing data the cluster's first data."""
    CLONE = "clone"
    """Copy the primary's data."""
    FOLLOW = "follow"
    """Keep it as a copy of the source of a standby cluster."""
    KEEP = "keep"
    """Nothing: the cluster has verified its data."""


@dataclass(frozen=True)
class NodeData:
    """What the plan needs to know of one node.

    :ivar system_identifier: None without data.
    :ivar verified: the cluster has verified its data, or is configured to mount the disk that holds it.
    :ivar was_primary: ``pg_control`` does not show a standby.
    :ivar read_error: why existing data cannot be identified.
    :ivar port_taken_by: the data directory of another PostgreSQL instance that uses the port.
    :ivar on_disk: it is the active node of the disk that moves; None if each node has its own data.
    :ivar conflicts: settings from ALTER SYSTEM that conflict with the cluster's.
    """

    name: str
    system_identifier: str | None
    verified: bool
    role: Role = Role.NO_DATA
    was_primary: bool = False
    position: Position | None = None
    read_error: str = ""
    port_taken_by: str = ""
    on_disk: bool | None = None
    conflicts: tuple[str, ...] = ()

    @property
    def running(self) -> bool:
        """Whether clients may be connected."""
        return self.role not in (Role.NO_DATA, Role.STOPPED)

    @property
    def empty(self) -> bool:
        """Whether it should have its own data, and has none."""
        return self.role is Role.NO_DATA and not self.system_identifier and self.on_disk is None


@dataclass(frozen=True)
class Step:
    """The action for one node, with its reason."""

    node: str
    action: Action
    reason: str


def _conflicts(cluster: ClusterState, node: NodeState) -> tuple[str, ...]:
    settings = node.settings
    managed = {*settings.wanted, *(() if cluster.capabilities.manages_auto_conf else auto_conf.CONNECTION)}
    # A recovery target left from an old restore stops a standby there, and it would be promoted without later commits.
    present = [*(name for name, value in settings.effective.items() if value), *settings.altered]
    targets = {name for name in present if RECOVERY_TARGET.fullmatch(name)}
    # A stopped Pacemaker cluster is adopted again. It has already run with these settings, and the status reports them.
    overridden = set() if "postgresql" in cluster.manager.resources else managed.intersection(settings.altered)
    return tuple(sorted(overridden | targets))


def node_data(cluster: ClusterState, node: NodeState) -> NodeData:
    """Extract what the plan needs."""
    data = node.data
    role: Role = Role.NO_DATA if node.role is Role.UNKNOWN else node.role
    if role is Role.NOT_ANSWERING:
        # Before the first deploy the node has no driver to query PostgreSQL with.
        role = data.running_as or role
    unreadable = role is Role.STOPPED and not data.system_identifier
    return NodeData(
        name=node.name,
        system_identifier=data.system_identifier or None,
        verified=node.member.verified or node.disk_configured,
        role=role,
        was_primary=not data.was_standby,
        position=data.position,
        read_error=(node.service.problem or "unknown error") if unreadable else "",
        port_taken_by=node.service.port_taken_by,
        on_disk=None if cluster.capabilities.streaming else node.disk is not None and node.disk.active,
        conflicts=_conflicts(cluster, node),
    )


def _refuse_foreign_data(nodes: Sequence[NodeData]) -> None:
    identifiers = {node.name: node.system_identifier for node in nodes if node.system_identifier}
    if len(set(identifiers.values())) > 1:
        listing = ", ".join(f"{name}: {identifier}" for name, identifier in identifiers.items())
        raise PghaError(
            f"These nodes hold PostgreSQL data of different clusters ({listing}).",
            expected="the same system identifier on every node that has data, or no data at all",
            next_step="find out whose data each node holds; move the data directory of the wrong one aside by hand "
            "and run this again. Nothing was changed.",
        )


def refuse_obstacles(nodes: Sequence[NodeData]) -> None:
    for node in nodes:
        if node.read_error and not node.verified:
            raise PghaError(
                f"{node.name} holds PostgreSQL data that cannot be read: {node.read_error}.",
                expected="the binaries of the data's major version, as set in postgresql_version",
                next_step="install that version there, or correct postgresql_version, or move the data directory "
                "aside by hand; then run this again. Nothing was changed.",
            )
        if node.port_taken_by:
            raise PghaError(
                f"On {node.name} another PostgreSQL instance uses the port, with its data in {node.port_taken_by}.",
                expected="a free port, or the instance that the cluster is to adopt",
                next_step=f"to adopt it, set postgresql_data_directory: {node.port_taken_by} (and postgresql_version, "
                "if it differs); to leave it alone, choose another postgresql_port. Nothing was changed.",
            )


def _refuse_to_hide(nodes: Sequence[NodeData]) -> None:
    """Refuse data that the cluster's disk would be mounted over."""
    if any(node.on_disk is not False for node in nodes):
        return
    for node in nodes:
        if node.system_identifier and not node.verified:
            raise PghaError(
                f"{node.name} holds PostgreSQL data on a local disk, and the cluster's disk would be mounted over it.",
                expected="no data there: a new cluster creates its own data on pgha_disk",
                next_step="stop PostgreSQL there, move its data directory aside by hand, deploy, and load a dump of "
                "it into the new cluster. Nothing was changed.",
            )


def _refuse_missing_data(verified: Sequence[NodeData]) -> None:
    if all(node.empty for node in verified):
        names = " and ".join(node.name for node in verified)
        raise PghaError(
            f"The cluster expects data on {names}, but there is none.",
            next_step="check that the file system is mounted there. After a change of postgresql_version, run "
            "upgrade.yml. If the data is lost, restore a backup: "
            "docs/runbooks/restore.md. Nothing was changed.",
        )


def _refuse_another_primary(nodes: Sequence[NodeData], verified: Sequence[NodeData]) -> None:
    """Refuse to clone over an unverified node that is, or last was, a primary."""
    names = " and ".join(node.name for node in verified)
    # Next to a working primary, a later timeline is an abandoned one. Without a primary it may be the real one.
    served = any(node.role is Role.PRIMARY for node in verified)
    newest = max((node.position.timeline for node in verified if node.position), default=0)
    for node in nodes:
        last = not served and newest and node.position and node.position.timeline > newest
        if (last or node.role is Role.PRIMARY) and not node.verified and node.on_disk is None:
            raise PghaError(
                f"{node.name} {'was the last primary' if last else 'accepts writes'}, but the cluster has verified "
                f"the data of {names} only.",
                next_step="find out whose data is right (docs/runbooks/deploy.md). If it is the cluster's: stop "
                f"PostgreSQL on {node.name}, move newer data aside by hand, and run this again. Nothing was changed.",
            )


def _refuse_two_primaries(verified: Sequence[NodeData]) -> None:
    """A cluster manager that the deploy starts or resumes would stop one of them, without asking which."""
    if len(primaries := [node.name for node in verified if node.role is Role.PRIMARY]) > 1:
        raise PghaError(
            f"{' and '.join(primaries)} accept writes at the same time.",
            expected="one primary at most",
            next_step="decide which node to keep: docs/runbooks/two_primaries.md. Nothing was changed.",
        )


def _why_ahead(one: NodeData, other: NodeData) -> str:
    """Return why the other node may hold commits that the first lacks; empty if it cannot."""
    if other.role is Role.NOT_ANSWERING:
        return f"PostgreSQL on {other.name} is running but does not report its role"
    if other.role is Role.PRIMARY:
        return f"{other.name} accepts writes" + (f", and {one.name} as well" if one.role is Role.PRIMARY else "")
    if one.position is None or other.position is None:
        return f"the WAL position of {other.name if one.position else one.name} is not known"
    mine, theirs = one.position, other.position
    if theirs.timeline > mine.timeline:
        return f"{other.name} is on timeline {theirs.timeline} and {one.name} on {mine.timeline}"
    if theirs.timeline < mine.timeline or one.role is Role.PRIMARY:
        return ""
    stopped_as_primary = one.was_primary and one.role is Role.STOPPED
    if other.was_primary and other.role is Role.STOPPED:
        return f"{other.name} last ran as a primary" + (f", and {one.name} as well" if stopped_as_primary else "")
    if not stopped_as_primary and theirs.lsn > mine.lsn:
        return f"{other.name} is at {lsn_text(theirs.lsn)} and {one.name} at {lsn_text(mine.lsn)}"
    return ""


def _refuse_to_lose_commits(first: NodeData, others: Sequence[NodeData]) -> None:
    for other in others:
        if other.system_identifier and (why := _why_ahead(first, other)):
            raise PghaError(
                f"pgha_primary is {first.name}, and {other.name} may have commits that it lacks: {why}.",
                expected="the cluster to start from the node that has every commit",
                next_step=f"set pgha_primary: {other.name}, or find out whose data is right and move the other data "
                "directory aside by hand. Nothing was changed.",
            )


def _refuse_conflicts(first: NodeData) -> None:
    if first.conflicts:
        reset = " ".join(f"ALTER SYSTEM RESET {name};" for name in first.conflicts)
        how = (
            f"run there, as postgres in psql: {reset}"
            if first.running
            else "delete those lines from postgresql.auto.conf in its data directory"
        )
        raise PghaError(
            f"On {first.name} ALTER SYSTEM has set {', '.join(first.conflicts)}, which the cluster sets too: it would "
            "override the cluster's value on that node only.",
            next_step=f"{how} (or remove a recovery_target from postgresql.conf). "
            "Put a value that you need into pgha_postgresql_settings. Nothing was changed.",
        )


def _first_step(nodes: Sequence[NodeData], primary: str) -> Step:
    """Choose the node that a cluster without verified data starts from."""
    by_name = {node.name: node for node in nodes}
    if primary not in by_name:
        raise PghaError(
            f"pgha_primary is {primary}, which is not a database node of this cluster.",
            expected="one of " + ", ".join(sorted(by_name)),
        )
    holders = [node.name for node in nodes if node.system_identifier]
    if not holders:
        return Step(primary, Action.INITIALISE, "no node holds data, and this is pgha_primary")
    if primary not in holders:
        raise PghaError(
            f"pgha_primary is {primary}, which holds no data, but {', '.join(holders)} does.",
            expected="the cluster to start from a node that holds the data",
            next_step=f"set pgha_primary: {holders[0]}, or move that data directory aside by hand if it is not wanted",
        )
    first = by_name[primary]
    if first.on_disk is None:
        _refuse_to_lose_commits(first, [node for node in nodes if node is not first])
        _refuse_conflicts(first)
    return Step(primary, Action.ADOPT, "holds data, and is pgha_primary" + (RESTART_NOTE if first.running else ""))


def _later_step(node: NodeData) -> Step:
    if not node.verified:
        return Step(node.name, Action.CLONE, "the cluster has not verified its data")
    if node.empty:
        return Step(node.name, Action.CLONE, "its data is gone: it is a new machine, or its disk is empty")
    return Step(node.name, Action.KEEP, "the cluster has verified its data")


def data_plan(nodes: Sequence[NodeData], primary: str) -> list[Step]:
    """Decide what each node's data directory needs.

    :param primary: ``pgha_primary``. It counts only while the cluster has no verified data.
    :raises PghaError: for data of different clusters, unreadable or unexpected data, commits that would be lost, or
        another PostgreSQL instance on the port.
    """
    refuse_obstacles(nodes)
    _refuse_to_hide(nodes)
    _refuse_foreign_data(nodes)
    if verified := [node for node in nodes if node.verified]:
        _refuse_missing_data(verified)
        _refuse_another_primary(nodes, verified)
        _refuse_two_primaries(verified)
        return [_later_step(node) for node in nodes]
    first = _first_step(nodes, primary)
    reason = f"is cloned from {first.node}"
    return [first if node.name == first.node else Step(node.name, Action.CLONE, reason) for node in nodes]
