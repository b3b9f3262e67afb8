# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where pgBackRest finds a stanza's options. The archive command imports this for each WAL file, so it stays small."""

from __future__ import annotations

import os
from pathlib import Path

DIRECTORY = Path("/etc/pgbackrest/conf.d")


def options_file(stanza: str) -> Path:
    """Return the file with pgBackRest's options for a stanza."""
    return DIRECTORY / f"pgha-{stanza}.conf"


def only_own_options(stanza: str) -> list[str]:
    """Return the argument with which pgBackRest reads no other file, and so no ``[global]`` section.

    A stanza's section cannot override all of those options: ``repo2-path`` and ``exclude`` have no neutral value.
    """
    return [f"--config={path}"] if os.access(path := options_file(stanza), os.F_OK) else []
