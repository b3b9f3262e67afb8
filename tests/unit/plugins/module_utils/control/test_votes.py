# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No host reboots while a vote is missing."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.stacks import managers
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call


@pytest.mark.parametrize(
    ("report", "complete"),
    [
        ({"with_quorum": True, "votes": {"expected": 3, "total": 3}}, True),
        ({"with_quorum": True, "votes": {"expected": 3, "total": 2}}, False),
        ({"with_quorum": True, "zookeeper": {"n1": True, "v1": True}}, True),
        ({"with_quorum": True, "zookeeper": {"n1": True, "v1": False}}, False),
        ({"with_quorum": False, "votes": {}}, False),
    ],
)
def test_a_quorum_is_not_enough(monkeypatch, report, complete):
    monkeypatch.setattr(managers, "look", lambda *_arguments: (report, None, None))
    result = run_call(
        "control.tasks.wait_for_votes", {"name": "n1", "manager": "agent", "limits": {"wait_seconds": 0.001}}
    )
    assert result.get("failed", False) is not complete
