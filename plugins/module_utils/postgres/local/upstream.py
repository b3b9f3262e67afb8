# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sets where the local standby streams from."""

from __future__ import annotations

from pathlib import Path

from ...common.files import write_atomically
from ...runtime.reserve import even_if_full
from ..config import auto_conf


def read(path: Path) -> str:
    """Return the text of a configuration file; empty without one."""
    return path.read_text(encoding="utf-8", errors="surrogateescape") if path.exists() else ""


def write(path: Path, text: str, mode: int = 0o644) -> bool:
    """Replace a configuration file if it differs; return whether PostgreSQL must reload."""
    if changed := read(path) != text:
        with even_if_full(path, text, mode):
            write_atomically(path, text, mode)
    return changed


def set_upstream(path: Path, conninfo: str, slot: str, rest: str = "", mode: int = 0o644) -> bool:
    """Write a file with the connection, which is empty for none; return whether it has changed.

    :param rest: its other content.
    """
    wanted = {"primary_conninfo": conninfo, "primary_slot_name": conninfo and slot}
    return write(path, auto_conf.assigned(rest, {**wanted, "recovery_target_timeline": "latest"}), mode)


def remove_overrides(data: Path, *further: str) -> bool:
    """Remove what ALTER SYSTEM has set for replication, because that file outranks ours; return whether it had any.

    That includes recovery targets: a standby that stops at one never catches up.
    """
    text = auto_conf.read(data)
    unwanted = {name for name in auto_conf.names(text) if auto_conf.is_connection(name) or name in further}
    return bool(unwanted) and write(data / auto_conf.NAME, auto_conf.without(text, unwanted.__contains__), 0o600)
