# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The capabilities of a stack under their former names."""

from __future__ import annotations

from types import SimpleNamespace

from ..stacks.registry import STACKS, stack_named

__all__ = ["STACKS", "rules_of"]


def rules_of(stack: object) -> SimpleNamespace:
    """Return whether a stack has pgha-agent, and whether it has one disk."""
    found = stack_named(stack).capabilities
    return SimpleNamespace(agent=found.agent, disk=not found.streaming)
