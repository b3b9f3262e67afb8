# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A PostgreSQL that the operator has built and installed under a prefix. Runs as root."""

from __future__ import annotations

import shlex
import stat
from collections.abc import Iterator
from pathlib import Path

from ..common.calls import Result, acts
from ..common.errors import UNCHANGED, PghaError
from ..common.runner import Runner, as_postgres, run
from . import pgdata
from .instance import Instance

PROGRAMS = (
    "initdb", "pg_amcheck", "pg_basebackup", "pg_config", "pg_controldata", "pg_ctl", "pg_dump", "pg_isready",
    "pg_receivewal", "pg_restore", "pg_rewind", "pg_upgrade", "pg_verifybackup", "pg_waldump", "postgres", "psql",
    "vacuumdb",
)  # fmt: skip
WRAPPERS, PACKAGED = Path("/usr/bin"), Path("/usr/lib/postgresql")


def _exposed(prefix: Path) -> Iterator[tuple[Path, str]]:
    """Yield what a user other than root can replace, or what not every user can reach, with the command against it."""
    real = prefix.resolve()
    code = [*(real / "bin").iterdir(), *real.glob("lib*/**/*.so*"), *real.glob("lib*/")]
    top = shlex.quote(str(real))
    own = f"chown root: {top} && chmod go-w {top} && cd {top} && chown -R root: bin lib* && chmod -R go-w bin lib*"
    for path in filter(Path.exists, dict.fromkeys((real, real / "bin", *code, *real.parents, *prefix.parents))):
        seen = path.stat()
        shared = seen.st_mode & stat.S_IWOTH or (seen.st_mode & stat.S_IWGRP and seen.st_gid != 0)
        if seen.st_uid != 0 or (shared and not seen.st_mode & stat.S_ISVTX):
            yield path, own if path.is_relative_to(real) else "install it below /opt"
        elif (path.is_dir() or path.name in PROGRAMS) and not seen.st_mode & stat.S_IXOTH:
            yield path, f"chmod a+rx {shlex.quote(str(path))}"


def _refused(instance: Instance, problem: str, next_step: str, said: str | None = None) -> PghaError:
    message = f"The PostgreSQL in {instance.binaries.parent} cannot be used: {problem}."
    return PghaError(message, said=said, next_step=f"{next_step}. {UNCHANGED}")


def verify(instance: Instance, runner: Runner = run) -> None:
    """Refuse a build that the cluster could not run on. This tries the programs, as PostgreSQL's user."""
    if missing := [name for name in PROGRAMS if not (instance.binaries / name).is_file()]:
        raise _refused(
            instance,
            f"{instance.binaries} lacks {'every program' if len(missing) == len(PROGRAMS) else ', '.join(missing)}",
            "install the same build on every node, with `make install-world-bin`; or correct postgresql_prefix",
        )
    # Our services run these programs as root.
    for path, fix in _exposed(instance.binaries.parent):
        raise _refused(instance, f"only root may change {path}, and every user must be able to reach it", fix)
    runner = as_postgres(runner)
    for name in ("postgres", "psql"):
        if (done := runner([instance.program(name), "--version"], timeout=20)).rc != 0:
            step = "install the libraries that it needs. Our services set no LD_LIBRARY_PATH, so use ldconfig"
            raise _refused(instance, f"{name} does not run", step, done.stderr)
    if (version := pgdata.major_version(instance.binaries, runner)) != instance.version:
        step = f"set postgresql_version: {version}, or correct postgresql_prefix"
        raise _refused(instance, f"it is version {version}, and postgresql_version is {instance.version}", step)
    ask = [instance.program("postgres"), "-C", "ssl_library", "--data_directory=/"]
    ask += [f"--{name}_file=/dev/null" for name in ("config", "hba", "ident")]
    if not (done := runner(ask, timeout=20)).stdout.strip():
        step = "build it with `./configure --with-ssl=openssl`"
        raise _refused(instance, "it has no TLS, over which the standbys stream", step, done.stderr or None)


@acts
def link_clients(
    instance: Instance, *, wrappers: Path = WRAPPERS, packaged: Path = PACKAGED, check_mode: bool
) -> Result:
    """Make /usr/bin/psql and the other wrappers of postgresql-common run the programs of this build.

    They would otherwise fail, and hide a psql that comes later in the PATH. Each program gets a link of its own,
    because a package that is installed later would write through a link to the directory. Its files are left alone.
    """
    directory = packaged / str(instance.version) / "bin"
    names = [path.name for path in wrappers.iterdir() if path.is_symlink() and path.readlink().name == "pg_wrapper"]
    wanted = {directory / name: instance.binaries / name for name in names if (instance.binaries / name).exists()}
    due = [
        link
        for link, target in wanted.items()
        if (link.readlink() != target if link.is_symlink() else not link.exists())
    ]
    for link in () if check_mode else due:
        for parent in (packaged, directory.parent, directory):
            if not parent.exists():
                parent.mkdir()
                parent.chmod(0o755)
        link.unlink(missing_ok=True)
        link.symlink_to(wanted[link])
    return {"changed": bool(due)}
