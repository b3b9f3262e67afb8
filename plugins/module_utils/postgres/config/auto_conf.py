# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and edits postgresql.auto.conf, the file that ALTER SYSTEM writes.

It overrides every other configuration file, including the deployed ones, and a base backup copies it.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from pathlib import Path

from ...common.files import write_atomically

NAME = "postgresql.auto.conf"
CONNECTION = frozenset({"primary_conninfo", "primary_slot_name", "synchronous_standby_names"})


def is_connection(name: str) -> bool:
    """Return whether a setting selects the upstream server, a recovery target or the synchronous standbys."""
    return name in CONNECTION or name.startswith("recovery_target")


def _name(line: str) -> str:
    found = re.match(r"\s*([A-Za-z_][\w.]*)", line)
    return found.group(1).lower() if found else ""


def read(data_directory: Path) -> str:
    """Return the file's text, or an empty string if there is no file."""
    place = data_directory / NAME
    return place.read_text(encoding="utf-8", errors="surrogateescape") if place.exists() else ""


def names(text: str) -> list[str]:
    """Return the names of the settings in the text."""
    return sorted({name for line in text.splitlines() if (name := _name(line))})


def without(text: str, unwanted: Callable[[str], bool]) -> str:
    """Return the text without the settings that ``unwanted`` selects."""
    return "".join(f"{line}\n" for line in text.splitlines() if not unwanted(_name(line)))


def assigned(text: str, wanted: Mapping[str, str]) -> str:
    """Return the text of a configuration file with these settings replacing any earlier values."""
    quoted = {name: value.replace("\\", "\\\\").replace("'", "''") for name, value in wanted.items()}
    kept = without(text, lambda name: name in wanted)
    return kept + "".join(f"{name} = '{value}'\n" for name, value in quoted.items())


def replace(data_directory: Path, text: str) -> None:
    """Replace the file atomically. The server must be stopped, because a running one writes this file too."""
    if text != read(data_directory):
        write_atomically(data_directory / NAME, text, 0o600)
