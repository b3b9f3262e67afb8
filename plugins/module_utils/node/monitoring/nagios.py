# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``pgha check``: a node's state as the result of a Nagios plugin.

Pure.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ...agent.control.nagios import CRITICAL, LEVEL_NAMES, OK, UNKNOWN, WARNING, WORST_FIRST, perfdata
from ...model.codes import Code, Severity
from ..rejoin import plan
from ..state.snapshot import PRIMARY, STOPPED, Snapshot

STALE = "pgha-observer has published no current state: run 'systemctl status pgha-observer'"
NO_VERDICT = "pgha-observer has published no verdict: run 'journalctl -u pgha-observer'"


def _level(state: Snapshot, finding: Mapping[str, str]) -> int:
    """The severity, except where the operator is needed at once, or a switchover explains the finding."""
    code, manager = finding["code"], state.manager
    if code == Code.NO_PRIMARY.code and manager.switchover:
        return WARNING
    if code == Code.FENCING_NOT_VERIFIED.code and "failed" in manager.fencing.values():
        return CRITICAL
    urgent = code in (Code.MANAGER_NOT_RUNNING.code, Code.REJOIN_WAITING.code)
    return CRITICAL if urgent or finding["severity"] == Severity.CRITICAL else WARNING


def _without_role(state: Snapshot, *, streaming: bool) -> Iterator[tuple[int, str]]:
    """Yield why the health routes send no client to this node, unless it is passive or has a rejoin to explain that."""
    manager, service = state.manager, state.service
    passive = not streaming and not manager.role and service.state == STOPPED
    rejoining = state.rejoin.state in (plan.PENDING, plan.RUNNING, plan.FAILED, plan.WAITING)
    if state.role or passive or rejoining or not manager.running:
        return
    text = f"the service on {state.name} is {service.state}"
    if not state.vitals.site_view.phase.unmanaged:
        text += f", and the cluster manager has it as {manager.role or 'stopped'}"
    yield WARNING if manager.paused or manager.switchover else CRITICAL, text


def findings(state: Snapshot, *, streaming: bool) -> Iterator[tuple[int, str]]:
    """Yield what pgha-observer has found to be wrong, each with its level.

    :param streaming: the service runs on every node, and not only on the one that has the disk.
    """
    manager = state.manager
    if not state.state:
        yield UNKNOWN, NO_VERDICT
    if manager.switchover and not manager.primary:
        yield WARNING, "a switchover is in progress"
    yield from ((_level(state, one), one["message"]) for one in state.findings)
    yield from _without_role(state, streaming=streaming)
    explained = manager.paused or any(one["code"] == Code.NOT_REDUNDANT.code for one in state.findings)
    if manager.primary and not state.redundant and not explained:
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
    worst = min((level for level, _text in found), key=WORST_FIRST.index, default=OK)
    text = "; ".join(text for level, text in found if level == worst)
    site = state.vitals.site_view
    well = f"follows {site.source}" if site.phase.unmanaged else "the cluster is redundant"
    text = text or f"{state.name} is {state.role or 'passive'}, and {well}"
    values = perfdata(lag, (warning, critical), redundant=state.redundant, primary=state.role == PRIMARY)
    # A bar would start the performance data.
    return worst, f"PGHA {LEVEL_NAMES[worst]} - {text.replace('|', '/')} | {values}"
