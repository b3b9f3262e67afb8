# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The election with etcd, searched exhaustively: with all of its rules, and without each one."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.quorum import decide, election, ledger, primary
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.model import Observation
from ansible_collections.pgha.cluster.tests.explorer.etcd_model import Bounds, Cluster, Trouble
from ansible_collections.pgha.cluster.tests.explorer.ocf_model import Fault
from ansible_collections.pgha.cluster.tests.explorer.search import LARGE, explore, mutated


def only(nodes, *kinds, **more):
    """Small bounds, with these faults in this order."""
    return Bounds(nodes, kinds=kinds, in_order=True, **{"repairs": 0, "faults": len(kinds), **more})


CHANGES = ((3, 4), (4, 3), (1, 3), (3, 2))
SEARCHES = {
    "3 nodes, 1 fault": Bounds(3, faults=1, repairs=0),
    "3 nodes, 2 faults": Bounds(3, kinds=(Fault.POWER, Trouble.ONLY_ETCD, Trouble.WIPED), repairs=0),
    "4 nodes": only(4, Fault.POWER),
    "5 nodes": only(5, Fault.POWER),
    "zones 2+2": only(4, Trouble.ZONE, zones="xxyy"),
    "zones 2+2, parted": only(4, Trouble.ZONE_PARTED, zones="xxyy"),
    "zones 2+2+1": only(5, Trouble.ZONE, zones="xxyyz"),
    **{f"{old} to {new} nodes": only(old, becomes=new) for old, new in CHANGES},
}
if LARGE:
    SEARCHES = {
        "3 nodes, 2 faults": Bounds(3, repairs=0),
        "3 nodes, 1 whim, 1 delay": only(3, whims=1, delays=1),
        "4 nodes": Bounds(4, faults=1, repairs=0),
        "5 nodes": Bounds(5, faults=1, repairs=0),
        **{f"{old} to {new} nodes": only(old, Fault.POWER, becomes=new) for old, new in CHANGES},
    }


def cases(names):
    slow = ("5 nodes", "a node that is locked out runs while there is no primary")
    return [pytest.param(name, marks=[pytest.mark.slow] if name in slow else []) for name in names]


@pytest.mark.parametrize("name", cases(SEARCHES))
def test_no_commit_is_lost_and_writes_resume(name):
    result = explore(Cluster(SEARCHES[name]))
    print(f"{result.states} states")
    assert result.unsafe is None, str(result.unsafe)
    assert not result.outages, "\n".join(map(str, result.outages.values()))


UNAWARE = (("a", Trouble.DEAF), ("a", Trouble.NO_ETCD))
"""The primary never learns of an election, and its standbys can still stream from it."""
NEAR_WITHOUT_ETCD = (("a", Trouble.NO_ETCD), ("b", Trouble.NO_ETCD))

SAFETY = {
    "a quorum is enforced only when it is registered": (
        only(3, zones="xxy", given=(*NEAR_WITHOUT_ETCD, ("c", Trouble.ONLY_ETCD))),
        Observation.registered.fget,
        "self.ledger.config.version == self.config.version",
        "True",
    ),
    "a candidate stops streaming before it wins": (
        only(
            3,
            zones="xxy",
            whims=1,
            given=(*UNAWARE, ("b", Fault.POWER)),
            delays=2,
            slow="c",
            late=("reloads", "replies"),
        ),
        election.result,
        "and o.own.detached",
        "",
    ),
    "a vote outlasts its candidate": (
        only(3, whims=1, given=UNAWARE, delays=1, slow="b", late=("writes",)),
        election._is_open,
        "o.config.term and (o.policy.etcd or not given_up)",
        "o.config.term and candidate in o.others and o.others[candidate].candidate",
    ),
    "a candidate is bound by its own vote": (
        only(3, zones="xxy", whims=1, given=UNAWARE, delays=1, slow="c", late=("writes",)),
        election.campaign,
        "return _voting_for(",
        "return (lambda *ballot: replace(_voting_for(*ballot), promises={}))(",
    ),
    "a node that has lost its record asks etcd before it follows": (
        only(3, Trouble.NO_ETCD, Fault.LOST, zones="xxy", whims=1, given=(*UNAWARE, ("b", Fault.POWER))),
        decide._may_follow,
        "or _may_have_forgotten_vote(o)",
        "",
    ),
    "a node that has lost its record retires no quorum": (
        only(
            3,
            Trouble.NO_ETCD,
            Fault.LOST,
            zones="xxy",
            whims=1,
            given=NEAR_WITHOUT_ETCD,
            delays=1,
            slow="c",
            late=("reports",),
        ),
        primary._has_stored,
        "and not forgetful",
        "",
    ),
    "only a primary that its voters support creates the key": (
        only(
            3,
            Fault.POWER,
            Trouble.WIPED,
            zones="xxy",
            given=(("b", Trouble.NO_ETCD), ("c", Trouble.ONLY_ETCD)),
            delays=1,
            slow="a",
            late=("replies",),
        ),
        ledger.enrolment,
        "and primary.voters_have_stored(o)",
        "",
    ),
    "a primary that is elected again waits for its electors": (
        only(
            3,
            zones="xxy",
            given=(("a", Fault.CRASH), ("c", Fault.POWER)),
            repairs=1,
            delays=1,
            slow="a",
            late=("polls",),
        ),
        election._without_unaware_standbys,
        "o.policy.etcd and",
        "False and",
    ),
    "a removed standby stays in the quorum until another joins": (
        only(3, zones="xxy", becomes=2, given=(("b", Fault.POWER),)),
        primary.wanted,
        "if o.policy.etcd else",
        "if False else",
    ),
}

B_DROPPED = (("b", Fault.CRASH),)
LIVENESS = {
    "etcd retires a quorum": (
        only(3, given=(*B_DROPPED, ("c", Fault.POWER)), commits=0, repairs=1),
        primary.old_quorum_is_retired,
        "o.registered or",
        "",
    ),
    "the only standby needs no admission": (
        only(3, given=(*B_DROPPED, ("a", Fault.POWER), ("c", Fault.POWER)), commits=0, repairs=2),
        election.may_have_been_dropped,
        "and not o.policy.etcd",
        "",
    ),
    "the last primary may be elected with any standby": (
        only(3, zones="xxy", given=(("a", Fault.CRASH), ("c", Fault.POWER)), commits=0, repairs=1),
        election._elects,
        "if o.policy.etcd else",
        "if False else",
    ),
    "a node that is locked out runs while there is no primary": (
        only(3, Fault.POWER, given=B_DROPPED, repairs=1, whims=1),
        decide.may_run,
        "needed or",
        "",
    ),
    "a winner recognises its own win in etcd": (
        only(3, Fault.CRASH, commits=0),
        decide._is_own_win,
        "o.policy.etcd",
        "False",
    ),
    "commits wait for another zone": (
        only(5, Trouble.ZONE, zones="xxxyy"),
        primary.wanted,
        "not o.policy.share_zone(o.name, name)",
        "True",
    ),
}


@pytest.mark.parametrize("rule", SAFETY)
def test_a_safety_property_fails_without_the_rule(rule):
    bounds, *mutation = SAFETY[rule]
    with mutated(*mutation):
        assert explore(Cluster(bounds), liveness=False).unsafe
    if LARGE:
        unsafe = explore(Cluster(bounds), liveness=False).unsafe
        assert unsafe is None, f"also with the rule: {unsafe}"


@pytest.mark.parametrize("rule", cases(LIVENESS))
def test_writes_do_not_resume_without_the_rule(rule):
    bounds, *mutation = LIVENESS[rule]
    with mutated(*mutation):
        assert explore(Cluster(bounds)).outages
    if LARGE:
        result = explore(Cluster(bounds))
        assert not (result.unsafe or result.outages), f"also with the rule: {result}"


def test_a_rollback_of_etcd_that_no_node_notices_can_lose_a_commit():
    """The key then names a quorum that the primary has left, and whose standby has heard nothing since."""
    bounds = only(3, Fault.POWER, Trouble.ROLLED_BACK, zones="xxy", given=(("c", Fault.POWER),))
    assert "could be promoted without" in explore(Cluster(bounds), liveness=False).unsafe.problem
