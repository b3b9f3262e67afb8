# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clones the primary into a directory next to the data directory, and verifies the clone. Live data is not touched.

Every working name starts with the data directory's name, so that the next run recognises it:

- ``<data>.pgha-clone``: a clone in progress. It is never used; the next run removes it.
- ``<data>.pgha-checked``: a verified and synced clone just before it is swapped with the data directory, and the old
  data just after.
- ``<data>.pgha-clone.json``: the journal. It holds the clone's inode, which shows whether the swap has happened.
- ``<data>.pgha-progress``: the output of pg_basebackup. It is locked while a clone runs.

Tablespaces are copied to ``<their directory>/pgha-clone``, which PostgreSQL ignores.
"""

from __future__ import annotations

import contextlib
import fcntl
import os
import re
import shutil
import subprocess
import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, TextIO

from ...common.errors import PghaError
from ...common.files import sync
from ...common.runner import Runner, output_of, run
from ...model.replication import CLONE_NAME
from ...runtime.records import write_json
from .. import parse
from ..conninfo import connection_string
from ..pgdata import backup, beside, data_version, has_data, record, version_directories
from ..session import copy_options
from ..wal.wal_directory import STAGING

TABLESPACE_COPY = "pgha-clone"
STOP_SECONDS = 10
STALL_SECONDS = 3600.0
"""The tools are silent during the checkpoint at the start and the sync at the end."""


@dataclass(frozen=True)
class CloneOptions:
    """The options of a clone.

    :ivar connection: keyword parameters of a libpq connection string, without the password.
    :ivar slot: a physical slot that retains WAL from the start of the backup; empty for none.
    :ivar max_rate: kilobytes per second; 0 for no limit.
    :ivar tablespaces: maps each tablespace directory on the primary to its directory on this node.
    :ivar timeout: seconds for the entire copy.
    :ivar wal_directory: the WAL directory, if it is outside the data directory.
    """

    connection: Mapping[str, Any]
    slot: str
    checkpoint: str
    max_rate: int
    tablespaces: Mapping[str, str]
    timeout: float
    password: str | None = field(default=None, repr=False)
    wal_directory: Path | None = None


def _dbname_option(options: CloneOptions) -> str:
    """Return the --dbname option for pg_basebackup and pg_receivewal."""
    # A distinct name keeps the clone from counting as a synchronous standby. For the same reason plan.py refuses "*".
    parameters = {**options.connection, "application_name": CLONE_NAME, "options": copy_options()}
    return f"--dbname={connection_string(parameters)}"


def _environment(password: str | None) -> dict[str, str]:
    return {**os.environ, "LC_ALL": "C", **({} if password is None else {"PGPASSWORD": password})}


def argv(options: CloneOptions, bin_directory: Path, place: Path) -> list[str]:
    """Return the pg_basebackup command line."""
    call = [
        str(bin_directory / "pg_basebackup"),
        f"--pgdata={place}",
        _dbname_option(options),
        "--wal-method=stream",
        f"--checkpoint={options.checkpoint}",
        "--no-password",
        "--progress",
        "--verbose",
    ]
    if options.slot:
        call.append(f"--slot={options.slot}")
    if options.wal_directory:
        call.append(f"--waldir={options.wal_directory / STAGING}")
    if options.max_rate:
        call.append(f"--max-rate={options.max_rate}k")
    for old, new in sorted(options.tablespaces.items()):
        left, right = (path.replace("=", "\\=") for path in (old, f"{new}/{TABLESPACE_COPY}"))
        call.append(f"--tablespace-mapping={left}={right}")
    return call


@contextlib.contextmanager
def locked(data_directory: Path) -> Iterator[TextIO]:
    """Lock the data directory against other clones, and yield the progress file.

    pg_basebackup inherits the lock. It outlives a killed module, and a second run would delete what it is writing.
    """
    path = beside(data_directory, "progress")
    with path.open("a+", encoding="utf-8", errors="replace") as progress:
        try:
            fcntl.flock(progress, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise PghaError(
                "Another clone into this data directory is in progress.",
                said="".join(path.read_text(encoding="utf-8", errors="replace").splitlines()[-1:]),
                next_step=f"watch {path} until the clone finishes, or stop that pg_basebackup; then run this again",
            ) from None
        yield progress


def warnings_in(output: str) -> dict[str, list[str]]:
    """Return a tool's warnings as part of a module's result."""
    found = dict.fromkeys(line.strip() for line in output.splitlines() if re.search("(?i)\\bwarn(ing)?:", line))
    return {"warnings": list(found)} if found else {}


def report_of(progress: TextIO) -> dict[str, Any]:
    """Return what a module's result says of a finished copy."""
    progress.seek(0)
    return {"progress_file": progress.name, **warnings_in(progress.read())}


def _wait_while_advancing(copy: subprocess.Popen[bytes], timeout: float, progress: TextIO) -> int:
    deadline, written = time.monotonic() + timeout, -1
    while (size := os.fstat(progress.fileno()).st_size) != written:
        written, left = size, deadline - time.monotonic()
        if left <= STALL_SECONDS:
            return copy.wait(left)
        with contextlib.suppress(subprocess.TimeoutExpired):
            return copy.wait(STALL_SECONDS)
    raise PghaError(f"The copy has not advanced for {STALL_SECONDS:g} seconds.", next_step="run this again")


def run_copy(call: list[str], password: str | None, timeout: float, progress: TextIO) -> None:
    """Run a long copy and write its output to the progress file."""
    progress.truncate(0)
    environment = _environment(password)
    try:
        copy = subprocess.Popen(call, stdin=subprocess.DEVNULL, stdout=progress, stderr=progress, env=environment)
    except FileNotFoundError as missing:
        raise PghaError(f"{call[0]} is not installed.", ran=call) from missing
    try:
        status = _wait_while_advancing(copy, timeout, progress)
    except subprocess.TimeoutExpired as expired:
        raise PghaError(f"The copy took longer than {timeout:g} seconds.", ran=call) from expired
    finally:
        _terminate(copy)
    if status != 0:
        progress.seek(0)
        raise PghaError(
            "The copy failed; nothing was replaced.",
            ran=call,
            said="\n".join(progress.read().splitlines()[-5:]),
            next_step="fix the reported error and run this again",
        )


def _terminate(copy: subprocess.Popen[bytes]) -> None:
    if copy.poll() is None:
        # On SIGTERM it removes what it has written.
        copy.terminate()
        try:
            copy.wait(STOP_SECONDS)
        except subprocess.TimeoutExpired:
            copy.kill()
            copy.wait()


@contextlib.contextmanager
def streaming_wal(options: CloneOptions, bin_directory: Path, place: Path, progress: Path) -> Iterator[None]:
    """Stream WAL into the clone during verification, so that the slot stays within max_slot_wal_keep_size.

    pg_receivewal gets an empty directory, where it starts at the slot's position. In pg_wal it would start after the
    clone's last segment, which may be incomplete.
    """
    if not options.slot:
        yield
        return
    wal = place / "pg_wal"
    received = wal / "pgha-received"
    received.mkdir(mode=0o700)
    # It holds the slot and never exits by itself, so it must not outlive this process.
    call = ["setpriv", "--pdeathsig", "TERM", str(bin_directory / "pg_receivewal"), f"--directory={received}"]
    call += [_dbname_option(options), f"--slot={options.slot}", "--status-interval=1", "--no-password"]
    # Opened again, so that pg_receivewal does not inherit the lock.
    with progress.open("a", encoding="utf-8") as said:
        environment = _environment(options.password)
        receiver = subprocess.Popen(call, stdin=subprocess.DEVNULL, stdout=said, stderr=said, env=environment)
    try:
        yield
    finally:
        _terminate(receiver)
    for file in received.iterdir():
        # The primary still retains all of a partial segment.
        if file.suffix == ".partial":
            file.unlink()
        else:
            file.replace(wal / file.name)
    received.rmdir()
    sync(wal)


def _verify(bin_directory: Path, place: Path, timeout: float, runner: Runner) -> None:
    """Compare every file with the manifest, and parse all the WAL that the clone needs."""
    call = [str(bin_directory / "pg_verifybackup"), "--exit-on-error", str(place)]
    advice = "check the disks and the network of both nodes, then run this again"
    output_of(call, "The clone is damaged; nothing was replaced.", timeout=timeout, runner=runner, next_step=advice)


def links(data_directory: Path) -> dict[Path, Path]:
    """Return the tablespace links of a data directory, with their targets."""
    place = data_directory / "pg_tblspc"
    if not place.is_dir():
        return {}
    return {link: link.readlink() for link in sorted(place.iterdir()) if link.is_symlink()}


def expected_bytes(data_directory: Path) -> dict[Path, int]:
    """Estimate a clone by this node's stopped data; return its bytes by a directory on each file system."""
    if not has_data(data_directory):
        return {}
    version = data_version(data_directory)
    parts = {data_directory.parent: [data_directory / "base"]}
    for target in filter(Path.is_dir, links(data_directory).values()):
        place = next((known for known in parts if known.stat().st_dev == target.stat().st_dev), target)
        parts.setdefault(place, []).extend(version_directories(target, version))
    return {
        place: sum(file.lstat().st_size for top in tops for file in top.rglob("*")) for place, tops in parts.items()
    }


def has_leftovers(data_directory: Path) -> bool:
    """Return whether an interrupted run left a clone behind, which may be as large as the database."""
    return any(beside(data_directory, name).exists() for name in ("clone", "checked"))


def remove_leftovers(data_directory: Path, tablespaces: Mapping[str, str], stamp: str, wal: Path | None = None) -> None:
    """Remove what interrupted runs left behind, so that a partial clone is never mistaken for a complete one."""
    place, checked = beside(data_directory, "clone"), beside(data_directory, "checked")
    own = checked.exists() and checked.stat().st_ino == record(data_directory).get("inode")
    if checked.exists() and not own:
        # Not provably a clone: it may be the previous live data (S4).
        checked.rename(beside(data_directory, f"old-{stamp}-interrupted"))
    left = {Path(directory) / TABLESPACE_COPY for directory in tablespaces.values()}
    left |= {wal / STAGING} if wal else set()
    for copy in (place, checked):
        left.update(target for target in [(copy / "pg_wal").resolve()] if target.name == STAGING)
        left.update(target for target in links(copy).values() if target.name == TABLESPACE_COPY)
        left.add(copy)
    for directory in left - {*links(data_directory).values(), (data_directory / "pg_wal").resolve()}:
        if directory.exists():
            shutil.rmtree(directory)


def utc_stamp() -> str:
    """Return the time as it appears in the name of a moved-aside directory."""
    return time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())


def seal(data_directory: Path, origin: Mapping[str, str], wal_directory: Path | None) -> None:
    """Turn a verified ``<data>.pgha-clone`` into ``<data>.pgha-checked``, with the journal for the swap."""
    place = beside(data_directory, "clone")
    sync(place)
    label = backup(place)
    wal = {"timeline": label.timeline, "start": str(label.start), "end": str(label.end)} if label else {}
    journal = {**origin, "wal": wal, "inode": place.stat().st_ino, "in_place": False}
    journal |= {"wal_directory": str(wal_directory)} if wal_directory else {}
    write_json(beside(data_directory, "clone.json"), journal)
    place.rename(beside(data_directory, "checked"))
    sync(data_directory.parent)


def clone(
    data_directory: Path,
    bin_directory: Path,
    options: CloneOptions,
    origin: Mapping[str, str],
    progress: TextIO,
    *,
    runner: Runner = run,
) -> int:
    """Create and verify ``<data>.pgha-checked``; return the number of bytes copied.

    :param origin: the source and time of the clone. ``stamp`` later names the moved-aside directory.
    """
    place = beside(data_directory, "clone")
    remove_leftovers(data_directory, options.tablespaces, origin["stamp"], options.wal_directory)
    try:
        run_copy(argv(options, bin_directory, place), options.password, options.timeout, progress)
        with streaming_wal(options, bin_directory, place, Path(progress.name)):
            _verify(bin_directory, place, options.timeout, runner)
    except PghaError:
        # The failed clone may have filled the disk.
        remove_leftovers(data_directory, options.tablespaces, origin["stamp"], options.wal_directory)
        raise
    # S2: a manual start of this directory must yield a standby, not a second primary.
    signal = place / "standby.signal"
    signal.touch(mode=0o600)
    sync(signal)
    seal(data_directory, origin, options.wal_directory)
    progress.seek(0)
    return parse.copied_bytes(progress.read())
