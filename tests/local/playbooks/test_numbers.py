# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node keeps its Corosync node ID, whichever playbook writes corosync.conf."""

from __future__ import annotations

import json
from pathlib import Path

from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, play_here


def test_a_node_keeps_its_id_in_every_playbook(tmp_path: Path) -> None:
    """All playbooks take the node list from the same variables, after discovery."""
    known = {"crm": {"cluster_running": True, "configured_nodes": {"n1": 1, "n3": 3}}}
    servers = {
        name: {"pgha_addresses": {"public": address}, "stack_pacemaker_discovered": known}
        for name, address in (("n3", "10.78.0.13"), ("n1", "10.78.0.11"))
    }
    play = {
        "hosts": "n3",
        "gather_facts": False,
        "vars": {
            "pgha_stack": "pacemaker",
            "pgha_networks": {"public": "10.78.0.0/24"},
            "pgha_virtual_addresses": {},
        },
        "vars_files": [str(PROJECT / "playbooks/vars/cluster.yml")],
        "tasks": [
            {
                "ansible.builtin.copy": {
                    "content": "{{ pgha_topology.nodes | to_json }}",
                    "dest": str(tmp_path / "nodes"),
                    "mode": "0600",
                }
            }
        ],
    }
    done = play_here(tmp_path, play, hosts=servers, group="pgha_database")
    assert done.returncode == 0, done.stdout + done.stderr
    nodes = json.loads((tmp_path / "nodes").read_text("utf-8"))
    assert {one["name"]: one["id"] for one in nodes} == {"n1": 1, "n3": 3}
