# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the cause of a failure in the server log. It returns only known kinds of message, and so no query text."""

from __future__ import annotations

import contextlib
import os
import re
from pathlib import Path

from ..common.system.proc import text_of
from ..common.text.redaction import redacted

TAIL_BYTES, QUOTE_CHARACTERS = 256 * 1024, 300
_ENTRY = re.compile(
    r"\b(LOG|WARNING|ERROR|FATAL|PANIC|DETAIL|HINT|STATEMENT|CONTEXT|QUERY|NOTICE|INFO|DEBUG):  (?:[0-9A-Z]{5}: )?(.*)"
)
_READY = "database system is ready to accept"
TOPICS = {
    "start": (
        r"PANIC .*|FATAL (could not (access|bind|create|load|locate|map|open|read|write|fsync)|data directory|"
        r"directory |private key|lock file|requested timeline|recovery |configuration file|database files|"
        r"too many replication|logical replication slot|hot standby).*|"
        r"LOG (startup process|server process|checkpointer process).* was terminated by signal.*",
        _READY,
    ),
    "streaming": (
        r"(FATAL|ERROR) (streaming replication receiver .* )?could not (connect to the primary|receive data from WAL|"
        r"start WAL streaming|load library).*|FATAL (highest timeline|database system identifier differs).*|"
        r"LOG new timeline \d+ forked off.*",
        "started streaming WAL",
    ),
    "waiting": (r"LOG waiting for WAL to become available.*", _READY),
    "archive": (r"(LOG|FATAL|WARNING|ERROR) (archive command |archive file |archive directory ).*", ""),
    "checksums": (r"(WARNING|ERROR|LOG) (page verification failed|invalid page in block).*", ""),
}
"""The messages that explain a failure, and the beginning of the one that ends it."""


def tail(path: Path) -> str:
    """Return the end of a log; empty if it cannot be read."""
    # Not a FIFO's.
    with contextlib.suppress(OSError), os.fdopen(os.open(path, os.O_RDONLY | os.O_NONBLOCK), "rb") as opened:
        opened.seek(max(opened.seek(0, os.SEEK_END) - TAIL_BYTES, 0))
        return opened.read().decode(errors="replace")
    return ""


def collected(data: Path) -> str:
    """Return the end of the logging collector's file, if that is in use."""
    found = re.search(r"(?m)^stderr (.*)", text_of(data / "current_logfiles"))
    return tail(data / found[1]) if found else ""


def causes(text: str) -> dict[str, str]:
    """Return the last message of each topic, unless the failure has ended since."""
    found: dict[str, str] = {}
    # The further lines of a statement begin with a tab.
    for entry in filter(None, (_ENTRY.search(line) for line in text.split("\n") if not line.startswith("\t"))):
        for topic, (pattern, end) in TOPICS.items():
            if re.fullmatch(pattern, f"{entry[1]} {entry[2]}"):
                found[topic] = redacted(entry[2], ())[:QUOTE_CHARACTERS]
            elif end and entry[1] == "LOG" and entry[2].startswith(end):
                found.pop(topic, None)
    return found
