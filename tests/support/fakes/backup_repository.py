# SPDX-License-Identifier: GPL-3.0-or-later
"""A repository in memory, behind the commands that pgBackRest offers, for the decision tables."""

import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.pgha.cluster.plugins.module_utils.backup.pgbackrest import LOG_TO_STDERR, PgBackRest
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed

NOON = 1767268800
"""2026-01-01 12:00 UTC."""


def segment(timeline: int, number: int) -> str:
    """Return the name of a segment of 16 MB."""
    return f"{timeline:08X}{number >> 8:08X}{number & 255:08X}"


def segments(timeline: int, numbers: Iterable[int]) -> set[str]:
    """Return the names of several."""
    return {segment(timeline, one) for one in numbers}


def backup(label: str, number: int, timeline: int = 1, finished: int = NOON) -> dict[str, Any]:
    """Return a backup that lies within one segment."""
    start = number << 24
    return {
        "label": label,
        "type": "full",
        "timestamp": {"stop": finished},
        "archive": {"start": segment(timeline, number)},
        "lsn": {
            "start": f"{start >> 32:X}/{start % 2**32 + 0x28:X}",
            "stop": f"{start >> 32:X}/{start % 2**32 + 0x100:X}",
        },
        "info": {"size": 2**20},
        "database": {"id": 1},
    }


@dataclass
class Repository:
    """Answers info, repo-ls and repo-get, and records every other command."""

    backups: list[dict[str, Any]] = field(default_factory=list)
    archived: set[str] = field(default_factory=set)
    histories: dict[str, str] = field(default_factory=dict)
    status: int = 0
    calls: list[list[str]] = field(default_factory=list)

    @property
    def tool(self) -> PgBackRest:
        """The gateway to it."""
        return PgBackRest("main", self)

    def _answer(self, command: str, path: str) -> str:
        name = path.rpartition("/")[2]
        if command == "info":
            status = {"code": self.status, "message": "connection refused"}
            database = {"id": 1, "version": "15", "system-id": 7}
            return json.dumps([{"status": status, "db": [database], "backup": self.backups}])
        if command == "repo-get":
            return self.histories.get(name, "")
        if name == "15-1":
            return "\n".join({*self.histories, *(one[:16] for one in self.archived)})
        return "\n".join(f"{one}-{'0' * 40}.zst" for one in self.archived if one.startswith(name))

    def __call__(
        self, argv: Sequence[str], *, timeout: float, stdin: str | None = None, env: Mapping[str, str] | None = None
    ) -> Completed:
        """Run a command."""
        if argv[2] in ("info", "repo-ls", "repo-get"):
            return Completed(0, self._answer(argv[2], argv[-1]), "")
        self.calls.append([word for word in argv[2:] if word not in LOG_TO_STDERR])
        return Completed(0, "", "")
