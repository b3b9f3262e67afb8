# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions of ``drill.yml``: which faults it runs, and whether it may.

A drill takes redundancy away on purpose, so it needs a cluster without any problem.
"""

from __future__ import annotations

import json
import time
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..common.calls import Result, acts, reads
from ..common.errors import UNCHANGED, PghaError
from ..common.verdict import Reason, Value, Verdict, judge, safe, unsafe
from ..drill import verdict as drill_verdict
from ..drill.faults import BY_CODE, Fault
from ..drill.html import as_html
from ..model.cluster import ClusterState
from ..model.config import Mode
from ..model.findings import problems
from ..site.takeover import Takeover
from ..stacks.registry import config_of, read_cluster
from ..status.report import Health, Status, assess
from ..status.text import table
from .reasons import SEE_STATUS, no_postgresql
from .standby_cluster import held, promotion_plan
from .switchover import ACCEPTABLE, choose, switchover_verdict

DATA_LOSS = "data_loss"


@dataclass(frozen=True)
class Plan:
    """The faults in order, and the verdict."""

    faults: tuple[Fault, ...]
    verdict: Verdict


def _arbitrates(cluster: ClusterState) -> bool:
    return cluster.config.etcd and cluster.capabilities.agent


def _replaces_sick_primary(cluster: ClusterState) -> bool:
    return cluster.capabilities.streaming and not cluster.capabilities.lease


def _default_faults(cluster: ClusterState) -> list[Fault]:
    """Lose a host by its fence device if there is one, and otherwise by isolating it."""
    fences = bool(cluster.config.fenced)
    isolates = _arbitrates(cluster) and not fences
    faults = [one for one in Fault if one is not Fault.HANG or _replaces_sick_primary(cluster)]
    return [one for one in faults if (fences or not one.fences) and (isolates or not one.isolates)]


def _fault_reasons(cluster: ClusterState, faults: Sequence[Fault], accepted: Collection[str]) -> Iterator[Reason]:
    if not cluster.config.fenced and (fencing := [one.code for one in faults if one.fences]):
        yield unsafe("no_fencing", f"{' and '.join(fencing)} needs fence devices, and this cluster has none.")
    if not _arbitrates(cluster) and (isolating := [one.code for one in faults if one.isolates]):
        yield unsafe("no_etcd", f"{' and '.join(isolating)} needs pgha_etcd on the stack vote.")
    if Fault.HANG in faults and not _replaces_sick_primary(cluster):
        yield unsafe("no_hang_detection", f"hang is not available: the stack {cluster.stack} has no write probe.")
    crashes = " and ".join(dict.fromkeys(one.code for one in faults if one.crashes))
    if crashes and cluster.config.mode is Mode.ASYNC:
        if len(cluster.nodes) > 2:
            yield unsafe("no_failover", f"In async mode, {len(cluster.nodes)} nodes do not fail over after {crashes}.")
        risk = f"In async mode, {crashes} can lose the latest commits of your own clients."
        yield safe(DATA_LOSS, f"{risk} That was accepted.") if DATA_LOSS in accepted else unsafe(DATA_LOSS, risk)
    if any(one.moves for one in faults) and cluster.primary:
        # What a switchover would interrupt or leave behind, a failover would too.
        target = choose(cluster) or cluster.others(cluster.primary.name)[0].name
        yield from switchover_verdict(cluster, target, accepted).reasons


def takeover_plan(status: Status, faults: Sequence[str], target: str, *, hold: bool) -> tuple[str, list[str]]:
    """Return the node of a standby cluster that becomes the test copy or is it, and the plan as text."""
    cluster = status.cluster
    if faults:
        raise PghaError(f"This is a standby cluster, whose drill takes no pgha_drill_faults. {UNCHANGED}")
    end = "It stays so until the next drill.yml." if hold else "Its writes are then discarded, and it follows again."
    if node := held(cluster):
        return node, [f"{node} is the test copy of an earlier run.", end]
    if status.health is not Health.OK or not status.redundant:
        found = "; ".join(problems(status.findings)) or "no other node would keep following"
        raise PghaError(f"The drill is refused: {found}. {UNCHANGED}", next_step=SEE_STATUS)
    # The services of release 0.3.0 do not report this, and would fail on the phase of a drill.
    if unproven := [node.name for node in cluster.nodes if not node.site.contained]:
        message = f"The drill is refused: pgha-site on {unproven[0]} has not compared its WAL with the source's."
        raise PghaError(message, next_step=f"run the deploy playbook, which updates it. {UNCHANGED}")
    node = promotion_plan(cluster, target, "", ()).node
    others = " and ".join(other.name for other in cluster.others(node))
    return node, [f"{node} becomes a writable test copy without a network, and {others} will keep following.", end]


def drill_plan(status: Status, wanted: Sequence[str], accepted: Collection[str], client: str) -> Plan:
    """Choose the faults and decide.

    :param wanted: the codes of the faults; empty for all that the cluster's fencing allows.
    :param client: the host that writes.
    """
    cluster = status.cluster
    reasons = [
        unsafe("unknown_fault", f"There is no fault {code}; pgha_drill_faults takes {', '.join(BY_CODE)}.")
        for code in wanted
        if code not in BY_CODE
    ]
    faults = [BY_CODE[code] for code in wanted if code in BY_CODE]
    if not wanted:
        faults = _default_faults(cluster)
    if cluster.node(client):
        reasons.append(unsafe("client_is_node", f"pgha_drill_client is {client}, which the drill may power off."))
    if cluster.units:
        reasons.append(no_postgresql(cluster))
    elif len(cluster.nodes) == 1:
        reasons.append(unsafe("single_node", f"{cluster.nodes[0].name} is the only node, so none could take over."))
    elif status.health is not Health.OK or not status.redundant:
        found = "; ".join(problems(status.findings))
        reasons.append(unsafe("not_healthy", f"The cluster is {status.health.value}: {found}."))
    else:
        reasons += [
            safe("healthy", "The cluster is healthy and redundant."),
            *_fault_reasons(cluster, faults, accepted),
        ]
    return Plan(tuple(faults), judge(reasons))


@reads
def check(
    observed: list[dict[str, Any]],
    expected: dict[str, Any],
    *,
    faults: Sequence[str] = (),
    accept: Sequence[str] = (),
    client: str = "localhost",
    target: str = "",
    hold: bool = False,
) -> Result:
    """Return the faults of a drill, or on a standby cluster the ``node`` that becomes the test copy.

    :param hold: that copy stays writable.
    """
    status = assess(read_cluster(observed, config_of(expected)))
    if status.cluster.follows:
        node, lines = takeover_plan(status, faults, target, hold=hold)
        return {"faults": [], "node": node, "lines": lines}
    if hold:
        raise PghaError("pgha_drill_hold is for a standby cluster, and this one is in production. Nothing was changed.")
    plan = drill_plan(status, faults, accept, client)
    if plan.verdict.blocks:
        codes = sorted({one.code for one in plan.verdict.reasons if one.value is not Value.SAFE})
        acceptable = set(codes) <= {*ACCEPTABLE, DATA_LOSS}
        raise PghaError(
            f"The drill is refused: {' '.join(plan.verdict.objections)} Nothing was changed.",
            next_step=f"to accept that, add -e pgha_accept={','.join(codes)}" if acceptable else SEE_STATUS,
        )
    lines = [reason.message for reason in plan.verdict.reasons]
    lines.append(f"The drill of {status.cluster.config.name} interrupts your clients with each of these faults:")
    lines += [f"{number}. {fault.title}" for number, fault in enumerate(plan.faults, 1)]
    return {"faults": [fault.code for fault in plan.faults], "lines": lines}


@acts
def write_report(
    expected: dict[str, Any],
    faults: list[str],
    directory: Path,
    *,
    figures: dict[str, Any] | None = None,
    events: Sequence[dict[str, Any]] = (),
    error: str = "",
    takeover: dict[str, Any] | None = None,
) -> Result:
    """Write the JSON and the HTML report. A drill that has not passed is a result, and not a failure.

    :param figures: the last ones of the traffic, if it ever ran.
    :param error: why the drill was aborted.
    :param takeover: on a standby cluster, what its node has recorded. The report is then of that alone.
    """
    now, about = time.gmtime(), {key: expected[key] for key in ("cluster", "stack", "mode")}
    about["finished"] = time.strftime("%Y-%m-%dT%H:%M:%SZ", now)
    if takeover:
        record = Takeover(**takeover)
        report, html, lines = record.report(about), record.as_html(about), record.lines()
    else:
        report = drill_verdict.report(about, faults, figures or {}, events, error)
        html, lines = as_html(report), [drill_verdict.headline(report), *report["problems"][1:], ""]
        lines += table([drill_verdict.COLUMNS, *map(drill_verdict.row, report["faults"])])
    stem = directory / f"drill-{about['cluster']}-{time.strftime('%Y%m%dT%H%M%SZ', now)}"
    files = {f"{stem}.json": json.dumps(report, indent=2) + "\n", f"{stem}.html": html}
    for path, text in files.items():
        Path(path).write_text(text, encoding="utf-8")
    return {"changed": True, "report": report, "files": list(files), "lines": [*lines, "", *files]}
