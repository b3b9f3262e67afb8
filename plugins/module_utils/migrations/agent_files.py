# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the files that earlier releases of pgha-agent have stored, as they are read."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

_TIMING_KEYS = {
    "fresh": "message_max_age",
    "lonely": "standby_timeout",
    "silent": "primary_timeout",
    "lagging": "streaming_timeout",
    "standby_drop": "sync_standby_timeout",
    "offer": "handover_timeout",
    "ailing": "unhealthy_timeout",
    "slow": "slow_write_timeout",
    "unreachable": "client_network_timeout",
    "cut_off": "isolation_timeout",
    "head_start": "fence_delay",
    "stuck": "kill_timeout",
    "tail": "final_wal_timeout",
}
_SINCE_0_2_0 = {"forced": False, "was_primary": False, "may_rejoin": False}
_SINCE_0_3_0 = {"store": "", "admission": 0}


def renamed_timing(timing: Mapping[str, Any]) -> dict[str, Any]:
    """Return the ``timing`` of ``agent.json`` with today's keys. Releases up to 0.4.0 wrote other ones."""
    return {_TIMING_KEYS.get(key, key): seconds for key, seconds in timing.items()}


def unquoted_number(value: Any) -> Any:
    """Return a number of ``agent.json``. With ansible-core before 2.19, release 0.1.0 has stored it as a string."""
    return int(value) if isinstance(value, str) and value.isdecimal() else value


def completed_record(values: Mapping[str, Any]) -> dict[str, Any]:
    """Return the values of ``record.json`` with those that its release did not write."""
    return {**_SINCE_0_2_0, **_SINCE_0_3_0, **values}
