# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a fence check needs to know of the cluster, under either cluster manager."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from ..fencing.check import Target
from ..model.advice import AGENT, PACEMAKER, Advice
from ..model.report import ManagerReport
from ..pacemaker.model import Monitor


@dataclass(frozen=True)
class Cluster:
    """The cluster as one node sees it.

    :ivar servers: its nodes.
    :ivar online: those that are members now.
    :ivar present: those that have finished joining.
    :ivar failed: those whose last completed fencing action failed.
    :ivar attributes: the permanent attributes of each node.
    :ivar devices: the configured fence devices; None if it uses all that are installed on its nodes.
    :ivar promoted: the nodes that hold the primary role.
    :ivar stopped: the fence devices that the operator has disabled.
    """

    servers: frozenset[str]
    online: frozenset[str]
    present: frozenset[str]
    failed: frozenset[str]
    attributes: Mapping[str, Mapping[str, str]]
    properties: Mapping[str, str]
    devices: frozenset[str] | None
    promoted: frozenset[str]
    stopped: frozenset[str] = frozenset()
    advice: Advice = field(default=PACEMAKER)

    def target(self, name: str, own: str) -> Target:
        """Return a node as a fencing target of the node ``own``."""
        kept = self.attributes.get(name, {})
        return Target(
            name=name,
            configured=False,
            online=name in self.online,
            hardware=kept.get("pgha-hardware", ""),
            failed=name in self.failed,
            tested=kept.get("pgha-fence-tested", ""),
            others={
                other: self.attributes.get(other, {}).get("pgha-hardware", "")
                for other in sorted({own, *self.servers} - {name})
            },
            forget=self.advice.clear_fence_failure.format(name=name),
        )

    def has(self, device: str) -> bool:
        """Return whether a fence device is configured."""
        return self.devices is None or device in self.devices

    def start(self, device: str) -> str:
        """Return the command that enables a disabled fence device; empty for any other."""
        return f"crm resource start {device}" if device in self.stopped else ""


def of_pacemaker(
    monitor: Monitor,
    attributes: Mapping[str, tuple[Mapping[str, str], Mapping[str, str]]],
    properties: Mapping[str, str],
) -> Cluster:
    """Convert Pacemaker's state."""
    failed: dict[str, bool] = {}
    for event in monitor.fencing:
        # Pending actions are skipped: Pacemaker retries forever, and each attempt would hide the previous failure.
        if event.status != "pending":
            failed.setdefault(event.target, event.status == "failed")
    return Cluster(
        servers=frozenset(node.name for node in monitor.nodes),
        online=frozenset(node.name for node in monitor.nodes if node.online and not node.unclean),
        present=frozenset(node.name for node in monitor.nodes if node.online and not node.pending),
        failed=frozenset(name for name, so in failed.items() if so),
        attributes={name: lasting for name, (lasting, _transient) in attributes.items()},
        properties=properties,
        devices=frozenset(one.id for one in monitor.resources),
        promoted=monitor.promoted,
        # Not by its role: a device is also Stopped while its only node is down, and is used once that is back.
        stopped=frozenset(one.id for one in monitor.resources if one.target_role.lower() == "stopped"),
    )


def of_agent(report: ManagerReport) -> Cluster | None:
    """Convert the report of pgha-agent; None if it is not running."""
    if not (report.running and report.agent):
        return None
    online = frozenset(one.name for one in report.members if one.connected)
    return Cluster(
        servers=frozenset(one.name for one in report.members),
        online=online,
        present=online,
        failed=frozenset(report.fence_targets("failed")),
        attributes=report.agent.notes,
        properties=report.fencing_properties(),
        devices=None,
        promoted=frozenset(one.name for one in report.members if one.promoted),
        advice=AGENT,
    )
