# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The filter ``normalise`` in a real play: which undefined values get the schema's default, and which fail."""

from pathlib import Path

from ansible_collections.pgha.cluster.tests.support.local.rendering import evaluate, show


def read(name: str) -> str:
    return f"pgha_{name} | pgha.cluster.normalise('{name}')"


def test_only_an_undefined_optional_variable_gets_its_default_and_a_node_is_spelled_as_in_the_inventory(
    tmp_path: Path,
) -> None:
    values = ", ".join(read(name) for name in ("storage", "keep_copy", "poolers", "relay_port", "target"))
    tasks = [show(f"[{values}]")]
    for name in ("cluster_name", "firewall", "client_networks"):
        block = [{"ansible.builtin.debug": {"msg": "{{ " + read(name) + " }}"}}]
        tasks.append({"block": block, "rescue": [show("ansible_failed_result.msg")]})
    play = {
        "vars": {"pgha_relay_port": 5440, "pgha_firewall": "{{ 1 / 0 }}", "pgha_client_networks": "{{ a_typo }}"},
        "tasks": tasks,
    }
    hosts = {"DB1.example.com": {"pgha_target": " db1.Example.com"}}
    found = evaluate(tmp_path, play, "-e", "pgha_relay_port=5441", hosts=hosts, group="pgha_database")
    optional, cluster_name, firewall, networks = found
    assert optional == ["replicated", True, [], 5441, "DB1.example.com"]
    assert "'pgha_cluster_name' is undefined" in cluster_name
    assert "'a_typo' is undefined" in networks
    assert "division by zero" in firewall
