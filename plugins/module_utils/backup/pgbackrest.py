# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All calls of pgBackRest."""

from __future__ import annotations

import collections
import json
import re
import time
from collections.abc import Callable, Sequence
from pathlib import Path

from ..common.errors import PghaError, one_line
from ..common.runner import Completed, Runner, run
from ..model.versions import Since, numbers
from ..postgres import parse
from ..postgres.model import History, Lsn
from . import long_command
from .catalog import BackupSet, Catalog, Reach, parse_info, reach, tablespaces_in
from .own_options import only_own_options

Progress = Callable[[str], None]
QUERY_SECONDS = 150.0
"""Several of pgBackRest's own I/O timeouts, whose message says more."""
SETTLE_SECONDS = 20.0
WATCH_SECONDS = 0.2
LOCKED = 50
"""The exit status of a command that did not get its lock, and so has done nothing. pgBackRest does not wait for one."""
LOCK_SECONDS = 45.0
"""The archiver takes its lock for each batch of WAL. That of a dead node ends on the repository host after 30 s."""
NOT_ARCHIVED = 1
"""The exit status of archive-get for a file that the repository does not have."""
NODE_ANNOTATION = "pgha-damaged-node"
_WARNING = re.compile(r"(?m)^[-\d:. ]*(?:P\d+ +)?WARN: (.*)$")
_EARLY_WARNINGS = re.compile(r"\A(?:P\d+ +WARN: .*\n(?: {6,}.*\n)*)*")
"""Since 2.53, those about its configuration precede the result on standard output, whatever the log levels are."""
LOG_TO_STDERR = ("--log-level-console=off", "--log-level-stderr=warn")
_PERCENT = re.compile(r" (\d+)(?:\.\d+)?%\)")
_ARCHIVED = re.compile(r"([0-9A-F]{24})-[0-9a-f]{40}(\.[a-z0-9]+)?")
_DIRECTORY = re.compile(r"[0-9A-F]{16}")


class PgBackRestError(PghaError):
    """pgBackRest failed.

    :ivar code: its exit status.
    """

    code = 0


def _failure(argv: list[str], code: int, said: str) -> PgBackRestError:
    error = PgBackRestError(f"pgbackrest {argv[2]} failed.", ran=argv, said=said)
    error.code = code
    return error


def _is_locked(done: Completed) -> bool:
    """archive-push reports the lock of a repository host with another exit status."""
    return done.rc == LOCKED or (done.rc != 0 and "unable to acquire lock" in done.stderr + done.stdout)


def brief(error: BaseException) -> str:
    """Return an error as one short line, for the status and alerts."""
    return one_line(error, 400)


class PgBackRest:
    """One stanza.

    :ivar settle_seconds: WAL is archived in parallel, so a file must be missing this long to count as a gap.
    :ivar warnings: those of all commands so far.
    :ivar config_file: has the options of another cluster's stanza, which this cluster's backups do not read.
    """

    def __init__(self, stanza: str, runner: Runner = run, settle_seconds: float = 0.0, config_file: str = "") -> None:
        self.stanza, self._run, self.settle_seconds, self.config_file = stanza, runner, settle_seconds, config_file
        self.warnings: list[str] = []

    def _note(self, output: str) -> None:
        self.warnings += [text for text in _WARNING.findall(output) if text not in self.warnings]

    def argv(self, command: str, *words: str) -> list[str]:
        """Return a command line."""
        options = [f"--config={self.config_file}"] if self.config_file else only_own_options(self.stanza)
        return ["pgbackrest", f"--stanza={self.stanza}", command, *words, *options]

    def must(self, command: str, *words: str) -> str:
        """Run a short command as soon as it gets its lock, and return its output."""
        argv, deadline = self.argv(command, *LOG_TO_STDERR, *words), time.monotonic() + LOCK_SECONDS
        while _is_locked(done := self._run(argv, timeout=QUERY_SECONDS)) and time.monotonic() < deadline:
            time.sleep(WATCH_SECONDS)
        result = _EARLY_WARNINGS.sub("", done.stdout)
        self._note(done.stdout.removesuffix(result) + done.stderr)
        if done.rc != 0:
            raise _failure(argv, done.rc, done.stderr or done.stdout)
        return result

    def _despite_bad_pages(self, command: str) -> list[str]:
        """A damaged backup may be the only one, and its callers name the damage. An older version lacks the option."""
        if command not in ("restore", "expire"):
            return []
        version = numbers(self._run(["pgbackrest", "version"], timeout=QUERY_SECONDS).stdout)
        return ["--no-checksum-page-error"] if version >= Since.PGBACKREST_REFUSES_BAD_PAGES else []

    def copy(
        self,
        words: Sequence[str],
        what: str,
        progress: Progress,
        prefix: Sequence[str] = (),
        watched: Sequence[Path] = (),
    ) -> None:
        """Run a backup or a restore, for as long as it takes.

        :param prefix: the command that it runs under.
        :param watched: it is ended before it fills the file system of one of these directories.
        """
        logging = ("--log-level-console=detail", "--log-level-stderr=off", "--no-log-timestamp")
        argv = self.argv(*words, *self._despite_bad_pages(words[0]), *logging)
        said: collections.deque[str] = collections.deque(maxlen=8)
        progress(what)

        def read(line: str) -> None:
            self._note(line)
            if found := _PERCENT.search(line):
                progress(f"{what}: {found[1]} %")
            elif not re.match(r"P\d+ +(DETAIL|INFO):", line):
                said.append(line.strip())

        if code := long_command.follow([*prefix, *argv], read, watched):
            raise _failure(argv, code, "\n".join(said))

    def fetch(self, name: str, path: Path, *options: str) -> bool:
        """Copy a WAL segment; return False if it is not archived."""
        try:
            self.must("archive-get", *options, name, str(path))
        except PgBackRestError as failed:
            if failed.code != NOT_ARCHIVED:
                raise
            return False
        return True

    def catalog(self, version: int | None = None) -> Catalog:
        """Return the backups of a major version; by default of the current one."""
        return parse_info(self.must("info", "--output=json"), version)

    def require_version(self, version: int | None) -> Catalog:
        """Return the backups of another cluster, which must be of this major version."""
        catalog = self.catalog()
        if not catalog.backups:
            raise PghaError(f"The repository has no backup of the stanza {self.stanza}.")
        if (theirs := catalog.archive_id.partition("-")[0]) != str(version):
            raise PghaError(
                f"The stanza {self.stanza} is of PostgreSQL {theirs}, and this node has {version}.",
                next_step=f'set postgresql_version: "{theirs}". Nothing was copied.',
            )
        return catalog

    def manifest(self, backup: BackupSet) -> str:
        """Return the list of a backup's files."""
        return self.must("repo-get", f"backup/{self.stanza}/{backup.label}/backup.manifest")

    def tablespaces(self, backup: BackupSet) -> dict[str, int]:
        """Return the tablespace directories of a backup, each with its size."""
        return tablespaces_in(self.manifest(backup))

    def damage(self, backup: BackupSet) -> tuple[str, list[str]]:
        """Return the node on which a backup has found bad pages, if that is recorded, and the files."""
        (stanza,) = json.loads(self.must("info", "--output=json", f"--set={backup.label}"))
        details = next(one for one in stanza["backup"] if one["label"] == backup.label)
        return (details.get("annotation") or {}).get(NODE_ANNOTATION, ""), list(details.get("error-list") or ())

    def bad_pages(self, backup: BackupSet) -> list[str]:
        """Return a line about them, if a backup has any."""
        if not backup.damaged:
            return []
        return [f"{backup.label} has pages with BAD CHECKSUMS, in {', '.join(self.damage(backup)[1][:5])}."]


class Archive:
    """The archived WAL of one catalog, as it was when this was created."""

    def __init__(self, tool: PgBackRest, catalog: Catalog) -> None:
        self._tool, self._path = tool, f"archive/{tool.stanza}/{catalog.archive_id}"
        self._catalog = catalog
        self.names = tool.must("repo-ls", self._path).split()
        self._directories = [name for name in self.names if _DIRECTORY.fullmatch(name)]

    @property
    def timeline(self) -> int:
        """The newest timeline."""
        return max((int(name[:8], 16) for name in self.names if re.match("[0-9A-F]{8}", name)), default=1)

    def history(self, timeline: int = 0) -> History:
        """Return the history of a timeline; by default of the newest."""
        timeline = timeline or self.timeline
        if timeline == 1:
            return History(1)
        if (name := f"{timeline:08X}.history") not in self.names:
            raise PghaError(f"The archive has no history of timeline {timeline}: {name} is missing.")
        return parse.history(timeline, self._tool.must("repo-get", f"{self._path}/{name}"))

    def segments(self, start: Lsn) -> set[str]:
        """Return the segments of all timelines, at least from a position on."""
        wanted = [name for name in self._directories if int(name[8:], 16) >= start.value >> 32]
        listed = (line for name in wanted for line in self._tool.must("repo-ls", f"{self._path}/{name}").split())
        return {found[1] for found in map(_ARCHIVED.fullmatch, listed) if found}

    def reach(self, backup: BackupSet, timeline: int = 0) -> Reach:
        """Return how far a backup can be recovered."""
        timeline = timeline or self.timeline
        if timeline > 1 and (name := f"{timeline:08X}.history") not in self.names:
            return Reach(backup.start, f"the WAL file {name} is missing from the archive")
        history, segments = self.history(timeline), self.segments(backup.start)
        found, newest = reach(backup, history, segments), max((name[8:] for name in segments), default="")
        deadline = time.monotonic() + self._tool.settle_seconds
        while found.gap and time.monotonic() < deadline:
            time.sleep(1)
            segments |= {name for name in Archive(self._tool, self._catalog).segments(found.last) if name[8:] <= newest}
            before, found = found, reach(backup, history, segments)
            deadline = time.monotonic() + self._tool.settle_seconds if found != before else deadline
        return found
