# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``operations.status.report``: facts in, text and JSON out."""

import json
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

EXPECTED = {
    "cluster": "demo",
    "stack": "pacemaker",
    "mode": "sync",
    "virtual": {"write": "10.0.0.100", "read": "10.0.0.101", "replication": "10.0.1.100"},
    "vote": None,
    "fenced": ["n1", "n2"],
    "accept_split_brain": False,
    "command": "ansible-playbook playbooks/",
}


def seen(name: str, role: str) -> dict[str, Any]:
    return {"name": name, "reached": True, "postgres": {"role": role}, "crm": {}, "fencing": {}, "addresses": []}


def test_a_cluster_without_primary_is_down_also_in_the_file(tmp_path: Path) -> None:
    path = tmp_path / "status.json"
    arguments = {"observed": [seen("n1", "stopped"), seen("n2", "standby")], "expected": EXPECTED, "path": str(path)}
    result = run_call("operations.status.report", arguments)
    assert result["changed"] is False
    assert result["report"]["state"] == "down"
    assert result["lines"][0].startswith("demo (pacemaker, sync): DOWN")
    assert json.loads(path.read_text())["primary"] is None


def test_only_what_can_be_done_now_is_offered() -> None:
    waiting = seen("n1", "primary")
    waiting["postgres"]["restart_pending"] = ["shared_buffers"]
    told = run_call("operations.status.report", {"observed": [waiting], "expected": EXPECTED})["lines"]
    assert "  ansible-playbook playbooks/rolling_restart.yml" in told
    assert "updates" not in str(told)
    # This cluster is not redundant: no node could take over.
    assert "  ansible-playbook playbooks/switchover.yml" not in told


@pytest.mark.parametrize(
    ("changed", "offered"), [({}, True), ({"archive_waits": 3}, False), ({"unit": "nginx"}, False)]
)
def test_security_updates_are_offered_for_a_healthy_postgresql_cluster(changed: dict[str, Any], offered: bool) -> None:
    arguments = json.loads((PROJECT / "tests/fixtures/status/pacemaker.json").read_text())
    arguments["observed"] = arguments.pop("servers")
    arguments["observed"][0]["postgres"] |= changed
    assert ("pgha_restart=updates" in str(run_call("operations.status.report", arguments)["lines"])) is offered


def test_every_key_of_the_report_is_documented() -> None:
    documented = yaml.safe_load((PROJECT / "tools/json_keys/status.yml").read_text())
    report = run_call("operations.status.report", {"observed": [seen("n1", "stopped")], "expected": EXPECTED})["report"]
    assert set(report) == set(documented)
    for key in ("servers", "findings"):
        assert set(report[key][0]) == set(documented[key]["contains"])
