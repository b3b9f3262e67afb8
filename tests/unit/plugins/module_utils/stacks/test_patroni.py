# SPDX-License-Identifier: GPL-3.0-or-later
"""From the answers of Patroni's REST API to the status, the preconditions and the health endpoints."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.codes import Topic
from ansible_collections.pgha.cluster.plugins.module_utils.model.config import ClusterConfig, Mode
from ansible_collections.pgha.cluster.plugins.module_utils.model.manager import Commits, Membership
from ansible_collections.pgha.cluster.plugins.module_utils.node.managers.patroni_view import view_of
from ansible_collections.pgha.cluster.plugins.module_utils.operations.failover import failover_verdict
from ansible_collections.pgha.cluster.plugins.module_utils.operations.remove_standby import remove_verdict
from ansible_collections.pgha.cluster.plugins.module_utils.patroni import settings
from ansible_collections.pgha.cluster.plugins.module_utils.patroni.gateway import Gateway
from ansible_collections.pgha.cluster.plugins.module_utils.patroni.report import report_of, streaming_from
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.patroni import PatroniStack
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import collect
from ansible_collections.pgha.cluster.plugins.module_utils.status.report import assess

NODES = ("db-1", "db-2", "db-3")
HEALTHY = {"db-1": "leader", "db-2": "sync_standby", "db-3": "replica"}
STACK = PatroniStack()


def cluster_of(roles):
    return (
        {"members": [{"name": name, "role": role, "state": "running"} for name, role in roles.items()]} if roles else {}
    )


def answers(roles, *, up=NODES, down=(), configuration=None):
    leader = {"replication": [{"application_name": name, "state": "streaming"} for name in NODES[1:]]}
    found = {name: {} for name in NODES}
    for name in up:
        gateway = Gateway(name, dict.fromkeys(NODES, ""), 8009, {}, 2281, "", "", "")
        leads = "leader" in roles.values()
        report = report_of(
            gateway, {"state": "running"}, cluster_of(roles), streaming_from(leader if leads else {}), verified=True
        )
        crm = {"report": report.as_data()}
        crm["zookeeper"] = {one: one not in down for one in ("db-1", "db-2", "v1")}
        crm["configuration"] = configuration or {"synchronous_mode": True}
        role = "primary" if roles.get(name) == "leader" else "standby"
        slots = [{"name": "db_2"}, {"name": "warehouse"}]
        found[name] = {"crm": crm, "postgres": {"role": role, "running": True, "streaming": leads, "slots": slots}}
    return found


def observed(roles, **given):
    return STACK.read(collect("patroni", answers(roles, **given)), ClusterConfig())


def blocking(verdict):
    return {one.code for one in verdict.reasons if one.value.value != "safe"}


def test_only_the_leader_and_the_recorded_standby_have_every_commit():
    cluster = observed(HEALTHY)
    assert [node.member.commits for node in cluster.nodes] == [Commits.ALL, Commits.ALL, Commits.ASYNCHRONOUS]
    assert (cluster.manager.votes.present, cluster.stack_findings) == (3, ())


def test_the_slots_of_the_members_are_not_taken_for_the_users():
    slots = observed(HEALTHY).primary.replication.slots
    assert {slot.name: slot.managed for slot in slots} == {"db_2": True, "warehouse": False}


def test_without_zookeeper_a_silent_node_is_not_taken_for_demoted():
    cluster = observed({}, up=["db-2"])
    assert cluster.node("db-1").member.membership is Membership.PENDING
    assert {"not_proven_off", "no_quorum"} <= blocking(failover_verdict(cluster, "db-2", "db-2"))


def test_a_standby_that_was_not_synchronous_is_promoted_only_with_accepted_loss():
    cluster = observed({"db-3": "replica"}, up=["db-3"])
    assert blocking(failover_verdict(cluster, "db-3", "")) == {"may_lose_commits"}
    assert not failover_verdict(cluster, "db-3", "db-3").blocks


@pytest.mark.parametrize(("target", "codes"), [("db-2", {"needed"}), ("db-3", set())])
def test_only_a_node_without_zookeeper_can_be_removed(target, codes):
    assert blocking(remove_verdict(observed(HEALTHY), target)) == codes


@pytest.mark.parametrize(
    ("given", "message"),
    [
        ({"down": ["v1"]}, "ZooKeeper on v1 is down"),
        ({"configuration": {"ttl": 30}}, "synchronous_mode is off"),
        (
            {
                "configuration": {
                    "synchronous_mode": True,
                    "postgresql": {"remove_data_directory_on_rewind_failure": True},
                }
            },
            "remove_data_directory_on_rewind_failure is on",
        ),
    ],
)
def test_findings(given, message):
    [finding] = (
        one for one in assess(observed(HEALTHY, **given)).findings if one.code.topic in (Topic.MANAGER, Topic.DRIFT)
    )
    assert message in finding.message


@pytest.mark.parametrize(("leads", "role"), [(True, "primary"), (False, "")])
def test_a_writable_node_without_the_lease_is_no_primary_for_the_load_balancers(leads, role):
    own = {"state": "running", "role": "master"}
    gateway = Gateway("db-1", dict.fromkeys(NODES, ""), 8009, {}, 2281, "", "", "")
    assert view_of(gateway, own, {}, mode="sync", leads=leads, etcd={}).role == role


@pytest.mark.parametrize(("mode", "rewinds"), [(Mode.SYNC, True), (Mode.STRICT, True), (Mode.ASYNC, False)])
def test_patroni_rewinds_only_what_was_not_acknowledged(mode, rewinds):
    found = settings.dynamic({}, mode=mode, tolerance=5, rewind=True, postgresql={"MAX_connections": 7}, clone_slots=[])
    assert found["postgresql"]["use_pg_rewind"] is rewinds
    assert found["postgresql"]["parameters"]["max_connections"] == 7
    assert not list(settings.differences(found, mode))


@pytest.mark.parametrize(("tolerance", "retry", "ttl"), [(1, 10, 30), (9, 10, 30), (20, 21, 52)])
def test_the_lease_outlasts_the_failure_tolerance(tolerance, retry, ttl):
    timing = settings.timing({}, tolerance)
    assert (timing["retry_timeout"], timing["ttl"]) == (retry, ttl)


def test_the_operators_keys_and_slots_stay():
    current = {"pause": True, "ignore_slots": [{"name": "mine"}], "postgresql": {"parameters": {"a": 1, "b": 1}}}
    wanted = {"ignore_slots": [{"type": "logical"}], "postgresql": {"parameters": {"b": 2}}}
    result = settings.merged(current, wanted)
    assert result == {
        "pause": True,
        "ignore_slots": [{"name": "mine"}, {"type": "logical"}],
        "postgresql": {"parameters": {"a": 1, "b": 2}},
    }
    assert settings.merged(result, wanted) == result
