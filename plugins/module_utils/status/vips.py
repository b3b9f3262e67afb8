# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which node holds each VIP, and whether PostgreSQL listens on it."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from ..model.cluster import ClusterState
from ..model.codes import Code, Topic
from ..model.findings import Finding


@dataclass(frozen=True)
class Vip:
    """A VIP and the nodes that have it configured."""

    kind: str
    address: str
    holders: tuple[str, ...]


def vips_of(cluster: ClusterState) -> list[Vip]:
    """Locate each VIP."""
    return [
        Vip(kind, address, tuple(node.name for node in cluster.nodes if address in node.addresses))
        for kind, address in cluster.config.vips.items()
    ]


def write_vip_reachable(cluster: ClusterState) -> bool:
    """Return whether clients may be able to reach the primary. An unreachable node may hold the VIP."""
    write = cluster.config.vips.get("write")
    if any(write in node.not_listening for node in cluster.nodes):
        return False
    return not write or any(write in node.addresses or not node.reached for node in cluster.nodes)


def findings(cluster: ClusterState) -> Iterator[Finding]:
    """Report VIPs that are on no node or on several, and those on which PostgreSQL does not listen."""
    config, primary = cluster.config, cluster.primary
    for vip in vips_of(cluster):
        label = f"the {vip.kind} VIP {vip.address}"
        if not vip.holders:
            nowhere = "no node" if all(node.reached for node in cluster.nodes) else "no reachable node"
            action = cluster.advice.restore_vip.format(name=primary.name, kind=vip.kind) if primary else ""
            yield Finding(Code.VIP_MISSING, f"{label} is on {nowhere}", action)
        elif len(vip.holders) > 1:
            yield Finding(Code.VIP_DUPLICATED, f"{label} is on {' and '.join(vip.holders)}")
        for node in cluster.nodes:
            if vip.address in node.not_listening:
                yield Finding(
                    Code.VIP_NOT_LISTENING,
                    f"PostgreSQL on {node.name} does not listen on {label}: connections to it are refused",
                    f"SHOW listen_addresses on {node.name}; remove it from pgha_postgresql_settings and run "
                    f"{config.play('deploy')}, or ALTER SYSTEM RESET it; then {config.play('rolling_restart')}",
                )
    yield from cluster.stack_findings_on(Topic.VIPS)
