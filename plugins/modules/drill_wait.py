#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waits until a node has recovered from a fault."""

from __future__ import annotations

DOCUMENTATION = r"""
module: drill_wait
short_description: Wait until a node has recovered from a fault of a drill
version_added: 0.2.0
description:
  - Reads the state that pgha-observer publishes.
extends_documentation_fragment:
  - pgha.cluster.attributes.info
  - pgha.cluster.attributes.internal
options:
  until:
    description:
      - V(member) waits until the node has a role in a cluster with a primary, or needs the operator to rebuild it.
      - V(redundant) waits until the node has had no problem for O(steady) seconds.
      - V(now) does not wait.
    type: str
    choices: [member, redundant, now]
    required: true
  steady:
    description: For how many seconds V(redundant) must hold.
    type: float
    default: 3
  timeout:
    description: The most seconds to wait.
    type: float
    default: 900
"""

EXAMPLES = r"""
- name: Wait until the cluster is redundant again
  pgha.cluster.drill_wait:
    until: redundant
"""

RETURN = r"""
primary:
  description: The primary.
  returned: success
  type: str
candidates:
  description: The nodes that could take over.
  returned: success
  type: list
  elements: str
needs_rebuild:
  description: The node is a former primary that does not rejoin by itself.
  returned: success
  type: bool
events:
  description: The events that the node has recorded.
  returned: with V(now)
  type: list
  elements: dict
"""

import time
from collections.abc import Callable
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.common.wait import poll_until
from ..module_utils.node import config
from ..module_utils.node.monitoring import events, nagios
from ..module_utils.node.rejoin.plan import WAITING
from ..module_utils.node.state import snapshot
from ..module_utils.node.state.snapshot import Snapshot

POLL_SECONDS = 0.2


def missing(state: Snapshot | None, until: str, *, streaming: bool) -> str:
    """Return what the node still lacks; empty if the wait is over."""
    if state is None:
        return nagios.STALE
    problems = [text for _level, text in nagios.findings(state, streaming=streaming)]
    problems += [f"{name} is {one}" for name, one in state.manager.members.items() if one != "online"]
    passive = not streaming and state.manager.primary != state.name
    if until == "member" and state.manager.primary and (state.role or passive or state.rejoin.state == WAITING):
        return ""
    return "; ".join(problems)


def work(
    params: dict[str, Any],
    read: Callable[[], Snapshot | None],
    *,
    streaming: bool,
    clock: Callable[[], float] = time.monotonic,
    pause: Callable[[float], None] = time.sleep,
) -> dict[str, Any]:
    """Poll until the condition has held for long enough."""
    state, why, since = read(), "", clock()
    steady = params["steady"] if params["until"] == "redundant" else 0.0

    def recovered() -> bool:
        nonlocal state, why, since
        state = read()
        if why := missing(state, params["until"], streaming=streaming):
            since = clock()
        return not why and clock() - since >= steady

    def late() -> PghaError:
        return PghaError(f"The cluster has not recovered within {params['timeout']:g} seconds: {why or 'it flaps'}.")

    if params["until"] != "now":
        poll_until(recovered, clock() + params["timeout"], late, POLL_SECONDS, clock=clock, pause=pause)
    known = state or Snapshot("", "", "")
    found = {"primary": known.manager.primary, "candidates": known.manager.candidates}
    result = {"changed": False, **found, "needs_rebuild": known.rejoin.state == WAITING}
    return result | ({"events": events.read_log()} if params["until"] == "now" else {})


def main() -> None:
    """Entry point."""
    arguments = {
        "until": {"type": "str", "choices": ["member", "redundant", "now"], "required": True},
        "steady": {"type": "float", "default": 3},
        "timeout": {"type": "float", "default": 900},
    }
    run_module(
        arguments,
        lambda module: work(module.params, lambda: snapshot.read(time.monotonic()), streaming=config.load().streaming),
    )


if __name__ == "__main__":
    main()
