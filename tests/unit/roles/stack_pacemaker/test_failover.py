# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a person's failover tells the cluster: enough for a promotion, whatever the mode."""

from __future__ import annotations

import yaml
from ansible_collections.pgha.cluster.plugins.module_utils.operations.failover import is_current
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.plan_node import REBOOT, Wanted, make_plan
from ansible_collections.pgha.cluster.tests.support.playbooks import PROJECT


def test_the_server_that_a_person_has_chosen_is_vouched_for_until_its_next_boot() -> None:
    """The guard does that only where a standby had every commit: never for one that is alone in the mode async."""
    tasks = yaml.safe_load((PROJECT / "roles/stack_pacemaker/tasks/failover.yml").read_text(encoding="utf-8"))
    told = [task["pgha.cluster.crm_node"] for task in tasks if "pgha.cluster.crm_node" in task]
    steps = [
        step
        for one in told
        for step in make_plan(
            {"n1": ({}, {})}, Wanted("n1", "unchanged", one["attributes"], one.get("lifetime", "forever"))
        )
    ]
    assert is_current({step.name: step.value for step in steps if step.lifetime == REBOOT}, "pacemaker")
