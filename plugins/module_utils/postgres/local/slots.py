# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The physical replication slots of the local PostgreSQL."""

from __future__ import annotations

import shutil
from collections.abc import Collection, Iterable
from pathlib import Path

from .link import SqlSession

SLOT = (
    "SELECT pg_create_physical_replication_slot(%s, true) "
    "WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = %s)"
)
DROP = """
SELECT slot_name, pg_drop_replication_slot(slot_name) FROM pg_replication_slots
WHERE NOT active AND slot_type = 'physical' AND (slot_name = ANY (%s::text[]) OR starts_with(slot_name, %s))
"""


def create(session: SqlSession, names: Iterable[str], present: Collection[str] = ()) -> None:
    """Create those that are missing. They retain WAL at once."""
    for name in names:
        if name not in present:
            session.ask(SLOT, (name, name))


def drop(session: SqlSession, names: Iterable[str], prefix: str | None = None) -> list[str]:
    """Drop those with one of the names or the prefix, unless they are in use; return their names."""
    return [name for name, _void in session.ask(DROP, (list(names), prefix))]


def drop_while_stopped(data: Path, name: str) -> None:
    """Drop one. Unused on a standby, it would retain WAL until invalidated, and then block a new slot.

    This uses PostgreSQL's own method: at startup it removes a ``.tmp`` directory as the remains of a dropped slot.
    """
    slot, leaving = data / "pg_replslot" / name, data / "pg_replslot" / f"{name}.tmp"
    if slot.exists():
        shutil.rmtree(leaving, ignore_errors=True)
        slot.rename(leaving)
    shutil.rmtree(leaving, ignore_errors=True)
