# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which node's data the cluster uses: the decision table, and an invariant over all inputs."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.model.service import Role
from ansible_collections.pgha.cluster.plugins.module_utils.model.wal import Position
from ansible_collections.pgha.cluster.plugins.module_utils.operations.data_plan import (
    Action,
    NodeData,
    data_plan,
    node_data,
)
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import discover
from hypothesis import given
from hypothesis import strategies as st

A, B = "7300000000000000001", "7300000000000000002"


def observed(server: dict) -> NodeData:
    cluster = discover([server])
    return node_data(cluster, cluster.nodes[0])


def found(name: str, identifier: str | None = None, ready: bool = False) -> NodeData:
    return NodeData(name, identifier, ready, was_primary=True, position=Position(1, 16) if identifier else None)


def holds(name: str, role: str, lsn: int = 16, *, timeline: int = 1, was_primary: bool = False) -> NodeData:
    """A node with data that no cluster has verified."""
    return NodeData(name, A, False, Role(role), was_primary, Position(timeline, lsn))


def disk(name: str, taken: bool) -> NodeData:
    """A node of a cluster on one disk; the passive one reports the active one's data."""
    return replace(holds(name, "primary" if taken else "standby"), on_disk=taken)


NEW = ["initialise", "clone"]
UNREAD = NodeData("n1", None, True, Role.STOPPED)


@pytest.mark.parametrize(
    ("situation", "servers", "actions"),
    [
        ("nothing anywhere", [found("n1"), found("n2")], ["initialise", "clone"]),
        ("interrupted after the data was made", [found("n1", A), found("n2")], ["adopt", "clone"]),
        ("a pair is taken over", [holds("n1", "primary"), holds("n2", "standby", 99)], ["adopt", "clone"]),
        ("its standby is stopped", [holds("n1", "primary"), holds("n2", "stopped", 99)], ["adopt", "clone"]),
        (
            "its standby was one long ago",
            [holds("n1", "primary"), holds("n2", "stopped", 99, was_primary=True)],
            ["adopt", "clone"],
        ),
        (
            "both are stopped",
            [holds("n1", "stopped", was_primary=True), holds("n2", "stopped", 99)],
            ["adopt", "clone"],
        ),
        (
            "both crashed",
            [holds("n1", "stopped", timeline=2), holds("n2", "stopped", 99, was_primary=True)],
            ["adopt", "clone"],
        ),
        ("a standby alone", [holds("n1", "standby", 99), holds("n2", "stopped", 98)], ["adopt", "clone"]),
        ("a disk, taken", [disk("n1", True), disk("n2", False)], ["adopt", "clone"]),
        ("a disk, taken by the other one", [disk("n1", False), disk("n2", True)], ["adopt", "clone"]),
        ("a disk without data", [replace(found("n1"), on_disk=False), replace(found("n2"), on_disk=False)], NEW),
        ("a standby that joins", [found("n1", A, True), holds("n2", "standby")], ["keep", "clone"]),
        (
            "a disk that is known on one side",
            [replace(disk("n1", False), verified=True), disk("n2", True)],
            ["keep", "clone"],
        ),
        (
            "a server with a history of its own beside the primary",
            [replace(holds("n1", "primary"), verified=True), holds("n2", "stopped", timeline=2)],
            ["keep", "clone"],
        ),
        ("deployed", [found("n1", A, True), found("n2", A, True)], ["keep", "keep"]),
        ("interrupted before the standby", [found("n1", A, True), found("n2")], ["keep", "clone"]),
        ("the named primary was replaced by a new server", [found("n1"), found("n2", A, True)], ["clone", "keep"]),
        ("a proven one was replaced, too", [found("n1", None, True), found("n2", A, True)], ["clone", "keep"]),
        ("a proven server cannot be read now", [UNREAD, found("n2", A, True)], ["keep", "keep"]),
        ("nor why", [replace(UNREAD, read_error="no tool"), found("n2", A, True)], ["keep", "keep"]),
        ("a disk of which nothing is known now", [replace(found("n1", None, True), on_disk=False)], ["keep"]),
    ],
)
def test_actions(situation: str, servers: list[NodeData], actions: list[str]) -> None:
    assert [step.action.value for step in data_plan(servers, "n1")] == actions, situation


@pytest.mark.parametrize(
    ("servers", "says"),
    [
        ([found("n1", A), found("n2", B)], "different clusters"),
        ([found("n1", A, True), found("n2", B)], "different clusters"),
        ([found("n1"), found("n2", A)], "set pgha_primary: n2"),
        ([found("n3"), found("n2")], "not a database node"),
        ([holds("n1", "standby"), holds("n2", "primary")], "that it lacks: n2 accepts writes."),
        ([holds("n1", "primary"), holds("n2", "primary")], "n2 accepts writes, and n1 as well"),
        ([holds("n1", "stopped", 99, was_primary=True), holds("n2", "primary")], "set pgha_primary: n2"),
        (
            [holds("n1", "primary"), holds("n2", "not answering")],
            "PostgreSQL on n2 is running but does not report its role",
        ),
        ([holds("n1", "primary"), holds("n2", "stopped", 1, timeline=2)], "n2 is on timeline 2 and n1 on 1"),
        ([holds("n1", "stopped", 99), holds("n2", "stopped", 98, was_primary=True)], "n2 last ran as a primary"),
        (
            [holds("n1", "stopped", was_primary=True), holds("n2", "stopped", was_primary=True)],
            "as a primary, and n1 as well",
        ),
        ([holds("n1", "stopped"), holds("n2", "standby", 17)], "n2 is at 0/11 and n1 at 0/10"),
        ([holds("n1", "stopped"), NodeData("n2", A, False, Role.STOPPED)], "the WAL position of n2 is not known"),
        (
            [found("n1", A, True), holds("n2", "primary")],
            "n2 accepts writes, but the cluster has verified the data of n1 only",
        ),
        ([replace(holds(name, "primary"), verified=True) for name in ("n1", "n2")], "n1 and n2 accept writes"),
        ([found("n1", A, True), holds("n2", "stopped", timeline=2)], "n2 was the last primary, but the cluster"),
        ([disk("n1", False), replace(found("n2"), on_disk=False)], "n1 holds PostgreSQL data on a local disk"),
        ([replace(holds("n1", "primary"), conflicts=("port",)), found("n2")], "ALTER SYSTEM RESET port;"),
        ([replace(holds("n1", "stopped"), conflicts=("port",)), found("n2")], "from postgresql.auto.conf"),
        (
            [NodeData("n1", None, False, read_error="no tool"), found("n2")],
            "n1 holds PostgreSQL data that cannot be read",
        ),
        ([found("n1", A), NodeData("n2", None, False, port_taken_by="/pg")], "postgresql_data_directory: /pg"),
        ([found("n1", None, True), found("n2", None, True)], "expects data on n1 and n2, but there is none"),
        ([found("n1", None, True), found("n2", A)], "expects data on n1, but there is none"),
        (
            [found("n1", A, True), NodeData("n2", A, True, port_taken_by="/pg")],
            "On n2 another PostgreSQL instance uses the port",
        ),
    ],
)
def test_refusals(servers: list[NodeData], says: str) -> None:
    with pytest.raises(PghaError) as refusal:
        data_plan(servers, "n1")
    assert says in refusal.value.as_result()["msg"]


def test_observed_reads_module_results() -> None:
    control = {"state": "in archive recovery"}
    standby = {"system_identifier": A, "role": "standby", "timeline": 2, "lsn": "0/11", "control": control}
    assert observed({"name": "n1", "postgres": standby, "attributes": {"pgha-data": "ready"}}) == NodeData(
        "n1", A, True, Role.STANDBY, False, Position(2, 17)
    )
    for state, was_primary in (("in production", True), ("shut down", True), ("shut down in recovery", False)):
        assert observed({"name": "n1", "postgres": {"control": {"state": state}}}).was_primary is was_primary
    for state, role in (
        ("in production", "primary"),
        ("in archive recovery", "standby"),
        ("starting up", "not answering"),
    ):
        silent = {"role": "not answering", "control": {"state": state}}
        assert observed({"name": "n1", "postgres": silent}).role == role, "nothing is installed to ask it with"
    nothing = observed({"name": "n1", "attributes": {"pgha-data": "cloning"}})
    assert (nothing.system_identifier, nothing.verified, nothing.position, nothing.running) == (
        None,
        False,
        None,
        False,
    )
    unread = {"role": "stopped", "system_identifier": None, "problem": "no tool", "elsewhere": ""}
    assert observed({"name": "n1", "postgres": unread}).read_error == "no tool"
    assert not observed({"name": "n1", "postgres": {"role": "none", "problem": ""}}).read_error
    assert observed({"name": "n1", "postgres": {"role": "none", "elsewhere": "/pg"}}).port_taken_by == "/pg"


@pytest.mark.parametrize(
    ("stack", "altered"), [("pacemaker", ("port", "primary_conninfo")), ("keepalived", ("port",)), ("vote", ("port",))]
)
def test_alter_system_conflicts_only_with_settings_that_the_cluster_sets(stack: str, altered: tuple[str, ...]) -> None:
    """pgha-agent writes the connection to that file itself, so an interrupted run finds it there."""
    postgres = {"altered": ["port", "primary_conninfo", "work_mem"]}
    given = {"name": "n1", "postgres": postgres, "settings": {"Port": 5432, "ssl": True}, "stack": stack}
    assert observed(given).conflicts == altered


def test_a_stopped_cluster_starts_with_the_settings_that_it_ran_with() -> None:
    """A new address needs a deploy of the stopped cluster, and a refusal would prolong that outage."""
    postgres = {"altered": ["ssl", "primary_conninfo", "recovery_target_lsn"]}
    given = {"name": "n1", "postgres": postgres, "settings": {"ssl": True}, "resources": ["postgresql"]}
    assert observed({**given, "stack": "pacemaker"}).conflicts == ("recovery_target_lsn",)


@pytest.mark.parametrize("stack", ["pacemaker", "keepalived"])
def test_a_leftover_recovery_target_is_a_conflict(stack: str) -> None:
    """A standby would stop there, count as complete, and be promoted without the later commits."""
    postgres = {"settings": {"recovery_target_time": "2024-01-01", "recovery_target_xid": "", "fsync": "on"}}
    assert observed({"name": "n1", "postgres": postgres, "stack": stack}).conflicts == ("recovery_target_time",)


@pytest.mark.parametrize(("stack", "knows"), [("drbd", True), ("pacemaker", False)])
def test_a_stopped_cluster_still_counts_its_disk_as_verified(stack: str, knows: bool) -> None:
    """On other stacks a resource of that name is the operator's own, and unrelated to PostgreSQL's data."""
    assert observed({"name": "n1", "stack": stack, "resources": ["filesystem"]}).verified is knows


@pytest.mark.parametrize(
    ("said", "taken"),
    [
        ({}, False),
        ({"installed": False}, False),
        ({"resource": {"role": "Secondary"}}, False),
        ({"resource": {"role": "Primary"}}, True),
        ({"shared": True, "seen": True, "mounted": ""}, False),
        ({"shared": True, "seen": True, "mounted": "/var/lib/postgresql/15"}, True),
    ],
)
def test_the_active_node_of_a_disk_is_recognised(said: dict[str, object], taken: bool) -> None:
    assert observed({"name": "n1", "stack": "drbd", "disk": said}).on_disk is taken
    assert observed({"name": "n1", "stack": "pacemaker", "disk": {}}).on_disk is None


def test_adopting_a_running_database_announces_the_restart() -> None:
    (step, _clone) = data_plan([holds("n1", "primary"), found("n2")], "n1")
    assert "restarts there" in step.reason
    assert "set them for all in pgha_postgresql_settings" in step.reason
    (step, _clone) = data_plan([holds("n1", "stopped"), found("n2")], "n1")
    assert "restarts" not in step.reason


servers_strategy = st.lists(
    st.builds(
        NodeData,
        name=st.sampled_from(["n1", "n2", "n3"]),
        system_identifier=st.sampled_from([None, A, B]),
        verified=st.booleans(),
    ),
    min_size=1,
    max_size=3,
    unique_by=lambda server: server.name,
)


@given(servers_strategy)
def test_no_data_is_ever_made_where_data_exists(servers: list[NodeData]) -> None:
    try:
        steps = data_plan(servers, "n1")
    except PghaError:
        return
    made = [step for step in steps if step.action is Action.INITIALISE]
    assert not made or not any(server.system_identifier or server.verified for server in servers)
    assert [step.node for step in steps] == [server.name for server in servers]
    sources = [step for step in steps if step.action is not Action.CLONE]
    assert sources, "some node must have the data that the others copy"
