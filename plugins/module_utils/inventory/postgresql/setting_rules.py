# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates ``pgha_postgresql_settings`` against the settings that the cluster manages.

Pure.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ...model.inventory import Host, Problem, mapping
from ...postgres.config.setting_rules import OWNED, OWNED_BY_AGENT


def settings(servers: Sequence[Host], agent: bool) -> Iterator[Problem]:
    """Check that no node overrides a setting that the cluster depends on.

    :param agent: the stack uses pgha-agent.
    """
    owned = OWNED | (OWNED_BY_AGENT if agent else {})
    found = [
        Problem("pgha_postgresql_settings", f"{name} = {written} is refused: {owned[name][1]}")
        for server in servers
        if server.get("role") == "database"
        for name, written in mapping(server.get("settings")).items()
        if name in owned and not owned[name][0](written)
    ]
    # Report a value that all nodes share only once.
    yield from dict.fromkeys(found)
