# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a node may be added or removed: the decision tables."""

from dataclasses import dataclass, replace
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.verdict import Value, Verdict
from ansible_collections.pgha.cluster.plugins.module_utils.model.cluster import ClusterState
from ansible_collections.pgha.cluster.plugins.module_utils.model.config import ClusterConfig
from ansible_collections.pgha.cluster.plugins.module_utils.model.manager import ManagerState, Votes
from ansible_collections.pgha.cluster.plugins.module_utils.model.service import Role
from ansible_collections.pgha.cluster.plugins.module_utils.operations import remove_standby
from ansible_collections.pgha.cluster.plugins.module_utils.operations.add_standby import add_verdict, joined
from ansible_collections.pgha.cluster.plugins.module_utils.operations.deploy import joining
from ansible_collections.pgha.cluster.plugins.module_utils.operations.remove_standby import remove_verdict
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import cluster_of, discover, node_state
from hypothesis import given
from hypothesis import strategies as st


@dataclass(frozen=True)
class Server:
    """The arguments of node_state."""

    name: str
    role: str
    member: str
    identifier: str
    streams: bool


OURS, THEIRS = "7300000000000000001", "7300000000000000002"
N1 = Server("n1", role="primary", member="online", identifier=OURS, streams=False)
N2 = Server("n2", role="standby", member="online", identifier=OURS, streams=True)
N3 = Server("n3", role="standby", member="online", identifier=OURS, streams=True)
BARE = Server("n3", role="none", member="unknown", identifier="", streams=False)
SILENT = Server("n3", role="", member="unknown", identifier="", streams=False)


FENCED = frozenset({"n1", "n2", "n3", "n4"})


def now(
    *servers: Server,
    quorum=True,
    window="",
    vote=True,
    fenced=FENCED,
    accept_split_brain=False,
    one_disk=False,
    missing=0,
    stack="pacemaker",
) -> ClusterState:
    return replace(
        cluster_of([node_state(**vars(one)) for one in servers], "drbd" if one_disk else stack),
        config=ClusterConfig(witness="v1" if vote else "", fenced=fenced, accept_split_brain=accept_split_brain),
        manager=ManagerState(running=True, quorum=quorum, votes=Votes(4, 4 - missing), maintenance_until=window),
    )


def against(verdict: Verdict) -> list[str]:
    return [reason.code for reason in verdict.reasons if reason.value is not Value.SAFE]


ADD = [
    ("a new node", now(N1, N2, BARE), Value.SAFE, []),
    ("data of this cluster", now(N1, N2, replace(BARE, role="stopped", identifier=OURS)), Value.SAFE, []),
    ("an interrupted run", now(N1, N2, replace(BARE, member="online")), Value.SAFE, []),
    ("already streaming", now(N1, N2, N3), Value.SAFE, []),
    ("not in the inventory", now(N1, N2), Value.UNSAFE, ["no_such_server"]),
    ("unreachable", now(N1, N2, SILENT), Value.UNKNOWN, ["not_reached"]),
    (
        "streams from another cluster",
        now(N1, N2, Server("n3", "standby", "unknown", THEIRS, True)),
        Value.UNSAFE,
        ["foreign_data"],
    ),
    (
        "data of another cluster",
        now(N1, N2, replace(BARE, role="stopped", identifier=THEIRS)),
        Value.UNSAFE,
        ["foreign_data"],
    ),
    ("unreadable data", now(N1, N2, replace(BARE, role="stopped")), Value.UNKNOWN, ["data_unreadable"]),
    (
        "is itself",
        now(N1, N2, replace(BARE, role="primary", identifier=OURS)),
        Value.UNSAFE,
        ["takes_writes"],
    ),
    (
        "it is the primary",
        now(N2, replace(N3, role="primary", streams=False)),
        Value.UNSAFE,
        ["no_primary", "takes_writes"],
    ),
    ("no primary", now(replace(N1, role="standby"), N2, BARE), Value.UNKNOWN, ["no_primary"]),
    ("two primaries", now(N1, replace(N2, role="primary"), BARE), Value.UNSAFE, ["two_primaries"]),
    ("another one is unreachable", now(N1, replace(N2, role=""), BARE), Value.UNKNOWN, ["server_down"]),
    ("another one is no member", now(N1, replace(N2, member="offline"), BARE), Value.UNKNOWN, ["not_a_member"]),
    ("another one is down", now(N1, replace(N2, role="stopped"), BARE), Value.UNKNOWN, ["not_running"]),
    ("no quorum", now(N1, N2, BARE, quorum=False), Value.UNKNOWN, ["no_quorum"]),
    ("the cluster is in maintenance mode", now(N1, N2, BARE, window="10:00"), Value.UNSAFE, ["under_way"]),
    ("in standby", now(N1, N2, replace(BARE, member="standby")), Value.UNSAFE, ["held_back"]),
    ("to be fenced", now(N1, N2, replace(BARE, member="unclean")), Value.UNSAFE, ["held_back"]),
    ("four without a witness", now(N1, N2, replace(N2, name="n4"), BARE, vote=False), Value.UNSAFE, ["halves"]),
    ("three without a witness", now(N1, N2, BARE, vote=False), Value.SAFE, []),
    ("no fence device", now(N1, N2, BARE, fenced=frozenset({"n1", "n2"})), Value.UNSAFE, ["not_fenced"]),
    ("one disk for two servers", now(N1, replace(BARE, role="disk down"), one_disk=True), Value.UNSAFE, ["one_disk"]),
    ("no node has one", now(N1, N2, BARE, fenced=frozenset(), accept_split_brain=True), Value.SAFE, []),
]


@pytest.mark.parametrize(("situation", "value", "codes"), [one[1:] for one in ADD], ids=[one[0] for one in ADD])
def test_adding(situation: ClusterState, value: Value, codes: list[str]) -> None:
    verdict = add_verdict(situation, "n3")
    assert against(verdict) == codes
    assert verdict.value is value


DEAD = replace(SILENT, member="offline")
REMOVE = [
    ("a standby", now(N1, N2, N3), Value.SAFE, []),
    ("stopped by an interrupted run", now(N1, N2, replace(N3, role="stopped", member="offline")), Value.SAFE, []),
    ("dead and proven off", now(N1, N2, DEAD), Value.SAFE, []),
    (
        "unreachable and not proven off",
        now(N1, N2, replace(SILENT, member="online")),
        Value.UNKNOWN,
        ["not_proven_off"],
    ),
    ("lost and not fenced yet", now(N1, N2, replace(N3, member="unclean")), Value.UNKNOWN, ["not_proven_off"]),
    ("not in the inventory", now(N1, N2), Value.UNSAFE, ["no_such_server"]),
    ("not a member", now(N1, N2, BARE), Value.UNSAFE, ["no_member"]),
    (
        "the primary",
        now(replace(N1, role="standby", streams=True), N2, replace(N3, role="primary", streams=False)),
        Value.UNSAFE,
        ["is_primary"],
    ),
    ("one of two on vote", now(N1, N3, stack="vote"), Value.SAFE, []),
    ("lost in an election", now(N1, N2, replace(SILENT, member="unclean"), stack="vote"), Value.SAFE, []),
    ("lost in a pair", now(N1, replace(SILENT, member="unclean"), stack="vote"), Value.UNKNOWN, ["not_proven_off"]),
    ("without its agent", now(N1, replace(N3, role="stopped", member="unclean"), stack="vote"), Value.SAFE, []),
    ("one of two", now(N1, N3), Value.UNSAFE, ["too_few", "last_standby"]),
    ("no primary", now(replace(N1, role="stopped"), N2, N3), Value.UNKNOWN, ["no_primary", "not_running"]),
    ("no quorum", now(N1, N2, DEAD, quorum=False), Value.UNKNOWN, ["no_quorum"]),
    ("the witness is unreachable", now(N1, N2, N3, missing=1), Value.UNKNOWN, ["vote_missing"]),
    ("the dead one's vote is missing", now(N1, N2, DEAD, missing=1), Value.SAFE, []),
    ("the cluster is in maintenance mode", now(N1, N2, N3, window="10:00"), Value.UNSAFE, ["under_way"]),
    ("the only streaming standby", now(N1, replace(N2, streams=False), N3), Value.UNSAFE, ["last_standby"]),
    (
        "another one is unreachable",
        now(N1, replace(N2, role="", streams=False), N3),
        Value.UNSAFE,
        ["server_down", "last_standby"],
    ),
    ("four to three without a witness", now(N1, N2, replace(N2, name="n4"), N3, vote=False), Value.SAFE, []),
    ("three to two without a witness", now(N1, N2, N3, vote=False), Value.SAFE, []),
    ("neither witness nor fencing", now(N1, N2, N3, vote=False, fenced=frozenset({"n1"})), Value.UNSAFE, ["halves"]),
    (
        "which the operator accepts",
        now(N1, N2, N3, vote=False, fenced=frozenset(), accept_split_brain=True),
        Value.SAFE,
        [],
    ),
    (
        "five to four without a witness",
        now(N1, N2, replace(N2, name="n4"), replace(N2, name="n5"), N3, vote=False),
        Value.UNSAFE,
        ["halves"],
    ),
]


@pytest.mark.parametrize(("situation", "value", "codes"), [one[1:] for one in REMOVE], ids=[one[0] for one in REMOVE])
def test_removing(situation: ClusterState, value: Value, codes: list[str]) -> None:
    verdict = remove_verdict(situation, "n3")
    assert against(verdict) == codes
    assert verdict.value is value


@pytest.mark.parametrize(
    ("postgres", "kept"),
    [
        ({"role": "standby", "ground": {"data_directory": "/srv/n3"}}, "Its data is kept on it, in /srv/n3."),
        ({}, "Its data directory is kept on it."),
    ],
)
def test_a_removal_names_the_kept_data_directory(postgres: dict[str, Any], kept: str, monkeypatch) -> None:
    (target,) = discover([{"name": "n3", "postgres": postgres, "member": "offline"}]).nodes
    cluster = now(N1, N2, N3)
    monkeypatch.setattr(remove_standby, "read_cluster", lambda *_: replace(cluster, nodes=(*cluster.nodes[:2], target)))
    result = remove_standby.check([], "n3", witness="w", fenced=sorted(FENCED), accept_split_brain=False)
    assert (result["kept"], result["lines"][-1]) == (kept, f"n3 leaves the cluster. {kept}")


def test_discovered_facts_are_parsed() -> None:
    postgres = {"role": "standby", "system_identifier": 73, "streaming": False}
    found = {"name": "n2", "postgres": postgres, "member": "online", "attributes": {"postgresql-status": "HS:async"}}
    assert discover([{"name": "n3"}]).nodes[0].role is Role.UNKNOWN
    cluster = discover([found], quorum=True, window="10:00")
    (node,) = cluster.nodes
    assert (node.role, node.member.online, node.data.system_identifier, node.is_working_standby) == (
        Role.STANDBY,
        True,
        "73",
        True,
    )
    assert (cluster.manager.quorum, cluster.manager.maintenance_until) == (True, "10:00")


def test_a_standby_of_another_cluster_has_not_joined() -> None:
    assert joined(now(N1, N2, N3), "n3")
    assert not joined(now(N1, N2, replace(N3, identifier=THEIRS)), "n3")
    assert not joined(now(N1, N2, replace(N3, member="unknown")), "n3")
    assert not joined(now(N1, N2), "n3")


SERVERS = st.lists(
    st.builds(
        Server,
        name=st.sampled_from(["n1", "n2", "n3", "n4"]),
        role=st.sampled_from(["", "primary", "standby", "stopped", "none", "not answering"]),
        member=st.sampled_from(["online", "offline", "unclean", "unknown", "standby"]),
        identifier=st.sampled_from(["", OURS, THEIRS]),
        streams=st.booleans(),
    ),
    unique_by=lambda server: server.name,
    max_size=4,
)


@given(SERVERS, st.booleans(), st.booleans())
def test_a_removed_node_is_never_the_primary_or_the_last_standby(
    servers: list[Server], quorum: bool, vote: bool
) -> None:
    verdict = remove_verdict(now(*servers, quorum=quorum, vote=vote), "n3")
    if verdict.value is Value.SAFE:
        staying = [server for server in servers if server.name != "n3"]
        assert [server.role for server in servers].count("primary") == 1
        assert sorted({server.role for server in staying}) == ["primary", "standby"]
        assert any(server.streams for server in staying)
        assert all(server.member == "online" for server in staying)


@given(SERVERS, st.booleans())
def test_an_added_node_never_brings_foreign_data(servers: list[Server], quorum: bool) -> None:
    verdict = add_verdict(now(*servers, quorum=quorum), "n3")
    if verdict.value is Value.SAFE:
        ours = {server.identifier for server in servers if server.role == "primary"}
        new = next(server for server in servers if server.name == "n3")
        assert new.role != "primary"
        assert new.role == "none" or new.identifier in ours


@pytest.mark.parametrize(
    ("members", "expected"),
    [
        ({"n1": "unknown", "n2": "unknown"}, []),
        ({"n1": "online", "n2": "online"}, []),
        ({"n1": "online", "n2": "offline", "n3": "unknown"}, ["n3"]),
        ({"n1": "unclean", "n2": "unknown"}, ["n2"]),
    ],
    ids=["no cluster runs", "all are members", "a new one", "a new one beside a lost one"],
)
def test_a_node_is_joining_if_a_running_cluster_does_not_know_it(members: dict[str, str], expected: list[str]) -> None:
    assert joining(discover([{"name": name, "member": member} for name, member in members.items()])) == expected
    assert joining(discover([{"name": "n1"}])) == []


@pytest.mark.parametrize(
    ("member", "role", "joins"),
    [
        ("offline", "none", True),
        ("unclean", "none", True),
        ("offline", "stopped", False),
        ("online", "none", False),
    ],
    ids=["it was fenced", "it was lost", "the old one is back", "it has joined and waits for its data"],
)
def test_a_replacement_machine_is_joining(member: str, role: str, joins: bool) -> None:
    """The cluster knows the name, but the resource agents for its probes are not installed on the machine."""
    servers: list[dict[str, Any]] = [
        {"name": "n1", "member": member, "postgres": {"role": role}},
        {"name": "n2", "member": "online"},
    ]
    assert joining(discover(servers)) == (["n1"] if joins else [])
    assert joining(discover([{**one, "stack": "drbd"} for one in servers])) == []


def test_no_node_joins_the_cluster_that_the_packages_have_started() -> None:
    assert joining(discover([{"name": "n1", "beside": ["node1"]}, {"name": "n2"}])) == []
