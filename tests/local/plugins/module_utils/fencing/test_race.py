# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fence delay is derived from the devices, and the value that the check advises is sufficient."""

import re
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.filter.role_arguments import fence_primitives
from ansible_collections.pgha.cluster.plugins.module_utils.agent import config
from ansible_collections.pgha.cluster.plugins.module_utils.agent.runtime import report
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.fencing.device import device_of
from ansible_collections.pgha.cluster.plugins.module_utils.fencing.properties import milliseconds
from ansible_collections.pgha.cluster.plugins.module_utils.fencing.race import fence_delay, race
from ansible_collections.pgha.cluster.tests.support.fakes.agent_reports import view_of
from ansible_collections.pgha.cluster.tests.support.fakes.agents import STATUS, settings
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, play_here

BMC, VM, PDU = ({"agent": f"fence_{name}"} for name in ("ipmilan", "pve", "apc_snmp"))


@pytest.mark.parametrize(
    ("devices", "seconds"),
    [
        ([], 3),
        ([BMC], 3),
        ([VM], 15),
        ([BMC, {**PDU, "level": 2}], 3),
        ([BMC, {**VM, "server": "n2"}], 15),
        ([{**PDU, "off_seconds": 4}, {**PDU, "off_seconds": "4.5s"}], 9),
    ],
)
def test_the_delay_covers_the_slowest_first_level(devices: list[dict[str, Any]], seconds: int) -> None:
    named = [{"name": f"d{number}", "server": "n1", **one} for number, one in enumerate(devices)]
    assert fence_delay(fence_primitives(named, "/nowhere", [])) == seconds


@pytest.mark.parametrize(("status", "delay"), [(2.0, 3), (2.6, 5), (9.9, 15)])
def test_the_advised_value_ends_the_race(status: float, delay: int) -> None:
    (reason,) = race({"vm": status}, delay)
    (advised,) = re.findall(r"off_seconds: (\d+) on vm", reason.message)
    assert not race({"vm": status}, device_of({**VM, "name": "vm", "server": "n1", "off_seconds": advised}).off_seconds)


@pytest.mark.parametrize("value", [0, -1, 41, True, "soon", [5]])
def test_an_invalid_duration_is_refused_by_name(value: object) -> None:
    with pytest.raises(PghaError, match="off_seconds"):
        device_of({**VM, "name": "vm", "server": "n1", "off_seconds": value})


@pytest.mark.parametrize(
    ("changed", "seconds"), [({}, 15), ({"strict": True}, 0), ({"stack": "vote", "relay": ["10.0.0.19", 5433]}, 0)]
)
def test_pgha_agent_reports_its_delay_only_where_a_race_is_possible(changed: dict[str, Any], seconds: int) -> None:
    told = report.of_cluster(config.config_of(settings(timing={"fence_delay": 15}, **changed)))
    assert milliseconds(view_of(STATUS | told)["properties"]["priority-fencing-delay"], -1) == seconds * 1000


def test_both_cib_templates_have_the_delay_of_the_devices(tmp_path: Path) -> None:
    cases = [(VM, "", "15s"), (BMC, "", "5s"), (VM, "v1", "0")]
    tasks = []
    for stack in ("pacemaker", "drbd"):
        template = (PROJECT / f"roles/stack_{stack}/templates/cluster.crm.j2").read_text(encoding="utf-8")
        (line,) = re.findall(r"priority-fencing-delay=\{\{.*?\}\}", template)
        for device, witness, delay in cases:
            primitives = fence_primitives([{"name": "d", "server": "n1", **device}], "/nowhere", [])
            known = {"line": line, "pgha_config": {"fence_delay": fence_delay(primitives)}}
            known["pgha_topology"] = {"vote": witness}
            tasks.append({"assert": {"that": f"line == 'priority-fencing-delay={delay}'"}, "vars": known})
    played = play_here(tmp_path, {"hosts": "all", "gather_facts": False, "tasks": tasks})
    assert played.returncode == 0, played.stdout
