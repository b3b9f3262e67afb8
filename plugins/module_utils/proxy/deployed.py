# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells a deploy which proxies and which access rules a host already has."""

from __future__ import annotations

import re
from pathlib import Path

from ..common.calls import Result, reads
from ..common.runner import run
from . import installed

COLUMNS = ("type", "database", "user", "address", "method", "options")


def host_entries_in(text: str) -> list[dict[str, str]]:
    """Read the TCP entries of a file that this collection has written, without their options, which may be secret."""
    lines = (re.findall(r'(?:"[^"]*"|[^\s"])+', line) for line in text.splitlines() if line.startswith("host"))
    return [dict(zip(COLUMNS, [*fields[:5], ""], strict=True)) for fields in lines if len(fields) >= 5]


@reads
def read(*, hba_file: Path | None = None) -> Result:
    """Return the ``proxies``, and as ``hba`` the TCP entries of a pg_hba.conf without their options."""
    text = hba_file.read_text(encoding="utf-8", errors="replace") if hba_file and hba_file.is_file() else ""
    return {"proxies": installed.read(run), "hba": host_entries_in(text)}
