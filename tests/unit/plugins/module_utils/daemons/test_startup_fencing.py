# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller is restarted only on a node that has lost another before joining."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.daemons.startup_fencing import restart_if_lost

LOST = "1 n1 lost\n2 n2 member\n"
EMPTY = "<status/>\n"


@pytest.mark.parametrize(
    ("nodes", "state", "status", "lost"),
    [
        pytest.param(LOST, "S_PENDING", EMPTY, ["n1"], id="lost during the join"),
        pytest.param("1 n1 \n2 n2 member\n", "S_PENDING", EMPTY, [], id="never seen"),
        pytest.param("1 lost \n2 n2 member\n", "S_PENDING", EMPTY, [], id="a node named lost"),
        pytest.param("1 n1 member\n2 n2 member\n", "S_PENDING", EMPTY, [], id="still a member"),
        pytest.param(LOST, "S_IDLE", EMPTY, [], id="a DC whose CIB was replaced"),
        pytest.param(LOST, "S_PENDING", "", [], id="joined since the last query"),
        pytest.param("", "", "", [], id="stopped since the last query"),
    ],
)
def test_restart(nodes, state, status, lost):
    answers = {"crm_node": nodes, "crmadmin": f"Controller on n2 in state {state}: ok\n", "cibadmin": status}
    changes = []

    def command(argv):
        if argv[0] not in answers:
            changes.append(argv[-1])
        return answers.get(argv[0], "")

    assert restart_if_lost("n2", command) == lost
    assert changes == ["pacemaker-contr"] * bool(lost)
