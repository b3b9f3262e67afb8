# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What status says about PostgreSQL's settings, wherever they were set, and about the user's replication slots.

Pure. A problem breaks a promise of the cluster and makes it degraded; a warning is a cost that a DBA may have chosen.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..inventory.setting_rules import OWNED, OWNED_BY_AGENT, Accepts, one_of, within
from ..inventory.stack_rules import rules_of
from ..model.cluster import Expected, Report, Seen
from ..operations.deploy_settings import OWN, OWN_SLOT
from ..postgres.auto_conf import CONNECTION
from ..postgres.setting_values import integer, word

CARELESS = {
    ("synchronous_commit", "off"): "a failover or a power cut may lose the last commits",
    ("synchronous_commit", "local"): "no commit waits for the standby, and a failover may lose the last ones",
    ("synchronous_commit", "remote_write"): "a standby that loses its power lacks the last commits, and may take over",
    ("data_sync_retry", "on"): "what a disk failed to write counts as written",
    ("fsync", "off"): "a power cut may destroy the data",
    ("full_page_writes", "off"): "a power cut may destroy the data",
}
"""Values with which a commit is acknowledged before it is safe. ``local`` is safe where no standby is waited for."""

_ON, _OFF, _EMPTY = one_of("on"), one_of("off"), one_of("")
_DAMAGE = "damaged data is accepted without an error"
COSTLY: dict[str, tuple[Accepts, str]] = {
    "default_transaction_read_only": (_OFF, "clients cannot write unless they ask to"),
    "superuser_reserved_connections": (within("", 3), "clients can lock the cluster manager's health check out"),
    "log_hostname": (_OFF, "a slow DNS server delays every connection, also a standby's"),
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
    "sync_replication_slots": (_OFF, "it has no effect, because the cluster's primary_conninfo names no database"),
    "synchronized_standby_slots": (_EMPTY, "logical replication stops while one of these slots is inactive or missing"),
}
COSTLY_FOR_AGENT: dict[str, tuple[Accepts, str]] = {
    "track_counts": (_ON, "without autovacuum the heartbeat of pgha-agent bloats pg_class"),
    "session_preload_libraries": (_EMPTY, "pgha-agent cannot connect while one of these libraries is missing"),
}
NOT_LOWER = (*OWN, "max_replication_slots")
"""PostgreSQL may not start as a standby after one of these was lowered."""
_HARMLESS_ELSEWHERE = {"password_encryption", "recovery_target_action", "recovery_target_inclusive"}
"""Refused in the inventory, and without effect on the cluster where something else has set them."""
_WRITTEN_BY_AGENT = {*CONNECTION, "recovery_target_timeline"}


@dataclass(frozen=True)
class Configured:
    """One value of a setting on one server.

    :ivar origin: ``deploy``, ``system`` (ALTER SYSTEM), ``file`` (another file) or ``catalog`` (a role or database).
    :ivar sources: the file, or the beginning of the statements that have set it.
    :ivar deployed: the deploy sets it, too.
    """

    server: str
    name: str
    value: str
    origin: str
    sources: Sequence[str]
    deployed: bool

    def __str__(self) -> str:
        how = {"deploy": "", "system": " (by ALTER SYSTEM)", "file": " (in {})", "catalog": " (by {})"}[self.origin]
        value = "set" if self.value == "..." else self.value or "empty"
        return f"{self.name} is {value} on {self.server}{how.format(', '.join(self.sources))}"

    def undo(self, expected: Expected) -> str:
        """Return how to take it back."""
        if self.origin == "catalog":
            return f"on {self.server}: " + " ".join(f"{source} RESET {self.name};" for source in self.sources)
        if self.origin == "system":
            return f"on {self.server}: ALTER SYSTEM RESET {self.name}; SELECT pg_reload_conf();"
        where = f"{self.sources[0]} on {self.server}" if self.origin == "file" else "pgha_postgresql_settings"
        return f"take {self.name} out of {where} and run {expected.command}reload.yml"


def _configured(server: Seen) -> Iterator[Configured]:
    for row in server.postgres.get("configured") or ():
        # A standby has the primary's catalog.
        if row["origin"] != "catalog" or server.role == "primary":
            yield Configured(server.name, row["name"], row["value"], row["origin"], row["sources"], row["deployed"])


def _too_small(report: Report, servers: Sequence[Seen], expected: Expected) -> None:
    """Name a standby that would stop replaying, and could not be promoted (documentation, "Hot Standby Parameters")."""
    found = {server.name: server.postgres.get("settings") or {} for server in servers}
    for primary in (server.name for server in servers if server.role == "primary"):
        for name, own in found.items():
            less = [one for one in OWN if int(own.get(one) or 0) < int(found[primary].get(one) or 0)] if own else []
            if less:
                report.add(
                    f"{' and '.join(less)} of {name} is less than that of {primary}: it stops replaying, and could not "
                    "take over",
                    f"set it in pgha_postgresql_settings, run {expected.command}deploy.yml, then "
                    f"{expected.command}rolling_restart.yml",
                )


def _careless(report: Report, server: Seen, expected: Expected) -> None:
    waited_for = expected.mode != "async" and not rules_of(expected.stack).disk
    for (name, value), cost in CARELESS.items():
        if value in ("local", "remote_write") and not waited_for:
            continue
        found = [one for one in _configured(server) if (one.name, word(one.value)) == (name, value)]
        for one in found:
            report.add(f"{one}: {cost}", one.undo(expected))
        # Taken out of the files, and still in effect.
        if not found and server.role == "primary" and (server.postgres.get("settings") or {}).get(name) == value:
            report.add(
                f"{name} is {value} on {server.name}: {cost}",
                f"take {name} out of pgha_postgresql_settings and run {expected.command}reload.yml",
            )


def _refused(report: Report, server: Seen, expected: Expected) -> None:
    """Name what the inventory may not set, and something else has."""
    rules = rules_of(expected.stack)
    owned = OWNED | (OWNED_BY_AGENT if rules.agent else {})
    running = server.postgres.get("settings") or {}
    for one in _configured(server):
        by_agent = rules.agent and one.origin == "system" and one.name in _WRITTEN_BY_AGENT
        packaged = one.origin == "file" and one.name == "external_pid_file" and "/conf.d/" not in one.sources[0]
        if one.origin == "deploy" or by_agent or packaged or one.name in _HARMLESS_ELSEWHERE:
            continue
        # Even an empty one outranks what the resource agent sets.
        outranks = one.origin == "system" and one.name in CONNECTION and not rules.disk
        if outranks or (one.name in owned and not owned[one.name][0](one.value)):
            report.add(f"{one}, which the cluster does not support: {owned[one.name][1]}", one.undo(expected))
        lower = one.name in NOT_LOWER and (integer(one.value) or 0) < int(running.get(one.name) or 0)
        if lower and not rules.disk:
            report.add(f"{one}, less than it runs with: PostgreSQL may not start again", one.undo(expected))


def _costly(report: Report, server: Seen, expected: Expected) -> None:
    rules = rules_of(expected.stack)
    costly = COSTLY | ({} if rules.disk else COSTLY_WHEN_STREAMING) | (COSTLY_FOR_AGENT if rules.agent else {})
    for one in _configured(server):
        reader = one.origin == "catalog" and one.name == "default_transaction_read_only"
        if one.name in costly and not costly[one.name][0](one.value) and not reader:
            report.warn(f"{one}: {costly[one.name][1]}")
        elif one.origin == "system" and one.deployed and one.name not in _WRITTEN_BY_AGENT:
            report.warn(f"{one}, which outranks the value that the deploy sets")


def _one_sided(report: Report, servers: Sequence[Seen]) -> None:
    """ALTER SYSTEM is not replicated."""
    values = {
        server.name: {one.name: one.value for one in _configured(server) if one.origin == "system"}
        for server in servers
        if server.role in ("primary", "standby")
    }
    for name in sorted({name for own in values.values() for name in own} - _WRITTEN_BY_AGENT):
        if len({own.get(name) for own in values.values()}) > 1:
            where = " and ".join(server for server, own in values.items() if name in own)
            report.warn(
                f"ALTER SYSTEM has set {name} on {where}, and the nodes differ: a failover changes it. "
                "Move it to pgha_postgresql_settings"
            )


def _users_slots(postgres: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    slots = postgres.get("slots") or (postgres.get("stored") or {}).get("slots") or ()
    return [slot for slot in slots if not slot["name"].startswith(OWN_SLOT) and not slot.get("temporary")]


def _left_behind(report: Report, server: Seen) -> None:
    """Name what stays on a node when the primary moves."""
    for slot in _users_slots(server.postgres):
        what = f"the {slot['type']} replication slot {slot['name']}"
        if server.role == "primary":
            report.warn(f"{what} on {server.name} is not replicated: a failover or switchover would lose it")
        else:
            report.warn(
                f"{what} is on {server.name}, which is not the primary: a client of the write VIP has lost it. "
                "It retains WAL there until it is dropped, and a rebuild removes it"
            )
    if server.postgres.get("unarchived"):
        report.warn(
            f"{server.name} has {server.postgres['unarchived']} WAL files from its time as primary that were not "
            "archived (pg_wal/archive_status/*.ready), and archive_mode = on archives nothing on a standby. "
            "Archive them by hand, or take a new base backup"
        )


def judge_settings(report: Report, servers: Sequence[Seen], expected: Expected) -> None:
    """Add the problems and warnings that come from settings and replication slots."""
    streaming = not rules_of(expected.stack).disk
    if streaming:
        _too_small(report, servers, expected)
        _one_sided(report, servers)
    for server in servers:
        _careless(report, server, expected)
        _refused(report, server, expected)
        _costly(report, server, expected)
        if streaming:
            _left_behind(report, server)
