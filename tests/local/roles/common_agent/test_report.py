# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the role concludes from the report of pgha-agent."""

import json
from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.state import STOPPED
from ansible_collections.pgha.cluster.tests.support.fakes.agent_reports import crm_of, crm_of_stopped
from ansible_collections.pgha.cluster.tests.support.local.rendering import evaluate, show
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.unit.plugins.module_utils.agent.control.test_facts import PRIMARY, STANDBY

# The report, whether the cluster was down, and whether this node is the primary.
CASES = [
    (crm_of(PRIMARY), False, True),
    (crm_of(STANDBY), False, False),
    (crm_of_stopped("n1", {"reign": 3, "role": "primary"}, {}, ""), True, True),
    (crm_of_stopped("n1", {}, {}, ""), True, False),
    # That of a node whose disk hangs.
    (STOPPED, True, False),
]


def test_the_primary_and_a_stopped_cluster_are_recognised(tmp_path: Path) -> None:
    tasks = []
    for crm, _was_down, _is_primary in CASES:
        facts = {"pgha_config": {"stack": "vote"}, "stack_vote_discovered": {"crm": json.loads(json.dumps(crm))}}
        tasks += [{"ansible.builtin.set_fact": facts}, show("[__common_agent_was_down, __common_agent_is_primary]")]
    play = {
        "vars": {"pgha_data_plan": "{{ {'actions': {inventory_hostname: 'keep'}} }}"},
        "vars_files": [str(PROJECT / "roles/common_agent/vars/main.yml")],
        "tasks": tasks,
    }
    assert evaluate(tmp_path, play) == [[was_down, is_primary] for _crm, was_down, is_primary in CASES]
