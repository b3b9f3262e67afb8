# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What can go wrong on a node that is up: its disks and processes, certificates, space, damage, replay and the proxies.

Pure. The status, the metrics and the node's alerts share these rules.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ..common.settings_file import known_fields
from .backups import age
from .codes import Code
from .findings import Finding
from .move import MoveView
from .rehearsal import Obstacle
from .site import SiteView

AILMENTS = (
    Code.DISK_HUNG,
    Code.DISK_FAILING,
    Code.PROCESS_STOPPED,
    Code.NODE_SICK,
    Code.COMMITS_SLOW,
    Code.PACKETS_LOST,
)
NO_ANSWER = "no answer"
EXPIRY_SECONDS = 30 * 86400
REPLAY_SECONDS = 300
XID_LIMIT, XID_WARNING, XID_CRITICAL = 2**31, 2**30, 40_000_000
LOW_SHARE, LOW_BYTES = 0.05, 10 * 2**30
"""Free space is low when it is below both. On a large disk, 5 % can last for weeks."""


def is_nearly_full(total_bytes: int, free_bytes: int) -> bool:
    """Return whether a file system is."""
    return free_bytes < min(total_bytes * LOW_SHARE, LOW_BYTES)


def _nearly_full(space: Mapping[str, Mapping[str, int]], node: str) -> Iterator[Finding]:
    for name, usage in space.items():
        if is_nearly_full(usage["bytes"], usage["free_bytes"]):
            message = f"the file system of {name} on {node} has only {usage['free_bytes'] // 2**20} MB left"
            yield Finding(Code.DISK_NEARLY_FULL, message)


@dataclass(frozen=True)
class Vitals:
    """One node's view.

    :ivar certificates: the seconds until each expires, by its file or the proxy that presents it.
    :ivar space: the ``bytes`` and ``free_bytes`` of the file systems of ``data``, of ``wal`` and of each tablespace.
    :ivar proxies: on a primary, whether each port of a proxy serves a client.
    :ivar port_failures: the ``name`` of each port that does not, the ``error``, and the ``code`` of its finding.
    :ivar replay_seconds: on a primary, how far the replay of each standby is behind.
    :ivar checksum_failures: those that PostgreSQL has counted since the last verification without damage.
    :ivar damage: what the last verification has found.
    :ivar inaccessible: files in the data that postgres cannot read or write.
    :ivar observer_stale: pgha-observer is installed, and publishes no state.
    :ivar packages: the versions of the packages of PostgreSQL and its extensions.
    :ivar site: a :class:`.site.SiteView` as plain data; empty if the cluster has no peer.
    :ivar other_space: as ``space``, by mount point, for the further file systems with state or logs.
    :ivar kept_bytes: the size of each directory with moved-aside data or diverged WAL.
    :ivar ailments: what pgha-observer has noticed over time, by the code of the finding.
    :ivar commit_seconds: on a primary, how long commits have lately waited for a standby.
    :ivar obstacles: what the last rehearsal has found, each a :class:`.rehearsal.Obstacle` as plain data.
    :ivar promotion_seconds: on a standby, how long it would take to replay the WAL that it has.
    :ivar xid_age: on a primary, the age of the oldest unfrozen transaction or multixact ID.
    :ivar xid_holder: if that is high, the ``what`` that keeps VACUUM from freezing, and the SQL that would ``end`` it.
    :ivar logged: by topic, the cause of a failure in the server log.
    :ivar move: on a primary, a :class:`.move.MoveView` as plain data; empty without a logical move.
    :ivar deploy_unfinished: a deploy has written the node's settings, and runs still or was interrupted.
    """

    certificates: dict[str, int] = field(default_factory=dict)
    space: dict[str, dict[str, int]] = field(default_factory=dict)
    proxies: dict[str, bool] = field(default_factory=dict)
    port_failures: list[dict[str, str]] = field(default_factory=list)
    replay_paused: bool = False
    replay_seconds: dict[str, float] = field(default_factory=dict)
    checksum_failures: int = 0
    damage: list[str] = field(default_factory=list)
    inaccessible: list[str] = field(default_factory=list)
    observer_stale: bool = False
    packages: dict[str, str] = field(default_factory=dict)
    site: dict[str, Any] = field(default_factory=dict)
    other_space: dict[str, dict[str, int]] = field(default_factory=dict)
    kept_bytes: dict[str, int] = field(default_factory=dict)
    ailments: dict[str, str] = field(default_factory=dict)
    commit_seconds: float | None = None
    obstacles: list[dict[str, str]] = field(default_factory=list)
    promotion_seconds: float | None = None
    xid_age: int | None = None
    xid_holder: dict[str, str] = field(default_factory=dict)
    logged: dict[str, str] = field(default_factory=dict)
    move: dict[str, Any] = field(default_factory=dict)
    deploy_unfinished: bool = False

    @classmethod
    def of(cls, data: Mapping[str, Any]) -> Vitals:
        """Read plain data, which a newer release may have written."""
        return cls(**known_fields(cls, data))

    @property
    def site_view(self) -> SiteView:
        """The node's relation to the other site."""
        return SiteView.of(self.site)

    @property
    def move_view(self) -> MoveView:
        """The cluster's part in a logical move."""
        return MoveView(**known_fields(MoveView, self.move))

    @property
    def damaged(self) -> bool:
        """Whether the node is known to have damaged data."""
        return bool(self.damage or self.checksum_failures)

    def would_fail(self, *operations: str) -> bool:
        """Return whether the rehearsal has found an obstacle to one of these."""
        return any(one["operation"] in operations for one in self.obstacles)

    def quote(self, topic: str) -> str:
        """Return what the server log says, for the end of a message."""
        return f"; its server log says: {self.logged[topic]}" if topic in self.logged else ""

    def rehearsal_problems(self, node: str) -> Iterator[Finding]:
        """Yield each obstacle with its fix, for a reader who sees no separate advice."""
        return (Finding(Code.REHEARSAL_FAILED, Obstacle(**one).with_fix(node)) for one in self.obstacles)

    def _wraparound(self, node: str) -> Iterator[Finding]:
        if (used := self.xid_age or 0) > XID_WARNING:
            left = XID_LIMIT - used
            text = f"{node} has {left // 10**6} million transaction IDs left, and refuses writes at 3 million"
            held = f"; {self.xid_holder['what']} keeps VACUUM from freeing them" if self.xid_holder else ""
            if left > XID_CRITICAL:
                yield Finding(Code.TRANSACTION_IDS_LOW, text + held)
            else:
                yield Finding(Code.TRANSACTION_IDS_EXHAUSTED, text + held)

    def failed_ports(self, code: Code) -> list[str]:
        """Return the names of the ports that have this finding."""
        return [one["name"] for one in self.port_failures if one["code"] == code.code]

    def _ports(self) -> Iterator[Finding]:
        errors = {one["name"]: one["error"] for one in self.port_failures}

        def listed(names: list[str]) -> str:
            return ", ".join(f"{name} ({errors.get(name, NO_ANSWER)})" for name in names)

        if unserved := self.failed_ports(Code.CLIENTS_NOT_SERVED):
            yield Finding(Code.CLIENTS_NOT_SERVED, f"clients are not served by {listed(unserved)}")
        if down := [name for name, serves in self.proxies.items() if not serves]:
            yield Finding(Code.PROXY_DOWN, f"a login and a query fail through {listed(down)}")
        if full := self.failed_ports(Code.PORT_FULL):
            yield Finding(Code.PORT_FULL, f"no connection is free through {listed(full)}")
        if slow := self.failed_ports(Code.LOGIN_SLOW):
            yield Finding(Code.LOGIN_SLOW, f"logins are slow through {listed(slow)}")

    def problems(self, node: str) -> Iterator[Finding]:
        """Yield what is wrong on the node of that name."""
        yield from (Finding(code, self.ailments[code.code]) for code in AILMENTS if code.code in self.ailments)
        yield from _nearly_full(self.other_space, node)
        if (kept := sum(self.kept_bytes.values())) > self.space.get("data", {}).get("free_bytes", 0) / 10:
            largest = max(self.kept_bytes, key=self.kept_bytes.__getitem__)
            yield Finding(Code.KEPT_DATA, f"{node} keeps {kept // 2**20} MB of former data, the most in {largest}")
        if self.damaged:
            more = f"; and {len(self.damage) - 3} more" if len(self.damage) > 3 else ""
            counted = f"{self.checksum_failures} checksum failures{self.quote('checksums')}"
            what = "; ".join(self.damage[:3]) + more or counted
            yield Finding(Code.DATA_DAMAGED, f"{node} has damaged data: {what}")
        yield from self._wraparound(node)
        for name, seconds in self.certificates.items():
            where = f"{name} on {node}" if name.startswith("/") else f"of {name}"
            if seconds <= 0:
                yield Finding(Code.CERTIFICATE_EXPIRED, f"the certificate {where} has expired")
            elif seconds < EXPIRY_SECONDS:
                yield Finding(Code.CERTIFICATE_EXPIRING, f"the certificate {where} expires in {age(seconds)}")
        yield from self._ports()
        if self.replay_paused:
            yield Finding(Code.REPLAY_LAGGING, f"WAL replay is paused on {node}, so its reads are stale")
        for standby, behind in self.replay_seconds.items():
            if behind > REPLAY_SECONDS:
                yield Finding(Code.REPLAY_LAGGING, f"WAL replay on {standby} is {age(behind)} behind")
        if self.inaccessible:
            files = ", ".join(self.inaccessible)
            yield Finding(
                Code.FILE_INACCESSIBLE, f"postgres cannot read or write {files} on {node}; a rewind would wait"
            )
        if self.observer_stale:
            yield Finding(Code.OBSERVER_STALE, f"pgha-observer on {node} publishes no state, so it sends no alerts")
        yield from self.site_view.problems(node)
        yield from self.move_view.problems()

    def space_problems(self, node: str) -> Iterator[Finding]:
        """Yield each file system of PostgreSQL that is nearly full."""
        return _nearly_full(self.space, node)
