# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of the drill of a standby cluster, as data, text and a page. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict, dataclass, field
from typing import Any

from ..common.text.html import page, section, table, tag

METHOD = (
    "One node stopped following, ended recovery as in a forced promotion, started without a network, and committed in "
    "each database. A real takeover also starts the cluster manager and the VIPs, and joins the standbys."
)


@dataclass(frozen=True)
class Takeover:
    """What the node has recorded. A figure that was not measured is None.

    :ivar lag_bytes: the WAL of the source that it had not replayed when the drill was planned.
    :ivar problem: why the drill has failed; empty if it has not.
    :ivar socket: that of the test copy, while it is held.
    """

    node: str
    lag_bytes: int | None = None
    lag_seconds: float | None = None
    last_commit: str = ""
    takeover_seconds: float | None = None
    databases: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    problem: str = ""
    socket: str = ""
    returned_by: str = ""
    return_seconds: float | None = None

    def report(self, about: Mapping[str, Any]) -> dict[str, Any]:
        """Return the content of the JSON file."""
        problems = [self.problem] if self.problem else []
        return {**about, "passed": not problems, "problems": problems, "faults": [], "takeover": asdict(self)}

    @property
    def _headline(self) -> str:
        state = "is held for your tests" if self.socket else "follows the source again"
        return f"FAILED: {self.problem}" if self.problem else f"PASSED: {self.node} has taken writes, and {state}."

    @property
    def _rows(self) -> list[tuple[str, str]]:
        def shown(value: float | None, unit: str) -> str:
            return "not measured" if value is None else f"{value} {unit}"

        back = f"{shown(self.return_seconds, 's')} ({self.returned_by})"
        rows = [
            ("Replay lag", f"{shown(self.lag_bytes, 'bytes')}, {shown(self.lag_seconds, 's')}"),
            ("Received", self.last_commit or "unknown"),
            ("Time until it had committed", shown(self.takeover_seconds, "s")),
            ("Databases written", ", ".join(self.databases) or "none"),
            ("Time until it followed again", "run drill.yml again, without pgha_drill_hold" if self.socket else back),
        ]
        if self.socket:
            rows.append(("Connect through localhost:6543", f"ssh -N -L 6543:{self.socket} {self.node}"))
        return rows

    def lines(self) -> list[str]:
        """Return the text."""
        notes = ["A forced promotion would also report:", *self.notes] if self.notes else []
        return [self._headline, "", *(f"{name}: {value}" for name, value in self._rows), *notes]

    def as_html(self, about: Mapping[str, Any]) -> str:
        """Return the page."""
        return page(
            f"Takeover drill of {about['cluster']}",
            tag("p", f"Stack {about['stack']}. Finished {about['finished']}.", class_="soft"),
            tag("p", self._headline, class_=f"verdict {'bad' if self.problem else 'good'}"),
            table(("Measure", "Result"), self._rows),
            *section("A forced promotion would also report", self.notes),
            tag("h2", "Method"),
            tag("p", METHOD, class_="soft"),
        )
