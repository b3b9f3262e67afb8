# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""pg_upgrade on the primary, and how to undo it. Runs as postgres."""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import signal
import time
from pathlib import Path

from ..common.errors import PghaError
from ..common.runner import output_of, run
from ..common.wait import wait_until
from ..model.versions import COLUMN_VERSION_OPTION, Since
from ..postgres import pgdata
from ..postgres.config import auto_conf, private_instance
from ..postgres.gateway import CHECKPOINT_SECONDS
from ..postgres.instance import Instance
from ..postgres.model import Control, State
from ..postgres.rebuild.clone import links
from ..postgres.shutdown import Shutdown
from . import catalogs, stale
from .places import Upgrade

UPGRADE_SECONDS = 86400
ARCHIVER_SECONDS = 5.0
NO_WORKERS = "-c max_worker_processes=0 -c max_logical_replication_workers=0"
"""The standbys get nothing that a subscription or a scheduler writes while pg_upgrade runs a server (S9).

They are options, because ALTER SYSTEM would override a file.
"""


def control_of(instance: Instance) -> Control:
    """Return the control data."""
    if (control := pgdata.control(instance.data, instance.binaries)) is None:
        raise PghaError(f"The control data in {instance.data} cannot be read.")
    return control


def new_tablespaces(upgrade: Upgrade) -> list[Path]:
    """Return the directories of the new version in the tablespaces."""
    tablespaces = links(upgrade.old.data).values()
    return [one for target in tablespaces for one in pgdata.version_directories(target, upgrade.new.version)]


def _initdb(upgrade: Upgrade) -> None:
    """Since PostgreSQL 16, pg_upgrade copies the encoding and the locale itself."""
    control = control_of(upgrade.old)
    if upgrade.staging.exists():
        shutil.rmtree(upgrade.staging)
    argv = [upgrade.new.program("initdb"), f"--pgdata={upgrade.staging}", "--no-sync", "--auth=peer", "--locale=C"]
    argv += ["--encoding=UTF8", f"--wal-segsize={control.segment_bytes // 2**20}"]
    if control.checksums:
        argv.append("--data-checksums")
    elif upgrade.new.version >= Since.CHECKSUMS_BY_DEFAULT:
        argv.append("--no-data-checksums")
    output_of(argv, "initdb of the new version failed.", timeout=UPGRADE_SECONDS)


def _reports(staging: Path) -> str:
    """Return the lists of objects that pg_upgrade has rejected, and the errors of the servers that it has started."""
    output = staging / "pg_upgrade_output.d"
    texts = [one.read_text(encoding="utf-8", errors="replace")[:2000] for one in sorted(output.rglob("*.txt"))]
    logs = (one.read_text(encoding="utf-8", errors="replace") for one in sorted(output.rglob("pg_upgrade_*.log")))
    return "\n".join([*texts, *dict.fromkeys(re.findall(r"(?m)^.*(?:FATAL|ERROR|unrecognized).*$", "".join(logs)))])


def _lock_room(old: Instance) -> str:
    """Return the option that lets pg_dump lock all tables.

    The lock table grows with the number of backends. Of the settings that count, only this one is not recorded in WAL,
    where a higher value would stop the standbys after a rollback.
    """
    tables = sum(count for _database, count in catalogs.everywhere(old, catalogs.TABLES))
    ((locks,),) = catalogs.ask(old, "SELECT current_setting('max_locks_per_transaction')::int")
    name = "autovacuum_worker_slots" if old.version >= Since.AUTOVACUUM_WORKER_SLOTS else "autovacuum_max_workers"
    return f"-c {name}={tables // locks + 3}"


def _notices(output: str) -> list[str]:
    """Return each check that pg_upgrade has ended with a warning or a notice, with its explanation."""
    blocks = re.split(r"(?m)^(?=\S.*  (?:ok|warning|notice)$|Upgrade Complete|\*Clusters are)", output)
    found = (block for block in blocks if re.search(r"(?mi)  (warning|notice)$|^(\S+ )?warning:", block))
    return [f"pg_upgrade: {' '.join(block.split())}" for block in found]


def _pg_upgrade(upgrade: Upgrade, *words: str, for_dump: str = "") -> list[str]:
    """Run it, and return its warnings."""
    old, new = upgrade.old, upgrade.new
    # There a value of max_locks_per_transaction holds half as many locks, and pg_restore takes those of 1000 objects.
    for_restore = "-c autovacuum_worker_slots=500" if new.version >= Since.DOUBLED_LOCKS else ""
    with private_instance.directory(old.config) as for_old, private_instance.directory(old.config) as for_new:
        argv = [new.program("pg_upgrade"), "--link", f"--jobs={os.cpu_count()}", f"--socketdir={for_new}", *words]
        argv += ["-b", old.bin_directory, "-B", new.bin_directory, "-d", str(old.data), "-D", str(upgrade.staging)]
        for option, own, data in (("-o", for_old, old.data), ("-O", for_new, upgrade.staging)):
            # In the file, because pg_upgrade passes options through a shell.
            settings = private_instance.settings(own, {"shared_buffers": "128MB", "huge_pages": "off"}, data)
            file = Path(settings.pop("config_file"))
            file.write_text(auto_conf.assigned(file.read_text(encoding="utf-8"), settings), encoding="utf-8")
            argv += [option, f"-c config_file={file} {NO_WORKERS} {for_dump if option == '-o' else for_restore}"]
        # It writes scripts to its working directory.
        os.chdir(for_new)
        try:
            done = run(argv, timeout=UPGRADE_SECONDS, env={"PGUSER": "postgres"})
        finally:
            os.chdir("/")
    if done.rc != 0:
        said = [line for line in (done.stdout + done.stderr).splitlines() if line.strip() and not line.endswith("ok")]
        outcome = "refuses the upgrade. The cluster is unchanged" if words else "failed"
        raise PghaError(f"pg_upgrade {outcome}.", said="\n".join([*said[-15:], _reports(upgrade.staging)]))
    return _notices(done.stdout + done.stderr)


def _icu_version(upgrade: Upgrade) -> str:
    query = "SELECT collversion FROM pg_collation WHERE collname = 'und-x-icu'\n"
    argv = [upgrade.new.program("postgres"), "--single", "-D", str(upgrade.staging), "template1"]
    said = output_of(argv, "The new version does not start.", timeout=UPGRADE_SECONDS, stdin=query)
    found = re.search(r'collversion = "(.*?)"', said)
    return found[1] if found else "none"


def refuse_older_minor(upgrade: Upgrade) -> None:
    """Refuse a new version that is older than the old one's minor release, which pg_upgrade --check does not notice."""
    known = COLUMN_VERSION_OPTION.encode() in Path(upgrade.new.program("pg_dump")).read_bytes()
    if not known and any(catalogs.everywhere(upgrade.old, catalogs.VERSIONED_COLUMN)):
        raise PghaError(
            f"This minor version of PostgreSQL {upgrade.new.version} cannot read the columns of the running one, which "
            f"have the option {COLUMN_VERSION_OPTION}. The cluster is unchanged.",
            next_step=f"install a minor version of {upgrade.new.version} that is not older than the running one",
        )


def check(upgrade: Upgrade) -> tuple[list[str], list[str]]:
    """Create the new data directory, and check the running server; return the changed collations, and the warnings."""
    refuse_older_minor(upgrade)
    try:
        _initdb(upgrade)
        used = list(catalogs.everywhere(upgrade.old, catalogs.COLLATIONS))
        icu = _icu_version(upgrade) if any(row[2] == "i" for row in used) else ""
        said = _pg_upgrade(upgrade, "--check", f"--old-port={upgrade.old.port}", f"--new-port={private_instance.PORT}")
    except PghaError:
        shutil.rmtree(upgrade.staging, ignore_errors=True)
        raise
    return catalogs.changed_collations(used, str(os.confstr("CS_GNU_LIBC_VERSION")).split()[-1], icu), said


def stop(instance: Instance, standbys: list[str]) -> None:
    """Shut a server down cleanly. These standbys receive its last checkpoint; no other client delays it."""
    senders = "SELECT pid FROM pg_stat_replication WHERE lower(application_name) = ANY (%s)"
    spared = [pid for (pid,) in catalogs.ask(instance, senders, ([name.lower() for name in standbys],))]
    shutdown = Shutdown(instance.data, spared, archiver_seconds=ARCHIVER_SECONDS)
    if not shutdown.runs():
        raise PghaError("PostgreSQL has stopped by itself, so its last checkpoint may not have reached the standbys.")
    os.kill(shutdown.postmaster, signal.SIGINT)

    def stopped() -> bool:
        shutdown.step()
        return not shutdown.runs()

    wait_until(stopped, time.monotonic() + CHECKPOINT_SECONDS, "PostgreSQL has shut down", 0.02)


def stop_primary(old: Instance, standbys: list[str]) -> str:
    """Stop the primary; return the option that :func:`link` needs."""
    if catalogs.ask(old, "SELECT pg_is_in_recovery()")[0][0]:
        raise PghaError("This node is no longer the primary.")
    room = _lock_room(old)
    stop(old, standbys)
    return room


def link(upgrade: Upgrade, lock_room: str) -> tuple[str, list[str]]:
    """Upgrade the stopped primary; return the checkpoint that the standbys must have, and the warnings."""
    control = control_of(upgrade.old)
    if control.state is not State.PRIMARY_STOPPED:
        raise PghaError(f"PostgreSQL did not shut down cleanly: it is {control.state.value}.")
    warnings = _pg_upgrade(upgrade, for_dump=lock_room)
    stale.mark(upgrade)
    return str(control.checkpoint_lsn), warnings


def undo(upgrade: Upgrade) -> None:
    """Make the old data directory usable again. The new version has not written to the files that they share."""
    for directory in (*new_tablespaces(upgrade), upgrade.staging):
        with contextlib.suppress(FileNotFoundError):
            shutil.rmtree(directory)
    upgrade.repairs.unlink(missing_ok=True)
    disabled = upgrade.old.data / "global" / "pg_control.old"
    if disabled.exists():
        disabled.rename(disabled.with_suffix(""))
