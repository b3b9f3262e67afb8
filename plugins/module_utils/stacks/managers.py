# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Queries a node's cluster manager, whichever product that is."""

from __future__ import annotations

from typing import Any

from ..agent.control import gateway as agent
from ..common.errors import PghaError
from ..common.runner import Runner
from ..pacemaker import state as pacemaker
from ..patroni import report as patroni
from . import fence_probe
from .fencing_state import Cluster, of_agent
from .manager_report import ensemble_of, read_report


def look(kind: str, name: str, runner: Runner) -> tuple[dict[str, Any], Cluster | None, pacemaker.Observed | None]:
    """Return the key ``crm`` of the facts, the view for the fence checks, and Pacemaker's full state."""
    if kind == "agent":
        report = agent.look(runner, name)
        return {"report": report.as_data()}, of_agent(report), None
    if kind == "patroni":
        found = patroni.look(name)
        store = {"zookeeper": found.zookeeper, **({"etcd": {"members": found.etcd}} if found.etcd else {})}
        dynamic = {"configuration": found.configuration, "outdated": list(found.outdated)}
        return {"report": found.report.as_data(), **dynamic, **store}, None, None
    observed = pacemaker.read_state(runner)
    return pacemaker.as_result(observed), fence_probe.by_pacemaker(observed), observed


def has_all_votes(kind: str, name: str, runner: Runner) -> bool:
    """Return whether the cluster would keep its quorum without any one host."""
    try:
        crm = look(kind, name, runner)[0]
    except PghaError:
        # It is still starting.
        return False
    report = read_report(crm)
    return report.quorum and not (report.votes and report.votes.missing) and all(ensemble_of([crm]).values())
