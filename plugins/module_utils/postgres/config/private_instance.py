# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings for a PostgreSQL instance beside the cluster's: no client, standby or archive gets in touch with it.

It reads the cluster's ``conf.d``, because WAL records the limits that it ran with, and a standby with lower ones does
not start. It does not read ``postgresql.conf``, which holds the start guard and the cluster manager's settings.
"""

from __future__ import annotations

import contextlib
import os
import re
import signal
import subprocess
import tempfile
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from .. import pgdata
from ..session import options as session_options
from ..session import pinned
from . import auto_conf

PORT = 50432
SETTINGS = {
    "listen_addresses": "",
    "port": str(PORT),
    "ssl": "off",
    "archive_mode": "off",
    "synchronous_standby_names": "",
    # A publisher discards what it has sent to a copy of its subscriber.
    "max_logical_replication_workers": "0",
    "logging_collector": "off",
    "log_destination": "stderr",
    "log_min_messages": "warning",
    "lc_messages": "C",
}


@contextlib.contextmanager
def directory(config_directory: Path) -> Iterator[Path]:
    """Yield a temporary directory for the instance's configuration and socket."""
    with tempfile.TemporaryDirectory(prefix="pgha-") as name:
        own = Path(name)
        files = {
            "postgresql.conf": auto_conf.assigned("", {"include_dir": str(config_directory / "conf.d")}),
            "pg_hba.conf": "local all all peer\n",
            "pg_ident.conf": "",
        }
        for file, text in files.items():
            (own / file).write_text(text, encoding="utf-8")
        yield own


def settings(own: Path, further: Mapping[str, str], data: Path) -> dict[str, str]:
    """Return all settings that differ from the cluster's."""
    places = {
        "config_file": own / "postgresql.conf",
        "hba_file": own / "pg_hba.conf",
        "ident_file": own / "pg_ident.conf",
        "external_pid_file": own / "pid",
        "unix_socket_directories": own,
        "data_directory": data,
    }
    return {**SETTINGS, **{name: str(path) for name, path in places.items()}, **further}


def options(own: Path, further: Mapping[str, str], data: Path) -> list[str]:
    """Return those settings as options of ``postgres``, which override ALTER SYSTEM too."""
    return [word for name, value in settings(own, further, data).items() for word in ("-c", f"{name}={value}")]


def login(own: Path) -> dict[str, Any]:
    """Return the superuser's connection to an instance."""
    return {"host": str(own), "port": PORT, "user": "postgres"}


def environment(socket_directory: Path | str, port: int, version: int) -> dict[str, str]:
    """Return the environment in which PostgreSQL's client programs run long commands as the superuser."""
    session = session_options(pinned(version, superuser=True))
    return {"PGHOST": str(socket_directory), "PGPORT": str(port), "PGUSER": "postgres", "PGOPTIONS": session}


def stop(process: subprocess.Popen[bytes], data: Path, how: signal.Signals) -> None:
    """Stop an instance, which may run below the process, and wait for it."""
    if process.poll() is None:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pgdata.postmaster_pid(data) or process.pid, how)
    process.wait()


def errors(log: Path) -> str:
    """Return the last errors in a log, or else its end."""
    return errors_in(log.read_text(encoding="utf-8", errors="replace"))


def errors_in(text: str) -> str:
    """Return the last errors in the text of a log, or else its end."""
    lines = text.splitlines()
    found = [line for line in lines if re.search("(ERROR|FATAL|PANIC):|last completed transaction", line)]
    return "\n".join((found or lines)[-6:])
