# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copying a primary into a place beside the data directory, and checking the copy. Nothing in service is touched here.

Names beside the data directory, all of them begin with its own so that the next run knows what is its own:

- ``<data>.pgha-clone``: a copy under way. Never in service; the next run removes it.
- ``<data>.pgha-checked``: a copy that is checked and on the disk, right before it is exchanged with the data directory,
  and right after it what was there.
- ``<data>.pgha-clone.json``: what the checked copy is, with its directory's number: which of the two is which.
- ``<data>.pgha-progress``: what pg_basebackup says while it runs. Whoever clones holds a lock on it.

Tablespaces are copied to ``<their directory>/pgha-clone``, where PostgreSQL does not look.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import shutil
import subprocess
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, TextIO

from ..common.errors import PghaError
from ..common.runner import Runner, run
from . import parse
from .pgdata import backup, beside, record
from .session import copy_options
from .wal_directory import STAGING

TABLESPACE_COPY = "pgha-clone"
STOP_SECONDS = 10


@dataclass(frozen=True)
class CloneOptions:
    """How to clone.

    :ivar connection: keyword parameters of a libpq connection string, without the password.
    :ivar slot: a physical slot that keeps the WAL from the first byte on, empty for none.
    :ivar max_rate: kilobytes a second, 0 without limit.
    :ivar tablespaces: directory of a tablespace on the primary to the directory that it gets here.
    :ivar timeout: seconds for the whole copy.
    :ivar wal_directory: where the WAL goes, if not into the data directory.
    """

    connection: Mapping[str, Any]
    slot: str
    checkpoint: str
    max_rate: int
    tablespaces: Mapping[str, str]
    timeout: float
    password: str | None = field(default=None, repr=False)
    wal_directory: Path | None = None


def _quoted(value: Any) -> str:
    text = str(value).replace("\\", "\\\\").replace("'", "\\'")
    return f"'{text}'"


def conninfo(parameters: Mapping[str, Any]) -> str:
    """Return a libpq connection string."""
    return " ".join(f"{key}={_quoted(value)}" for key, value in sorted(parameters.items()))


def _whom(options: CloneOptions) -> str:
    """Return how the copy is told whom to connect to, and as what."""
    # The name keeps a copy from being taken for the standby of that server: see the plan's refusal of "*".
    parameters = {**options.connection, "application_name": "pgha_clone", "options": copy_options()}
    return f"--dbname={conninfo(parameters)}"


def _environment(password: str | None) -> dict[str, str]:
    return {**os.environ, "LC_ALL": "C", **({} if password is None else {"PGPASSWORD": password})}


def argv(options: CloneOptions, bin_directory: Path, place: Path) -> list[str]:
    """Return the call of pg_basebackup."""
    call = [
        str(bin_directory / "pg_basebackup"),
        f"--pgdata={place}",
        _whom(options),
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
def claimed(data_directory: Path) -> Iterator[TextIO]:
    """Hold the right to clone into this place, and the file that the progress goes to.

    pg_basebackup inherits the lock: a module that was killed leaves a copy that still runs, and a second one beside it
    would remove what the first is writing.
    """
    path = beside(data_directory, "progress")
    with path.open("a+", encoding="utf-8", errors="replace") as progress:
        try:
            fcntl.flock(progress, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise PghaError(
                "Another clone into this place is under way.",
                said="".join(path.read_text(encoding="utf-8", errors="replace").splitlines()[-1:]),
                next_step=f"follow {path} until it ends, or end that pg_basebackup; then run this again",
            ) from None
        yield progress


def follow(call: list[str], password: str | None, timeout: float, progress: TextIO) -> None:
    """Run a long copy; its progress goes to a file that a person can follow while it runs."""
    progress.truncate(0)
    environment = _environment(password)
    try:
        copy = subprocess.Popen(call, stdin=subprocess.DEVNULL, stdout=progress, stderr=progress, env=environment)
    except FileNotFoundError as missing:
        raise PghaError(f"{call[0]} is not installed.", ran=call) from missing
    try:
        status = copy.wait(timeout)
    except subprocess.TimeoutExpired as late:
        raise PghaError(f"The copy took longer than {timeout:g} seconds.", ran=call) from late
    finally:
        _end(copy)
    if status != 0:
        progress.seek(0)
        raise PghaError(
            "The copy failed; nothing was replaced.",
            ran=call,
            said="\n".join(progress.read().splitlines()[-5:]),
            next_step="mend what it says and run this again",
        )


def _end(copy: subprocess.Popen[bytes]) -> None:
    if copy.poll() is None:
        # It removes what it has written when it is asked to stop.
        copy.terminate()
        try:
            copy.wait(STOP_SECONDS)
        except subprocess.TimeoutExpired:
            copy.kill()
            copy.wait()


@contextlib.contextmanager
def receiving(options: CloneOptions, bin_directory: Path, place: Path, progress: Path) -> Iterator[None]:
    """Let a copy have the WAL that is written meanwhile; else the primary gives up to keep it (max_slot_wal_keep_size).

    It goes to a directory of its own: there pg_receivewal begins with what the slot keeps, and beside the copy's files
    after the last of them, of which only the beginning may have come.
    """
    if not options.slot:
        yield
        return
    wal = place / "pg_wal"
    received = wal / "pgha-received"
    received.mkdir(mode=0o700)
    # It holds the slot and never ends by itself, so it must not outlive this process.
    call = ["setpriv", "--pdeathsig", "TERM", str(bin_directory / "pg_receivewal"), f"--directory={received}"]
    call += [_whom(options), f"--slot={options.slot}", "--status-interval=1", "--no-password"]
    # Opened anew, for it must not inherit the lock either.
    with progress.open("a", encoding="utf-8") as said:
        environment = _environment(options.password)
        receiver = subprocess.Popen(call, stdin=subprocess.DEVNULL, stdout=said, stderr=said, env=environment)
    try:
        yield
    finally:
        _end(receiver)
    for file in received.iterdir():
        # Of one that has only begun the primary still keeps all.
        if file.suffix == ".partial":
            file.unlink()
        else:
            file.replace(wal / file.name)
    received.rmdir()
    sync(wal)


def _verify(bin_directory: Path, place: Path, timeout: float, runner: Runner) -> None:
    """Compare every file with the manifest, and read the WAL that the copy needs to its end."""
    call = [str(bin_directory / "pg_verifybackup"), "--exit-on-error", str(place)]
    done = runner(call, timeout=timeout)
    if done.rc != 0:
        raise PghaError(
            "The copy is damaged and was not put in place.",
            ran=call,
            said=done.stderr or done.stdout,
            next_step="check the disks and the network of both servers, then run this again",
        )


def sync(path: Path) -> None:
    """Bring a file's content, or a directory's names, to the disk."""
    handle = os.open(path, os.O_RDONLY)
    try:
        os.fsync(handle)
    finally:
        os.close(handle)


def links(data_directory: Path) -> dict[Path, Path]:
    """Return the links to tablespaces that stand in a data directory."""
    place = data_directory / "pg_tblspc"
    if not place.is_dir():
        return {}
    return {link: link.readlink() for link in sorted(place.iterdir()) if link.is_symlink()}


def left_over(data_directory: Path) -> bool:
    """Return whether an interrupted run left a copy, as large as the database is."""
    return any(beside(data_directory, name).exists() for name in ("clone", "checked"))


def sweep(data_directory: Path, tablespaces: Mapping[str, str], stamp: str, wal: Path | None = None) -> None:
    """Remove what interrupted runs left, so that half a copy is never taken for a whole one."""
    place, checked = beside(data_directory, "clone"), beside(data_directory, "checked")
    own = checked.exists() and checked.stat().st_ino == record(data_directory).get("inode")
    if checked.exists() and not own:
        # Not provably a copy of ours: it may be what was in service (S4).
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


def write_json(path: Path, content: Mapping[str, Any]) -> None:
    fresh = path.with_name(f"{path.name}.new")
    fresh.write_text(json.dumps(content, indent=2, sort_keys=True) + "\n", encoding="utf-8")
    sync(fresh)
    fresh.replace(path)
    sync(path.parent)


def clone(
    data_directory: Path,
    bin_directory: Path,
    options: CloneOptions,
    origin: Mapping[str, str],
    progress: TextIO,
    *,
    runner: Runner = run,
) -> int:
    """Copy and check, so that ``<data>.pgha-checked`` stands ready; return how many bytes came.

    :param origin: whose copy it is, and when: ``stamp`` goes into the name of what is moved aside later.
    """
    place = beside(data_directory, "clone")
    sweep(data_directory, options.tablespaces, origin["stamp"], options.wal_directory)
    try:
        follow(argv(options, bin_directory, place), options.password, options.timeout, progress)
        with receiving(options, bin_directory, place, Path(progress.name)):
            _verify(bin_directory, place, options.timeout, runner)
    except PghaError:
        # The disk may be full of it.
        sweep(data_directory, options.tablespaces, origin["stamp"], options.wal_directory)
        raise
    # S2: whoever starts this directory by hand gets a standby and no second primary.
    signal = place / "standby.signal"
    signal.touch(mode=0o600)
    sync(signal)
    sync(place)
    label = backup(place)
    wal = {"timeline": label.timeline, "start": str(label.start), "end": str(label.end)} if label else {}
    known = {**origin, "wal": wal, "inode": place.stat().st_ino, "in_place": False}
    known |= {"wal_directory": str(options.wal_directory)} if options.wal_directory else {}
    write_json(beside(data_directory, "clone.json"), known)
    place.rename(beside(data_directory, "checked"))
    sync(data_directory.parent)
    progress.seek(0)
    return parse.copied_bytes(progress.read())
