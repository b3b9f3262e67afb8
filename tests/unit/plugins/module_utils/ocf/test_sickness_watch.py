# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When pgha-guard may have a member fenced."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.ocf import sickness_watch
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.settings import Settings
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.sickness import Condition, Verdict
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.parse import parse_monitor
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT


@pytest.mark.parametrize(
    ("state", "enabled", "watchdog", "fences"),
    [
        ("healthy", "true", False, True),
        ("healthy", "true", True, False),
        ("healthy", "false", False, False),
        ("maintenance", "true", False, False),
        ("no-quorum", "true", False, False),
    ],
)
def test_only_with_a_fence_device_with_quorum_and_outside_maintenance(
    *, tmp_path, monkeypatch, state, enabled, watchdog, fences
):
    monkeypatch.setattr(sickness_watch, "RETRY_SECONDS", 0)
    ran, fixtures = [], PROJECT / "tests/fixtures/pacemaker/3.0"
    monitor = (fixtures / f"crm_mon-{state}.xml").read_text()
    cib = (fixtures / "cib-healthy.xml").read_text().replace('enabled" value="false', f'enabled" value="{enabled}')
    members = [node for node in parse_monitor(monitor).nodes if node.online]

    def runner(argv, **_options):
        ran.append(argv[0])
        return Completed(0, monitor if argv[0] == "crm_mon" else cib, "")

    watch = sickness_watch.SicknessWatch(Settings("n2", "", watchdog=watchdog, run_directory=str(tmp_path)), runner)
    watch._verdict = Verdict(Condition(), fence={max(members, key=lambda node: node.maintenance).name: "it hangs"})
    watch.act()
    assert ("stonith_admin" in ran) is fences
