# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a node may be rebuilt: the decision table."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.verdict import Value
from ansible_collections.pgha.cluster.plugins.module_utils.model.cluster import NodeState
from ansible_collections.pgha.cluster.plugins.module_utils.operations.rebuild_standby import (
    chosen,
    needed,
    rebuild_verdict,
)
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import REPLAYS
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import cluster_of, discover, node_state
from hypothesis import given
from hypothesis import strategies as st

PRIMARY = node_state("n2", "primary")
STOPPED = node_state("n1", "stopped")
STREAMING = node_state("n1", "standby", streams=True, verified=True)
GONE = node_state("n1", "")
RIVAL = node_state("n1", "primary")


def server_of(found: dict) -> NodeState:
    return discover([found]).nodes[0]


@pytest.mark.parametrize(
    ("servers", "target", "value", "codes"),
    [
        ([STOPPED, PRIMARY], "n1", Value.SAFE, ["primary_known"]),
        ([STREAMING, PRIMARY], "n1", Value.SAFE, ["primary_known"]),
        ([STOPPED, PRIMARY], "n2", Value.UNSAFE, ["is_primary"]),
        ([STOPPED, PRIMARY], "n9", Value.UNSAFE, ["no_such_server"]),
        ([STOPPED, PRIMARY], "", Value.UNSAFE, ["no_such_server"]),
        ([RIVAL, PRIMARY], "n1", Value.UNSAFE, ["two_primaries"]),
        ([GONE, PRIMARY], "n1", Value.UNKNOWN, ["primary_known", "not_reached"]),
        ([STOPPED], "n1", Value.UNKNOWN, ["no_primary"]),
    ],
)
def test_verdicts(servers: list[NodeState], target: str, value: Value, codes: list[str]) -> None:
    verdict = rebuild_verdict(cluster_of(servers), target)
    assert verdict.value is value
    assert [reason.code for reason in verdict.reasons] == codes


def test_without_a_target_neither_the_primary_nor_an_unreachable_node_is_chosen() -> None:
    assert chosen(cluster_of([STOPPED, PRIMARY]), "") == ["n1"]
    assert chosen(cluster_of([GONE, PRIMARY]), "") == []
    assert chosen(cluster_of([STREAMING, PRIMARY]), "") == []
    assert chosen(cluster_of([STREAMING, PRIMARY]), "n1") == ["n1"]


def test_a_node_that_replays_wal_is_rebuilt_only_by_name() -> None:
    replays = server_of({"name": "n1", "postgres": {"role": "not answering", "problem": REPLAYS}})
    assert chosen(cluster_of([replays, PRIMARY]), "") == []
    assert chosen(cluster_of([replays, PRIMARY]), "n1") == ["n1"]


def test_a_node_that_was_never_deployed_is_not_rebuilt() -> None:
    """It is in the inventory while another node needs a rebuild."""
    bare = server_of({"name": "n3", "postgres": {"role": "none"}, "member": "unknown"})
    assert chosen(cluster_of([bare, STOPPED, PRIMARY]), "") == ["n1"]
    assert [one.code for one in rebuild_verdict(cluster_of([bare, PRIMARY]), "n3").reasons] == [
        "primary_known",
        "never_deployed",
    ]
    emptied = server_of({"name": "n1", "postgres": {"role": "none"}, "member": "online"})
    assert chosen(cluster_of([emptied, PRIMARY]), "") == ["n1"]


def test_a_streaming_standby_needs_no_rebuild() -> None:
    assert needed(STREAMING) is False
    assert needed(STOPPED) is True


def test_a_status_from_before_a_crash_is_no_proof_of_streaming() -> None:
    left_over = {"name": "n1", "postgres": {"role": "none"}, "attributes": {"postgresql-status": "HS:sync"}}
    assert server_of(left_over).is_working_standby is False
    assert server_of({"name": "n1", "postgres": {}, "attributes": {}}).reached is False


@given(
    st.lists(
        st.builds(
            node_state,
            name=st.sampled_from(["n1", "n2", "n3"]),
            role=st.sampled_from(["", "primary", "standby", "stopped"]),
            streams=st.booleans(),
        ),
        unique_by=lambda server: server.name,
        max_size=3,
    ),
    st.sampled_from(["n1", "n2", "n3"]),
)
def test_the_only_primary_is_never_rebuilt(servers: list[NodeState], target: str) -> None:
    verdict = rebuild_verdict(cluster_of(servers), target)
    writers = [server.name for server in servers if server.is_primary]
    if verdict.value is Value.SAFE:
        assert len(writers) == 1
        assert writers != [target]
