# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``pgha check``: a node's state as the result of a Nagios plugin.

Pure. This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator

from ...agent.control.nagios import CRITICAL, LEVEL_NAMES, OK, UNKNOWN, WARNING, perfdata
from ...model.codes import Severity
from ..rejoin import plan
from ..state.snapshot import PRIMARY, STOPPED, Snapshot

STALE = "pgha-observer has published no current state: run 'systemctl status pgha-observer'"


def findings(state: Snapshot, *, streaming: bool) -> Iterator[tuple[int, str]]:
    """Yield what is wrong, each with its level.

    :param streaming: the service runs on every node, and not only on the one that has the disk.
    """
    manager, service, follows = state.manager, state.service, state.vitals.site_view.phase.unmanaged
    if not manager.running:
        yield CRITICAL, f"the cluster manager does not answer on {state.name}"
        return
    if not manager.quorum:
        yield CRITICAL, f"{state.name} has no quorum"
    elif not manager.primary and not follows:
        yield (WARNING, "a switchover is in progress") if manager.switchover else (CRITICAL, "there is no primary")
    yield from ((CRITICAL, f"fencing of {node} failed") for node, one in manager.fencing.items() if one == "failed")
    yield from ((WARNING, f"etcd on {name} is down or without quorum") for name, up in manager.etcd.items() if not up)
    if state.rejoin.state == plan.WAITING:
        yield CRITICAL, f"{state.name} does not rejoin by itself: {state.rejoin.reason}"
    elif state.rejoin.state in (plan.PENDING, plan.RUNNING, plan.FAILED):
        yield WARNING, f"the rejoin of {state.name} is {state.rejoin.state}: {state.rejoin.reason}"
    elif not state.role and (streaming or manager.role or service.state != STOPPED):
        text = f"the service on {state.name} is {service.state}"
        text += f", and the cluster manager has it as {manager.role or 'stopped'}" * (not follows)
        yield WARNING if manager.paused or manager.switchover else CRITICAL, text
    if state.backup and state.role == PRIMARY:
        yield from ((WARNING, one.message) for one in state.backup.problems())
    if state.backup:
        yield from ((WARNING, one.message) for one in state.backup.verification_problems())
    for problem in (
        *state.vitals.problems(state.name),
        *state.vitals.space_problems(state.name),
        *state.vitals.rehearsal_problems(state.name),
    ):
        yield CRITICAL if problem.severity is Severity.CRITICAL else WARNING, problem.message
    if manager.paused:
        yield WARNING, "maintenance mode is on: there is no automatic failover"
    elif manager.primary and not state.redundant:
        yield WARNING, f"no node could take over from {manager.primary}"


def check(state: Snapshot | None, warning: int, critical: int, *, streaming: bool) -> tuple[int, str]:
    """Return the exit status and the output line.

    :param warning: the replication lag in bytes from which the result is WARNING; likewise ``critical``.
    """
    if state is None:
        return UNKNOWN, f"PGHA UNKNOWN - {STALE}"
    found, lag = list(findings(state, streaming=streaming)), state.lag_bytes
    if lag is not None and lag >= min(warning, critical):
        found.append((CRITICAL if lag >= critical else WARNING, f"the replication lag is {lag} bytes"))
    worst = max((level for level, _text in found), default=OK)
    text = "; ".join(text for level, text in found if level == worst)
    site = state.vitals.site_view
    well = f"follows {site.source}" if site.phase.unmanaged else "the cluster is redundant"
    text = text or f"{state.name} is {state.role or 'passive'}, and {well}"
    values = perfdata(lag, (warning, critical), redundant=state.redundant, primary=state.role == PRIMARY)
    # A bar would start the performance data.
    return worst, f"PGHA {LEVEL_NAMES[worst]} - {text.replace('|', '/')} | {values}"
