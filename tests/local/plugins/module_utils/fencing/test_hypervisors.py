# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real hypervisor fence agents against a mock API: suspended VMs, slow answers and which VM is meant."""

import dataclasses
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.filter.role_arguments import fence_primitives
from ansible_collections.pgha.cluster.plugins.module_utils.agent.actions import privileged_helper
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import run
from ansible_collections.pgha.cluster.plugins.module_utils.fencing import gateway
from ansible_collections.pgha.cluster.plugins.module_utils.fencing.check import fingerprint
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.fence_probe import look
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.fencing_state import Cluster
from ansible_collections.pgha.cluster.tests.support.fakes.hypervisor import OFF, ON, SUSPENDED, Hypervisor, serving

pytestmark = pytest.mark.skipif(not Path("/usr/sbin/fence_pve").exists(), reason="needs the package fence-agents")
AGENTS = pytest.mark.parametrize("agent", ["fence_vmware_rest", "fence_pve"])
NODES, NONE = frozenset({"n1", "n2"}), frozenset[str]()
PAIR = Cluster(NODES, NODES, NODES, NONE, {}, {}, None, frozenset({"n2"}))


@pytest.fixture
def hypervisor(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Hypervisor]:
    monkeypatch.setattr(privileged_helper, "MARKERS", tmp_path)
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    # A VM that is not ours has the node's name.
    with serving(Hypervisor({"101": ON, "102": ON, "n1": ON})) as running:
        yield running


def device(hypervisor: Hypervisor, agent: str = "fence_vmware_rest", **changed: Any) -> dict[str, Any]:
    options = {"ip": "127.0.0.1", "ipport": hypervisor.port, "ssl_insecure": 1, "username": "u", "plug": 101}
    options |= {"password_script": "/bin/echo p"} | ({"pve_node": "host"} if agent == "fence_pve" else {}) | changed
    given = {key: value for key, value in options.items() if value is not None}
    return fence_primitives([{"name": "vm", "server": "n1", "agent": agent, "options": given}], "/nowhere", [])[0]


def fence(one: dict[str, Any], action: str) -> None:
    privileged_helper.fence(privileged_helper.levels_of([one], "n1"), action)


def reboot_as_pacemaker(one: dict[str, Any], host_argument: str = "port") -> None:
    """Run the fence agent with what pacemaker-fenced passes, its own host argument last."""
    params = one["params"]
    lines = {"action": params.get("pcmk_reboot_action", "reboot"), **gateway.agent_params(params)}
    lines.setdefault(params.get("pcmk_host_argument", host_argument), params.get("pcmk_host_map", "n1").split(":")[-1])
    stdin = "".join(f"{key}={value}\n" for key, value in lines.items())
    done = run([f"/usr/sbin/{one['agent']}"], timeout=60, stdin=stdin)
    assert done.rc == 0, done.stderr


def codes(one: dict[str, Any], cluster: Cluster) -> set[str]:
    return {reason["code"] for reason in look(run, [one], "n2", cluster)["n1"]["reasons"]}


@pytest.mark.slow_variants
@AGENTS
@pytest.mark.parametrize(("options", "events"), [({}, []), ({"pcmk_reboot_action": "reboot"}, ["resumed 101"])])
def test_pacemaker_resumes_a_suspended_vm_only_if_told_to_reboot(
    hypervisor: Hypervisor, agent: str, options: dict[str, str], events: list[str]
) -> None:
    hypervisor.machines["101"] = SUSPENDED
    reboot_as_pacemaker(device(hypervisor, agent, **options))
    assert hypervisor.events == events


@pytest.mark.slow_variants
@AGENTS
def test_pgha_agent_boots_a_vm_that_it_stopped_and_never_resumes_one(hypervisor: Hypervisor, agent: str) -> None:
    one = device(hypervisor, agent)
    fence(one, "off")
    fence(one, "on")
    fence(one, "off")
    # An operator boots it, and later it is suspended.
    hypervisor.machines["101"] = SUSPENDED
    fence(one, "off")
    with pytest.raises(PghaError) as refused:
        fence(one, "on")
    assert "may be suspended" in str(refused.value.said)
    assert hypervisor.events == ["stopped 101", "booted 101", "stopped 101"]


def test_the_check_reports_that_a_lost_vm_may_be_suspended(hypervisor: Hypervisor) -> None:
    hypervisor.machines["101"] = SUSPENDED
    assert "off_or_suspended" in codes(device(hypervisor), dataclasses.replace(PAIR, online=frozenset({"n2"})))


def test_a_fence_test_boots_the_vm_that_pacemaker_leaves_off(hypervisor: Hypervisor) -> None:
    one = device(hypervisor)
    reboot_as_pacemaker(one)
    gateway.power_on_after_test([one], run)
    assert hypervisor.events == ["stopped 101", "booted 101"]


@pytest.mark.slow_variants
@pytest.mark.parametrize(("options", "power"), [({}, "on"), ({"login_timeout": 9}, "on"), ({"shell_timeout": 1}, "")])
def test_a_request_may_take_more_than_three_seconds_unless_limited(
    hypervisor: Hypervisor, options: dict[str, int], power: str
) -> None:
    hypervisor.latency, hypervisor.slow = 3.2, "/status/current"
    assert gateway.power("fence_pve", device(hypervisor, "fence_pve", **options)["params"], run, 60) == power


@pytest.mark.slow_variants
@pytest.mark.parametrize("name", ["db one; 2:a", "101"])
@pytest.mark.parametrize(("key", "host_argument"), [("plug", "port"), ("port", "plug")])
def test_the_named_vm_is_fenced_whatever_the_parameter_order(
    hypervisor: Hypervisor, name: str, key: str, host_argument: str
) -> None:
    hypervisor.machines[name] = ON
    reboot_as_pacemaker(device(hypervisor, "fence_vmware_rest", **{"plug": None, key: name}), host_argument)
    assert hypervisor.events == [f"stopped {name}"]


def test_every_plug_of_a_host_map_is_switched(hypervisor: Hypervisor) -> None:
    fence(device(hypervisor, "fence_pve", plug=None, pcmk_host_map="n2:n1;n1:101,102"), "off")
    assert hypervisor.machines == {"101": OFF, "102": OFF, "n1": ON}


def test_a_fence_test_from_before_the_added_parameters_still_counts(hypervisor: Hypervisor) -> None:
    one = device(hypervisor)
    mark = fingerprint(one["agent"], gateway.agent_params(one["params"]), "")
    assert "tested" in codes(one, dataclasses.replace(PAIR, attributes={"n1": {"pgha-fence-tested": mark}}))


@pytest.mark.slow_variants
@pytest.mark.parametrize(
    ("delay", "nodes", "race"),
    [("1s", NODES, True), ("60s", NODES, False), ("0", NODES, False), ("1s", NODES | {"n3"}, False)],
)
def test_a_device_slower_than_the_fence_delay_is_unsafe_where_two_nodes_race(
    hypervisor: Hypervisor, delay: str, nodes: frozenset[str], *, race: bool
) -> None:
    hypervisor.latency = 0.2
    cluster = dataclasses.replace(PAIR, servers=nodes, properties={"priority-fencing-delay": delay})
    assert ("fence_race" in codes(device(hypervisor), cluster)) is race
