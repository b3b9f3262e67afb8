# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps logical failover slots usable after a failover, on PostgreSQL 17 and later (docs/adr/failover-slots.md)."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection
from pathlib import Path
from typing import Any

from ..common.files import write_atomically
from ..model.replication import slot_name
from .state.snapshot import PRIMARY, STANDBY, ServiceView

FILE = "failover-slots.conf"
"""In the observer's state directory; the deployed settings include it."""
SETTINGS = "SELECT current_setting('synchronous_standby_names'), current_setting('synchronized_standby_slots')"
DROP_STALE = """
SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
WHERE failover AND NOT synced AND NOT active AND pg_is_in_recovery()
"""


def awaited(synchronous_names: str, streaming: Collection[str], nodes: Collection[str]) -> list[str] | None:
    """Return the slots that a change must reach before a logical client gets it; None to keep the current ones.

    While commits wait for a standby that does not stream, that standby may be taking over. Only the cluster manager can
    rule that out, and it then stops waiting for it.
    """
    listed = re.findall(r"[\w.-]+", synchronous_names.lower())
    named = {node for node in nodes if node.lower() in listed}
    return sorted(map(slot_name, streaming)) if named <= set(streaming) else None


def maintain(ask: Callable[[str], list[Any]], service: ServiceView, nodes: Collection[str], directory: Path) -> None:
    """Set ``synchronized_standby_slots``; on a former primary, drop the slots that block their own synchronisation."""
    if service.state not in (PRIMARY, STANDBY) or not nodes:
        return
    names, current = ask(SETTINGS)[0]
    streaming = [one["name"] for one in service.replicas if one["state"] == "streaming"]
    slots = awaited(names, streaming, nodes) if service.state == PRIMARY else []
    if service.streaming:
        ask(DROP_STALE)
    if slots is None:
        return
    wanted, path = ", ".join(slots), directory / FILE
    line = f"synchronized_standby_slots = '{wanted}'\n"
    if not path.exists() or path.read_text(encoding="utf-8") != line:
        write_atomically(path, line, 0o644)
    if current != wanted:
        ask("SELECT pg_reload_conf()")
