# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects the current state of a PostgreSQL server, running or stopped."""

from __future__ import annotations

import contextlib
import struct
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..common.calls import Result, reads
from ..common.errors import PghaError
from ..common.runner import Runner, run
from . import gateway, pgdata
from .config import auto_conf, process_limits
from .disk_space import file_systems
from .instance import SOCKET_DIRECTORY, Instance
from .model import HALF_REWOUND, REPLAYS, SOME_COMMITS, Control, Lsn
from .wal import wal_extent

QUERY_SECONDS = 10.0
"""A newly promoted primary writes a checkpoint, and reading its control data waits for the disk."""

# A primary's timeline is taken from its WAL file name, because the last checkpoint in the control file may predate the
# promotion. Lag is unknown, not zero, while a standby is not streaming.
SERVER = """
SELECT pg_is_in_recovery() AS in_recovery,
       current_setting('server_version_num')::int / 10000 AS version,
       (SELECT system_identifier::text FROM pg_control_system()) AS system_identifier,
       CASE WHEN NOT pg_is_in_recovery() THEN pg_current_wal_lsn()::text END AS write_lsn,
       CASE WHEN NOT pg_is_in_recovery() THEN pg_walfile_name(pg_current_wal_lsn()) END AS wal_file,
       pg_last_wal_receive_lsn()::text AS receive_lsn,
       pg_last_wal_replay_lsn()::text AS replay_lsn,
       CASE WHEN receiver.status IS DISTINCT FROM 'streaming' THEN NULL
            WHEN pg_last_wal_receive_lsn() <= pg_last_wal_replay_lsn() THEN 0
            ELSE extract(epoch FROM clock_timestamp() - pg_last_xact_replay_timestamp()) END::float8 AS lag_seconds,
       pg_wal_lsn_diff(pg_last_wal_receive_lsn(), least(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()))::bigint
           AS replay_lag_bytes,
       CASE WHEN pg_is_in_recovery()
            THEN extract(epoch FROM clock_timestamp()
                                    - greatest(pg_last_xact_replay_timestamp(), checkpoint.checkpoint_time))
            ELSE 0 END::float8 AS age_seconds,
       current_setting('default_transaction_read_only')::bool AS read_only,
       EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'startup' AND coalesce(wait_event, '') NOT IN
               ('RecoveryWalStream', 'RecoveryRetrieveRetryInterval', 'RecoveryPause', 'RestoreCommand')) AS replays,
       receiver.status AS receiver, receiver.sender_host AS upstream, receiver.slot_name AS upstream_slot,
       coalesce(receiver.received_tli, nullif(recovery.min_recovery_end_timeline, 0), checkpoint.timeline_id)
           AS recovery_timeline
FROM pg_control_recovery() AS recovery, pg_control_checkpoint() AS checkpoint
     LEFT JOIN pg_stat_wal_receiver AS receiver ON true
"""
REPLICAS = """
SELECT application_name AS name, host(client_addr) AS address, state, sync_state,
       flush_lsn::text AS flush_lsn, replay_lsn::text AS replay_lsn,
       CASE WHEN NOT pg_is_in_recovery() THEN pg_wal_lsn_diff(pg_current_wal_lsn(), flush_lsn) END::bigint AS lag_bytes,
       coalesce(extract(epoch FROM replay_lag), 0)::float8 AS lag_seconds
FROM pg_stat_replication ORDER BY application_name
"""
SLOTS = """
SELECT slot_name AS name, slot_type AS type, active, temporary, wal_status, restart_lsn::text AS restart_lsn,
       pg_wal_lsn_diff(CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END,
                       restart_lsn)::bigint AS retained_bytes,
       (to_jsonb(slot) -> 'failover')::bool AS failover, (to_jsonb(slot) -> 'synced')::bool AS synced
FROM pg_replication_slots AS slot ORDER BY slot_name
"""
SETTINGS = f"""
SELECT name, setting FROM pg_settings
WHERE name IN ('synchronous_standby_names', 'synchronous_commit', 'wal_log_hints', 'data_checksums', 'wal_level',
               'max_slot_wal_keep_size', 'primary_slot_name', 'fsync', 'full_page_writes', 'data_sync_retry',
               'max_connections', 'max_worker_processes', 'max_wal_senders', 'max_prepared_transactions',
               'max_locks_per_transaction', 'max_replication_slots')
UNION ALL
SELECT name, setting FROM pg_file_settings WHERE name LIKE 'recovery_target%'
UNION ALL
SELECT '{SOME_COMMITS}', substring(line FROM '=(.*)')
FROM pg_db_role_setting, unnest(setconfig) AS line WHERE line ~ '^synchronous_commit=(off|local|remote_write)$'
"""

ARGUMENTS: dict[str, dict[str, Any]] = {
    "data_directory": {"type": "path", "required": True},
    "bin_directory": {"type": "path", "required": True},
    "socket_directory": {"type": "path", "default": SOCKET_DIRECTORY},
    "port": {"type": "int", "default": 5432},
    "owner": {"type": "str", "default": ""},
}
"""The module options that locate a PostgreSQL instance."""
SOURCE_BUILD_SOCKETS = Path("/tmp")
"""The default socket directory of a PostgreSQL built from source."""

# Work that a shutdown would interrupt, and configuration that an interrupted deploy wrote but did not load. The
# resource agent's file is excluded, because it reloads that itself. Archiving to a hung share records no failure, so
# five minutes without progress count as one.
PENDING = """
SELECT
       (SELECT coalesce(extract(epoch FROM max(clock_timestamp() - xact_start)), 0) FROM pg_stat_activity
        WHERE backend_type = 'client backend' AND pid <> pg_backend_pid())::float8 AS longest_transaction_seconds,
       (SELECT count(*) FROM pg_stat_progress_basebackup)::int AS backups,
       coalesce(array_agg(name ORDER BY name) FILTER (WHERE pending_restart OR lowers), '{}') AS restart_pending,
       coalesce(array_agg(name ORDER BY name) FILTER (WHERE lowers), '{}') AS restart_lowers,
       (SELECT coalesce(bool_or((pg_stat_file(file, true)).modification > pg_conf_load_time()), false)
        FROM (SELECT sourcefile FROM pg_file_settings WHERE sourcefile LIKE '%/conf.d/%'
              UNION VALUES (current_setting('hba_file')), (current_setting('ssl_cert_file')),
                           (current_setting('ssl_ca_file')), (current_setting('ident_file'))) AS files (file)
        WHERE file LIKE '/%') AS reload_pending,
       coalesce((SELECT count(*) FROM pg_ls_archive_statusdir() AS file, pg_stat_archiver
                 WHERE file.name LIKE '%.ready' AND current_setting('archive_mode') <> 'off'
                     AND (current_setting('archive_mode') = 'always' OR NOT pg_is_in_recovery())
                 HAVING bool_or(last_failed_time > coalesce(last_archived_time, '-infinity'))
                     OR clock_timestamp() - greatest(min(modification), max(last_archived_time)) > '5 minutes'),
                0)::int AS archive_waits
FROM pg_settings, LATERAL (SELECT CASE
    WHEN name IN ('max_connections', 'max_worker_processes', 'max_wal_senders', 'max_prepared_transactions',
                  'max_locks_per_transaction')
    THEN setting::bigint > substring(coalesce((SELECT wanted.setting FROM pg_file_settings AS wanted
                                               WHERE lower(wanted.name) = pg_settings.name ORDER BY seqno DESC LIMIT 1),
                                              boot_val) FROM '^(?:0|[1-9][0-9]{0,17})$')::bigint END) AS own (lowers)
"""
# WAL that a former primary did not archive: with archive_mode = on a standby archives nothing.
UNARCHIVED = """
SELECT count(*)::int AS unarchived FROM pg_ls_archive_statusdir()
WHERE name ~ '^[0-9A-F]{24}[.]ready$' AND pg_is_in_recovery() AND current_setting('archive_mode') = 'on'
"""
CONFIGURED = """
WITH files AS (
    SELECT DISTINCT ON (lower(name)) lower(name) AS name, setting AS value, sourcefile AS source,
           CASE WHEN sourcefile LIKE '%/postgresql.auto.conf' THEN 'system'
                WHEN sourcefile ~ '^/var/lib/pgha(-node)?/' OR EXISTS (
                    SELECT FROM pg_file_settings AS ours WHERE ours.sourcefile LIKE '%/conf.d/50-pgha.conf'
                    AND lower(ours.name) = lower(one.name) AND ours.setting = one.setting) THEN 'deploy'
                ELSE 'file' END AS origin
    FROM pg_file_settings AS one WHERE name IS NOT NULL ORDER BY lower(name), seqno DESC
), catalog AS (
    SELECT lower(split_part(line, '=', 1)) AS name, substring(line FROM '=(.*)') AS value,
           CASE WHEN setrole = 0 AND setdatabase <> 0 THEN format('ALTER DATABASE %I', datname)
                ELSE 'ALTER ROLE ' || coalesce(quote_ident(rolname), 'ALL')
                     || coalesce(' IN DATABASE ' || quote_ident(datname), '') END AS source, 'catalog' AS origin
    FROM pg_db_role_setting CROSS JOIN unnest(setconfig) AS line
         LEFT JOIN pg_roles ON pg_roles.oid = setrole LEFT JOIN pg_database ON pg_database.oid = setdatabase
)
SELECT found.name, origin, (array_agg(found.source ORDER BY found.source))[:5] AS sources,
       found.name IN (SELECT lower(name) FROM pg_file_settings WHERE sourcefile LIKE '%/conf.d/50-pgha.conf')
           AS deployed,
       CASE WHEN vartype <> 'string' OR value = ''
                 OR found.name IN ('listen_addresses', 'unix_socket_directories', 'recovery_target_timeline')
            THEN value ELSE '...' END AS value
FROM (TABLE files UNION ALL TABLE catalog) AS found JOIN pg_settings ON lower(pg_settings.name) = found.name
GROUP BY 1, 2, 5 ORDER BY 1, 2, 5
"""
"""Every value that is in effect, or will be after a reload or restart. Strings may hold passwords and are masked."""

_SLOT = struct.Struct("=16x64sIi")
"""A slot's state file: after the header its name, its database (0 for a physical slot) and its persistency."""
_PERSISTENT = 0
_ORIGINS_FRAME_BYTES, _ORIGIN_BYTES = 8, 16


def stored_objects(data_directory: Path) -> dict[str, Any]:
    """Return the replication slots on disk, and the numbers of replication origins and prepared transactions.

    This reads files, because the server may be stopped and psycopg2 is not installed before the first deploy.
    """
    slots, origins = [], 0
    for state in sorted(data_directory.glob("pg_replslot/*/state")):
        # A slot may be dropped concurrently; PostgreSQL renames it first.
        with contextlib.suppress(FileNotFoundError, struct.error):
            _name, database, persistency = _SLOT.unpack_from(state.read_bytes())
            if persistency == _PERSISTENT and state.parent.suffix != ".tmp":
                slots.append({"name": state.parent.name, "type": "logical" if database else "physical"})
    with contextlib.suppress(FileNotFoundError, NotADirectoryError):
        size = (data_directory / "pg_logical" / "replorigin_checkpoint").stat().st_size
        origins = (size - _ORIGINS_FRAME_BYTES) // _ORIGIN_BYTES
    return {"slots": slots, "origins": origins, "prepared": len(list(data_directory.glob("pg_twophase/*")))}


def stopped(control: Control | None, version: int | None, *, exists: bool) -> dict[str, Any]:
    """Describe a server that cannot be queried, from its control data alone."""
    return {
        "running": False,
        "role": "stopped" if exists else "none",
        "in_recovery": None,
        "accepts_writes": False,
        "system_identifier": control.system_identifier if control else None,
        "version": version,
        "timeline": control.reached_timeline if control else None,
        "lsn": str(max(control.checkpoint_lsn, control.min_recovery_end)) if control else None,
        "wal": None,
        "receive_lsn": None,
        "replay_lsn": None,
        "lag_bytes": None,
        "lag_seconds": None,
        "age_seconds": time.time() - control.checkpoint_time if control else None,
        # Only the primary knows this: see its list of replicas.
        "sync_state": None,
        "streaming": False,
        "upstream": None,
        "synchronous_standby_names": None,
        "settings": {},
        "replicas": [],
        "slots": [],
        "longest_transaction_seconds": None,
        "backups": None,
        "restart_pending": [],
        "restart_lowers": [],
        "reload_pending": False,
        "archive_waits": 0,
        "control": control.as_result() if control else None,
        "elsewhere": "",
        "altered": [],
        "configured": [],
        "stored": {},
        "unarchived": 0,
        "room": [],
        "problem": "the control data cannot be read" if exists and control is None else "",
    }


def running(control: Control | None, results: list[list[dict[str, Any]]]) -> dict[str, Any]:
    """Describe a running server from the query results. It has the same keys as a stopped one."""
    (row,), replicas, slots, rows, (pending,) = results
    standby = row["in_recovery"]
    # A WAL receiver that starts reports the beginning of its segment, until the primary has sent more.
    received = row["receive_lsn"] and max(filter(None, (row["receive_lsn"], row["replay_lsn"])), key=Lsn.parse)
    settings = {one["name"]: one["setting"] for one in rows}
    return stopped(control, row["version"], exists=True) | {
        "running": True,
        "role": "standby" if standby else "primary",
        "in_recovery": standby,
        "accepts_writes": not standby and not row["read_only"],
        "system_identifier": row["system_identifier"],
        "timeline": row["recovery_timeline"] if standby else int(row["wal_file"][:8], 16),
        "lsn": row["write_lsn"] or received or row["replay_lsn"],
        "receive_lsn": received if standby else None,
        "replay_lsn": row["replay_lsn"] if standby else None,
        "lag_bytes": row["replay_lag_bytes"] if standby else None,
        "lag_seconds": row["lag_seconds"] if standby else None,
        "age_seconds": row["age_seconds"],
        "streaming": row["receiver"] == "streaming",
        "upstream": row["upstream"],
        "synchronous_standby_names": settings.get("synchronous_standby_names"),
        "settings": settings,
        "replicas": replicas,
        "slots": slots,
        **pending,
        # After a long clone the standby accepts connections well before it has replayed the WAL written since.
        "problem": REPLAYS if standby and row["replays"] and row["receiver"] != "streaming" else "",
    }


def _with_wal(
    found: dict[str, Any], data_directory: Path, bin_directory: Path, control: Control | None, runner: Runner
) -> dict[str, Any]:
    """Add the real end of the WAL. Only a primary and a streaming standby can report it themselves."""
    primary = found["role"] == "primary"
    if (primary or found["streaming"]) and found["lsn"]:
        wal = wal_extent.unsearched(data_directory, found["timeline"], Lsn.parse(found["lsn"]), wrote=primary)
    else:
        wal = wal_extent.read(data_directory, bin_directory, control, runner) if control else None
    if wal is None or (found["replay_lsn"] and wal.end < Lsn.parse(found["replay_lsn"])):
        return found
    return {**found, "timeline": wal.history.timeline, "lsn": str(wal.end), "wal": wal.as_result()}


def observe(instance: Instance, runner: Runner = run) -> dict[str, Any]:
    """Return a server's state. A stopped, missing or hung server is a result, not an error."""
    data_directory, bin_directory = instance.data, instance.binaries
    try:
        control = pgdata.control(data_directory, bin_directory, runner)
        problem = HALF_REWOUND if pgdata.half_rewound(data_directory) else ""
    except PghaError as unreadable:
        control, problem = None, unreadable.message
    version = pgdata.data_version(data_directory)
    offline = stopped(control, version, exists=pgdata.has_data(data_directory))
    on_disk: dict[str, Any] = {
        "altered": auto_conf.names(auto_conf.read(data_directory)),
        "room": file_systems(data_directory),
        "stored": stored_objects(data_directory),
    }
    offline |= {"problem": problem or offline["problem"], **on_disk}
    pid = pgdata.postmaster_pid(data_directory)
    if pid is None:
        holder = pgdata.holder([Path(instance.socket_directory), SOURCE_BUILD_SOCKETS], instance.port)
        return _with_wal({**offline, "elsewhere": str(holder or "")}, data_directory, bin_directory, control, runner)
    try:
        statements = [SERVER, REPLICAS, SLOTS, SETTINGS, PENDING, CONFIGURED, UNARCHIVED]
        *results, values, (unarchived,) = gateway.query(instance.owner_login(), statements, QUERY_SECONDS)
    except PghaError as error:
        said = REPLAYS if pgdata.replays(data_directory) else (error.said or error.message).strip()
        offline |= {"running": True, "role": "not answering", "problem": said}
        return _with_wal(offline, data_directory, bin_directory, control, runner)
    found = _with_wal(running(control, results), data_directory, bin_directory, control, runner)
    outdated = pgdata.outdated(pid, bin_directory / "postgres")
    restart_pending = found["restart_pending"] + outdated + process_limits.pending(pid)
    return {**found, **on_disk, **unarchived, "restart_pending": restart_pending, "configured": values}


def observe_params(given: Mapping[str, Any]) -> dict[str, Any]:
    """Return the state of the server that the module options in :data:`ARGUMENTS` locate.

    :raises PghaError: the current user cannot read the data directory.
    """
    try:
        return observe(Instance.of(given))
    except OSError as refused:
        raise PghaError(
            "The data directory cannot be read.", said=str(refused), next_step="run this as the PostgreSQL user"
        ) from refused


@reads
def read(instance: Instance) -> Result:
    """Return what the module ``postgres_info`` does."""
    return {"postgres": observe(instance)}
