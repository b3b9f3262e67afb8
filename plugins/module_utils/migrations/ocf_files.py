# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the files that the resource agents of earlier releases have stored."""

from __future__ import annotations

from pathlib import Path

from ..common.system.users import acting_as
from ..ocf.conf_files import HEADER
from ..postgres.local.upstream import read
from ..quorum.model import Record
from ..quorum.serialization import CHECKSUM, read_record


def newest_record(copy: Record, text: str) -> Record:
    """Return the copy, unless release 0.3.0 has stored a later record: it writes neither a checksum nor the copy.

    :param text: the content of the record's file.
    """
    if f'"{CHECKSUM}":' not in text and isinstance(stored := read_record(text), Record):
        return max(copy, stored, key=lambda record: (record.term, record.config.version))
    return copy


def keeps_upstream(record: Record, recovery: Path, owner: str) -> bool:
    """Return whether a standby keeps the upstream that release 0.2.0 has set, the VIP, until the primary has a term.

    :param owner: PostgreSQL's user, to whom the file ``recovery`` belongs.
    """
    if record.config.term:
        return False
    with acting_as(owner):
        return recovery.exists() and HEADER not in read(recovery)
