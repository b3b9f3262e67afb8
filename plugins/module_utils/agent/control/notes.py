# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster with pgha-agent has no CIB, so each node keeps in a file what a fencing check needs of one that is down."""

from __future__ import annotations

from pathlib import Path

from ...common.calls import Result, acts
from . import gateway


def _lines(notes: dict[str, dict[str, str]]) -> str:
    return "".join(
        f"{name}: {key}={value}\n" for name, one in sorted(notes.items()) for key, value in sorted(one.items())
    )


@acts
def record(*, name: str, attributes: dict[str, str | None], path: Path = gateway.NOTES, check_mode: bool) -> Result:
    """Set attributes of a node. An empty value removes one, and those that are not named are kept."""
    before = gateway.notes(path)
    own = {key: value for key, value in {**before.get(name, {}), **attributes}.items() if value}
    after = {node: noted for node, noted in {**before, name: own}.items() if noted}
    if after != before and not check_mode:
        gateway.write_notes(after, path)
    return {"changed": after != before, "servers": after, "diff": {"before": _lines(before), "after": _lines(after)}}
