# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows pg_rewind only the live data of each tablespace (S4, S9).

pg_rewind makes all of a tablespace's directory equal to the primary's. It would delete a moved-aside copy there, and
write the primary's files of an earlier major version through the hard links that pg_upgrade has left to live tables.
So during a rewind the live data is in ``<its directory>/pgha-rewind``, and whatever else arrives there is discarded.
"""

from __future__ import annotations

import contextlib
import shutil
import signal
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path

from ...common.errors import PghaError
from ...common.files import sync
from ..pgdata import data_version, version_directories
from .clone import links
from .pgdata_swap import relink

PRIVATE = "pgha-rewind"


def _move_live_data(data: Path, source: Path, destination: Path) -> None:
    if (version := data_version(data)) is None:
        raise PghaError(f"{data}/PG_VERSION cannot be read, so the live data in {source} is not known.")
    for directory in version_directories(source, version):
        directory.rename(destination / directory.name)
    sync(destination)
    sync(source)


def _put_back(data: Path, link: Path, private: Path) -> None:
    """The link changes last, so that it leads to all that is left to do after an interruption."""
    if private.exists():
        _move_live_data(data, private, private.parent)
        shutil.rmtree(private)
    # pg_rewind removes the link of a tablespace that the primary has dropped.
    if link.is_symlink():
        relink(link, private.parent)


def undo(data: Path) -> None:
    """Put back the tablespaces of a rewind that was killed."""
    for link, target in links(data).items():
        if target.name == PRIVATE:
            _put_back(data, link, target)


@contextlib.contextmanager
def isolated(data: Path) -> Iterator[None]:
    """Isolate the tablespaces. The data directory must be marked as half rewound, so that nothing starts it."""
    with contextlib.ExitStack() as cleanup:
        for link, target in links(data).items():
            private = link.parent / target / PRIVATE
            private.mkdir(mode=0o700, exist_ok=True)
            cleanup.callback(_put_back, data, link, private)
            relink(link, private)
            _move_live_data(data, private.parent, private)
        yield


def main(arguments: Sequence[str]) -> int:
    """Be ``pgha-rewind DATA_DIRECTORY PG_REWIND [ARGUMENT...]``, through which Patroni runs pg_rewind."""
    data, *call = arguments
    if "--help" in call:
        # Patroni asks that while PostgreSQL runs.
        return subprocess.run(call, check=False).returncode
    # An exception, so that the tablespaces are put back.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    undo(Path(data))
    with isolated(Path(data)):
        return subprocess.run(call, check=False).returncode
