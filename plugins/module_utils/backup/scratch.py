# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restores a backup into a directory of its own, and recovers it in a private instance that no client can reach.

WAL names tablespaces by their live directories, and its replay would write there. So the restore and the instance run
in a mount namespace in which each of those directories is replaced by a private one.
"""

from __future__ import annotations

import contextlib
import re
import shlex
import shutil
import signal
import subprocess
import time
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

from ..common.errors import PghaError
from ..common.files import file_lock
from ..postgres import pgdata
from ..postgres.config import auto_conf, private_instance
from ..postgres.disk_space import room_advice, spare_bytes
from ..postgres.gateway import Session
from ..postgres.local.processes import Processes
from ..postgres.rebuild.clone import links
from ..postgres.session import without_event_triggers
from .catalog import BackupSet
from .config import BackupConfig
from .pgbackrest import PgBackRest, Progress

WRAPPER = Path("/usr/local/sbin/pgha-bwrap")
"""Exists where AppArmor would deny bwrap its user namespace."""
POLL_SECONDS = 0.05
WAL_BYTES = 2**30
LOCK = "verify.lock"
LONG_SECONDS = 7 * 86400
SETTINGS = {
    "hot_standby": "off",
    "shared_buffers": "128MB",
    "huge_pages": "off",
    "max_wal_size": f"{WAL_BYTES // 2**20}MB",
    "min_wal_size": "80MB",
    "wal_keep_size": "0",
    "recovery_min_apply_delay": "0",
    "archive_cleanup_command": "",
    "recovery_end_command": "",
    # No scheduler of the restored database may act.
    "shared_preload_libraries": "",
    "autovacuum": "off",
}


class NotReachedError(PghaError):
    """The WAL after the backup does not contain the target."""


def refuse_without_space(backup: BackupSet, place: Path, elsewhere: Mapping[Path, int]) -> None:
    """Refuse a backup that does not fit, with the WAL to replay. Room on one file system is of no use to another.

    :param place: gets all but the bytes that go ``elsewhere``.
    """
    sizes = [(place, backup.size - sum(elsewhere.values()) + min(backup.size, WAL_BYTES)), *elsewhere.items()]
    for directory, _size in sizes:
        needed = sum(size for other, size in sizes if other.stat().st_dev == directory.stat().st_dev)
        if needed > (spare := max(spare_bytes(directory), 0)):
            raise PghaError(
                f"Not enough disk space in {directory}: {backup.label} needs {needed // 2**20} MB there, and "
                f"{spare // 2**20} MB can be spared. The live data is unchanged.",
                next_step=room_advice(sorted([*directory.glob("*pgha-old-*"), *directory.parent.glob("*.pgha-old-*")])),
            )


def tablespaces_of(config: BackupConfig, tool: PgBackRest, backup: BackupSet) -> list[Path]:
    """Return every directory that the backup or its WAL may write to, outside the data directory."""
    named = [*map(Path, (*config.tablespaces, *tool.tablespaces(backup))), *links(config.data).values()]
    if missing := sorted({str(directory) for directory in named if not directory.is_dir()}):
        raise PghaError(
            f"The tablespace directory {missing[0]} does not exist. The live data is unchanged.",
            next_step="add it to postgresql_tablespace_directories, and create it on every node for postgres",
        )
    return sorted({directory.resolve() for directory in named})


def _place(config: BackupConfig) -> Path:
    return Path(config.verify_directory or config.data.parent, pgdata.beside(config.data, "verify").name)


@contextlib.contextmanager
def workplace(config: BackupConfig, progress: Progress) -> Iterator[Path]:
    """Yield an empty directory for a copy that is thrown away. A node has one, so such jobs wait for each other."""
    place, stop = _place(config), f"systemctl stop 'pgha-backup-{config.cluster}*-verify.service'"
    with contextlib.ExitStack() as stack:
        while True:
            with contextlib.suppress(BlockingIOError):
                stack.enter_context(file_lock(config.shared_file(LOCK), wait=False))
                break
            progress(f"waiting for another job; to end a verification, run: {stop}")
            time.sleep(1)
        stack.callback(shutil.rmtree, place, ignore_errors=True)
        with contextlib.suppress(FileNotFoundError):
            shutil.rmtree(place)
        place.mkdir(mode=0o700)
        yield place


def remove_leftover(config: BackupConfig) -> None:
    """Remove the copy of a job that was killed, as by a power cut."""
    with contextlib.suppress(BlockingIOError), file_lock(config.shared_file(LOCK), wait=False):
        shutil.rmtree(_place(config), ignore_errors=True)


def roll_back_prepared(session: Session) -> list[str]:
    """Roll back the prepared transactions of a copy's database, which hold locks; return their names."""
    names = [name for (name,) in session.ask("SELECT gid FROM pg_prepared_xacts WHERE database = current_database()")]
    for name in names:
        session.ask("ROLLBACK PREPARED %s", (name,), seconds=LONG_SECONDS)
    return names


@dataclass(frozen=True)
class Scratch:
    """One restored copy.

    :ivar private: for each live tablespace directory, the one that replaces it.
    """

    config: BackupConfig
    tool: PgBackRest
    place: Path
    private: Mapping[Path, Path]
    progress: Progress

    @classmethod
    def within(
        cls, place: Path, config: BackupConfig, tool: PgBackRest, backup: BackupSet, progress: Progress
    ) -> Scratch:
        """Return one that has all of its files in a :func:`workplace`."""
        refuse_without_space(backup, place.parent, {})
        private = {live: place / f"tablespace-{n}" for n, live in enumerate(tablespaces_of(config, tool, backup))}
        return cls(config, tool, place / "data", private, progress)

    @property
    def _sandbox(self) -> list[str]:
        binds = [word for live, own in self.private.items() for word in ("--bind", str(own), str(live))]
        program = str(WRAPPER) if WRAPPER.exists() else "bwrap"
        return [program, "--die-with-parent", "--dev-bind", "/", "/", *binds, "--"] if binds else []

    def restore(self, backup: BackupSet, timeline: int, *, delta: bool = False, without: Iterable[int] = ()) -> None:
        """Copy the files of a backup; pgBackRest checks each against its checksum.

        :param without: the OIDs of databases that get empty, sparse files, into which their WAL can be replayed.
        """
        own = [self.place, *self.private.values()]
        for directory in own:
            directory.mkdir(mode=0o700, exist_ok=True)
        words = ["restore", f"--set={backup.label}", f"--pg1-path={self.place}", f"--target-timeline={timeline}"]
        words += [f"--db-exclude={oid}" for oid in without]
        if delta:
            words.append("--delta")
        self.tool.copy(words, f"restoring {backup.label}", self.progress, self._sandbox, own)
        kept = auto_conf.without(
            auto_conf.read(self.place), lambda name: auto_conf.is_connection(name) or name == "restore_command"
        )
        auto_conf.replace(self.place, re.sub(r"(?m)^# Recovery settings generated by .*\n", "", kept))

    def _restore_command(self) -> str:
        """PostgreSQL takes any exit status below 126 for the end of the archive, and pgBackRest uses only 1 for it."""
        get = shlex.join(self.tool.argv("archive-get", f"--pg1-path={self.place}")).replace("%", "%%")
        return f'{get} %f "%p"; code=$?; [ $code -le 1 ] || code=255; exit $code'

    @contextlib.contextmanager
    def recovered(self, timeline: int, settings: Mapping[str, str]) -> Iterator[Path]:
        """Recover, yield the instance's socket directory, and shut down cleanly.

        :raises NotReachedError: recovery did not find its target.
        """
        recovery = {"restore_command": self._restore_command(), "recovery_target_timeline": str(timeline)}
        recovery |= without_event_triggers(pgdata.major_version(self.config.instance.binaries) or 0)
        with private_instance.directory(self.config.instance.config) as own:
            options = private_instance.options(own, {**SETTINGS, **recovery, **settings}, self.place)
            argv = ["setpriv", "--pdeathsig", "QUIT", *self._sandbox, self.config.instance.program("postgres")]
            with (own / "log").open("wb") as log:
                process = subprocess.Popen(
                    [*argv, "-D", str(self.place), *options], stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd="/"
                )
            how = signal.SIGQUIT
            try:
                self._wait(process, own / "log", stops=settings.get("recovery_target_action") == "shutdown")
                yield own
                how = signal.SIGINT
            finally:
                private_instance.stop(process, self.place, how)
            if process.returncode != 0:
                raise PghaError(
                    "The restored copy did not shut down cleanly.", said=private_instance.errors(own / "log")
                )

    def _wait(self, process: subprocess.Popen[bytes], log: Path, *, stops: bool) -> None:
        with log.open(encoding="utf-8", errors="replace") as lines:
            while process.poll() is None:
                if Processes(self.place).status() == "ready":
                    return
                if restored := re.findall(r'restored log file "(\w+)"', lines.read()):
                    self.progress(f"replaying WAL: {restored[-1]}")
                if any(spare_bytes(path) < 0 for path in (self.place, self.place / "pg_wal", *self.private.values())):
                    raise PghaError("Recovery was ended because the disk is nearly full. The live data is unchanged.")
                time.sleep(POLL_SECONDS)
        if stops and process.returncode == 0:
            return
        said = private_instance.errors(log)
        missed = re.search("before configured recovery target|before consistent recovery point", said)
        raise (NotReachedError if missed else PghaError)("Recovery failed. The live data is unchanged.", said=said)
