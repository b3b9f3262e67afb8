# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the target of a restore from the run options.

Pure. This module util is private to the collection.
"""

from __future__ import annotations

import re
from typing import Any

from ...backup.target import LATEST, LSN, NAME, TIME, XID, Target
from ...common.errors import PghaError
from ...postgres.model import Lsn
from .times import moment

MAX_NAME_BYTES = 63


def restore_target(to: Any, point: Any, timeline: Any, before: Any = "") -> Target:
    """Return the target.

    :raises PghaError: there is none, there are two, or it cannot be read.
    """
    if isinstance(timeline, bool) or not isinstance(timeline, int) or timeline < 0:
        raise PghaError(f"pgha_restore_timeline must be the number of a timeline, not {timeline!r}.")
    text, name = str(to).strip(), str(point)
    if [bool(text), bool(name), before != ""].count(True) != 1:
        raise PghaError(
            "A restore needs exactly one target. Nothing was changed.",
            next_step="add -e pgha_restore_to=<time, LSN or latest>, or -e pgha_restore_point=<name>",
        )
    if before != "":
        if not re.fullmatch("[0-9]+", str(before)):
            raise PghaError(f"pgha_restore_before must be the ID of a transaction, not {before!r}.")
        # pg_current_xact_id() includes the number of wraparounds.
        return Target(XID, str(int(before) % 2**32), timeline)
    if name:
        if len(name.encode()) > MAX_NAME_BYTES or not name.isprintable():
            raise PghaError(f"pgha_restore_point must be one line of at most {MAX_NAME_BYTES} bytes.")
        return Target(NAME, name, timeline)
    if text.lower() == LATEST:
        return Target(LATEST, "", timeline)
    if re.fullmatch("[0-9A-Fa-f]{1,8}/[0-9A-Fa-f]{1,8}", text):
        return Target(LSN, str(Lsn.parse(text)), timeline)
    return Target(TIME, moment(text).isoformat(" "), timeline)
