# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of the last verification of a data directory, in ``<data>.pgha-damage.json``.

It names the directory by its inode, so a clone or a restore ends it, and a rewind does not.
"""

from __future__ import annotations

import contextlib
import json
from dataclasses import asdict, dataclass, field
from pathlib import Path

from ...runtime.records import write_json
from ..pgdata import beside


@dataclass(frozen=True)
class Record:
    """One result.

    :ivar sound_at: the Unix time at which the last complete verification without damage began.
    """

    damage: list[str] = field(default_factory=list)
    sound_at: float = 0.0


def recorded(data: Path) -> Record:
    """Return it; an empty one if this directory was never verified."""
    with contextlib.suppress(OSError, ValueError, KeyError):
        stored = json.loads(beside(data, "damage.json").read_text(encoding="utf-8"))
        if stored["inode"] == data.stat().st_ino:
            return Record(stored["damage"], stored["sound_at"])
    return Record()


def record(data: Path, found: Record) -> None:
    """Replace it."""
    write_json(beside(data, "damage.json"), {**asdict(found), "inode": data.stat().st_ino})
