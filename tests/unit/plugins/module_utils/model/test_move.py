# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What status, metrics and alerts say about a logical move."""

from dataclasses import asdict, replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.move import MoveView
from ansible_collections.pgha.cluster.plugins.module_utils.model.vitals import Vitals
from ansible_collections.pgha.cluster.plugins.module_utils.node.monitoring.events import Kind

FOLLOWING = MoveView("old", streaming=True, lag_bytes=5, lag_seconds=0.1)


@pytest.mark.parametrize(
    ("view", "codes"),
    [
        (MoveView(), []),
        (FOLLOWING, []),
        (replace(FOLLOWING, lag_seconds=301), ["standby_cluster_lagging"]),
        (replace(FOLLOWING, switching=True), ["promotion_incomplete"]),
        (MoveView("old", problem="why"), ["source_not_streaming"]),
        (MoveView("new", writable=True, problem="why"), ["standby_cluster_absent"]),
    ],
)
def test_each_problem_is_a_finding_and_an_event(view, codes):
    assert [finding.code.code for finding in Vitals(move=asdict(view)).problems("n1")] == codes
    assert all(code.upper() in Kind.__members__ for code in codes)
