# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the first data of a new cluster from the backup of another. It only reads that cluster's repository."""

from __future__ import annotations

import tempfile
from collections.abc import Mapping
from pathlib import Path

from ..common.errors import PghaError
from ..model.versions import Since
from ..postgres import pgdata
from ..postgres.config import private_instance
from ..postgres.gateway import Session
from ..postgres.rebuild.clone import locked
from ..postgres.rebuild.pgdata_swap import put_backup_in_place
from ..runtime.progress import ProgressFile
from .config import BackupConfig
from .isolation import isolate
from .pgbackrest import SETTLE_SECONDS, PgBackRest
from .restore import recover_beside
from .restore_plan import plan
from .target import Target

OTHER_COLLATION = """
SELECT datname FROM pg_database
WHERE datallowconn AND datcollversion <> pg_database_collation_actual_version(oid) ORDER BY datname
"""


def _prepare(own: Path) -> list[str]:
    login = private_instance.login(own)
    lines = isolate(login)
    with Session(**login) as session:
        # They may name the source's archive, or libraries that this cluster lacks.
        session.ask("ALTER SYSTEM RESET ALL")
        ((version,),) = session.ask("SELECT current_setting('server_version_num')::int / 10000")
        differing = session.ask(OTHER_COLLATION) if version >= Since.DATABASE_COLLATION_VERSION else []
    warning = "the collation has ANOTHER VERSION here, so queries can be wrong until REINDEX DATABASE"
    return [*lines, *(f"In the database {database}, {warning}." for (database,) in differing)]


def copy(config: BackupConfig, options: Mapping[str, str], target: Target) -> list[str]:
    """Fill the empty data directory. The options of the source's repository do not stay on the node.

    :param config: the source's stanza, and this node's directories.
    """
    with locked(config.data) as log, tempfile.TemporaryDirectory(prefix="pgha-") as directory:
        if pgdata.target(config.data, config.instance.binaries).unfinished:
            put_backup_in_place(config.data, config.instance.config)
            return ["The copy of an interrupted run was completed."]
        if not pgdata.is_placeholder(config.data):
            raise PghaError(f"{config.data} is not empty. It was not changed.")
        own = {**options, "lock-path": directory, "log-level-file": "off"}
        file = Path(directory, "pgbackrest.conf")
        file.write_text("".join(["[global]\n", *(f"{name}={value}\n" for name, value in own.items())]), "utf-8")
        tool = PgBackRest(config.stanza, settle_seconds=SETTLE_SECONDS, config_file=str(file))
        tool.require_version(pgdata.major_version(config.instance.binaries))
        planned = plan(config, tool, target)
        _timeline, lines = recover_beside(config, tool, planned, _prepare, ProgressFile(Path(log.name)))
        lines += tool.bad_pages(planned.backups[0])
        put_backup_in_place(config.data, config.instance.config)
    return lines
