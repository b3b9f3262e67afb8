# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``operations.reload.check``."""

from typing import Any

from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call


def check(*settings: str, **n2: Any) -> dict[str, Any]:
    postgres = {"role": "primary", "running": True, "restart_pending": list(settings)}
    n1 = {"name": "n1", "postgres": postgres, "attributes": {"pgha-data": "ready"}}
    return run_call("operations.reload.check", {"servers": [n1, {"name": "n2", **n2}], "command": "play/"})


def test_pending_restarts_are_listed_with_the_next_command() -> None:
    result = check("max_connections", postgres={"role": "standby", "running": True})
    assert result["waiting"] == {"max_connections": ["n1"]}
    assert result["waiting_lines"] == ["max_connections is pending a restart on n1", "next: play/rolling_restart.yml"]


def test_nothing_is_pending() -> None:
    result = check(postgres={"role": "standby", "running": True})
    assert result["waiting_lines"] == ["No setting is pending a restart: all of them are in effect."]


def test_an_unreachable_node_is_refused_with_the_next_step() -> None:
    result = check(postgres={})
    assert result["failed"] is True
    assert "n2 is unreachable; it would keep" in result["msg"]
    assert "n1 reloads" not in result["msg"]
    assert "status playbook" in result["msg"]


def test_a_setting_with_which_a_standby_of_an_earlier_release_would_not_start_is_refused() -> None:
    control = {"settings": {"max_connections": 200}}
    n2 = {"postgres": {"role": "standby", "running": True, "control": control}}
    assert check(**n2, settings={"max_connections": 200})["waiting"] == {}
    result = check(**n2, settings={"max_connections": 150})
    assert result["failed"] is True
    assert "n2 has an earlier release of pgha.cluster, which cannot lower max_connections" in result["msg"]
