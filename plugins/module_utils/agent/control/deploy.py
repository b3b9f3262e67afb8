# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a deploy reads and records on a node with pgha-agent."""

from __future__ import annotations

import json
import time
from pathlib import Path

from ...common.calls import Result, acts, reads
from ...common.runner import run
from . import gateway


def _lines(notes: dict[str, dict[str, str]]) -> str:
    return "".join(
        f"{name}: {key}={value}\n" for name, one in sorted(notes.items()) for key, value in sorted(one.items())
    )


@acts
def note(*, name: str, attributes: dict[str, str | None], path: Path = gateway.NOTES, check_mode: bool) -> Result:
    """Set attributes of a node. An empty value removes one, and those that are not named are kept.

    There is no CIB, so each node keeps in a file what a fencing check needs to know about one that is down.
    """
    before = gateway.notes(path)
    own = {key: value for key, value in {**before.get(name, {}), **attributes}.items() if value}
    after = {node: noted for node, noted in {**before, name: own}.items() if noted}
    if after != before and not check_mode:
        gateway.write_notes(after, path)
    return {"changed": after != before, "servers": after, "diff": {"before": _lines(before), "after": _lines(after)}}


@reads
def read_vips(*, path: Path) -> Result:
    """Return the ``vips`` in the installed settings of pgha-agent."""
    settings = json.loads(path.read_text(encoding="utf-8"))
    return {"vips": [address["ip"] for address in settings.get("addresses", ())]}


@reads
def look_for_primary(*, name: str, seconds: float) -> Result:
    """Return the ``promoted`` nodes as soon as there is exactly one, or else after that time."""
    deadline = time.monotonic() + seconds
    while True:
        promoted = [member.name for member in gateway.look(run, name).members if member.promoted]
        if len(promoted) == 1 or time.monotonic() >= deadline:
            return {"promoted": promoted}
        time.sleep(0.2)
