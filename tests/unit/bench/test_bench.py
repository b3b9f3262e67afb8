# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The benchmark's table and its lab, without a node."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.tests.bench import __main__ as bench
from ansible_collections.pgha.cluster.tests.bench import raw
from ansible_collections.pgha.cluster.tests.bench.figures import HEADING, Row
from ansible_collections.pgha.cluster.tests.bench.outage import FAULTS
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PlaybookResult
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.stacks import STACKS


@pytest.mark.parametrize("stack", ["pacemaker", "keepalived", "vote"])
def test_a_stack_has_a_row_for_each_fault_and_only_agent_stacks_have_cost_rows(stack: str) -> None:
    rows = bench.rows_of(STACKS[stack])
    assert set(list(rows)[:6]) == {"first", "second", "fast", *FAULTS}
    targets = ["1.5", "8.0", "3.5", "0.3"] if stack == "pacemaker" else ["0.5", "3.0", "3.0", "0.5"]
    assert [rows[name].target for name in bench.OUTAGES] == targets
    costs = {name: row.target for name, row in rows.items() if name.startswith(("processor", "memory"))}
    wanted = {"processor primary": "0.50", "memory primary": "40.0"}
    wanted |= {"processor standby": "0.50", "memory standby": "40.0"}
    assert costs == ({} if stack == "pacemaker" else wanted)


def test_a_row_shows_the_target_and_aligns_with_the_heading() -> None:
    line = Row("agent of an idle primary [% of a core]", "0.50", digits=2, ours=[0.254, 1, 0.3]).line()
    assert line == "agent of an idle primary [% of a core]     0.50      0.30 (0.25 to 1.00)                        -"
    assert len(line) == len(HEADING)
    assert Row("first deploy [s]", beside="by hand", ours=[9], raw=[2]).line().endswith("2.0 (2.0 to 2.0)  by hand")


@pytest.mark.parametrize("end", [KeyboardInterrupt, AssertionError])
def test_the_lab_is_always_removed(end: type[BaseException], monkeypatch: pytest.MonkeyPatch) -> None:
    result: list[tuple[str, dict[str, Any]]] = []

    def must(playbook: str, *_options: str, **variables: Any) -> PlaybookResult:
        result.append((playbook, variables))
        return PlaybookResult(0, "", 1)

    cluster = Cluster("paper", "10.99", "bookworm", Path("/nonexistent"), stack=STACKS["vote"])
    monkeypatch.setattr(cluster.playbooks, "must", must)
    with pytest.raises(end), raw.lab_removed(cluster):
        raise end
    assert result == [("lab", {"lab_state": "absent"})]


def test_the_benchmark_has_its_own_lab_unless_the_environment_names_one() -> None:
    cluster = Cluster.chosen(Path("/nonexistent"), {**raw.PLACE, "PGHA_STACK": "keepalived", "PGHA_PREFIX": "10.9"})
    assert (cluster.name, cluster.prefix, cluster.stack.name) == ("bench", "10.9", "keepalived")
    assert cluster.playbooks.inventory.name == "lab_keepalived"
