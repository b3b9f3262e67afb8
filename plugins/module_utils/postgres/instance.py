# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes the local PostgreSQL: where its programs, files and socket are, and what starts it.

The deploy writes each value, and none is derived from another. The resource agent imports this at each start.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, fields
from pathlib import Path
from typing import Any

SOCKET_DIRECTORY = "/var/run/postgresql"
PASSWORD_FILE = "/var/lib/postgresql/.pgpass"


@dataclass(frozen=True)
class Instance:
    """The value of ``instance`` in the settings files. On a host without PostgreSQL, the directories are empty.

    :ivar version: the major version; 0 if it is not known.
    :ivar label: what Debian calls the instance in the names of its files, such as ``15-main``.
    :ivar config_file: empty for ``postgresql.conf`` in the configuration directory.
    :ivar log_file: the server log, except with Patroni or the logging collector.
    :ivar pid_file: ``external_pid_file``, which every user may read.
    :ivar unit: the systemd unit that starts it, unless Pacemaker or Patroni does.
    :ivar owner: its operating system user; empty for the current user.
    :ivar resource_directory: where the resource agent keeps PGSQL.lock and the files that postgresql.conf includes.
    """

    data_directory: str = ""
    bin_directory: str = ""
    config_directory: str = ""
    port: int = 5432
    socket_directory: str = SOCKET_DIRECTORY
    version: int = 0
    label: str = ""
    config_file: str = ""
    log_file: str = ""
    pid_file: str = ""
    unit: str = ""
    password_file: str = PASSWORD_FILE
    owner: str = "postgres"
    resource_directory: str = "/var/lib/pgha"

    @classmethod
    def of(cls, values: Mapping[str, Any]) -> Instance:
        """Read settings or module options. Other keys are ignored, and a number may be a string."""
        given = {field.name: values[field.name] for field in fields(cls) if values.get(field.name) is not None}
        for name in given.keys() & {"port", "version"}:
            given[name] = int(given[name])
        return cls(**given)

    @property
    def data(self) -> Path:
        """The data directory, which may be a symbolic link."""
        return Path(self.data_directory)

    @property
    def binaries(self) -> Path:
        """The directory of PostgreSQL's programs."""
        return Path(self.bin_directory)

    @property
    def config(self) -> Path:
        """The configuration directory."""
        return Path(self.config_directory)

    @property
    def postgresql_conf(self) -> Path:
        """The main configuration file."""
        return Path(self.config_file) if self.config_file else self.config / "postgresql.conf"

    @property
    def log_directory(self) -> Path | None:
        """The directory that holds the server log; None on a host without PostgreSQL."""
        return Path(self.log_file).parent if self.log_file else None

    @property
    def socket(self) -> str:
        """The path of the Unix socket."""
        return f"{self.socket_directory}/.s.PGSQL.{self.port}"

    @property
    def lock(self) -> Path:
        """PGSQL.lock. It marks a primary, a former one that did not shut down cleanly, or a diverged standby."""
        return Path(self.resource_directory, "PGSQL.lock")

    def program(self, name: str) -> str:
        """Return the path of one of PostgreSQL's programs."""
        return str(self.binaries / name)

    def login(self, user: str = "postgres") -> dict[str, Any]:
        """Return libpq's parameters for a connection over the socket."""
        return {"host": self.socket_directory, "port": self.port, "user": user}

    def owner_login(self) -> dict[str, Any]:
        """Return the parameters with which ``gateway`` connects as the owner, also when root calls it."""
        login = {"host": self.socket_directory, "port": self.port, "owner": self.owner}
        if self.owner:
            login["user"] = self.owner
        return login
