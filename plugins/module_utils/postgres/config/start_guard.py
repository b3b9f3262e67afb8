# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The start guard (S2): a configuration that PostgreSQL cannot read without the start permit."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from ...common.errors import PghaError
from ...common.runner import Runner, run
from ...runtime import site_state
from .. import pgdata

PROGRAM = Path("/usr/local/sbin/pgha-start-permit")
PERMIT = Path("/run/postgresql/start-permit.only-the-cluster-manager-starts-PostgreSQL.see-pgha-start-permit--help")
"""Must match that program. PostgreSQL's error message shows only this path, so the path explains what to do."""
NAME = "pgha-start-guard.conf"


def permitted(argv: list[str]) -> list[str]:
    """Wrap a command that starts PostgreSQL in pgha-start-permit, if that is installed."""
    return [str(PROGRAM), "run", *argv] if PROGRAM.exists() else argv


def _quoted(path: Path) -> str:
    return "'" + str(path).replace("\\", "\\\\").replace("'", "''") + "'"


def _has_line(path: Path, line: str) -> bool:
    text = path.read_text(encoding="utf-8", errors="replace") if path.exists() else ""
    return re.search(rf"^[ \t]*{re.escape(line)}[ \t]*(#.*)?$", text, re.MULTILINE) is not None


def _write(path: Path, flag: int, text: str) -> None:
    # The directories belong to postgres, and this runs as root.
    with os.fdopen(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_NOFOLLOW | flag, 0o644), "w", encoding="utf-8") as out:
        if flag == os.O_TRUNC:
            os.fchmod(out.fileno(), 0o644)
        out.write(text)
        out.flush()
        os.fsync(out.fileno())


@dataclass(frozen=True)
class Gap:
    """A defect of the start guard, and the function that fixes it."""

    text: str
    close: Callable[[], None]


@dataclass(frozen=True)
class StartGuard:
    """The start guard of one PostgreSQL instance.

    :ivar bound: the running server reads the guarded files. Patroni and pgha-site have a ``postgresql.conf`` each.
    """

    config_directory: Path
    data_directory: Path
    permit: Path = PERMIT
    program: Path = PROGRAM
    runner: Runner = run
    bound: bool = True

    def gaps(self) -> Iterator[Gap]:
        """Yield the defects, ordered so that fixing them never makes a reload fail."""
        bound = self.bound and not site_state.read().phase.unmanaged
        if bound and pgdata.postmaster_pid(self.data_directory) is not None and not self.permit.exists():
            yield Gap("PostgreSQL runs without its start permit, and cannot reload its configuration", self._bind)
        guard, needs = self.config_directory / NAME, f"include_dir {_quoted(self.permit)}"
        if not _has_line(guard, needs):
            text = f"# Placed by pgha.cluster. Only the cluster manager starts PostgreSQL: see {PROGRAM.name} --help.\n"
            yield Gap(
                f"the start guard {guard} is missing or disabled",
                partial(_write, guard, os.O_TRUNC, f"{text}{needs}\n"),
            )
        # "if exists": a base backup includes this line and must also start on a host outside the cluster.
        include = f"include_if_exists {_quoted(guard)}"
        # initdb leaves a postgresql.conf in the data directory, which a plain `pg_ctl -D` reads.
        for main in dict.fromkeys(one / "postgresql.conf" for one in (self.config_directory, self.data_directory)):
            if main.exists() and not _has_line(main, include):
                # Appended, because the resource agent may append at the same time.
                line = f"\n{include} # placed by pgha.cluster\n"
                yield Gap(f"{main} does not include the start guard", partial(_write, main, os.O_APPEND, line))

    def is_open(self) -> bool:
        """Return whether a stopped server has a permit: a start is in progress, or was killed."""
        return self.permit.exists() and not pgdata.in_use(self.data_directory)

    def _bind(self) -> None:
        argv = [str(self.program), "bind"]
        done = self.runner(argv, timeout=20)
        if done.rc != 0 and pgdata.postmaster_pid(self.data_directory) is not None:
            raise PghaError("The running PostgreSQL could not be given its start permit.", ran=argv, said=done.stderr)
