# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What status reports about a cluster."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from .codes import Code, Severity


@dataclass(frozen=True)
class Finding:
    """One thing that is wrong.

    :ivar action: what the operator should do; empty if the message or another finding covers that.
    """

    code: Code
    message: str
    action: str = ""

    @property
    def severity(self) -> Severity:
        """The severity that is registered for the code."""
        return self.code.severity


def problems(findings: Iterable[Finding]) -> list[str]:
    """Return the distinct messages of the findings that degrade the cluster."""
    return list(dict.fromkeys(one.message for one in findings if one.severity is not Severity.WARNING))


def warnings(findings: Iterable[Finding]) -> list[str]:
    """Return the distinct messages of the warnings."""
    return list(dict.fromkeys(one.message for one in findings if one.severity is Severity.WARNING))


def actions(findings: Iterable[Finding]) -> list[str]:
    """Return the distinct actions, in the order of their findings."""
    return list(dict.fromkeys(one.action for one in findings if one.action))
