# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries the settings that change the results of queries from an adopted server, a source or a backup to each node.

They are in no WAL, so without them a failover or a promotion would move the time zone, and full-text lookups would
miss rows. Every other file in ``conf.d`` overrides them.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

from ...common.files import write_atomically
from . import auto_conf, conf_lines
from .result_settings import OF_SERVER

FILE = "conf.d/00-pgha-inherited.conf"
SAVED = "pgha-settings.conf"
"""In the data directory, because a backup holds nothing else. PostgreSQL does not read it."""
NAMES = frozenset(OF_SERVER)
_HEADER = "# From the server that this cluster has taken over. To change one, set it in pgha_postgresql_settings.\n"


def text_of(settings: Mapping[str, str], config_directory: Path) -> str:
    """Return the file for a server's settings, without those of the inventory; empty if none is left."""
    deployed = config_directory / "conf.d/50-pgha.conf"
    wanted = NAMES - set(auto_conf.names(deployed.read_text(encoding="utf-8")) if deployed.exists() else ())
    kept = dict(sorted((name.lower(), value) for name, value in settings.items() if name.lower() in wanted))
    return auto_conf.assigned(_HEADER, kept) if kept else ""


def of_adopted(config_directory: Path) -> str:
    """Return the file for the server in this directory. A clone copies what ALTER SYSTEM has set."""
    lines = conf_lines.read(config_directory / "postgresql.conf", config_directory)
    return text_of({line.name: line.value for line in lines if line.file.name != auto_conf.NAME}, config_directory)


def read(config_directory: Path) -> str:
    """Return the file that a node has; empty if it has none."""
    path = config_directory / FILE
    return path.read_text(encoding="utf-8") if path.exists() else ""


def save(config_directory: Path, data: Path) -> None:
    """Record a server's settings for its next backup, wherever they are set."""
    lines = conf_lines.in_effect(conf_lines.read(config_directory / "postgresql.conf", data))
    text = auto_conf.assigned("", {name: lines[name].value for name in sorted(NAMES & lines.keys())})
    if not (path := data / SAVED).exists() or path.read_text(encoding="utf-8") != text:
        write_atomically(path, text, 0o600)


def restore(data: Path, config_directory: Path) -> None:
    """Give a node the settings of the server whose backup is in ``data``. Release 0.4.0 has saved none."""
    lines = conf_lines.of_file(data / SAVED) if (data / SAVED).exists() else ()
    if text := text_of({line.name: line.value for line in lines}, config_directory):
        write_atomically(config_directory / FILE, text, 0o644)
