# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of server tests, appended to a file one by one so that they survive an interrupted run."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Literal

Outcome = Literal["started", "passed", "failed", "skipped"]

SCENARIO = "molecule"
"""The id under which the scenario's own steps (create, converge, idempotence, destroy) count as one test."""


@dataclass(frozen=True)
class Entry:
    """The result of one test.

    :ivar outcome: stays ``started`` if the test was interrupted.
    :ivar revision: identifies the source tree that was tested.
    :ivar playbooks: the playbooks that the test ran successfully, not counting check mode.
    """

    id: str
    outcome: Outcome
    revision: str = ""
    seconds: float = 0.0
    message: str = ""
    playbooks: Sequence[str] = ()


def append(path: Path, *entries: Entry) -> None:
    """Add entries to a journal."""
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("a", encoding="utf-8") as file:
        file.writelines(json.dumps(asdict(entry)) + "\n" for entry in entries)


def read(path: Path, revision: str | None = None) -> dict[str, Entry]:
    """Return the latest entry of each test, for one revision or (None) for any."""
    lines = path.read_text(encoding="utf-8").splitlines() if path.exists() else []
    entries = (Entry(**json.loads(line)) for line in lines)
    return {entry.id: entry for entry in entries if revision in (None, entry.revision)}
