# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pacemaker's fencing properties under both of their names. Pure.

Pacemaker 3.0.2 renamed ``stonith-*`` to ``fencing-*``. Where both are set, the new name wins. Earlier versions
ignore it.
"""

from __future__ import annotations

import re
from collections.abc import Mapping

RENAMED = {
    f"stonith-{name}": f"fencing-{name}"
    for name in ("enabled", "timeout", "action", "max-attempts", "watchdog-timeout")
} | {"fence-reaction": "fencing-reaction"}
"""The new name of each renamed property."""
_RENAMED_IN = (3, 0, 2)
FALSE = frozenset({"false", "no", "n", "off", "0"})
"""The spellings that Pacemaker reads as false, in lower case."""
_MILLISECONDS = {
    **dict.fromkeys(("", "s", "sec"), 1000.0),
    **dict.fromkeys(("ms", "msec"), 1.0),
    **dict.fromkeys(("m", "min"), 60_000.0),
    **dict.fromkeys(("h", "hr"), 3_600_000.0),
}


def effective(properties: Mapping[str, str]) -> dict[str, str]:
    """Return the properties with the value that is in effect under each old name.

    ``stonith-enabled``, if set under either name, is ``true`` or ``false``.
    """
    found = dict(properties)
    version = re.match(r"(\d+)\.(\d+)\.(\d+)", found.get("dc-version", ""))
    if version is None or tuple(map(int, version.groups())) >= _RENAMED_IN:
        found |= {old: found[new] for old, new in RENAMED.items() if new in found}
    if "stonith-enabled" in found:
        found["stonith-enabled"] = "false" if found["stonith-enabled"].lower() in FALSE else "true"
    return found


def name_of(suffix: str, properties: Mapping[str, str]) -> str:
    """Return the name under which an operator finds a property in the CIB."""
    old = f"stonith-{suffix}"
    return RENAMED[old] if RENAMED[old] in properties else old


def milliseconds(text: str, default: float) -> float:
    """Read a Pacemaker duration such as ``60s``, ``2min``, ``500ms`` or ``PT1M30S``; a bare number is seconds."""
    text = text.strip().lower()
    if re.fullmatch(r"pt(\d+[hms])+", text):
        return sum(int(number) * _MILLISECONDS[unit] for number, unit in re.findall(r"(\d+)([hms])", text))
    found = re.fullmatch(r"(\d+)\s*([a-z]*)", text)
    return int(found[1]) * _MILLISECONDS[found[2]] if found and found[2] in _MILLISECONDS else default
