# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rewrites the configuration of a stopped primary, so that it needs nothing of the cluster."""

from __future__ import annotations

import re
from collections.abc import Callable
from pathlib import Path

from ...common.files import edit
from . import auto_conf, start_guard

_OUR_INCLUDE = re.compile(
    rf"(?m)^[ \t]*include\w*[ \t=]+'(/var/lib/pgha[^']*|[^']*{re.escape(start_guard.NAME)})'.*\n?"
)
_STANDBYS = ("synchronized_standby_slots", "sync_replication_slots")
_OUR_ARCHIVE = "pgha-pgbackrest-archive"


def _edit(path: Path, change: Callable[[str], str]) -> None:
    if path.is_file() and not path.is_symlink():
        edit(path, change)


def without_cluster(text: str) -> str:
    """Return a configuration file without what waits for a standby, or needs a service of the cluster."""
    archives = _OUR_ARCHIVE in text
    return auto_conf.without(
        _OUR_INCLUDE.sub("", text),
        lambda name: auto_conf.is_connection(name) or name in _STANDBYS or (archives and name.startswith("archive_")),
    )


def is_plain(config_directory: Path) -> bool:
    """Return whether :func:`configure` has completed."""
    return not (config_directory / start_guard.NAME).exists()


def configure(config_directory: Path, data_directory: Path) -> None:
    """Rewrite the files. The start guard goes last, so that nothing can start the server half done."""
    for signal in ("standby.signal", "recovery.signal"):
        (data_directory / signal).unlink(missing_ok=True)
    _edit(data_directory / auto_conf.NAME, without_cluster)
    _edit(config_directory / "conf.d/50-pgha.conf", without_cluster)
    _edit(config_directory / "start.conf", lambda _text: "auto\n")
    for directory in (data_directory, config_directory):
        _edit(directory / "postgresql.conf", lambda text: _OUR_INCLUDE.sub("", text))
    (config_directory / start_guard.NAME).unlink(missing_ok=True)
