# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The filter ``normalise`` in a real play: which undefined values get the schema's default, and which fail."""

from __future__ import annotations

import json
from pathlib import Path

from ansible_collections.pgha.cluster.tests.support.playbooks import play_here


def read(name: str) -> str:
    return f"pgha_{name} | pgha.cluster.normalise('{name}')"


def test_only_an_undefined_optional_variable_gets_its_default(tmp_path: Path) -> None:
    values = ", ".join(read(name) for name in ("storage", "keep_copy", "poolers", "relay_port"))
    tasks: list[dict[str, object]] = [
        {"ansible.builtin.copy": {"content": "{{ [" + values + "] | to_json }}", "dest": str(tmp_path / "values")}}
    ]
    for name in ("cluster_name", "firewall"):
        error = {"content": "{{ ansible_failed_result.msg }}", "dest": str(tmp_path / name)}
        block = [{"ansible.builtin.debug": {"msg": "{{ " + read(name) + " }}"}}]
        tasks.append({"block": block, "rescue": [{"ansible.builtin.copy": error}]})
    variables = {"pgha_relay_port": 5440, "pgha_firewall": "{{ 1 / 0 }}"}
    play = {"hosts": "all", "gather_facts": False, "vars": variables, "tasks": tasks}
    done = play_here(tmp_path, play, "-e", "pgha_relay_port=5441")
    assert done.returncode == 0, done.stdout + done.stderr
    assert json.loads((tmp_path / "values").read_text()) == ["replicated", True, [], 5441]
    assert "'pgha_cluster_name' is undefined" in (tmp_path / "cluster_name").read_text()
    assert "division by zero" in (tmp_path / "firewall").read_text()
