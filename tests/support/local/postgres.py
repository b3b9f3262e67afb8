# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A real PostgreSQL in a temporary directory, reached over its socket only."""

import atexit
import contextlib
import functools
import os
import shutil
import signal
import subprocess
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.deploy.releases import LAUNCHER
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import shutdown
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.instance import Instance
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.processes import Processes

from ..servers.lab import wait_until

OWNER = "postgres"
# To change the user itself, Popen would fork all of pytest, which costs more than most of these programs.
AS_OWNER = ("setpriv", f"--reuid={OWNER}", f"--regid={OWNER}", "--clear-groups")


def binaries() -> Path:
    """Return the directory of PostgreSQL's binaries: PGHA_TEST_POSTGRES, or the newest installed version."""
    installed = sorted(Path("/usr/lib/postgresql").glob("*/bin/initdb"))
    if os.geteuid() != 0 or not installed:
        pytest.skip("NOT RUN: needs root and the package postgresql (tools/prerequisites)")
    return Path(os.environ.get("PGHA_TEST_POSTGRES", installed[-1].parent))


@dataclass(frozen=True)
class LocalPostgres:
    """One server. Servers in the same directory differ in name and port."""

    directory: Path
    bin: Path
    name: str = "primary"
    port: int = 5432

    @property
    def data(self) -> Path:
        """Its data directory."""
        return self.directory / self.name

    @property
    def instance(self) -> Instance:
        """How the product describes it."""
        data = str(self.data)
        return Instance(data, str(self.bin), data, self.port, str(self.directory))

    @property
    def login(self) -> dict[str, Any]:
        """The parameters of a superuser's connection."""
        return {"host": str(self.directory), "port": self.port, "user": OWNER}

    @property
    def version(self) -> int:
        """Its major version."""
        return int((self.data / "PG_VERSION").read_text())

    def install_shutdown_program(self) -> str:
        """Install ``shutdown.py`` as on a node, where the owner can read it; return its path."""
        for name in ("postgres/shutdown.py", "common/system/proc.py", "common/system/environment.py"):
            (copy := self.directory / "pgha" / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(Path(shutdown.__file__).parents[1] / name, copy)
        program = self.directory / "shutdown.py"
        program.write_text(LAUNCHER.format(module="pgha.postgres.shutdown", current=str(self.directory)))
        return str(program)

    def spawn(self, program: str, *words: object, **environment: str) -> subprocess.Popen[str]:
        """Start one of PostgreSQL's programs, or any other by its absolute path, as the owner."""
        place = {"PGHOST": str(self.directory), "PGPORT": str(self.port), "PGUSER": OWNER, "PGDATABASE": "postgres"}
        return subprocess.Popen(
            [*AS_OWNER, str(self.bin / program), *map(str, words)],
            env={"PATH": "/usr/bin:/bin", "LC_ALL": "C", **place, **environment},
            cwd=self.directory,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        )

    def must(self, program: str, *words: object, **environment: str) -> str:
        """Run a program that has to succeed, and return its output."""
        with self.spawn(program, *words, **environment) as process:
            output, errors = process.communicate(timeout=120)
        assert process.returncode == 0, errors
        return output.strip()

    def sql(self, *statements: str, database: str = "postgres") -> str:
        """Run statements one by one."""
        words = [word for statement in statements for word in ("-c", statement)]
        return self.must("psql", "-XAtq", "-v", "ON_ERROR_STOP=1", *words, PGDATABASE=database)

    def start(self, *settings: str) -> None:
        """Start it, with these lines added to postgresql.conf."""
        own = ("listen_addresses = ''", f"unix_socket_directories = '{self.directory}'", f"port = {self.port}")
        with (self.data / "postgresql.conf").open("a") as conf:
            conf.write("".join(f"{line}\n" for line in (*own, "fsync = off", *settings)))
        self.must("pg_ctl", "start", "-D", self.data, "-l", self.directory / f"{self.name}.log")

    def speaking(self, language: str) -> dict[str, str]:
        """Prepare a start in a language; return its environment. A current C library ignores LANGUAGE in C.UTF-8."""
        shutil.copytree("/usr/lib/locale/C.utf8", self.directory / "locales/xx_XX.utf8", dirs_exist_ok=True)
        with (self.data / "postgresql.auto.conf").open("a") as conf:
            conf.write("lc_messages = 'xx_XX.utf8'\n")
        return {"LANGUAGE": language, "LOCPATH": f"{self.directory}/locales", "LC_ALL": "xx_XX.utf8"}

    def stop(self) -> None:
        """Shut it down cleanly. pg_ctl returns once the PID file is gone, which is before the postmaster exits."""
        self.must("pg_ctl", "stop", "-D", self.data, "-m", "fast")
        self._wait_ended()

    def _wait_ended(self) -> None:
        wait_until(lambda: not Processes(self.data).all(), 30, "PostgreSQL has ended")

    def kill(self) -> None:
        """Kill the postmaster, and wait until its children have ended."""
        os.kill(int((self.data / "postmaster.pid").read_text().split()[0]), signal.SIGKILL)
        self._wait_ended()
        # Without an init process to reap it, the postmaster's PID stays in use.
        (self.data / "postmaster.pid").unlink()
        (self.directory / f".s.PGSQL.{self.port}.lock").unlink()

    def beside(self, name: str) -> LocalPostgres:
        """Return a second server of this directory, without data yet."""
        return LocalPostgres(self.directory, self.bin, name, self.port + 1)

    def standby(self, name: str = "n2") -> LocalPostgres:
        """Return a running standby of this server."""
        other = self.beside(name)
        self.must("pg_basebackup", "-D", other.data, "-R", "-c", "fast", "--no-sync", "-d", f"application_name={name}")
        other.start("archive_mode = off")
        return other


@functools.cache
def template_cluster(programs: Path, segment_megabytes: int) -> Path:
    """Run initdb once per process, because a copy costs a tenth as much. All copies have one system identifier."""
    directory = Path(tempfile.mkdtemp(prefix="pgha-", dir="/tmp"))
    atexit.register(shutil.rmtree, directory)
    shutil.chown(directory, OWNER, OWNER)
    template = LocalPostgres(directory, programs)
    options = ("--no-sync", "--auth=trust", "--data-checksums", "--encoding=UTF8", f"--wal-segsize={segment_megabytes}")
    template.must("initdb", "-D", template.data, *options)
    return template.data


@contextlib.contextmanager
def local_postgres(
    *settings: str, programs: Path | None = None, segment_megabytes: int = 16
) -> Iterator[LocalPostgres]:
    """Run a new primary. Afterwards every process in its directory is killed."""
    programs = programs or binaries()
    # Not pytest's tmp_path, which PostgreSQL's user cannot enter.
    with tempfile.TemporaryDirectory(prefix="pgha-", dir="/tmp") as name:
        shutil.chown(name, OWNER, OWNER)
        server = LocalPostgres(Path(name), programs)
        try:
            server.must("/bin/cp", "--archive", template_cluster(programs, segment_megabytes), server.data)
            server.start("shared_buffers = 16MB", "shared_memory_type = mmap", *settings)
            yield server
        finally:
            for pid_file in (*server.directory.glob("*/postmaster.pid"), *server.directory.glob("*/*/postmaster.pid")):
                server.spawn("pg_ctl", "stop", "-D", pid_file.parent, "-m", "immediate").communicate()
            wait_until(lambda: not _kill_users_of(name), 60, f"no process uses {name}")


def _kill_users_of(directory: str) -> list[int]:
    """Kill the processes that work in a directory, and return them.

    A daemon, such as pgBackRest's asynchronous archiver, leaves its working directory, but names it in its arguments.
    """
    killed = []
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            is_inside = (process / "cwd").readlink().is_relative_to(directory)
            if is_inside or directory.encode() in (process / "cmdline").read_bytes():
                os.kill(int(process.name), signal.SIGKILL)
                killed.append(int(process.name))
    return killed
