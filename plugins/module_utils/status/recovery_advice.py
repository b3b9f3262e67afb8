# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What status advises about the choice of a primary (S8). It has the last word over the advice for single nodes.

Pure. This module util is private to the collection.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ..model.cluster import SERVICES, Expected, Report, Seen, members, membership
from ..operations.failover import COMPLETE, RECORD, is_current
from ..postgres.model import HALF_REWOUND
from .newest import Copy, copy_of, divergence, lacks, newest, positions


def _copies(servers: Sequence[Seen], expected: Expected, view: Mapping[str, Any]) -> list[Copy]:
    def recorded(name: str) -> bool:
        attributes = view.get("node_attributes", {}).get(name, {})
        return attributes.get(RECORD) in COMPLETE and is_current(attributes, expected.stack)

    found = (copy_of(one.name, one.postgres, recorded=recorded(one.name)) for one in servers if one.reached)
    return [one for one in found if one]


def _withdraw(report: Report, playbook: str, names: Collection[str]) -> None:
    """Remove the steps that run a playbook for one of these nodes."""
    named = re.compile(rf"{playbook}\.yml -e pgha_target=([\w.-]+)")
    report.steps[:] = [step for step in report.steps if not set(named.findall(step)) & set(names)]


def _promotion(best: Copy, command: str, copies: Sequence[Copy], view: Mapping[str, Any]) -> str:
    """Return the step that promotes a node, with what has to come before it."""
    attributes = view.get("node_attributes", {})
    online = all(membership(members(view).get(one.name)) == "online" for one in copies)
    ready = online and (view.get("with_quorum") or view.get("decision"))
    if not ready or view.get("properties", {}).get("maintenance-mode") == "true":
        return f"take the steps above; or, if no node is promoted after them: {command}"
    # pgha-agent does not take over from a peer that has itself on record as primary, and that term might outrank
    # the new one.
    rivals = [name for name, own in attributes.items() if name != best.name and own.get("pgha-role") == "primary"]
    if rivals:
        forget = "systemctl stop pgha-agent && rm /var/lib/pgha-agent/record.json && systemctl start pgha-agent"
        command = f"on {rivals[0]}: {forget}; then {command}"
    failed = {one["node"] for one in view.get("failures", []) if str(one.get("resource", "")).startswith(SERVICES)}
    # The cluster manager may be about to promote such a node by itself.
    eligible = {name for name, own in attributes.items() if own.get("pgha-data") and own.get(RECORD) != "DISCONNECT"}
    if rivals or eligible - failed:
        return f"look again in half a minute; or, if no node has been promoted by then: {command}"
    return command


def _name_newest(report: Report, servers: Sequence[Seen], expected: Expected, view: Mapping[str, Any]) -> None:
    copies = _copies(servers, expected, view)
    best = newest(copies)
    if copies and best is None:
        _withdraw(report, "failover", [one.name for one in servers])
        report.add(
            f"no node has the newest data: {divergence(copies)}",
            'decide whose commits to keep (docs/runbooks/failover.md, "The nodes have diverged"), then: '
            f"{expected.play('failover', '<node>')} -e pgha_accept_loss=<node>",
        )
    if best is None:
        return
    unread = [one for one in servers if one.name not in {copy.name for copy in copies}]
    unknown = [one.name for one in unread if one.role != "none" and one.postgres.get("problem") != HALF_REWOUND]
    if unknown:
        behind = [one.name for one in copies if one is not best and lacks(one, best)]
        advised = len(report.steps)
        _withdraw(report, "failover", behind)
        report.add(
            f"which node has the newest data is not known: the WAL of {' and '.join(unknown)} could not be read "
            f"({positions(copies)})",
            expected.last_resort(best.name) if len(report.steps) < advised else "",
        )
        return
    _withdraw(report, "failover", [one.name for one in servers if one.name != best.name])
    command, lost = expected.play("failover", best.name), ""
    if unread and not best.recorded:
        lost = f" that is left, and may lack commits that {' and '.join(one.name for one in unread)} had"
        command += f" -e pgha_accept_loss={best.name}"
    # "Bring another one back" is no advice while all are there.
    report.steps[:] = [step for step in report.steps if step != expected.last_resort(best.name)]
    advised_already = any(step.endswith(command) for step in report.steps)
    report.add(
        f"{best.name} has the newest data{lost}: {positions(copies)}",
        "" if advised_already else _promotion(best, command, copies, view),
    )


def _name_stale(report: Report, servers: Sequence[Seen], expected: Expected, view: Mapping[str, Any]) -> None:
    """Name a primary that is on a timeline which another node has left."""
    copies = _copies(servers, expected, view)
    for stale in (one for one in copies for server in servers if (server.name, server.role) == (one.name, "primary")):
        timeline = stale.wal.history.timeline
        later = [one for one in copies if one.wal.history.left(timeline) and lacks(stale, one)]
        if not later:
            continue
        text = f"{stale.name} runs as primary without the commits of {later[0].name}, which was promoted after it"
        if stale.name in view.get("promoted", []):
            report.add(f"{text}: a rebuild of {later[0].name} gives them up ({positions(copies)})")
            continue
        _withdraw(report, "rebuild_standby", [one.name for one in later])
        report.add(
            f"{text}, and the cluster manager did not start it ({positions(copies)})",
            f"stop PostgreSQL on {stale.name} (pg_ctlcluster <version> <cluster> stop), then run "
            f"{expected.command}status.yml again",
        )


def advise(report: Report, servers: Sequence[Seen], expected: Expected, view: Mapping[str, Any], primary: str) -> None:
    """Name the node with the newest data where there is no primary, and a primary that is stale.

    :param primary: the primary, if there is exactly one.
    """
    if expected.stack == "drbd":
        # There is one data directory; the disks are compared elsewhere.
        return
    if any(server.role == "primary" for server in servers):
        _name_stale(report, servers, expected, view)
    elif not primary:
        _name_newest(report, servers, expected, view)


def last_step(expected: Expected) -> str:
    """Return the step for a cluster that is down for a reason that nothing else has a step for."""
    return (
        f"run {expected.command}status.yml again in half a minute; or, if nothing has changed, read the server log of "
        "PostgreSQL and `journalctl -u pacemaker -u pgha-agent` on each node, and docs/runbooks/failover.md"
    )
