# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The condition of a server that does not answer is a typed field, whatever the language of its messages."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.manager import Member
from ansible_collections.pgha.cluster.plugins.module_utils.model.service import Condition
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import HALF_REWOUND, REPLAYS
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.gather import condition
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.node_facts import read_node


@pytest.mark.parametrize(
    ("role", "problem", "status", "expected"),
    [
        ("not answering", "das Datenbanksystem fährt herunter", "stopping", Condition.STARTING_OR_STOPPING),
        ("not answering", "FATAL:  sorry, too many clients already", "ready", Condition.CONNECTIONS_EXHAUSTED),
        ("not answering", "no response within 10 seconds", "ready", Condition.NORMAL),
        ("not answering", REPLAYS, "starting", Condition.REPLAYING),
        ("stopped", HALF_REWOUND, "", Condition.REWIND_INTERRUPTED),
        ("stopped", "", "stopping", Condition.NORMAL),
    ],
)
def test_the_condition_reaches_the_model(tmp_path, role, problem, status, expected):
    (tmp_path / "postmaster.pid").write_text(f"1\n/d\n1\n5432\n/run\n*\n  1 2\n{status:8}\n")
    found = condition({"role": role, "problem": problem}, tmp_path)
    assert read_node({"postgres": {"role": role, "condition": found.name}}, Member("n1")).service.condition is expected
