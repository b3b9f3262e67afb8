# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about PostgreSQL's settings, wherever they were set, and about the user's replication slots.

A problem breaks a guarantee of the cluster and degrades it. A warning is a cost that a DBA may have chosen.
"""

from __future__ import annotations

from collections.abc import Iterator

from ..model.cluster import ClusterState, NodeState
from ..model.codes import Code, Topic
from ..model.config import Mode
from ..model.findings import Finding
from ..model.settings import HOT_STANDBY_LIMITS, Assignment, Origin
from ..postgres.config import inherited
from ..postgres.config.auto_conf import CONNECTION
from ..postgres.config.setting_rules import OWNED, OWNED_BY_AGENT, Accepts, integer, one_of, within, word
from . import backups

NOT_DURABLE = {
    ("synchronous_commit", "off"): "a failover or a power cut may lose the last commits",
    ("synchronous_commit", "local"): "no commit waits for the standby, and a failover may lose the last ones",
    (
        "synchronous_commit",
        "remote_write",
    ): "a standby that loses power lacks the last commits, but may still be promoted",
    ("data_sync_retry", "on"): "data that a disk failed to write is treated as written",
    ("fsync", "off"): "a power cut may corrupt the data",
    ("full_page_writes", "off"): "a power cut may corrupt the data",
}
"""Values with which a commit is acknowledged before it is safe. ``local`` is safe without a synchronous standby."""

_ON, _OFF, _EMPTY = one_of("on"), one_of("off"), one_of("")
_DAMAGE = "damaged data is accepted without an error"
COSTLY: dict[str, tuple[Accepts, str]] = {
    "default_transaction_read_only": (_OFF, "clients cannot write unless they request a read-write transaction"),
    "superuser_reserved_connections": (within("", 3), "clients can lock the cluster manager's health check out"),
    "log_hostname": (_OFF, "a slow DNS server delays every connection, including a standby's"),
    "track_activities": (_ON, "a switchover cannot see the long transactions that it would abort"),
    "zero_damaged_pages": (_OFF, _DAMAGE),
    "ignore_checksum_failure": (_OFF, _DAMAGE),
    "ignore_invalid_pages": (_OFF, _DAMAGE),
}
"""By name: which values need no warning, and what the others cost."""
COSTLY_WHEN_STREAMING: dict[str, tuple[Accepts, str]] = {
    "recovery_min_apply_delay": (within("ms", 0, 0), "a promotion must first replay the delayed WAL"),
    "wal_retrieve_retry_interval": (within("ms", 0, 1000), "a promotion or a reconnection may wait that long"),
    "wal_receiver_timeout": (within("ms", 1), "a standby does not notice a primary that hangs"),
    "restore_command": (_EMPTY, "a promotion waits for this command, so it must fail fast when a file is missing"),
    "recovery_end_command": (_EMPTY, "a promotion waits for this command"),
    "wal_log_hints": (_ON, "without data checksums a former primary cannot be rewound, and is cloned"),
    "max_slot_wal_keep_size": (within("MB", 1), "a standby that is down loses its slot at once (0), or fills the disk"),
    "idle_replication_slot_timeout": (within("s", 0, 0), "a standby that is down for that long must be cloned"),
    "sync_replication_slots": (_OFF, "the cluster sets it itself, where wal_level is logical"),
    "synchronized_standby_slots": (_EMPTY, "logical replication stops while one of these slots is inactive or missing"),
}
FAILOVER_SLOTS = ("sync_replication_slots", "synchronized_standby_slots")
COSTLY_FOR_AGENT: dict[str, tuple[Accepts, str]] = {
    "track_counts": (_ON, "without autovacuum the heartbeat of pgha-agent bloats pg_class"),
    "session_preload_libraries": (_EMPTY, "pgha-agent cannot connect while one of these libraries is missing"),
}

_HARMLESS_ELSEWHERE = {"password_encryption", "recovery_target_action", "recovery_target_inclusive"}
"""Refused in the inventory, but without effect on the cluster if they are set elsewhere."""
_WRITTEN_BY_MANAGER = {*CONNECTION, "recovery_target_timeline"}


def _assignments(node: NodeState) -> list[Assignment]:
    # A standby has the primary's catalog.
    return [one for one in node.settings.assignments if one.origin is not Origin.CATALOG or node.is_primary]


def _describe(node: NodeState, one: Assignment) -> str:
    how = {
        Origin.DEPLOY: "",
        Origin.ALTER_SYSTEM: " (by ALTER SYSTEM)",
        Origin.FILE: " (in {})",
        Origin.CATALOG: " (by {})",
    }
    value = "set" if one.value == "..." else one.value or "empty"
    return f"{one.name} is {value} on {node.name}{how[one.origin].format(', '.join(one.sources))}"


def _undo(cluster: ClusterState, node: NodeState, one: Assignment) -> str:
    if one.origin is Origin.CATALOG:
        return f"on {node.name}: " + " ".join(f"{source} RESET {one.name};" for source in one.sources)
    if one.origin is Origin.ALTER_SYSTEM:
        return f"on {node.name}: ALTER SYSTEM RESET {one.name}; SELECT pg_reload_conf();"
    where = f"{one.sources[0]} on {node.name}" if one.origin is Origin.FILE else "pgha_postgresql_settings"
    return f"remove {one.name} from {where} and run {cluster.config.play('reload')}"


def _limit(node: NodeState, name: str) -> int:
    return int(node.settings.effective.get(name) or 0)


def _below_primary(cluster: ClusterState) -> Iterator[Finding]:
    """Report a standby that would pause recovery (PostgreSQL manual, "Hot Standby Parameter Reference")."""
    for primary in cluster.primaries:
        for node in (node for node in cluster.nodes if node.settings.effective):
            if lower := [name for name in HOT_STANDBY_LIMITS if _limit(node, name) < _limit(primary, name)]:
                yield Finding(
                    Code.STANDBY_LIMIT_TOO_LOW,
                    f"{' and '.join(lower)} is lower on {node.name} than on {primary.name}: {node.name} pauses "
                    "recovery and cannot take over",
                    f"set it in pgha_postgresql_settings, run {cluster.config.play('deploy')}, then "
                    f"{cluster.config.play('rolling_restart')}",
                )


def _not_durable(cluster: ClusterState, node: NodeState) -> Iterator[Finding]:
    synchronous = cluster.config.mode is not Mode.ASYNC and cluster.capabilities.streaming
    for (name, value), cost in NOT_DURABLE.items():
        if value in ("local", "remote_write") and not synchronous:
            continue
        found = [one for one in _assignments(node) if (one.name, word(one.value)) == (name, value)]
        # It may have been removed from the files, and still be in effect.
        if not found and node.is_primary and node.settings.effective.get(name) == value:
            found = [Assignment(name, value, Origin.DEPLOY)]
        for one in found:
            yield Finding(Code.SETTING_NOT_DURABLE, f"{_describe(node, one)}: {cost}", _undo(cluster, node, one))


def _unsupported(cluster: ClusterState, node: NodeState) -> Iterator[Finding]:
    """Report values that the inventory may not set, and that were set elsewhere."""
    capabilities = cluster.capabilities
    owned = OWNED | (OWNED_BY_AGENT if capabilities.agent else {})
    for one in _assignments(node):
        altered = one.origin is Origin.ALTER_SYSTEM
        by_manager = capabilities.manages_auto_conf and altered and one.name in _WRITTEN_BY_MANAGER
        packaged = one.origin is Origin.FILE and one.name == "external_pid_file" and "/conf.d/" not in one.sources[0]
        if one.origin is Origin.DEPLOY or by_manager or packaged or one.name in _HARMLESS_ELSEWHERE:
            continue
        # Even an empty value overrides the cluster manager's.
        overrides = altered and one.name in CONNECTION and capabilities.streaming
        if overrides or (one.name in owned and not owned[one.name][0](one.value)):
            message = f"{_describe(node, one)}, which the cluster does not support: {owned[one.name][1]}"
            yield Finding(Code.SETTING_UNSUPPORTED, message, _undo(cluster, node, one))
        fragile = one.name == "max_replication_slots" or (
            one.name in HOT_STANDBY_LIMITS and not node.settings.can_lower
        )
        if capabilities.streaming and fragile and (integer(one.value) or 0) < _limit(node, one.name):
            message = f"{_describe(node, one)}, lower than the running value: PostgreSQL may not start again"
            yield Finding(Code.SETTING_LOWERED, message, _undo(cluster, node, one))


def _costly(cluster: ClusterState, node: NodeState) -> Iterator[Finding]:
    capabilities = cluster.capabilities
    costly = COSTLY | (COSTLY_WHEN_STREAMING if capabilities.streaming else {})
    costly |= COSTLY_FOR_AGENT if capabilities.agent else {}
    logical = node.settings.effective.get("wal_level") == "logical"
    for one in _assignments(node):
        read_only_role = one.origin is Origin.CATALOG and one.name == "default_transaction_read_only"
        ours = one.name in FAILOVER_SLOTS and logical and one.origin is Origin.DEPLOY
        if one.name in costly and not costly[one.name][0](one.value) and not (read_only_role or ours):
            yield Finding(Code.SETTING_COSTLY, f"{_describe(node, one)}: {costly[one.name][1]}")
        elif one.origin is Origin.ALTER_SYSTEM and one.deployed and one.name not in _WRITTEN_BY_MANAGER:
            yield Finding(
                Code.SETTING_OVERRIDDEN, f"{_describe(node, one)}, which overrides the value that the deploy sets"
            )


def _differing(cluster: ClusterState) -> Iterator[Finding]:
    """ALTER SYSTEM is not replicated."""
    values = {
        node.name: {one.name: one.value for one in _assignments(node) if one.origin is Origin.ALTER_SYSTEM}
        for node in cluster.nodes
        if node.is_primary or node.is_standby
    }
    for name in sorted({name for own in values.values() for name in own} - _WRITTEN_BY_MANAGER):
        if len({own.get(name) for own in values.values()}) > 1:
            where = " and ".join(node for node, own in values.items() if name in own)
            yield Finding(
                Code.SETTING_DIFFERS,
                f"ALTER SYSTEM has set {name} on {where}, and the nodes differ: a failover changes it. Move it to "
                "pgha_postgresql_settings",
            )


def _of_own_files(cluster: ClusterState) -> Iterator[Finding]:
    """Report what changes the results of queries, and only some nodes have in a file of their own."""
    names = {
        node.name: {one.name for one in _assignments(node) if one.origin is Origin.FILE} & inherited.NAMES
        for node in cluster.nodes
        if node.is_primary or node.is_standby
    }
    for node, own in names.items():
        if lacking := sorted(name for name in own if not all(name in others for others in names.values())):
            yield Finding(
                Code.SETTING_DIFFERS,
                f"a configuration file of {node} sets {', '.join(lacking)}, and another node lacks that: a failover "
                "may change the results of queries. Move it to pgha_postgresql_settings",
            )


def _left_behind(cluster: ClusterState, node: NodeState) -> Iterator[Finding]:
    """Report what stays on a node when the primary moves."""
    slots = node.replication.slots or (node.data.stored.slots if node.data.stored else ())
    for slot in (slot for slot in slots if not slot.managed and not slot.temporary):
        what = f"the {slot.kind} replication slot {slot.name}"
        if node.is_primary:
            standbys = [one for one in cluster.others(node.name) if one.is_standby]
            if not standbys or not all(one.can_continue(slot) for one in standbys):
                message = f"{what} on {node.name} is not replicated: a failover or switchover would lose it"
                hints = {False: ". Create it with failover = true", True: ". Not every standby has a copy yet"}
                logical = slot.kind == "logical" and slot.failover is not None
                yield Finding(Code.SLOT_NOT_REPLICATED, message + (hints[bool(slot.failover)] if logical else ""))
        elif not slot.synced:
            yield Finding(
                Code.SLOT_LEFT_BEHIND,
                f"{what} is on {node.name}, which is not the primary: a client of the write VIP has lost it. It "
                "retains WAL there until it is dropped, and a rebuild removes it",
            )
    # With pgha_backup the successor archives these files, and reports a gap if it cannot (docs/adr/backups.md).
    backup = backups.state_of(cluster)
    if node.service.unarchived and (backup is None or backup.gap):
        yield Finding(
            Code.WAL_NOT_ARCHIVED,
            f"{node.name} has {node.service.unarchived} WAL files from its time as primary that were not archived "
            "(pg_wal/archive_status/*.ready), and archive_mode = on archives nothing on a standby. Archive them by "
            "hand, or take a new base backup",
        )


def findings(cluster: ClusterState) -> Iterator[Finding]:
    """Report the problems and warnings that come from settings and replication slots."""
    streaming = cluster.capabilities.streaming
    if streaming:
        yield from _below_primary(cluster)
        yield from _differing(cluster)
        yield from _of_own_files(cluster)
    for node in cluster.nodes:
        yield from _not_durable(cluster, node)
        yield from _unsupported(cluster, node)
        yield from _costly(cluster, node)
        if streaming:
            yield from _left_behind(cluster, node)
    yield from cluster.stack_findings_on(Topic.SETTINGS)
