# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inspects a data directory without connecting: its files, its processes and PostgreSQL's offline tools."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from ..common.runner import Runner, run
from . import parse
from .disk_space import kept_data
from .local.processes import Processes
from .model import LIBRARIES, UPDATE, Backup, Control, History, Lsn, Position, State
from .rebuild.plan import Target
from .wal.wal_files import last_written, segment_name, waldump

LIBRARY_REPLACED = re.compile(r"\.so[.\d]* \(deleted\)$", re.MULTILINE)
"""A deleted library in /proc/<pid>/maps. An update of OpenSSL, for example, takes effect only after a restart."""
MANIFEST_TAIL_BYTES = 4096
READ_SECONDS = 86400
"""The timeout for pg_waldump: a large clone includes all the WAL that was written during its verification."""


def postmaster_pid(data_directory: Path) -> int | None:
    """Return the PID of the directory's postmaster, or None if none is running."""
    return Processes(data_directory).postmaster()


def replays(data_directory: Path) -> bool:
    """Return whether a running server is still in startup recovery. Its error to clients is localised."""
    return Processes(data_directory).status() == "starting"


def outdated(pid: int, wanted: Path | None = None) -> list[str]:
    """Return whether the executable or a library was replaced since the process started; empty if unreadable.

    :param wanted: the executable of the next start. A minor update of an own build may be in another directory.
    """
    try:
        maps = Path(f"/proc/{pid}/maps").read_text(encoding="utf-8", errors="replace")
        program = str(Path(f"/proc/{pid}/exe").readlink())
    except OSError:
        return []
    if program.endswith(" (deleted)") or (wanted and wanted.exists() and program != str(wanted.resolve())):
        return [UPDATE]
    return [LIBRARIES] if LIBRARY_REPLACED.search(maps) else []


def in_use(data_directory: Path) -> bool:
    """Return whether any PostgreSQL process runs in the directory, even without a PID file."""
    return postmaster_pid(data_directory) is not None or bool(Processes(data_directory).all())


def holder(directories: Sequence[Path], port: int) -> Path | None:
    """Return the data directory of the server that uses a port, or None.

    :param directories: the possible socket directories. A socket's lock file survives a crash, like a PID file.
    """
    for directory in directories:
        try:
            pid, data = (directory / f".s.PGSQL.{port}.lock").read_text(encoding="utf-8").splitlines()[:2]
            if Processes(Path(data)).includes(int(pid)) is not False:
                return Path(data)
        except (OSError, ValueError):
            # Missing, or unreadable by this user.
            continue
    return None


def major_version(bin_directory: Path, runner: Runner = run) -> int | None:
    """Return the major version of the binaries, or None if it is unknown."""
    done = runner([str(bin_directory / "pg_basebackup"), "--version"], timeout=20)
    found = re.search(r" (\d+)[.\w]*(?: \(.*\))?\s*$", done.stdout)
    return int(found.group(1)) if done.rc == 0 and found else None


def has_data(data_directory: Path) -> bool:
    """Return whether the directory holds a database. The role's placeholder has only PG_VERSION."""
    return (data_directory / "global" / "pg_control").exists()


def data_version(data_directory: Path) -> int | None:
    """Return the major version of the data directory, or None without one."""
    try:
        return int((data_directory / "PG_VERSION").read_text(encoding="ascii").split(".")[0])
    except (FileNotFoundError, NotADirectoryError, ValueError):
        return None


def version_directories(tablespace: Path, version: int | None) -> list[Path]:
    """Return the directories of one major version in a tablespace's directory."""
    return list(tablespace.glob(f"PG_{version}_*"))


def control(data_directory: Path, bin_directory: Path, runner: Runner = run) -> Control | None:
    """Read the control data; None if there is no database, PostgreSQL is not installed, or pg_controldata fails."""
    tool = bin_directory / "pg_controldata"
    if not has_data(data_directory) or not tool.exists():
        return None
    done = runner([str(tool), "-D", str(data_directory)], timeout=20)
    if done.rc != 0:
        return None
    return parse.control(done.stdout)


def backup(data_directory: Path) -> Backup | None:
    """Return the WAL range of a clone that has never been started; otherwise None.

    The server removes the backup label once it has replayed the clone's own WAL.
    """
    manifest = data_directory / "backup_manifest"
    if not (data_directory / "backup_label").exists() or not manifest.exists():
        return None
    with manifest.open("rb") as opened:
        # The rest of the manifest has one line per file of the database.
        opened.seek(max(0, manifest.stat().st_size - MANIFEST_TAIL_BYTES))
        return parse.backup(opened.read().decode("utf-8", errors="replace"))


def wal_end(
    data_directory: Path, bin_directory: Path, found: Control, label: Backup | None, runner: Runner = run
) -> Position | None:
    """Return the end of the WAL of a stopped standby, or None if it is unknown.

    The control data do not cover WAL that was received but not replayed, and the next start will replay it.
    """
    if label is not None:
        timeline, start = label.timeline, label.start
    elif found.state in (State.STANDBY, State.STANDBY_STOPPED):
        timeline, start = found.min_recovery_timeline or found.timeline, found.redo_lsn
        if timeline != found.timeline:
            start = found.min_recovery_end
    else:
        return None
    present = _contiguous_end(data_directory / "pg_wal", timeline, start, found.segment_bytes)
    if not start < present:
        return None
    call = waldump(bin_directory, data_directory, timeline, start, present, segment_bytes=found.segment_bytes)
    done = runner([*call, "--quiet"], timeout=READ_SECONDS)
    return Position(timeline, present) if done.rc == 0 else parse.wal_end(timeline, done.stderr)


def _contiguous_end(directory: Path, timeline: int, start: Lsn, segment_bytes: int) -> Lsn:
    """Return the end of the contiguous run of WAL segments that contains ``start``."""
    place = start.segment_start(segment_bytes)
    while (directory / segment_name(timeline, place, segment_bytes)).exists():
        place = Lsn(place.value + segment_bytes)
    return place


def last_segment(data_directory: Path, found: Control) -> Position:
    """Return the last segment that a standby can replay from its own pg_wal. It needs other WAL from there on."""
    label, timeline = data_directory / "backup_label", found.reached_timeline
    try:
        start = parse.label_start(label.read_text(encoding="utf-8"))
    except FileNotFoundError:
        start = found.redo_lsn
    own = history(data_directory, timeline) or History(timeline)
    return last_written(data_directory / "pg_wal", own, start, found.segment_bytes)


def obstacle(data_directory: Path) -> str:
    """Return why the directory cannot be swapped with a sibling, or "" if it can."""
    parent = data_directory.parent
    if data_directory.is_mount():
        return f"{data_directory} is a mount point and cannot be moved aside; mount the disk at {parent}"
    if not parent.is_dir():
        return f"{parent} does not exist"
    if not os.access(parent, os.W_OK | os.X_OK):
        return f"the current user cannot write to {parent}"
    return ""


def beside(data_directory: Path, what: str) -> Path:
    """Return the path of a working file or directory next to the data directory."""
    return data_directory.with_name(f"{data_directory.name}.pgha-{what}")


def is_placeholder(directory: Path) -> bool:
    """Return whether there is nothing to keep: no directory, or only the role's placeholder with PG_VERSION."""
    names = {one.name for one in directory.iterdir()} if directory.exists() else set()
    wal = directory / "pg_wal"
    # A prepared WAL disk.
    empty = wal.is_dir() and {one.name for one in wal.iterdir()} <= {"lost+found", "pgha-clone"}
    return names <= {"PG_VERSION", *(["pg_wal"] if empty else [])}


def _is_remains(directory: Path) -> bool:
    """Return whether it has only what a running server creates again during an ``rm -r``. A clone moves that aside."""
    return all(
        re.fullmatch(r"base|global|log|PG_VERSION|pg_\w+|postmaster\..*", one.name) for one in directory.iterdir()
    )


def record(data_directory: Path) -> dict[str, Any]:
    """Return the journal of the last clone, or an empty dictionary."""
    path = beside(data_directory, "clone.json")
    return dict(json.loads(path.read_text(encoding="utf-8"))) if path.exists() else {}


def in_service(data_directory: Path) -> bool:
    """Return whether the last clone is now the data directory. A directory keeps its inode when it is renamed."""
    return data_directory.exists() and data_directory.stat().st_ino == record(data_directory).get("inode")


def half_rewound(data_directory: Path) -> bool:
    """Return whether pg_rewind started on this directory and did not finish."""
    data_directory = data_directory.resolve()
    path = beside(data_directory, "rewind.json")
    if not path.exists() or not data_directory.exists():
        return False
    return bool(json.loads(path.read_text(encoding="utf-8")).get("inode") == data_directory.stat().st_ino)


def history(data_directory: Path, timeline: int) -> History | None:
    """Return a timeline's history from pg_wal, or None if there is no history file."""
    path = data_directory / "pg_wal" / f"{timeline:08X}.history"
    return parse.history(timeline, path.read_text(encoding="utf-8")) if path.exists() else None


def target(data_directory: Path, bin_directory: Path, runner: Runner = run) -> Target:
    """Inspect the data directory that is to become a standby."""
    exists = has_data(data_directory)
    if in_service(data_directory) and not record(data_directory).get("in_place", True):
        # Its WAL or some of its files may not be in place yet, so nothing can be read.
        return Target(exists=exists, running=in_use(data_directory), unfinished=True)
    if not (exists or is_placeholder(data_directory) or _is_remains(data_directory)):
        raise PghaError(
            f"{data_directory} is not empty and holds no PostgreSQL data.",
            next_step="check its contents and move them away",
        )
    running = in_use(data_directory)
    found, label = control(data_directory, bin_directory, runner), backup(data_directory)
    parent = data_directory.parent
    usage = os.statvfs(parent) if parent.is_dir() else None
    return Target(
        exists=exists,
        running=running,
        control=found,
        backup=label,
        wal_end=wal_end(data_directory, bin_directory, found, label, runner) if found and not running else None,
        history=history(data_directory, found.reached_timeline) if found else None,
        half_rewound=half_rewound(data_directory),
        signal=(data_directory / "standby.signal").exists(),
        obstacle=obstacle(data_directory),
        free_bytes=usage.f_bavail * usage.f_frsize if usage else None,
        programs=major_version(bin_directory, runner),
        kept=tuple(kept_data(data_directory)),
    )
