# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the first data of a new cluster from the backup of another. It only reads that cluster's repository.

This module util is private to the collection.
"""

from __future__ import annotations

import tempfile
from collections.abc import Iterator, Mapping
from pathlib import Path

from ..common.errors import PghaError
from ..postgres import pgdata
from ..postgres.config import private_instance
from ..postgres.contents import subscriptions, verification
from ..postgres.gateway import Session
from ..postgres.rebuild.clone import locked
from ..postgres.rebuild.pgdata_swap import put_in_place
from ..runtime.progress import ProgressFile
from .config import BackupConfig
from .pgbackrest import SETTLE_SECONDS, PgBackRest
from .restore import recover_beside
from .restore_plan import plan
from .scratch import LONG_SECONDS, roll_back_prepared
from .target import Target

SCHEDULERS = {
    "cron.job": "active",
    "pgagent.pga_job": "jobenabled",
    "timetable.chain": "live",
    "_timescaledb_config.bgw_job": "scheduled",
    "_timescaledb_catalog.bgw_job": "scheduled",
}
"""The tables of pg_cron, pgAgent, pg_timetable and TimescaleDB, with the column that enables a job."""
DETACH = "UPDATE pg_subscription SET subenabled = false, subslotname = NULL"
"""With its slot, DROP SUBSCRIPTION on the copy would drop the slot that the source still uses."""
COLLATION_DIFFERS = """
SELECT datcollversion <> pg_database_collation_actual_version(oid) FROM pg_database WHERE datname = current_database()
"""
QUIET = "-c session_replication_role=replica"
"""The trigger on pg_cron's table needs a library that is not loaded."""


def _in_database(session: Session, version: int) -> Iterator[str]:
    for name in roll_back_prepared(session):
        yield f"the prepared transaction {name} was rolled back"
    for table, column in SCHEDULERS.items():
        if session.ask("SELECT 1 FROM pg_class WHERE oid = to_regclass(%s) AND relkind = 'r'", (table,)):
            jobs = session.ask(f"UPDATE {table} SET {column} = false WHERE {column} RETURNING 1", seconds=LONG_SECONDS)
            yield from [f"{len(jobs)} scheduled jobs in {table} are OFF"] * bool(jobs)
    if servers := [name for (name,) in session.ask("SELECT srvname FROM pg_foreign_server ORDER BY 1")]:
        yield f"the foreign servers {', '.join(servers)} STILL LEAD where the source's do"
    if version >= 15 and session.ask(COLLATION_DIFFERS)[0][0]:
        yield "the collation has ANOTHER VERSION here, so queries can be wrong until REINDEX DATABASE"


def isolate(own: Path) -> list[str]:
    """Turn off what the copy would otherwise do in the source's name."""
    login = private_instance.login(own)
    with Session(**login) as session:
        session.ask(DETACH)
        lines = [f"The subscription {name} is OFF, and has no slot." for (name,) in session.ask(subscriptions.LISTED)]
        ((version,),) = session.ask("SELECT current_setting('server_version_num')::int / 10000")
        # They may name the source's archive, or libraries that this cluster lacks.
        session.ask("ALTER SYSTEM RESET ALL")
        databases = session.ask(verification.DATABASES)
    for (database,) in databases:
        with Session(**login, dbname=database, options=QUIET) as session:
            lines += [f"In the database {database}, {line}." for line in _in_database(session, version)]
    return lines


def copy(config: BackupConfig, options: Mapping[str, str], target: Target) -> list[str]:
    """Fill the empty data directory. The options of the source's repository do not stay on the node.

    :param config: the source's stanza, and this node's directories.
    """
    with locked(config.data) as log, tempfile.TemporaryDirectory(prefix="pgha-") as directory:
        if pgdata.target(config.data, config.binaries).unfinished:
            put_in_place(config.data)
            return ["The copy of an interrupted run was completed."]
        if not pgdata.is_placeholder(config.data):
            raise PghaError(f"{config.data} is not empty. It was not changed.")
        own = {**options, "lock-path": directory, "log-level-file": "off"}
        file = Path(directory, "pgbackrest.conf")
        file.write_text("".join(["[global]\n", *(f"{name}={value}\n" for name, value in own.items())]), "utf-8")
        tool = PgBackRest(config.stanza, settle_seconds=SETTLE_SECONDS, config_file=str(file))
        tool.require_version(pgdata.major_version(config.binaries))
        planned = plan(config, tool, target)
        _timeline, lines = recover_beside(config, tool, planned, isolate, ProgressFile(Path(log.name)))
        put_in_place(config.data)
    return [*lines, *[f"{planned.backups[0].label} has pages with BAD CHECKSUMS."] * planned.backups[0].damaged]
