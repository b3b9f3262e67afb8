# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves a resource to another node, without leaving a constraint behind."""

from __future__ import annotations

from ..common.errors import PghaError
from ..postgres.pooler import Poolers
from . import parse, plan_node
from .gateway import Gateway

_MONITOR_SECONDS = 45
"""Twice the longest interval of a monitor that sets a promotion score."""


def places(gateway: Gateway, name: str, node: str) -> list[str]:
    """Return the nodes on which a resource that is to move to this node runs, or part of it."""
    return plan_node.nodes_of(parse.parse_monitor(gateway.must_monitor()), name, node)


def move(gateway: Gateway, name: str, before: list[str], node: str, poolers: Poolers, *, wait: int) -> None:
    """Move it from the nodes ``before`` with PgBouncer paused, and verify its location."""

    def not_moved() -> PghaError:
        return PghaError(
            f"{name} did not move to {node}: it is on {', '.join(places(gateway, name, node)) or 'no node'}.",
            next_step="run the status playbook or 'crm_mon -1rf' to see what prevents the move",
        )

    poolers = poolers.checked()
    poolers.pause()
    try:
        gateway.move(name, node, wait)
        gateway.settle(wait)
        if places(gateway, name, node) == before:
            # A disk that has just resynced gets its promotion score only at its next monitor.
            gateway.wait_until(lambda: places(gateway, name, node) != before, min(wait, _MONITOR_SECONDS), not_moved)
            gateway.settle(wait)
    finally:
        poolers.resume()
        # A leftover constraint would pin the resource to that node in the next failure, too.
        gateway.clear(name, node)
    gateway.settle(wait)
    if places(gateway, name, node) != [node]:
        raise not_moved()
