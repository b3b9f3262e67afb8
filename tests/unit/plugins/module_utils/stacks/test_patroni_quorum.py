# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Patroni's quorum mode: when it is on, what the status makes of it, and which member may be promoted."""

import itertools
from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.config import ClusterConfig
from ansible_collections.pgha.cluster.plugins.module_utils.model.manager import Commits
from ansible_collections.pgha.cluster.plugins.module_utils.operations.failover import failover_verdict
from ansible_collections.pgha.cluster.plugins.module_utils.patroni import quorum, settings
from ansible_collections.pgha.cluster.plugins.module_utils.patroni.gateway import Gateway
from ansible_collections.pgha.cluster.plugins.module_utils.patroni.report import report_of, without_quorum_mode
from ansible_collections.pgha.cluster.plugins.module_utils.patroni.store import cluster_of
from ansible_collections.pgha.cluster.plugins.module_utils.patroni.waiting import missing
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.patroni import PatroniStack
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import collect
from ansible_collections.pgha.cluster.plugins.module_utils.status.replication import is_redundant

NODES = ("n1", "n2", "n3")
SYNC = {"leader": "n1", "quorum": 1, "sync_standby": "n2,n3"}
NEW = dict.fromkeys(NODES, "4.0.7")


def stored(leader="n1", versions=NEW, sync=SYNC, mode="quorum"):
    members = {name: {"state": "running", "version": version} for name, version in versions.items()}
    return cluster_of(leader, members, sync, {"synchronous_mode": mode})


@pytest.mark.parametrize(
    ("current", "versions", "wanted", "chosen"),
    [
        (True, NEW, True, "quorum"),
        (True, NEW, False, True),
        (False, NEW, True, False),
        (True, dict.fromkeys(NODES, "3.0.2"), True, True),
        # The version of a node that is down is unknown.
        (True, {"n1": "4.0.7", "n2": "4.0.7"}, True, True),
        ("quorum", {"n1": "4.0.7", "n2": "4.0.7"}, True, "quorum"),
        ("quorum", NEW | {"n3": "3.3.2"}, True, True),
        ("quorum", NEW | {"n3": ""}, True, True),
        ("quorum", NEW, False, True),
    ],
)
def test_the_mode_needs_every_node_to_have_it(current, versions, wanted, chosen):
    assert quorum.synchronous_mode(stored(versions=versions, mode=current), NODES, wanted=wanted) == chosen


@pytest.mark.parametrize(("wanted", "result"), [(True, "quorum"), (False, False)])
def test_a_reload_keeps_the_mode_unless_replication_becomes_asynchronous(wanted, result):
    assert settings.merged({"synchronous_mode": "quorum"}, {"synchronous_mode": wanted})["synchronous_mode"] == result


def observed(cluster, streaming, primary="n1"):
    found = {name: {} for name in NODES}
    for name in (member["name"] for member in cluster["members"]):
        gateway = Gateway(name, dict.fromkeys(NODES, ""), 8009, {}, 2281, "", "", "")
        crm = {
            "report": report_of(gateway, {"state": "running"}, cluster, streaming, verified=True).as_data(),
            "configuration": cluster["configuration"],
            "outdated": without_quorum_mode(cluster),
        }
        replicas = [{"name": one, "state": "streaming", "sync_state": "quorum"} for one in streaming]
        own = {"role": "primary", "replicas": replicas} if name == primary else {"role": "standby"}
        found[name] = {"crm": crm, "postgres": {"running": True, "streaming": name in streaming, **own}}
    return PatroniStack().read(collect("patroni", found), ClusterConfig())


@pytest.mark.parametrize(
    ("sync", "streaming", "redundant"),
    [
        (SYNC, ["n2", "n3"], True),
        # Until Patroni has removed n3 from the quorum, n2 needs its vote.
        (SYNC, ["n2"], False),
        ({"leader": "n1", "quorum": 0, "sync_standby": "n2"}, ["n2"], True),
    ],
)
def test_the_cluster_is_redundant_if_enough_voters_stream(sync, streaming, redundant):
    cluster = observed(stored(sync=sync), streaming)
    assert is_redundant(cluster, cluster.primary) is redundant


def test_after_a_failover_the_lost_primary_is_a_voter():
    cluster = observed(stored("n2", {"n2": "4.0.7", "n3": "4.0.7"}), ["n3"], primary="n2")
    assert [node.member.commits for node in cluster.nodes] == [Commits.QUORUM, Commits.ALL, Commits.QUORUM]
    assert not is_redundant(cluster, cluster.primary)


def test_one_of_two_voters_is_promoted_only_with_accepted_loss():
    cluster = observed(stored("", {"n2": "4.0.7"}), [], primary="")
    assert failover_verdict(cluster, "n2", "").blocks
    assert not failover_verdict(cluster, "n2", "n2").blocks


def test_a_member_that_takes_the_mode_for_off_is_drift():
    [finding] = observed(stored(versions=NEW | {"n3": "3.0.2"}), ["n2", "n3"]).stack_findings
    assert "the Patroni of n3 takes for off" in finding.message


def test_a_standby_is_admitted_when_it_is_a_voter_itself():
    status = {"role": "primary", "replication": [{"application_name": "n3", "state": "streaming"}]}
    gateway = SimpleNamespace(name="n3", get=lambda _path, _node: status)
    assert missing(gateway, stored(sync={"sync_standby": "n2"}), "standby")[0] == "n3 is not in the quorum"
    assert missing(gateway, stored(), "standby")[0] == ""


def standby(position, **more):
    return {"xlog": {"received_location": position, "replayed_location": 1}, **more}


def voters(followers, others, sync=SYNC):
    """Return them as n2 sees them, whose WAL ends at 100. Each other member has run a further loop at each question."""
    own = standby(100, replication=[{"application_name": name, "state": "streaming"} for name in followers])
    loops = itertools.count()

    def get(_path, name=""):
        return others[name] | {"dcs_last_seen": next(loops)} if name in others else {} if name else own

    return quorum.Voters(SimpleNamespace(name="n2", get=get), stored("n2", sync=sync))


@pytest.mark.parametrize(
    ("followers", "others", "sync", "objection"),
    [
        (["n3"], {"n3": standby(100)}, SYNC, ""),
        (["n3"], {"n3": standby(101)}, SYNC, "there is more WAL on n3"),
        ([], {"n3": standby(90, replication_state="streaming")}, SYNC, "n3 may have confirmed"),
        (["n3"], {}, SYNC, "n3 may have confirmed"),
        # The former primary has every commit.
        (["n1"], {"n1": standby(100)}, SYNC, ""),
        ([], {}, {"leader": "n1", "quorum": 0, "sync_standby": "n2"}, ""),
        ([], {}, {"leader": "n1", "quorum": 0, "sync_standby": "n3"}, "n3 may have confirmed"),
        ([], {}, {"leader": "n2", "quorum": 1, "sync_standby": "n1,n3"}, ""),
    ],
)
def test_a_promotion_waits_until_the_other_voters_have_left_the_former_primary(followers, others, sync, objection):
    asked = voters(followers, others, sync)
    found = [asked.objection() for _poll in range(4)]
    assert all(text.startswith(objection) and bool(text) == bool(objection) for text in found), found


def test_a_voter_that_cannot_stream_counts_after_a_whole_loop():
    asked = voters([], {"n3": standby(90)})
    assert [bool(asked.objection()) for _poll in range(3)] == [True, True, False]
