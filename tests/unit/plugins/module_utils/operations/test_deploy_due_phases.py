# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A deploy has nothing to do only if everything is known to be unchanged."""

from typing import Any

import pytest
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call

PRIMARY, STANDBY = {"postgres": {"role": "primary"}}, {"postgres": {"role": "standby"}}
ALONE = {"disk": {"resource": {"connection": "StandAlone"}}}
KEPT = {"n1": "keep", "n2": "keep"}
SAME: dict[str, Any] = {"n1": [], "n2": [], "v1": []}


@pytest.mark.parametrize(
    ("found", "more", "said"),
    [
        ([PRIMARY, STANDBY], {}, "Nothing to do"),
        ([STANDBY, PRIMARY], {}, "Nothing to do"),
        ([PRIMARY, STANDBY], {"actions": {"n1": "keep", "n2": "clone"}}, "not every node has its data yet"),
        ([PRIMARY, STANDBY], {"actions": {"n1": "keep"}}, "not every node has its data yet"),
        ([STANDBY, STANDBY], {}, "there is no primary, or more than one"),
        ([PRIMARY, PRIMARY], {}, "there is no primary, or more than one"),
        ([PRIMARY, STANDBY], {"since": {**SAME, "v1": ["x"]}}, "v1: x"),
        ([PRIMARY, STANDBY], {"since": {**SAME, "v1": None}}, "v1: did not report its state"),
        ([PRIMARY, ALONE], {}, "n2: its disk is disconnected from its peer (StandAlone)"),
        ([PRIMARY, STANDBY], {"thorough": True}, ""),
    ],
)
def test_anything_else_needs_a_full_run(found: list[dict[str, Any]], more: dict[str, Any], said: str) -> None:
    servers = [{"name": f"n{number}", **one} for number, one in enumerate(found, 1)]
    result = run_call("operations.deploy.due_phases", {"servers": servers, "actions": KEPT, "since": SAME, **more})
    assert result["due"] is not said.startswith("Nothing")
    assert " ".join(result["lines"]).startswith(said)


@pytest.mark.parametrize(("found", "phases"), [([PRIMARY, STANDBY], ["hosts", "access"]), ([STANDBY, STANDBY], None)])
def test_only_a_healthy_cluster_skips_phases(found, phases):
    servers = [{"name": f"n{number}", **node} for number, node in enumerate(found, 1)]
    changed = {"since": {**SAME, "n1": ["x"]}, "phases": ["access", "hosts", "access"]}
    result = run_call("operations.deploy.due_phases", {"servers": servers, "actions": KEPT, **changed})
    assert (None if result["full"] else result["phases"]) == phases
