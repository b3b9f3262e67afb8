# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Drops the slots that a Patroni member created before its promotion, once Patroni's own slots have taken over."""

from __future__ import annotations

from collections.abc import Callable, Collection
from typing import Any

from ..model.replication import slot_name
from .state.snapshot import PRIMARY, STANDBY, ServiceView

DROP = """
SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
WHERE slot_name = ANY ('{{{names}}}') AND NOT active
  AND (NOT pg_is_in_recovery() OR EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming'))
"""


def release(ask: Callable[[str], list[Any]], service: ServiceView, nodes: Collection[str]) -> None:
    """On a primary, drop the slot of each node that streams. On a former primary that streams, drop all."""
    served: Collection[str] = ()
    if service.state == PRIMARY:
        served = [replica["name"] for replica in service.replicas if replica["state"] == "streaming"]
    elif service.state == STANDBY and service.streaming:
        served = nodes
    if served:
        ask(DROP.format(names=",".join(map(slot_name, served))))
