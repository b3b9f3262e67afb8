# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""S8 over generated timeline histories: status and failover against the commits that each node really holds."""

import itertools
import re
from dataclasses import dataclass, field, replace
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.manager import Admission, Member, Membership
from ansible_collections.pgha.cluster.plugins.module_utils.model.report import AgentState, ManagerReport
from ansible_collections.pgha.cluster.plugins.module_utils.model.wal import Copy, newest
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.attributes import DATA_STATUS
from ansible_collections.pgha.cluster.plugins.module_utils.operations.failover import failover_verdict
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import History, Lsn, TimelineSwitch
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.wal.wal_extent import Extent
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.node_facts import wal_of
from ansible_collections.pgha.cluster.plugins.module_utils.status.primary import fallback_action
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import Answer, discover, observe, status
from ansible_collections.pgha.cluster.tests.unit.plugins.module_utils.status.test_report import EXPECTED, crm, node
from hypothesis import event, given, settings
from hypothesis import strategies as st

FIRST = 0x1000000


@dataclass(frozen=True)
class Record:
    """One WAL record; its number is given once in the whole history."""

    number: int
    timeline: int
    size: int
    commit: bool


@dataclass
class Node:
    """What a node really holds."""

    records: list[Record] = field(default_factory=lambda: [Record(0, 1, 100, commit=True)])
    primary: bool = False

    @property
    def commits(self) -> set[int]:
        return {one.number for one in self.records if one.commit}

    def wal(self) -> Extent:
        """Return what can be read from its files."""
        starts = list(itertools.accumulate((one.size for one in self.records), initial=FIRST))
        placed = list(zip(self.records, map(Lsn, starts), strict=False))
        forks = [
            TimelineSwitch(a.timeline, at)
            for (a, _at), (b, at) in itertools.pairwise(placed)
            if a.timeline != b.timeline
        ]
        timeline = self.records[-1].timeline
        origin = next(one.number for one in self.records if one.timeline == timeline)
        commit = max(at for one, at in placed if one.commit)
        history = History(timeline, tuple(forks))
        return Extent(history, Lsn(starts[-1]), Lsn(FIRST), commit, None, str(origin), self.primary)


@st.composite
def histories(draw: st.DrawFn) -> dict[str, Node]:
    """Primaries write, also stale ones; standbys stream a part, are rewound, and are promoted."""
    nodes = {f"n{number}": Node(primary=number == 1) for number in range(1, draw(st.integers(2, 3)) + 1)}
    timelines, names = itertools.count(2), st.sampled_from(sorted(nodes))
    verbs = st.sampled_from(["commit", "commit", "write", "stream", "promote", "rewind"])
    steps = st.lists(st.tuples(verbs, names, names, st.integers(1, 300)), min_size=8, max_size=40)
    for number, (verb, name, peer, size) in enumerate(draw(steps), 1):
        one, source = nodes[name], nodes[peer].records
        if verb in ("commit", "write") and one.primary:
            one.records.append(Record(number, one.records[-1].timeline, size, verb == "commit"))
        elif verb == "stream" and not one.primary and source[: len(one.records)] == one.records:
            one.records = source[: len(one.records) + size % 4]
        elif verb == "promote" and not one.primary:
            one.records, one.primary = [*one.records, Record(number, next(timelines), size, commit=False)], True
        elif verb == "rewind" and name != peer:
            one.records, one.primary = list(source), False
    return nodes


def found(name: str, wal: Extent, role: str = "stopped") -> dict[str, Any]:
    postgres = {"role": role, "timeline": wal.history.timeline, "lsn": str(wal.end), "wal": wal.as_result()}
    attributes = {"pgha-data": "ready", "pgha-current": "yes", DATA_STATUS: "DISCONNECT"}
    return {"name": name, "member": "online", "postgres": postgres, "attributes": attributes}


def told(servers: list[dict[str, Any]], stack: str = "pacemaker") -> dict[str, Any]:
    attributes = {one["name"]: one["attributes"] for one in servers}
    whole = crm(nodes=[node(name) for name in attributes], node_attributes=attributes)
    seen = [Answer(one["name"], bool(one["postgres"]), one["postgres"], whole, {}, ()) for one in servers]
    return status(seen, replace(EXPECTED, stack=stack))


def targets(report: dict[str, Any]) -> set[str]:
    return set(re.findall(r"failover\.yml -e pgha_target=(n\d)", " ".join(report["next"])))


def allowed(servers: list[dict[str, Any]]) -> set[str]:
    cluster = discover(servers, quorum=True)
    return {one.name for one in cluster.nodes if not failover_verdict(cluster, one.name, "").blocks}


@settings(max_examples=300, deadline=None)
@given(histories(), st.sampled_from(["stopped", "standby"]), st.sampled_from(["pacemaker", "keepalived", "vote"]))
def test_the_node_that_is_named_has_every_commit(nodes: dict[str, Node], role: str, stack: str) -> None:
    everything = set().union(*(one.commits for one in nodes.values()))
    complete = {name for name, one in nodes.items() if one.commits == everything}
    event(f"{len(complete)} of {len(nodes)} complete")
    servers = [found(name, one.wal(), role) for name, one in nodes.items()]
    report = told(servers, stack)
    assert report["state"] == "down"
    assert report["next"]
    assert len(targets(report)) == bool(complete)
    assert targets(report) <= complete == allowed(servers)
    assert ("each may hold commits that the other lacks" in str(report["problems"])) == (not complete)


@settings(deadline=None)
@given(histories())
def test_no_node_is_called_the_newest_while_another_is_unreachable(nodes: dict[str, Node]) -> None:
    servers = [found(name, one.wal()) for name, one in nodes.items()]
    servers[-1] |= {"postgres": {}, "member": "offline"}
    report = told(servers)
    assert report["next"]
    assert not any(re.match(r"n\d has the newest data", one) for one in report["problems"])
    assert not allowed(servers)


OLD = Extent(History(1), Lsn(900), Lsn(0), last_commit=Lsn(600))
NEW = Extent(History(2, (TimelineSwitch(1, Lsn(500)),)), Lsn(800), Lsn(0), last_commit=Lsn(700))


@pytest.mark.parametrize(
    ("standby", "recorded", "restarted", "named"),
    [
        ("n2", False, False, "n2"),
        (None, True, False, "n2"),
        (None, False, False, None),
        ("n3", False, False, None),
        ("", True, False, None),
        ("n2", True, True, None),
    ],
    ids=["waited for n2", "on record", "no evidence", "waited for another", "ran alone", "ran again"],
)
def test_commits_after_the_divergence_point_count_unless_they_were_never_acknowledged(
    standby: str | None, recorded: bool, restarted: bool, named: str | None
) -> None:
    old = Copy("n1", wal_of(replace(OLD, last_start=Lsn(550) if restarted else None)), synchronous_standby=standby)
    best = newest([old, Copy("n2", wal_of(NEW), recorded=recorded)])
    assert (best and best.name) == named


def test_the_wal_overrides_an_outdated_record() -> None:
    servers = [found("n1", replace(OLD, last_commit=Lsn(400))), found("n2", NEW)]
    servers[0]["attributes"][DATA_STATUS] = "LATEST"
    assert targets(told(servers)) == allowed(servers) == {"n2"}


def test_a_stale_primary_is_no_source_for_a_rebuild() -> None:
    report = told([found("n1", OLD, "primary"), found("n2", NEW, "standby")])
    assert "n1 runs as primary without the commits of n2" in str(report["problems"])
    assert "rebuild_standby" not in str(report["next"])


def test_a_cluster_that_is_down_for_no_known_reason_has_a_step() -> None:
    view = crm()
    safe = {"verdict": "safe", "reasons": []}
    servers = [Answer(name, True, {"role": "standby"}, view, {"n1": safe, "n2": safe}, ()) for name in ("n1", "n2")]
    assert status(servers, replace(EXPECTED, virtual={}))["next"] == [fallback_action(observe(servers, EXPECTED))]


def test_an_agent_that_has_itself_on_record_as_primary_has_to_forget_that_first() -> None:
    servers = [found("n1", replace(OLD, last_commit=Lsn(400))), found("n2", NEW)]
    former = Member("n1", Membership.ONLINE, connected=True, admission=Admission.VERIFIED, claims_primary=True)
    members = (former, Member("n2", Membership.ONLINE, connected=True))
    view = {"report": ManagerReport(former, running=True, quorum=True, members=members, agent=AgentState()).as_data()}
    seen = [Answer(one["name"], True, one["postgres"], view, {}, ()) for one in servers]
    report = status(seen, replace(EXPECTED, stack="vote"))
    (step,) = (one for one in report["next"] if "failover.yml" in one)
    assert re.search(r"on n1: pgha forget; then .*pgha_target=n2$", step)


def test_no_failover_is_urged_while_the_cluster_manager_may_promote_a_node() -> None:
    servers = [found("n1", NEW, "standby"), found("n2", NEW, "standby")]
    servers[0]["attributes"] = {"pgha-data": "ready", DATA_STATUS: "STREAMING|SYNC"}
    (step,) = (one for one in told(servers)["next"] if "failover.yml" in one)
    assert "failover.yml" not in step.partition("; or, ")[0]
