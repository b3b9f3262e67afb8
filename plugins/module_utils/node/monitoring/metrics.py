# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node's state in Prometheus's text format.

Pure.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping

from ...model.backups import BackupState
from ...model.codes import Code
from ...model.site import SiteView
from ..rejoin import plan
from ..state.snapshot import PRIMARY, STANDBY, Snapshot
from .events import Kind

FRESH = ("pgha_state_fresh", "1 if pgha-observer has published a current state. Otherwise there is no other metric.")
EVENTS = ("pgha_events_total", "The events that this node has recorded, by kind.")
FRACTIONAL = ("pgha_commit_wait_seconds", "pgha_promotion_replay_seconds")


def _backup(read: Callable[[BackupState], float | None]) -> Callable[[Snapshot], float | None]:
    """Of two repositories, the higher value counts."""

    def highest(state: Snapshot) -> float | None:
        values = map(read, state.backup.repositories if state.backup else ())
        return max((value for value in values if value is not None), default=None)

    return highest


def _site(read: Callable[[SiteView], float | None]) -> Callable[[Snapshot], float | None]:
    def value(state: Snapshot) -> float | None:
        if (move := state.vitals.move_view).follows:
            return read(SiteView(streaming=move.streaming, lag_bytes=move.lag_bytes, lag_seconds=move.lag_seconds))
        return read(site) if (site := state.vitals.site_view).phase.unmanaged else None

    return value


def _ails(code: Code) -> Callable[[Snapshot], float | None]:
    return lambda state: code.code in state.vitals.ailments


def _free(name: str) -> Callable[[Snapshot], float | None]:
    return lambda state: state.vitals.space.get(name, {}).get("free_bytes")


GAUGES: Mapping[str, tuple[str, Callable[[Snapshot], float | None]]] = {
    "pgha_is_primary": ("1 if the node answers /primary.", lambda state: state.role == PRIMARY),
    "pgha_is_standby": ("1 if the node answers /replica.", lambda state: state.role == STANDBY),
    "pgha_is_sync_standby": ("1 if the node answers /sync.", lambda state: state.synchronous),
    "pgha_service_running": ("1 if the node answers /health.", lambda state: state.service.state in (PRIMARY, STANDBY)),
    "pgha_manager_running": (
        "1 if the cluster manager answers; always 1 on a standby cluster.",
        lambda state: state.manager.running,
    ),
    "pgha_quorum": ("1 if the node has quorum.", lambda state: state.manager.quorum),
    "pgha_paused": ("1 if maintenance mode is on.", lambda state: state.manager.paused),
    "pgha_redundant": ("1 if a node could take over from the primary.", lambda state: state.redundant),
    "pgha_fencing_failed": (
        "1 if the last fencing of an absent node failed.",
        lambda state: "failed" in state.manager.fencing.values(),
    ),
    "pgha_etcd_members_down": (
        "The members of etcd that this node does not find in a quorum.",
        lambda state: list(state.manager.etcd.values()).count(False) if state.manager.etcd else None,
    ),
    "pgha_rejoin_waiting": (
        "1 if this former primary needs the operator.",
        lambda state: state.rejoin.state == plan.WAITING,
    ),
    "pgha_timeline": ("The PostgreSQL timeline.", lambda state: state.service.timeline),
    "pgha_replication_lag_bytes": (
        "The WAL that this standby, or the slowest standby of this primary, has not replayed.",
        lambda state: state.lag_bytes,
    ),
    "pgha_backup_age_seconds": (
        "The age of the latest backup; with two repositories, the higher.",
        _backup(lambda one: one.backup_age),
    ),
    "pgha_backup_overdue": (
        "1 if there is no backup, or the latest is too old.",
        _backup(lambda one: one.has(Code.BACKUP_OVERDUE)),
    ),
    "pgha_backup_verified_age_seconds": (
        "The time since this node last verified a backup.",
        _backup(lambda one: one.verified_age),
    ),
    "pgha_backup_verify_failed": (
        "1 if this node's last verification failed.",
        _backup(lambda one: bool(one.verify_error)),
    ),
    "pgha_backup_repository_up": (
        "1 if the node can read every repository.",
        lambda state: not state.backup.has(Code.REPOSITORY_UNAVAILABLE) if state.backup else None,
    ),
    "pgha_archive_lag_bytes": ("The WAL that waits to be archived.", _backup(lambda one: one.lag_bytes)),
    "pgha_archive_lagging": (
        "1 if WAL has waited for the archive for 5 minutes, or fills 25 % of its queue.",
        _backup(lambda one: one.has(Code.ARCHIVE_LAGGING)),
    ),
    "pgha_archive_gap": ("1 if WAL after the latest backup is missing.", _backup(lambda one: bool(one.gap))),
    "pgha_backup_failed": ("1 if the last backup job failed.", _backup(lambda one: bool(one.job_error))),
    "pgha_backup_damaged": ("1 if the latest backup has bad page checksums.", _backup(lambda one: bool(one.damage))),
    "pgha_data_damaged": ("1 if the node has known damage.", lambda state: state.vitals.damaged),
    "pgha_checksum_failures": (
        "The checksum failures since the last verification without damage.",
        lambda state: state.vitals.checksum_failures,
    ),
    "pgha_replay_paused": ("1 if WAL replay is paused on this standby.", lambda state: state.vitals.replay_paused),
    "pgha_replay_lag_seconds": (
        "How far the replay of the slowest standby of this primary is behind.",
        lambda state: max(state.vitals.replay_seconds.values(), default=None),
    ),
    "pgha_certificate_expiry_seconds": (
        "The time until the first certificate of this node, or on a primary of a proxy, expires.",
        lambda state: min(state.vitals.certificates.values(), default=None),
    ),
    "pgha_proxies_down": (
        "The ports of proxies through which a login and a query from this primary fail.",
        lambda state: list(state.vitals.proxies.values()).count(False) if state.vitals.proxies else None,
    ),
    "pgha_client_ports_down": (
        "On a primary, the failed ports at which no other address serves the clients instead.",
        lambda state: len(state.vitals.failed_ports(Code.CLIENTS_NOT_SERVED)) if state.role == PRIMARY else None,
    ),
    "pgha_source_streaming": (
        "Only in a standby cluster: 1 if this node gets the WAL of its source.",
        _site(lambda site: site.streaming),
    ),
    "pgha_source_lag_bytes": (
        "The WAL of the source that this node has not replayed.",
        _site(lambda site: site.lag_bytes),
    ),
    "pgha_source_lag_seconds": (
        "How far this node's replay is behind the source.",
        _site(lambda site: site.lag_seconds),
    ),
    "pgha_source_apply_delay_seconds": ("The intended part of that.", _site(lambda site: site.apply_delay_seconds)),
    "pgha_standby_cluster_nodes": (
        "The nodes of the standby cluster that stream from this primary.",
        lambda state: state.vitals.site_view.followers,
    ),
    "pgha_disk_hung": ("1 if a file system completes no write.", _ails(Code.DISK_HUNG)),
    "pgha_disk_failing": ("1 if writes to a file system fail.", _ails(Code.DISK_FAILING)),
    "pgha_process_stopped": ("1 if a process is suspended by a signal.", _ails(Code.PROCESS_STOPPED)),
    "pgha_commit_wait_seconds": (
        "How long the commits of this primary have waited for a standby, on average over 20 s.",
        lambda state: state.vitals.commit_seconds,
    ),
    "pgha_rehearsal_failed": (
        "1 if a promotion, restart, reboot or rejoin of this node would fail.",
        lambda state: bool(state.vitals.obstacles),
    ),
    "pgha_promotion_replay_seconds": (
        "How long this standby would need for the WAL that it has not replayed.",
        lambda state: state.vitals.promotion_seconds,
    ),
    "pgha_transaction_id_age": (
        "On a primary, the age of the oldest unfrozen transaction or multixact ID.",
        lambda state: state.vitals.xid_age,
    ),
    "pgha_data_free_bytes": ("The free space for the data directory.", _free("data")),
    "pgha_wal_free_bytes": ("The free space for WAL.", _free("wal")),
}


def _header(name: str, meaning: str, kind: str = "gauge") -> str:
    return f"# HELP {name} {meaning}\n# TYPE {name} {kind}"


def _lines(state: Snapshot | None) -> Iterator[str]:
    yield _header(*FRESH)
    yield f"{FRESH[0]} {int(state is not None)}"
    if state is None:
        return
    for name, (meaning, read) in GAUGES.items():
        if (value := read(state)) is not None:
            yield _header(name, meaning)
            yield f"{name} {value if name in FRACTIONAL else int(value)}"
    yield _header(*EVENTS, "counter")
    # Every kind, even at 0: increase() misses the first event of a series that appears with it.
    yield from (f'{EVENTS[0]}{{kind="{kind.code}"}} {state.events.get(kind.code, 0)}' for kind in Kind)


def render(state: Snapshot | None) -> str:
    """Return the body of ``/metrics``. The scrape configuration adds the labels ``cluster`` and ``node``."""
    return "\n".join(_lines(state)) + "\n"
