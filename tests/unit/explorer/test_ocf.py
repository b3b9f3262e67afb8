# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The resource agent's protocol, searched exhaustively: with all of its rules, and without each one."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.quorum import decide, election, primary
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.model import Data, Record
from ansible_collections.pgha.cluster.tests.explorer.ocf_model import Bounds, Cluster, Fault
from ansible_collections.pgha.cluster.tests.explorer.search import LARGE, explore, mutated

COMMON = (Fault.CRASH, Fault.POWER, Fault.UNWRITABLE, Fault.LOST)
SEARCHES = {
    "2 nodes": Bounds(2, repairs=1),
    "2 nodes, witness": Bounds(2, witness=True, repairs=1),
    "2 nodes, witness, every order": Bounds(2, witness=True, commits=1, faults=1, interleaved=True),
    "3 nodes": Bounds(3, kinds=COMMON, repairs=0),
    "3 nodes, witness": Bounds(3, witness=True, faults=1, repairs=1),
}
if LARGE:
    SEARCHES = {
        "2 nodes": Bounds(2),
        "2 nodes, strict": Bounds(2, witness=True, mode="strict"),
        "2 nodes, witness": Bounds(2, witness=True),
        "2 nodes, witness, every order": Bounds(2, witness=True, commits=1, repairs=1, interleaved=True),
        "3 nodes": Bounds(3, repairs=1),
        "3 nodes, witness": Bounds(3, witness=True, commits=1, faults=1, delays=1, repairs=1),
        "4 nodes": Bounds(4, commits=1, faults=1, kinds=COMMON, repairs=1),
        "5 nodes": Bounds(5, commits=1, faults=1, kinds=COMMON, repairs=0),
    }

OUTAGES = {
    # By design: it cannot be fenced.
    "the primary has no power, nor has its BMC": (2, 3),
    # A standby that cannot store a vote or a term prevents the failover.
    "a standby cannot write its record, and the primary has a crashed PostgreSQL": (2, 3),
    "a standby cannot write its record, and the primary has a stopped PostgreSQL": (2, 3),
    "a standby cannot write its record, and the primary has no power": (2, 3),
    "a standby cannot write its record, and the primary is isolated": (2, 3),
    # Commits keep waiting, because the change of the quorum cannot be stored.
    "a standby cannot write its record, and it has a crashed PostgreSQL": (2,),
    "a standby cannot write its record, and it has no replication link": (2,),
    "a standby cannot write its record, and the primary has no replication link": (2,),
    "the primary cannot write its record, and a standby has a crashed PostgreSQL": (2,),
    "the primary cannot write its record, and a standby has no power": (2,),
    "the primary cannot write its record, and a standby has no replication link": (2,),
    "the primary cannot write its record, and a standby is isolated": (2,),
    "the primary cannot write its record, and the primary has no replication link": (2, 3),
    # Only with two nodes and no witness, where either may fence the other, and nothing replaces fencing.
    "a standby has no power, nor has its BMC": ("no witness",),
    "a standby cannot write its record, and it is isolated": ("no witness",),
    "the primary cannot write its record, and the primary is isolated": ("no witness",),
}
"""Every fault during which writes may not resume, with the numbers of nodes that it affects."""


def expected_outages(bounds):
    cluster = {bounds.nodes, "no witness" if bounds.nodes == 2 and not bounds.witness else None}
    stories = (story.split(", and ") for story, clusters in OUTAGES.items() if cluster & set(clusters))
    return {
        ", and ".join(faults)
        for faults in stories
        if len(faults) <= bounds.faults and all(fault.endswith(bounds.kinds) for fault in faults)
    }


@pytest.mark.parametrize("name", SEARCHES)
def test_no_commit_is_lost_and_writes_resume_during_a_fault(name):
    bounds = SEARCHES[name]
    # Strict mode stops writes by design.
    result = explore(Cluster(bounds), liveness=bounds.mode != "strict")
    print(f"{result.states} states")
    assert result.unsafe is None, str(result.unsafe)
    expected = set() if bounds.mode == "strict" else expected_outages(bounds)
    assert set(result.outages) == expected, "\n".join(
        str(result.outages[new]) for new in set(result.outages) - expected
    )


class Repaired(Cluster):
    """Every fault ends, and the goal is redundancy."""

    def steps(self, state):
        return [step._replace(unaided=True) for step in super().steps(state)]

    def single_fault(self, state):
        return "everything can be repaired"

    def accepts_writes(self, state):
        records = [self.records[node.record] for node in state.nodes]
        admitted = all(len(record.config.admitted) == len(records) - 1 for record in records)
        return admitted and all(record.data is Data.COMPLETE for record in records) and super().accepts_writes(state)


@pytest.mark.parametrize(("nodes", "mode"), [(2, "sync"), (2, "strict"), (2, "async"), (3, "sync")])
def test_the_cluster_is_redundant_again_after_a_repair(nodes, mode):
    result = explore(Repaired(Bounds(nodes, mode=mode, commits=0, faults=1)))
    assert not result.outages, str(*result.outages.values())


class Restarted(Cluster):
    """The first primary is started again, but the node that died before its promotion is not."""

    def steps(self, state):
        steps = (step for step in super().steps(state) if step.event != "PostgreSQL on b starts")
        return [step._replace(unaided=step.unaided or step.event.endswith(("a starts", "a boots"))) for step in steps]

    def single_fault(self, state):
        return "b was never promoted" if state.nodes[1].unpromoted else ""


@pytest.mark.parametrize("fault", [Fault.CRASH, Fault.STOP, Fault.POWER])
@pytest.mark.parametrize("mode", ["sync", "strict"])
def test_a_winner_that_died_before_its_promotion_gives_way(fault, mode):
    bounds = only(2, Fault.DOOMED, fault, repairs=1, mode=mode)
    if mode == "sync":
        assert not explore(Restarted(bounds)).outages
        with mutated(election.give_way, "o.unpromoted", "False"):
            assert explore(Restarted(bounds)).outages
    further = only(2, Fault.DOOMED, fault, Fault.CRASH, commits=2, repairs=3, mode=mode, interleaved=LARGE)
    assert explore(Cluster(further), liveness=False).unsafe is None


def only(nodes, *kinds, **more):
    """Small bounds, in which a counterexample is found sooner."""
    return Bounds(nodes, kinds=kinds, in_order=True, **{"commits": 1, "repairs": 0, "faults": len(kinds), **more})


RULES = {
    "an election needs a quorum": (only(3), election._elects, "> len(quorum.voters) - quorum.size", "> 0"),
    "the last primary needs votes too": (only(2, Fault.POWER), election._elects, ">= quorum.size", ">= 0"),
    "an election needs every announced quorum": (only(3, Fault.UNLINKED), election.is_elected, "all(", "any("),
    "a candidate has its voters' WAL": (only(3), election.is_covered, "theirs <= mine", "True"),
    "a voter has stopped streaming": (
        only(3, Fault.UNFENCED, delays=1, slow="b"),
        election._has_stopped_streaming,
        "voter.detached",
        "True",
    ),
    "a vote is binding": (
        only(3, Fault.UNFENCED, Fault.CRASH, delays=1, slow="b", repairs=1),
        decide.is_bound_by_vote,
        "o.record.promised > o.config.term",
        "False",
    ),
    "a standby that missed the election confirms nothing": (
        only(3, Fault.CRASH, delays=1, slow="b", repairs=1),
        election._won,
        "_without_unaware_standbys(o, electors)",
        "first_quorums(o)",
    ),
    "an admission ends with a restart": (
        only(2, Fault.POWER),
        election.holds_admission,
        "is_admitted(o.config, o.own)",
        "True",
    ),
    "an admission needs the lease": (
        only(2, Fault.ISOLATED, witness=True),
        election.holds_admission,
        "o.leased",
        "True",
    ),
    "the primary outwaits the lease": (
        only(2, Fault.ISOLATED, witness=True),
        primary._cannot_take_over,
        "o.policy.lease_seconds + LEASE_MARGIN",
        "0",
    ),
    "without a witness, only a fenced standby is dropped unasked": (
        only(2, Fault.ISOLATED),
        primary._cannot_take_over,
        "not cluster.needs_fencing",
        "True",
    ),
    "the old quorum is retired first": (
        only(2, Fault.ISOLATED),
        primary._change_quorum,
        "old_quorum_is_retired(o)",
        "True",
    ),
    "the new quorum catches up first": (
        only(3, Fault.UNLINKED),
        primary._change_quorum,
        "new_quorum_is_complete(o)",
        "True",
    ),
    "a rebuilt node has no vote": (only(3, Fault.CLONED), decide.rebuilt, "Data.REBUILT", "record.data"),
    "a standby catches up before it is admitted": (
        only(3, Fault.CLONED),
        primary._admitted,
        "_sender(o, name).caught_up",
        "True",
    ),
    "a node without a record has no vote": (
        only(2, Fault.POWER, Fault.LOST),
        election._votes,
        "one.record.data is not Data.NEW",
        "True",
    ),
    "a primary without a record keeps its setting": (
        only(2, Fault.REVERTED, interleaved=True),
        decide.quorum,
        "o.record.data is Data.NEW",
        "False",
    ),
    "a primary notices that its record is older": (
        only(2, Fault.UNLINKED, Fault.REVERTED, interleaved=True),
        decide._learn,
        "newest.primary == o.name",
        "False",
    ),
    "a standby notices that its record is older": (
        only(3, Fault.STOP, Fault.REVERTED, repairs=1),
        decide._learn,
        "o.name in newest.admitted",
        "False",
    ),
    "a diverged standby does not follow": (
        only(3, Fault.STOP, commits=2, repairs=1),
        decide.fits,
        "position[1] <= config.start",
        "True",
    ),
    "WAL is compared by term first": (
        only(3, Fault.STOP, commits=2, delays=1, slow="b"),
        Record.position,
        "self.follows if self.follows and end >= self.follows_from else self.wal_term",
        "0",
    ),
    "an unused win expires": (only(3, Fault.STOP, Fault.POWER, delays=1, slow="b"), election.vote, "unused or", ""),
    "only a winner that was never promoted gives way": (
        only(2, Fault.CRASH, Fault.CRASH, commits=2, delays=1, slow="b", repairs=1),
        election.give_way,
        "o.unpromoted",
        "True",
    ),
    "the electors learn the result first": (
        only(3, Fault.STOP, Fault.POWER, delays=1, slow="a", repairs=1),
        election.may_promote,
        "not o.record.electors",
        "True",
    ),
}


@pytest.mark.parametrize("rule", RULES)
def test_a_commit_is_lost_without_the_rule(rule):
    bounds, *mutation = RULES[rule]
    with mutated(*mutation):
        assert explore(Cluster(bounds), liveness=False).unsafe
    if LARGE:
        unsafe = explore(Cluster(bounds), liveness=False).unsafe
        assert unsafe is None, f"also with the rule: {unsafe}"


def test_a_node_that_boots_with_an_older_record_can_lose_a_commit():
    """This is in docs/limits.md: nothing on the node tells it from one that has been off since that record."""
    assert explore(Cluster(only(2, Fault.REVERTED_UNSEEN)), liveness=False).unsafe
