# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real PostgreSQL instances in a scratch directory, reachable by socket only, for tests of crashes and timelines."""

from __future__ import annotations

import contextlib
import os
import shutil
import signal
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import files

from .lab import wait_until

BINARIES = next((one.parent for one in sorted(Path("/usr/lib/postgresql").glob("*/bin/initdb"), reverse=True)), Path())
SOCKET_LOCK = ".s.PGSQL.5432.lock"


def as_postgres(*argv: object) -> subprocess.CompletedProcess[str]:
    """Run a program as postgres."""
    words = ["runuser", "-u", "postgres", "--", *(str(word) for word in argv)]
    return subprocess.run(words, cwd="/", input="", capture_output=True, text=True, timeout=120, check=False)


def must(*argv: object) -> str:
    """Run a program as postgres that has to succeed."""
    done = as_postgres(*argv)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout.strip()


class Instance:
    """One data directory, which also holds its socket."""

    def __init__(self, data: Path) -> None:
        self.data, self.log = data, data.with_suffix(".log")
        self.start_command = [BINARIES / "pg_ctl", "start", "-D", data, "-l", self.log, "-o", f"-k {data} -h ''"]

    def create(self) -> Instance:
        """Make it, with small WAL segments."""
        must(BINARIES / "initdb", "--no-sync", "--wal-segsize=1", "-A", "trust", "-D", self.data)
        with (self.data / "postgresql.conf").open("a", encoding="utf-8") as config:
            config.write("fsync = off\nautovacuum = off\nwal_keep_size = 64MB\nwal_retrieve_retry_interval = 100ms\n")
        return self

    def clone(self, name: str) -> Instance:
        """Return a standby of it, not started."""
        other = Instance(self.data.with_name(name))
        must(BINARIES / "pg_basebackup", "-h", self.data, "-D", other.data, "-R", "-c", "fast", "--no-sync")
        (other.data / SOCKET_LOCK).unlink()
        return other

    def start(self) -> Instance:
        """Start it."""
        must(*self.start_command)
        return self

    def control(self, *words: str) -> None:
        """Run pg_ctl."""
        must(BINARIES / "pg_ctl", "-D", self.data, *words)

    def kill(self) -> None:
        """Kill the postmaster, and wait until its children have ended."""
        os.kill(int((self.data / "postmaster.pid").read_text(encoding="utf-8").split()[0]), signal.SIGKILL)
        wait_until(lambda: not files.processes(self.data), 30, "PostgreSQL has ended")
        # Where no init process reaps it, the postmaster's number stays taken.
        for name in ("postmaster.pid", SOCKET_LOCK):
            (self.data / name).unlink()

    def sql(self, statement: str) -> str:
        """Return what a statement says."""
        return must(BINARIES / "psql", "-XAtq", "-h", self.data, "-d", "postgres", "-c", statement)


@contextlib.contextmanager
def scratch() -> Iterator[Path]:
    """Give a directory of postgres; whatever runs in it afterwards is stopped."""
    if os.geteuid() != 0 or not (BINARIES / "initdb").exists():
        pytest.skip("needs root, and PostgreSQL from tools/prerequisites")
    with tempfile.TemporaryDirectory(prefix="pgha-", dir="/tmp") as made:
        shutil.chown(made, "postgres", "postgres")
        try:
            yield Path(made)
        finally:
            for pid_file in Path(made).glob("*/postmaster.pid"):
                as_postgres(BINARIES / "pg_ctl", "stop", "-m", "immediate", "-D", pid_file.parent)
