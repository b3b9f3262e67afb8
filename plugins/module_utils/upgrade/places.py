# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the old and the new major version of PostgreSQL live on a node.

Pure.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..migrations import instance_files
from ..postgres.instance import Instance
from ..postgres.pgdata import beside

JOURNAL = Path("/var/lib/pgha-upgrade.json")


def instance_of(values: Mapping[str, Any]) -> Instance:
    """Read the old or the new instance from the journal, an order or the facts."""
    return Instance.of(instance_files.of_upgrade(values))


@dataclass(frozen=True)
class Upgrade:
    """An upgrade on one node. The data directory may keep its path."""

    old: Instance
    new: Instance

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
        names = ("data_directory", "bin_directory", "config_directory", "label", "log_file", "pid_file", "unit")
        pairs = {old: getattr(self.new, name) for name in names if (old := getattr(self.old, name))}
        pairs[f'"version": {self.old.version}'] = f'"version": {self.new.version}'
        either = "|".join(map(re.escape, sorted(pairs, key=len, reverse=True)))
        return re.sub(rf"(?<!\w)({either})(?![\w-])", lambda found: str(pairs[found[1]]), text)
