# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings about etcd, for the stacks that can use it. Pure.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ..model.codes import Code
from ..model.config import ClusterConfig
from ..model.findings import Finding
from .node_facts import Facts


def in_quorum(seen: Sequence[Mapping[str, bool]]) -> dict[str, bool]:
    """Return for each member of etcd or ZooKeeper whether any node has seen it in a quorum."""
    return {name: any(one.get(name) for one in seen) for name in sorted(set().union(*seen))}


def members_of(report: Facts) -> Mapping[str, bool]:
    """Return one node's view of the members; empty without etcd."""
    return dict((report.get("etcd") or {}).get("members") or {})


def findings(config: ClusterConfig, reports: Mapping[str, Facts]) -> Iterator[Finding]:
    """Report the members without a quorum, and the nodes that could not use the key."""
    for name, serves in in_quorum([members_of(one) for one in reports.values()]).items():
        if not serves:
            yield Finding(
                Code.ETCD_NOT_SERVING,
                f"etcd on {name} is down, unreachable or without quorum",
                f"check that {name} is up, and on it: systemctl status pgha-etcd-{config.name}. If it has lost its "
                f"data, {config.play('deploy')} replaces the member",
            )
    for name, report in reports.items():
        if problem := (report.get("etcd") or {}).get("problem"):
            yield Finding(
                Code.ETCD_CANNOT_DECIDE,
                f"if a node is lost now, writes stop, because {name} cannot use etcd: {problem}",
                "restore the quorum of etcd; the nodes enrol a new key once both run",
            )
