# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The JSON form of the agent's data types, in the state file, the heartbeats, the event log and ``--json`` output.

Deployed agents and operators' scripts read these keys, so they stay fixed when a Python field is renamed.
"""

from __future__ import annotations

import enum
from dataclasses import MISSING, fields, is_dataclass
from typing import Any

_JSON_KEYS = {
    "clients_reachable": "reach",
    "grants_takeover": "granting",
    "isolated_for": "alone_for",
    "not_streaming_for": "unfollowed_for",
    "peer_state": "heard",
    "requested": "wanted",
    "revocation_acked": "knows_withdrawn",
    "streaming": "follows",
    "sync_active": "waiting",
    "sync_required": "waits",
    "takeover_granted": "handing",
    "term": "reign",
    "unreachable_for": "unreached_for",
    "wants_takeover": "taking",
    "was_isolated": "doubtful",
    "witness": "arbiter",
}
"""The fields whose JSON key differs from their name."""
_NOT_REPORTED = ("timing", "boot", "never_well")


def json_key(field_name: str) -> str:
    """Return the key under which a field is stored and sent."""
    return _JSON_KEYS.get(field_name, field_name)


def _plain(value: Any) -> Any:
    return value.value if isinstance(value, enum.Enum) else value


def to_json_fields(value: Any) -> dict[str, Any]:
    """Return every field of a flat dataclass, in declaration order."""
    return {json_key(one.name): _plain(getattr(value, one.name)) for one in fields(value)}


def non_default_fields(value: Any) -> dict[str, Any]:
    """Return the fields of a dataclass that differ from their defaults, recursively and with floats rounded."""
    found: dict[str, Any] = {}
    for one in fields(value):
        content = getattr(value, one.name)
        if one.name in _NOT_REPORTED or (one.default is not MISSING and content == one.default):
            continue
        if is_dataclass(content):
            content = non_default_fields(content)
        found[json_key(one.name)] = round(content, 3) if isinstance(content, float) else _plain(content)
    return found
