# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``operations.reload.check``."""

import json
from typing import Any

from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import reported
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT


def check(**n2: Any) -> dict[str, Any]:
    postgres = {"role": "primary", "running": True}
    n1 = {"name": "n1", "postgres": postgres, "attributes": {"pgha-data": "ready"}}
    return run_call("operations.reload.check", {"servers": reported([n1, {"name": "n2", **n2}])})


def report(*pending: str) -> list[str]:
    given = json.loads((PROJECT / "tests/fixtures/status/pacemaker.json").read_text())
    given["servers"][0]["postgres"]["restart_pending"] = pending
    arguments = {"observed": given["servers"], "expected": given["expected"] | {"command": "play/"}}
    return run_call("operations.reload.report", arguments)["lines"]


def test_pending_restarts_are_listed_with_the_next_command() -> None:
    assert report("max_connections") == ["max_connections is pending a restart on n1", "next: play/rolling_restart.yml"]


def test_nothing_is_pending() -> None:
    assert report() == ["No setting is pending a restart: all of them are in effect."]


def test_an_unreachable_node_is_refused_with_the_next_step() -> None:
    result = check(postgres={})
    assert result["failed"] is True
    assert "n2 is unreachable; it would keep" in result["msg"]
    assert "n1 reloads" not in result["msg"]
    assert "status playbook" in result["msg"]


def test_a_setting_with_which_a_standby_of_an_earlier_release_would_not_start_is_refused() -> None:
    control = {"settings": {"max_connections": 200}}
    n2 = {"postgres": {"role": "standby", "running": True, "control": control}}
    assert "n2 reloads its configuration." in check(**n2, settings={"max_connections": 200})["lines"]
    result = check(**n2, settings={"max_connections": 150})
    assert result["failed"] is True
    assert "n2 has an earlier release of pgha.cluster, which cannot lower max_connections" in result["msg"]
