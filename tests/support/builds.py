# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds of PostgreSQL and its tools that this host's distribution does not have, fetched once into a cache."""

import fcntl
import shutil
import subprocess
from collections.abc import Callable, Iterable
from pathlib import Path

CACHE = Path("/var/cache/pgha-tests")
"""Outside root's home directory, which PostgreSQL's user cannot enter."""
FETCH_SECONDS = 1800
TOOLS = {
    "pgbackrest": "usr/bin/pgbackrest",
    "pgbouncer": "usr/sbin/pgbouncer",
    "pgpool2": "usr/sbin/pgpool",
    "haproxy": "usr/sbin/haproxy",
}
"""The program of each package."""


def _run(*argv: str | Path) -> str:
    done = subprocess.run(argv, capture_output=True, text=True, check=False, timeout=FETCH_SECONDS, umask=0o022)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(map(str, argv))} failed:\n{(done.stderr or done.stdout)[-2000:]}")
    return done.stdout.strip()


def _cached(name: str, fetch: Callable[[Path], None]) -> Path:
    """Return a directory of the cache. It is filled in place, because a build records its own path."""
    directory, complete = CACHE / name, CACHE / f"{name}.complete"
    CACHE.mkdir(exist_ok=True)
    CACHE.chmod(0o755)
    with (CACHE / f"{name}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (complete.exists() and directory.exists()):
            complete.unlink(missing_ok=True)
            shutil.rmtree(directory, ignore_errors=True)
            fetch(directory)
            complete.touch()
    return directory


def prefix(version: str) -> Path:
    """Return the prefix of conda-forge's PostgreSQL of a version, such as ``18`` or ``18.1``."""

    def fetch(directory: Path) -> None:
        if not shutil.which("micromamba"):
            raise RuntimeError(f"PostgreSQL {version} comes from conda-forge. Put micromamba on the PATH.")
        _run(
            *("micromamba", "create", "--yes", "--quiet", "--root-prefix", CACHE / "micromamba", "--prefix", directory),
            *("--override-channels", "--channel", "conda-forge", f"postgresql={version}"),
        )

    return _cached(f"postgresql-{version}", fetch)


def _unpack(root: Path, suite: str, packages: Iterable[str], *options: str) -> None:
    """Unpack Debian's packages with all that they depend on, and install nothing."""
    if "false" in _run("apt-config", "shell", "CHECK", "Acquire::Check-Valid-Until/b"):
        options = (*options, '--aptopt=Acquire::Check-Valid-Until "false"')
    _run("mmdebstrap", "--variant=extract", f"--include={','.join(packages)}", *options, suite, root)


def _relocate(root: Path, programs: Iterable[Path]) -> None:
    """Make programs load the libraries that were unpacked with them, because the host's are too old."""
    libraries = next(root.glob("usr/lib/*/libc.so.6")).parent
    loader = next(libraries.glob("ld-linux*"))
    # Unlike RUNPATH, RPATH also applies to the libraries' own dependencies.
    path = f"{libraries}:{root}/usr/lib"
    for program in programs:
        _run("patchelf", "--set-interpreter", loader, "--force-rpath", "--set-rpath", path, program)


def newest_tools() -> dict[Path, Path]:
    """Return the tools of Debian testing, each by the path at which a node has it."""

    def fetch(root: Path) -> None:
        _unpack(root, "testing", TOOLS)
        _relocate(root, (root / program for program in TOOLS.values()))

    root = _cached("debian-testing", fetch)
    return {Path("/", program): root / program for program in TOOLS.values()}


def from_debian(version: int, suite: str) -> Path:
    """Return the directory of the programs of a suite's PostgreSQL. Only experimental has no pg_cron for it."""
    programs, server = f"usr/lib/postgresql/{version}/bin", f"postgresql-{version}"

    def fetch(root: Path) -> None:
        if suite == "experimental":
            source = """--setup-hook=sed -i 'p; s/ testing / experimental /' "$1"/etc/apt/sources.list"""
            # It can be built against the C library of that suite.
            pin = f"Package: src:glibc src:{server}\nPin: release a=experimental\nPin-Priority: 990"
            _unpack(root, "testing", [server], source, f"""--setup-hook=echo '{pin}' > "$1"/etc/apt/preferences""")
        else:
            _unpack(root, suite, [server, f"{server}-cron"])
        _relocate(root, (root / programs).iterdir())

    return _cached(f"debian-{suite}-{version}", fetch) / programs


def pg_config(programs: Path, option: str) -> str:
    """Return one fact about a build."""
    return _run(programs / "pg_config", option)


def has_pg_cron(programs: Path) -> bool:
    """Return whether a build has that extension."""
    return Path(pg_config(programs, "--pkglibdir"), "pg_cron.so").exists()


def both_sudos() -> Path:
    """Return a root directory with sudo and sudo-rs of Debian testing, and a shell."""
    return _cached("debian-testing-sudo", lambda root: _unpack(root, "testing", ["sudo", "sudo-rs", "dash"]))
