# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a node's rehearsal has found (S12)."""

from __future__ import annotations

from typing import NamedTuple

PROMOTION, RESTART, REBOOT, REJOIN = "promotion", "restart", "reboot", "rejoin"


class Obstacle(NamedTuple):
    """Why an operation would fail.

    :ivar fix: what the operator does; empty for a deploy.
    :ivar setting: the setting that is the cause, if the status reports that by itself.
    """

    operation: str
    cause: str
    fix: str = ""
    setting: str = ""

    def describe(self, node: str) -> str:
        """Return it as a sentence about the node of that name."""
        return f"a {self.operation} of {node} would fail: {self.cause}"

    def with_fix(self, node: str) -> str:
        """Return that, and what to do."""
        return f"{self.describe(node)}. To fix it, {self.fix or 'run the deploy playbook'}"
