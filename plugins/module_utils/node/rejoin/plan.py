# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a former primary rejoins by itself now, later or never. See docs/adr/automatic-rejoin.md.

Pure.
"""

from __future__ import annotations

import math
from dataclasses import dataclass, replace

from ...common.unknown import Unknown
from ..state.snapshot import RejoinView

IDLE = "idle"
PENDING = "pending"
"""It will rejoin by itself when it can."""
RUNNING = "running"
FAILED = "failed"
"""An attempt failed, and there will be another."""
WAITING = "waiting"
"""It needs the operator."""
DONE = "done"
HELD = "held"
"""A rebuild or a restore has taken over."""

DELAYS = (0.0, 10.0, 30.0, 120.0, 600.0)
"""The seconds before each attempt. An attempt costs the primary a checkpoint and a copy, so there are no more."""
RECHECK_SECONDS = 30.0
"""The interval of the read-only check while disk space is short or a clone would be needed."""
REBUILD = "run rebuild_standby.yml"


@dataclass(frozen=True)
class Situation:
    """What the cluster manager knows about this node.

    :ivar needed: it is kept stopped, as a former primary or as a standby that is ahead of the new primary.
    :ivar doubt: why its diverged WAL may hold an acknowledged commit; empty if it provably holds none.
    :ivar obstacle: why it cannot rejoin at the moment.
    """

    needed: bool = False
    doubt: str = ""
    obstacle: str = ""


@dataclass(frozen=True)
class Ledger:
    """The attempts since this node was last a working member. It is stored before each one starts.

    :ivar outcome: that of the last run: ``running``, ``failed``, ``waiting``, ``done`` or ``held``.
    :ivar at: when that was written, in Unix time.
    :ivar since: the same for the first run.
    """

    attempts: int = 0
    outcome: str = ""
    message: str = ""
    at: float = 0.0
    since: float = 0.0

    @property
    def unfinished(self) -> bool:
        """Whether an attempt has taken the node out of the cluster, and nothing has brought it back."""
        return self.attempts > 0 and self.outcome not in (DONE, HELD)


def waited(ledger: Ledger, now: float) -> float:
    """Return for how long the node has tried to rejoin. The last attempt waits for no connection slot."""
    if ledger.attempts >= len(DELAYS) - 1:
        return math.inf
    return now - ledger.since if ledger.since else 0.0


def _has_passed(seconds: float, ledger: Ledger, now: float) -> bool:
    # A clock that was set back must not delay the rejoin by that much.
    return not 0 <= now - ledger.at < seconds


def _for_operator(situation: Situation, mode: str, ledger: Ledger) -> str:
    if situation.doubt:
        return f"{situation.doubt}; {REBUILD}, which keeps its data aside"
    if mode == "manual":
        return f"pgha_rejoin is manual; {REBUILD}"
    if ledger.attempts >= len(DELAYS):
        return (
            f"{ledger.attempts} attempts have failed, the last with: {ledger.message or 'an interruption'}; {REBUILD}"
        )
    return ""


def decide(
    situation: Situation, mode: str, ledger: Ledger | Unknown, now: float, *, running: bool = False
) -> tuple[RejoinView, bool]:
    """Return the state of the rejoin, and whether a run is due.

    :param mode: the value of ``pgha_rejoin``.
    :param running: a run is in progress.
    """
    if isinstance(ledger, Unknown):
        # It may have held the node for a playbook, or counted the last attempt.
        return decide(replace(situation, doubt=situation.doubt or ledger.reason), mode, Ledger(), now)

    def view(state: str, reason: str = "") -> RejoinView:
        return RejoinView(state, reason, ledger.attempts)

    if running and ledger.outcome == RUNNING:
        return view(RUNNING, ledger.message), False
    # Just after a run, the cluster manager's report may be from before it.
    just_done = ledger.outcome == DONE and not _has_passed(DELAYS[1], ledger, now)
    if not situation.needed or ledger.outcome == HELD or just_done:
        return view(IDLE), False
    # With an obstacle, such as a missing primary, this node may yet be the one to promote.
    if situation.obstacle:
        return view(PENDING, situation.obstacle), False
    if reason := _for_operator(situation, mode, ledger):
        return replace(view(WAITING, reason), manual=mode == "manual" and not situation.doubt), False
    if ledger.outcome == WAITING:
        return view(WAITING, ledger.message), not running and _has_passed(RECHECK_SECONDS, ledger, now)
    delay = DELAYS[max(ledger.attempts, ledger.outcome == FAILED)]
    due = not running and _has_passed(delay, ledger, now)
    return (view(FAILED, ledger.message) if ledger.outcome == FAILED else view(PENDING, "about to start")), due
