# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A manual failover sets every attribute that a promotion needs, in any replication mode."""

import yaml
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.plan_node import REBOOT, Wanted, make_plan
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import discover
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT


def test_the_target_is_marked_current_until_its_next_boot() -> None:
    """pgha-guard does that only if a standby had every commit, so never for a single node in async mode."""
    tasks = yaml.safe_load((PROJECT / "roles/stack_pacemaker/tasks/failover.yml").read_text(encoding="utf-8"))
    calls = [task["pgha.cluster.crm_node"] for task in tasks if "pgha.cluster.crm_node" in task]
    steps = [
        step
        for one in calls
        for step in make_plan(
            {"n1": ({}, {})}, Wanted("n1", "unchanged", one["attributes"], one.get("lifetime", "forever"))
        )
    ]
    attributes = {step.name: step.value for step in steps if step.lifetime == REBOOT}
    assert discover([{"name": "n1", "attributes": attributes}]).nodes[0].member.current
