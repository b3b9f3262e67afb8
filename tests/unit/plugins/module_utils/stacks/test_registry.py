# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stack adapters, and what it takes to add one."""

from __future__ import annotations

from dataclasses import asdict, replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.advice import Advice
from ansible_collections.pgha.cluster.plugins.module_utils.model.capabilities import Capabilities
from ansible_collections.pgha.cluster.plugins.module_utils.model.cluster import NodeState
from ansible_collections.pgha.cluster.plugins.module_utils.model.config import ClusterConfig
from ansible_collections.pgha.cluster.plugins.module_utils.model.manager import (
    Admission,
    Commits,
    ManagerState,
    Member,
    Membership,
)
from ansible_collections.pgha.cluster.plugins.module_utils.model.replication import Replica, ReplicationState
from ansible_collections.pgha.cluster.plugins.module_utils.model.service import Role, ServiceState
from ansible_collections.pgha.cluster.plugins.module_utils.operations.failover import failover_verdict
from ansible_collections.pgha.cluster.plugins.module_utils.operations.switchover import choose
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.advice import AGENT, PACEMAKER
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.agent import KeepalivedStack, VoteStack
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.base import Stack
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.drbd import DrbdStack
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.pacemaker import PacemakerStack
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.patroni import PatroniStack
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import STACKS, stack_named
from ansible_collections.pgha.cluster.plugins.module_utils.status.json_report import as_json
from ansible_collections.pgha.cluster.plugins.module_utils.status.report import assess
from ansible_collections.pgha.cluster.plugins.module_utils.status.text import lines


def test_each_adapter_is_registered_under_its_name() -> None:
    adapters = {"pacemaker": PacemakerStack, "keepalived": KeepalivedStack, "vote": VoteStack, "drbd": DrbdStack}
    assert {name: type(stack) for name, stack in STACKS.items()} == {**adapters, "patroni": PatroniStack}


def test_exactly_the_agent_stacks_advise_the_agent_s_commands() -> None:
    assert {name for name, stack in STACKS.items() if stack.advice.start == AGENT.start} == {"keepalived", "vote"}
    assert {name for name, stack in STACKS.items() if stack.capabilities.agent} == {"keepalived", "vote"}


def test_a_stack_with_a_witness_host_advises_how_to_check_it() -> None:
    assert {name for name, stack in STACKS.items() if stack.advice.check_witness} == {"pacemaker", "vote", "drbd"}
    assert "pgha-relay" in STACKS["vote"].advice.check_witness


def test_an_unknown_stack_gets_the_default_adapter() -> None:
    assert stack_named("galera").advice is PACEMAKER


@pytest.mark.parametrize("name", STACKS)
def test_advice_names_no_command_of_another_stack(name: str) -> None:
    advice = str(asdict(STACKS[name].advice))
    foreign = ("crm ", "stonith", "corosync", "pacemaker") if STACKS[name].capabilities.agent else ("pgha-agent",)
    assert not [word for word in foreign if word in advice]


class LeaseStack(Stack):
    """A stack whose facts have nothing in common with Pacemaker's."""

    name = "lease"
    capabilities = Capabilities(scalable=True)
    advice = Advice(manager="leased", start="start leased on {name}", logs="journalctl -u leased", stop_primary="stop")

    def observed(self, answers):
        return [{"host": name, **answer} for name, answer in answers.items()]

    discovered = observed

    def read_observed(self, servers, config):
        standbys = tuple(Replica(one["host"], "streaming", "sync", 0, 0.0) for one in servers if one["is"] == "standby")
        member = Member("", Membership.ONLINE, connected=True, admission=Admission.VERIFIED, commits=Commits.ALL)
        nodes = [
            NodeState(
                one["host"],
                True,
                replace(member, name=one["host"]),
                ServiceState(Role(one["is"])),
                replication=ReplicationState(streaming=one["is"] == "standby", replicas=standbys),
                manager_running=one["is"] != "stopped",
            )
            for one in servers
        ]
        return self.cluster(config, ManagerState(True, True, members=tuple(node.member for node in nodes)), nodes)

    read_discovered = read_observed


def leased(**roles: str):
    stack = LeaseStack()
    return stack.read_observed(stack.observed({name: {"is": role} for name, role in roles.items()}), ClusterConfig())


def test_a_new_stack_needs_only_an_adapter() -> None:
    healthy = leased(a="primary", b="standby")
    assert (assess(healthy).redundant, choose(healthy)) == (True, "b")
    assert failover_verdict(healthy, "b", "").blocks
    down = leased(a="stopped", b="standby")
    assert not failover_verdict(down, "b", "").blocks
    report, text = as_json(assess(down)), "\n".join(lines(assess(down)))
    assert (report["stack"], report["state"]) == ("lease", "down")
    assert {"no_primary", "manager_not_running"} <= {one["code"] for one in report["findings"]}
    assert "start leased on a" in text
    assert not [word for word in ("crm", "acemaker", "pgha-agent") if word in text]
