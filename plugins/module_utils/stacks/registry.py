# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stack adapters by name, and those that need no file of their own."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ..common.text.ip import comparable
from ..model.cluster import ClusterState, NodeState
from ..model.config import ClusterConfig, Mode
from ..model.findings import Finding
from ..model.service import Role
from . import pacemaker_cib
from .base import Stack
from .drbd import DrbdStack
from .inventory_rules.agent import KeepalivedRules, VoteRules
from .inventory_rules.corosync import PacemakerRules
from .node_facts import Facts
from .patroni import PatroniStack


class PacemakerStack(Stack):
    """Pacemaker promotes one of several PostgreSQL instances through ``ocf:pgha:pgsql``."""

    name = "pacemaker"
    inventory_rules = PacemakerRules()

    def never_joined(self, node: NodeState, own_report: Facts) -> bool:
        """A former member would have a data directory."""
        return node.role is Role.NO_DATA

    def findings(self, cluster: ClusterState, report: Facts, own_reports: Mapping[str, Facts]) -> Iterator[Finding]:
        """Report on the CIB."""
        return pacemaker_cib.findings(cluster, pacemaker_cib.Cib.of(report))


class KeepalivedStack(Stack):
    """pgha-agent decides on failover. VRRP and the ping targets are the witness, and keepalived moves the VIPs."""

    name = "keepalived"
    inventory_rules = KeepalivedRules()


class VoteStack(Stack):
    """pgha-agent decides on failover and moves the VIPs. A witness or etcd breaks the tie."""

    name = "vote"
    inventory_rules = VoteRules()


DEFAULT: Stack = PacemakerStack()
STACKS: Mapping[str, Stack] = {
    one.name: one for one in (DEFAULT, KeepalivedStack(), VoteStack(), DrbdStack(), PatroniStack())
}


def stack_named(name: object) -> Stack:
    """Return a stack's adapter, or the default one for an unknown name, which inventory validation reports."""
    return STACKS.get(name, DEFAULT) if isinstance(name, str) else DEFAULT


def collect(stack: str, answers: Mapping[str, Facts]) -> list[dict[str, Any]]:
    """Return one entry for each node: its facts, with its name and stack. An unreachable node has no facts."""
    return [
        {**facts, "name": name, "stack": stack, "reached": bool(facts.get("postgres"))}
        for name, facts in answers.items()
    ]


def config_of(expected: Mapping[str, Any]) -> ClusterConfig:
    """Parse the value of ``pgha_config.expected``."""
    return ClusterConfig(
        name=expected["cluster"],
        mode=Mode(expected["mode"]),
        vips={kind: comparable(address) for kind, address in expected["virtual"].items()},
        witness=expected["vote"] or "",
        fenced=frozenset(expected["fenced"]),
        accept_split_brain=bool(expected["accept_split_brain"]),
        command=expected["command"],
        hba_bypasses=tuple(expected.get("hba_bypasses", ())),
        accept_hba_bypass=bool(expected.get("accept_hba_bypass")),
        etcd=bool(expected.get("etcd")),
        zones=dict(expected.get("zones", {})),
    )


def read_cluster(servers: Sequence[Facts], config: ClusterConfig | None = None) -> ClusterState:
    """Parse the result of :func:`collect` with the adapter that it names."""
    stack = stack_named(next((server["stack"] for server in servers if server.get("stack")), None))
    return stack.read(servers, config or ClusterConfig())
