# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where one major version of PostgreSQL lives on a node.

Pure. This module util is private to the collection.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from pathlib import Path

from ..postgres.pgdata import beside

JOURNAL = Path("/var/lib/pgha-upgrade.json")


@dataclass(frozen=True)
class Places:
    """The paths of one version.

    :ivar cluster: Debian's name of the instance, such as ``main``.
    """

    version: int
    cluster: str
    data_directory: str
    bin_directory: str
    config_directory: str
    port: int

    @property
    def data(self) -> Path:
        """The data directory."""
        return Path(self.data_directory)

    @property
    def config(self) -> Path:
        """The configuration directory."""
        return Path(self.config_directory)

    @property
    def instance(self) -> str:
        """The name in Debian's unit, PID file and log."""
        return f"{self.version}-{self.cluster}"

    @property
    def unit(self) -> str:
        """Debian's systemd unit."""
        return f"postgresql@{self.instance}.service"

    @property
    def login(self) -> dict[str, object]:
        """The parameters of the superuser's connection."""
        return {"host": "/var/run/postgresql", "port": self.port, "user": "postgres"}

    def program(self, name: str) -> str:
        """Return the path of a program."""
        return f"{self.bin_directory}/{name}"


@dataclass(frozen=True)
class Upgrade:
    """An upgrade on one node. The data directory may keep its path."""

    old: Places
    new: Places

    @property
    def staging(self) -> Path:
        """The new data directory until the switch."""
        return beside(self.new.data, "upgrade")

    @property
    def retired(self) -> Path:
        """The old data directory after the switch."""
        return beside(self.old.data, f"v{self.old.version}")

    @property
    def repairs(self) -> Path:
        """The list of what the primary has yet to rebuild."""
        return beside(self.new.data, "upgrade.json")

    def repoint(self, text: str) -> str:
        """Return a configuration or script with the paths and names of the new version."""
        names = ("data_directory", "bin_directory", "config_directory", "instance")
        pairs = {getattr(self.old, name): getattr(self.new, name) for name in names}
        either = "|".join(map(re.escape, sorted(pairs, key=len, reverse=True)))
        return re.sub(rf"(?<!\w)({either})(?![\w-])", lambda found: str(pairs[found[1]]), text)
