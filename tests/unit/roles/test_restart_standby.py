# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A standby that is taken out of service for a restart is put back, even if a step in between fails."""

import yaml
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT


def test_the_node_returns_to_service_after_any_failure() -> None:
    tasks = yaml.safe_load((PROJECT / "playbooks/tasks/restart_standby.yml").read_text(encoding="utf-8"))
    guarded = [task for task in tasks if "stop_standby" in str(task.get("block"))]
    assert ["start_standby" in str(task.get("always")) for task in guarded] == [True]


def test_corosync_is_checked_before_its_configuration_is_written() -> None:
    """A rejected file would remain, and keep the node out of the cluster after its next boot."""
    tasks = yaml.safe_load((PROJECT / "roles/corosync/tasks/restart.yml").read_text(encoding="utf-8"))
    steps = [("corosync_config.apply" in str(task), bool(task.get("check_mode"))) for task in tasks]
    assert steps == [(True, True), (False, False), (True, False)]
