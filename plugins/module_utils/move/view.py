# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads how a move is doing, for the status, the metrics and the alerts. It needs no file on the node."""

from __future__ import annotations

import contextlib
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from ..common.errors import PghaError, one_line
from ..model.move import MoveView
from ..postgres import conninfo
from ..postgres.gateway import SUPERUSER
from . import stream
from .side import Record, Side

SECONDS = 8.0
"""The status must return beside a source that hangs."""


def _as_source(own: Side, record: Record, view: MoveView) -> MoveView:
    idle = [name for name in record.databases if not (slot := stream.slot(own, name)) or not slot.active]
    problem = f"nothing reads the changes of {', '.join(idle)}" if idle else ""
    return replace(view, streaming=not idle, problem=problem)


def _as_copy(own: Side, record: Record, view: MoveView) -> MoveView:
    found = {name: stream.subscription(own, name) for name in record.databases}
    if not (first := next(filter(None, found.values()), None)):
        return replace(view, problem="it has no subscription", broken=bool(record.copied))
    lags, seconds, login = [], [], conninfo.parameters(first.conninfo)
    with contextlib.closing(Side(record.peer, login, {}, seconds=SECONDS)) as source:
        for name in sorted({*source.databases(), *found}):
            if name not in record.copied:
                return replace(view, problem=f"the copy of {name} is not complete")
            if damage := stream.damage(source, own, name):
                return replace(view, problem=damage, broken=True)
            subscription, slot = found[name], stream.slot(source, name)
            if not subscription or not slot or subscription.behind is None:
                return replace(view, problem=f"the apply worker of {name} fails; its error is in the server log")
            lags.append(slot.lag_bytes or 0)
            seconds.append(slot.lag_seconds or 0)
            # An idle source sends nothing for a long time.
            if lags[-1] > 2**20:
                seconds.append(subscription.behind)
    return replace(view, streaming=True, lag_bytes=max(lags), lag_seconds=max(seconds))


def read(login: Mapping[str, Any], view: MoveView) -> MoveView:
    """Complete what a primary's record says."""
    try:
        with contextlib.closing(Side("this cluster", login, {}, SUPERUSER, SECONDS)) as own:
            return (_as_source if view.writable else _as_copy)(own, own.record, view)
    except PghaError as error:
        return replace(view, problem=one_line(error, 300))
