# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds of PostgreSQL that this host's distribution does not have, fetched once into a cache."""

import fcntl
import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path

CACHE = Path("/var/cache/pgha-tests")
"""Outside root's home directory, which PostgreSQL's user cannot enter."""
FETCH_SECONDS = 1800


def _run(*argv: str | Path) -> None:
    done = subprocess.run(argv, capture_output=True, text=True, check=False, timeout=FETCH_SECONDS, umask=0o022)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(map(str, argv))} failed:\n{(done.stderr or done.stdout)[-2000:]}")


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
