# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waits until a node has recovered from a fault, by the state that pgha-observer publishes."""

from __future__ import annotations

import time
from collections.abc import Callable

from ..common.calls import Result, reads
from ..common.errors import PghaError
from ..common.wait import poll_until
from ..node import config
from ..node.monitoring import events, nagios
from ..node.rejoin.plan import WAITING
from ..node.state import snapshot
from ..node.state.snapshot import Snapshot

POLL_SECONDS = 0.2


def _problems(state: Snapshot, *, streaming: bool) -> str:
    problems = [text for _level, text in nagios.findings(state, streaming=streaming)]
    problems += [f"{name} is {one}" for name, one in state.manager.members.items() if one != "online"]
    return "; ".join(problems)


def _wait(missing: Callable[[Snapshot], str], steady: float, timeout: float) -> Result:
    """Poll until nothing has been missing for ``steady`` seconds."""
    state, why, since = Snapshot("", "", ""), "", time.monotonic()

    def recovered() -> bool:
        nonlocal state, why, since
        found = snapshot.read(time.monotonic())
        state, why = found or state, missing(found) if found else nagios.STALE
        if why:
            since = time.monotonic()
        return not why and time.monotonic() - since >= steady

    def late() -> PghaError:
        return PghaError(f"The cluster has not recovered within {timeout:g} seconds: {why or 'it flaps'}.")

    poll_until(recovered, since + timeout, late, POLL_SECONDS, clock=time.monotonic, pause=time.sleep)
    manager = state.manager
    return {
        "primary": manager.primary,
        "candidates": manager.candidates,
        "needs_rebuild": state.rejoin.state == WAITING,
    }


@reads
def wait_for_member(timeout: float = 900) -> Result:
    """Wait until the node has a role in a cluster with a primary, or needs the operator to rebuild it."""
    streaming = config.load().streaming

    def missing(state: Snapshot) -> str:
        passive = not streaming and state.manager.primary != state.name
        if state.manager.primary and (state.role or passive or state.rejoin.state == WAITING):
            return ""
        return _problems(state, streaming=streaming)

    return _wait(missing, 0, timeout)


@reads
def wait_for_redundancy(steady: float = 3, timeout: float = 900) -> Result:
    """Wait until the node has had no problem for ``steady`` seconds."""
    streaming = config.load().streaming
    return _wait(lambda state: _problems(state, streaming=streaming), steady, timeout)


@reads
def read_events() -> Result:
    """Return the events of the node."""
    return {"events": events.read_log()}
