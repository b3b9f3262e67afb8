# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs pg_rewind, with the checks that must precede it.

Working names next to the data directory:

- ``<data>.pgha-rewind.json``: exists while pg_rewind modifies the data directory, and holds its inode. A directory that
  it names is inconsistent and is never started; the next run clones.
- ``<data>.pgha-diverged-<UTC time>``: the WAL of the undone changes, so that no write vanishes without a trace (S4),
  and in ``log`` the server log, if that was in the data directory.
- ``<data>.pgha-common-wal``: exists during a rewind, with the WAL that its replay needs and pg_rewind would delete.
"""

from __future__ import annotations

import contextlib
import functools
import hashlib
import re
import shutil
import tempfile
import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TextIO

from ...common.errors import PghaError, one_line
from ...common.files import sync
from ...common.runner import Completed, Runner, run
from ...model.versions import Since
from ...runtime.records import write_json
from .. import gateway, parse, pgdata
from ..config.start_guard import permitted
from ..conninfo import connection_string
from ..model import HALF_REWOUND, Control, History, Lsn, Position, State
from ..session import copy_options
from ..wal import wal_supply
from ..wal.wal_files import is_written, position_in, segment_name, segment_on, segments_between, start_of, waldump
from ..wal.wal_supply import WalArchive
from . import file_access, tablespace_isolation
from .clone import report_of, run_copy
from .pgdata_swap import mark_standby
from .plan import Source

ALL_WAL = 2**31 - 1
"""The maximum of wal_keep_size, in megabytes."""
RETRY_SECONDS = (1.0, 5.0)
_FULL = re.compile("(?i)too many (clients|connections)|connection slots")
_PASSING = re.compile(
    "(?i)connection (refused|reset|timed out)|timeout expired|no route to host|network is unreachable|does not respond"
    "|max_wal_senders|database system is|closed the connection|terminating connection"
    "|EOF detected|unexpected eof|has been closed unexpectedly"
)
CLEAN_SHUTDOWN = frozenset({State.PRIMARY_STOPPED, State.STANDBY_STOPPED})


class WalGoneError(PghaError):
    """A rewind needs WAL that no longer exists anywhere. pg_rewind has not run. The message is the reason."""


class RewindRefusedError(PghaError):
    """pg_rewind cannot rewind this data, and has not changed it. The message is the reason."""


class InaccessibleFileError(PghaError):
    """A rewind has to wait until the operator has removed a file. Nothing was changed."""


def is_full(error: BaseException) -> bool:
    """Return whether the primary has refused an ordinary session, which pg_rewind needs, for lack of a slot."""
    return _FULL.search(one_line(error)) is not None


def is_passing(error: PghaError) -> bool:
    """Return whether a failure is that of a connection, and so no reason for a clone."""
    return is_full(error) or _PASSING.search(f"{error.message} {error.said or ''}") is not None


@dataclass(frozen=True)
class Rewinder:
    """Rewinds one data directory to the primary.

    :ivar login: connection parameters of a role that can read server files (PostgreSQL documentation, "pg_rewind").
    :ivar config_file: postgresql.conf, if it is outside the data directory.
    :ivar timeout: seconds for each tool.
    :ivar keep: how many directories of diverged WAL to keep; 0 for all.
    :ivar archive: has the WAL that both servers have removed; None without backups.
    """

    data: Path
    binaries: Path
    login: Mapping[str, Any]
    config_file: str
    timeout: float
    keep: int
    runner: Runner = run
    archive: WalArchive | None = None

    def blocker(self, control: Control, source: Source, login: Mapping[str, Any]) -> str:
        """Return why the data must not be rewound although its control data allow it, or "".

        :param login: connection parameters of a replication role.
        """
        divergence = source.history.switch_point(control.reached_timeline)
        if divergence is None:
            return "its timeline is not an ancestor of the primary's"
        after = source.history.after(divergence.timeline)
        first = Position(after, divergence.lsn)
        if gone := wal_supply.coverage(login, source, first, control.segment_bytes, self.archive).gone:
            return f"the primary no longer has the WAL from {divergence.lsn} on: {gone}"
        if not self._same_wal(control, divergence, source):
            return f"its WAL before {divergence} is not provably the primary's"
        return self.check_files()

    def check_files(self) -> str:
        """Return what rules out only a rewind: a clone copies nothing that lies beside the live data in a tablespace.

        :raises InaccessibleFileError: one that would fail both.
        """
        step = "move it out of the data directory, or give it to postgres"
        if name := file_access.unreadable_on(self.login):
            if re.match(r"pg_tblspc/\d+/(?!PG_)", name):
                return f"pg_rewind cannot read {name} on the primary"
            raise InaccessibleFileError(f"PostgreSQL on the primary cannot read {name}; {step}")
        own = file_access.inaccessible(self.data, self.data.owner())
        if own and (own := file_access.on_both(self.login, self.data, own)):
            raise InaccessibleFileError(f"PostgreSQL cannot write {own[0]} on this node; {step}")
        return ""

    def _same_wal(self, control: Control, divergence: Position, source: Source) -> bool:
        """Return whether the WAL just before the divergence point is identical on both servers."""
        # If the timelines diverge at a segment boundary, compare the previous segment.
        position = Lsn(divergence.lsn.value - 1)
        length = divergence.lsn.value - position.segment_start(control.segment_bytes).value
        own = self.data / "pg_wal" / segment_name(divergence.timeline, position, control.segment_bytes)
        if not own.exists():
            return False
        after = source.history.after(divergence.timeline)
        # A promotion renames the current segment to .partial and copies its beginning to the new timeline.
        names = [own.name, f"{own.name}.partial", segment_name(after, position, control.segment_bytes)]
        found = gateway.digests(dict(self.login), names, length)
        if not found and self.archive and position < self.archive.end(source, position, control.segment_bytes):
            name = segment_on(source.history, position, control.segment_bytes)
            with tempfile.TemporaryDirectory(prefix="pgha-") as directory:
                copy = Path(directory, name)
                found = [_digest(copy, length)] if self.archive.fetch(name, copy) else []
        return set(found) == {_digest(own, length)}

    def _argv(self, *more: str) -> list[str]:
        parameters = {**gateway.KEEPALIVE, **self.login, "dbname": "postgres", "application_name": "pgha_rewind"}
        parameters["options"] = copy_options()
        parameters.pop("password", None)
        return [
            str(self.binaries / "pg_rewind"),
            f"--target-pgdata={self.data}",
            f"--source-server={connection_string(parameters)}",
            "--progress",
            # The server has already been shut down cleanly, with its WAL retained.
            "--no-ensure-shutdown",
            *more,
        ]

    def cost(self) -> int | None:
        """Return how many bytes pg_rewind would copy. The server must have been shut down cleanly.

        A dry run fetches everything, so it takes as long as the rewind. Returns None if pg_rewind finds no divergence.
        """
        password = self.login.get("password")
        env = {"PGPASSWORD": str(password)} if password is not None else {}
        call = self._argv("--dry-run")
        return _cost(_successful(self.runner(call, timeout=self.timeout, env=env), call).stderr)

    def recover(self) -> None:
        """Run crash recovery in single-user mode and shut down cleanly.

        pg_rewind would do this too, but lets PostgreSQL recycle the WAL of the last common checkpoint, which it needs.
        """
        # An attempted standby start leaves this file, and single-user mode refuses to run with it. It is always
        # restored, or the next manual start would create a second primary.
        signal = self.data / "standby.signal"
        guarded = signal.exists()
        signal.unlink(missing_ok=True)
        call = [str(self.binaries / "postgres"), "--single", "-D", str(self.data)]
        if self.config_file:
            call += ["-c", f"config_file={self.config_file}"]
        call += ["-c", f"wal_keep_size={ALL_WAL}", "-c", "archive_mode=off", "template1"]
        call = permitted(call)
        try:
            # After a crash just behind the rollback of a new unlogged relation, such as the write probe's, the first
            # recovery fails with "File exists". It has recreated the init fork by then, so the second one cleans up.
            if self.runner(call, timeout=self.timeout, stdin="").rc != 0:
                _successful(self.runner(call, timeout=self.timeout, stdin=""), call)
        finally:
            if guarded:
                mark_standby(self.data)

    def diverged_segments(self, control: Control, divergence: Position) -> list[Path]:
        """Return the WAL from the divergence point on. The recycled segments after it may fill max_wal_size."""
        first = segment_name(divergence.timeline, divergence.lsn, control.segment_bytes)
        found = sorted((self.data / "pg_wal").glob(f"{divergence.timeline:08X}????????????????"))
        segments = [one for one in found if one.name >= first]
        while len(segments) > 1 and not is_written(segments[-1], control.segment_bytes):
            segments.pop()
        return segments

    def keep_diverged(self, control: Control, divergence: Position, stamp: str) -> Path:
        """Copy the WAL of the changes about to be undone to a directory next to the data directory.

        An earlier copy may be the last trace of commits whose loss was accepted, so only the operator removes it (S4).
        """
        kept = pgdata.beside(self.data, f"diverged-{stamp}")
        kept.mkdir(mode=0o700)
        try:
            for segment in self.diverged_segments(control, divergence):
                shutil.copyfile(segment, kept / segment.name)
                sync(kept / segment.name)
        except OSError:
            # The partial copy may have filled the disk.
            shutil.rmtree(kept)
            raise
        sync(kept)
        earlier = sorted(set(self.data.parent.glob(f"{self.data.name}.pgha-diverged-*")) - {kept})
        for directory in earlier[: max(len(earlier) + 1 - self.keep, 0)] if self.keep > 0 else ():
            shutil.rmtree(directory)
        return kept

    def _provide(self, name: str, segment_bytes: int) -> bool:
        """Fetch a segment unless pg_wal has it; return False if neither the primary nor the archive does."""
        wal = self.data / "pg_wal"
        sources: list[wal_supply.Fetch] = [functools.partial(gateway.fetch_wal, dict(self.login))]
        sources += [self.archive.fetch] if self.archive else []
        return is_written(wal / name, segment_bytes) or any(
            wal_supply.install(name, wal, segment_bytes, fetch) for fetch in sources
        )

    def _common_wal(self, control: Control, history: History, point: Position) -> list[str]:
        """Complete pg_wal back to the last common checkpoint; return the segments before that of the divergence point.

        A checkpoint after the divergence point, such as that of a clean shutdown, removes this WAL on a busy server.

        :raises WalGoneError: a segment no longer exists.
        """
        size, timeline, divergence = control.segment_bytes, point.timeline, point.lsn
        own = History(timeline, tuple(switch for switch in history.switches if switch.timeline < timeline))
        redo = control.redo_lsn if control.checkpoint_lsn < divergence else None
        start, names = Lsn(divergence.value - 1).segment_start(size), list[str]()
        while redo is None or redo.value < start.value + size:
            name = segment_on(own, start, size)
            if not self._provide(name, size):
                raise WalGoneError(f"the WAL back to the last common checkpoint is gone: {name} is missing")
            redo = redo or self._last_redo(name, names[-1] if names else name, divergence, size)
            names.append(name)
            start = Lsn(start.value - size)
        return [name for name in names if start_of(name, size) < divergence.segment_start(size)]

    def _last_redo(self, name: str, following: str, divergence: Lsn, segment_bytes: int) -> Lsn | None:
        """Return the redo position of the last checkpoint in a segment that is before the divergence point."""
        first = position_in(name, segment_bytes)
        # The checkpoint record may end in the following segment.
        end = Lsn(start_of(following if following[:8] == name[:8] else name, segment_bytes).value + segment_bytes)
        call = waldump(self.binaries, self.data, first.timeline, first.lsn, end, segment_bytes=segment_bytes)
        # pg_waldump exits with an error at the end of the WAL.
        found = parse.checkpoints(self.runner([*call, "--rmgr=XLOG"], timeout=self.timeout).stdout)
        return max((redo for position, redo in found if position < divergence), default=None)

    @contextlib.contextmanager
    def _preserved(self, names: list[str]) -> Iterator[None]:
        """Put back the segments that pg_rewind deletes because the primary has removed them."""
        wal, aside = self.data / "pg_wal", pgdata.beside(self.data, "common-wal")
        shutil.rmtree(aside, ignore_errors=True)
        aside.mkdir(mode=0o700)
        try:
            # Not the others: pg_rewind overwrites those in place, and a link would change with them.
            for name in set(names) - gateway.wal_segments(dict(self.login)):
                _link_or_copy(wal / name, aside / name)
            yield
            for segment in aside.iterdir():
                if not (wal / segment.name).exists():
                    _link_or_copy(segment, wal / segment.name)
                    sync(wal / segment.name)
            sync(wal)
        finally:
            shutil.rmtree(aside)

    def rewind(
        self, control: Control, history: History, stamp: str, progress: TextIO, promoted_at: Position | None = None
    ) -> dict[str, Any]:
        """Undo the changes after the divergence point; return the module result.

        :param control: the control data before crash recovery.
        :param history: the primary's history.
        :param promoted_at: where this data has left that history, if it was promoted and the primary was not.
        :raises PghaError: the rewind failed. A directory marked as half rewound must not be started.
        """
        divergence = promoted_at or history.switch_point(control.reached_timeline)
        if divergence is None:
            raise PghaError("The timeline of the data directory is not an ancestor of the primary's.")
        # An older pg_rewind takes the timeline from the last checkpoint, which a standby may have passed.
        is_older = (pgdata.data_version(self.data) or 0) < Since.REWIND_READS_REACHED_TIMELINE
        misled = is_older and control.timeline < control.reached_timeline
        if control.state not in CLEAN_SHUTDOWN or misled:
            self.recover()
        common = self._common_wal(control, history, divergence)
        if promoted_at is None or self._needs_checkpoint(history, divergence.lsn, control.segment_bytes):
            gateway.checkpoint(dict(self.login))
        kept = self.keep_diverged(control, divergence, stamp)
        self._keep_logs(kept)
        journal = pgdata.beside(self.data, "rewind.json")
        with self._preserved(common):
            complete = gateway.flushed(dict(self.login))
            self._run(journal, stamp, progress)
        progress.seek(0)
        cost = _cost(progress.read())
        if cost is None:
            raise PghaError("pg_rewind found no divergence, although the timelines have diverged.")
        # It describes the clone that this directory once was, and would be mistaken for its current state.
        (self.data / "backup_manifest").unlink(missing_ok=True)
        self._drop_segments_after(complete, control.segment_bytes)
        self._check(history, divergence.lsn, control.segment_bytes)
        mark_standby(self.data)
        journal.unlink()
        sync(self.data.parent)
        return {"copied_bytes": cost, "diverged_wal": str(kept), **report_of(progress)}

    def _needs_checkpoint(self, history: History, divergence: Lsn, segment_bytes: int) -> bool:
        """Spare a busy primary. An idle one may never write the record after which the rewound data is consistent."""
        flushed = gateway.flushed(dict(self.login))
        idle = flushed in (divergence, flushed.segment_start(segment_bytes))
        return idle or gateway.checkpoint_timeline(dict(self.login)) != history.timeline

    def _run(self, journal: Path, stamp: str, progress: TextIO) -> None:
        """Run pg_rewind, and again after a failed connection. It prints the size before it changes a file."""
        for pause in (*RETRY_SECONDS, None):
            # The data is intact up to here. Writing the journal earlier would force a needless clone after a failure.
            write_json(journal, {"inode": self.data.stat().st_ino, "stamp": stamp})
            try:
                with tablespace_isolation.isolated(self.data):
                    run_copy(self._argv(), self.login.get("password"), self.timeout, progress)
            except PghaError as failed:
                progress.seek(0)
                # Without its own error message the output may be incomplete, as on a full disk.
                if "need to copy" in (said := progress.read()) or "pg_rewind: error" not in said:
                    raise PghaError(f"{HALF_REWOUND}.", said=failed.said or failed.message) from failed
                journal.unlink()
                if not is_passing(failed) and "connection to server" not in said:
                    raise RewindRefusedError(" ".join((failed.said or "").split())) from failed
                if pause is None:
                    raise
                time.sleep(pause)
            else:
                return

    def _keep_logs(self, kept: Path) -> None:
        """Move the logging collector's files out of the data directory, where pg_rewind would delete them."""
        call = [str(self.binaries / "postgres"), "-D", str(self.data), "-C", "log_directory"]
        call += ["-c", f"config_file={self.config_file}"] if self.config_file else []
        logs = (self.data / (self.runner(call, timeout=self.timeout).stdout.strip() or "log")).resolve()
        if logs.is_dir() and logs.is_relative_to(self.data):
            for file in sorted(logs.iterdir()):
                if file.is_file() and (logs != self.data or file.suffix in (".log", ".csv", ".json")):
                    (kept / "log").mkdir(mode=0o700, exist_ok=True)
                    shutil.move(file, kept / "log" / file.name)

    def _drop_segments_after(self, complete: Lsn, segment_bytes: int) -> None:
        """Remove what the primary wrote during the copy, so that only the last segment can be incomplete."""
        for segment in (self.data / "pg_wal").glob("[0-9A-F]" * 24):
            if complete < start_of(segment.name, segment_bytes):
                segment.unlink()
        sync(self.data / "pg_wal")

    def _check(self, history: History, divergence: Lsn, segment_bytes: int) -> None:
        """Check that the WAL is present from the last common checkpoint to the segment with the divergence point.

        Without that segment PostgreSQL falls back to its own, replays the undone changes and waits forever. Later WAL
        may be missing or incomplete, because the primary writes on during the rewind. PostgreSQL streams from the first
        invalid record on, and never returns to an earlier timeline.
        """
        label = self.data / "backup_label"
        if not label.exists():
            raise PghaError("pg_rewind left no backup label.", said=str(label))
        start = parse.label_start(label.read_text(encoding="utf-8"))
        for name in segments_between(history, start, divergence, segment_bytes):
            # A checkpoint on the primary may have removed the segment since it was checked.
            if not self._provide(name, segment_bytes):
                raise PghaError(f"After pg_rewind the WAL from {start_of(name, segment_bytes)} on is missing.")


def _digest(segment: Path, length: int) -> str:
    with segment.open("rb") as opened:
        return hashlib.sha256(opened.read(length)).hexdigest()


def _link_or_copy(segment: Path, place: Path) -> None:
    try:
        place.hardlink_to(segment)
    except OSError:
        # pg_wal has a disk of its own.
        shutil.copy(segment, place)


def _cost(said: str) -> int | None:
    """Return the bytes to copy from the output of pg_rewind.

    None if it finds no divergence. Before PostgreSQL 16 that happens until the new primary's first checkpoint.
    """
    return None if "no rewind required" in said else parse.rewind_cost(said)


def _successful(done: Completed, call: list[str]) -> Completed:
    if done.rc != 0:
        raise PghaError(
            f"{Path(call[0]).name} failed.",
            ran=call,
            said=done.stderr or done.stdout,
            next_step="fix the reported error and run this again, or clone instead with -e pgha_rebuild=clone",
        )
    return done
