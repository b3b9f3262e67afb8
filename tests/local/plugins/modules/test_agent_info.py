# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Querying the local agent, and the result when it does not respond."""

from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.control import gateway
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import run
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.crm_keys import crm_keys
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_module


def program(directory: Path, text: str) -> str:
    path = directory / "pgha-agent"
    path.write_text(f"#!/bin/sh\n{text}\n", encoding="utf-8")
    path.chmod(0o755)
    return str(path)


def test_the_state_file_is_used_when_the_agent_does_not_respond(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(gateway, "STATE", tmp_path)
    (tmp_path / "record.json").write_text('{"reign": 2, "role": "primary"}', encoding="utf-8")
    view = crm_keys(gateway.look(run, "n1", program(tmp_path, "echo 'pgha-agent does not respond' >&2; exit 4")))
    assert view["cluster_running"] is False
    assert view["itself"] == {"n1": {"pgha-data": "ready", "pgha-role": "primary"}}


@pytest.mark.parametrize("text", ["exit 3", "echo 'no JSON'", "echo '[]'"])
def test_an_invalid_response_is_an_error(tmp_path: Path, text: str) -> None:
    with pytest.raises(PghaError, match="cannot be parsed"):
        gateway.look(run, "n1", program(tmp_path, text))


def test_a_node_without_an_agent_runs_no_cluster() -> None:
    result = run_module("agent_info", {"name": "n1"})
    assert result["cluster_running"] is False and not result.get("failed")
