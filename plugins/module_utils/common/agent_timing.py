# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names of pgha-agent's timing keys, in ``failover_agent_timing`` and in ``agent.json``.

Each key has a standard name and an older alias. A deploy writes the alias, which every version of the agent can read,
including one that is still running during an upgrade or is restored by a rollback.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import TypeVar

from .errors import PghaError

_Value = TypeVar("_Value")

STORED_KEYS = {
    "message_max_age": "fresh",
    "standby_timeout": "lonely",
    "primary_timeout": "silent",
    "streaming_timeout": "lagging",
    "sync_standby_timeout": "standby_drop",
    "handover_timeout": "offer",
    "unhealthy_timeout": "ailing",
    "slow_write_timeout": "slow",
    "client_network_timeout": "unreachable",
    "isolation_timeout": "cut_off",
    "fence_delay": "head_start",
    "kill_timeout": "stuck",
    "final_wal_timeout": "tail",
}
"""The alias of each standard name."""
STANDARD_KEYS = {alias: name for name, alias in STORED_KEYS.items()}
"""The standard name of each alias."""


def stored_timing(timing: Mapping[str, _Value]) -> dict[str, _Value]:
    """Return the timing with each standard name replaced by its alias. Unknown keys are left for the agent to refuse.

    :raises PghaError: a key is given under both names with different values.
    """
    for name, alias in STORED_KEYS.items():
        if name in timing and alias in timing and timing[name] != timing[alias]:
            raise PghaError(f"sets {name} to {timing[name]} and its alias {alias} to {timing[alias]}; remove {alias}")
    return {STORED_KEYS.get(key, key): value for key, value in timing.items()}
