# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The status playbook and each interface of each node give the same verdict on the same state."""

import datetime
import json
import xml.etree.ElementTree as ET
from dataclasses import dataclass, field, replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.control import facts
from ansible_collections.pgha.cluster.plugins.module_utils.model.config import ClusterConfig
from ansible_collections.pgha.cluster.plugins.module_utils.model.vitals import Vitals
from ansible_collections.pgha.cluster.plugins.module_utils.node import cli
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.managers import agent_view, pacemaker_view, patroni_view
from ansible_collections.pgha.cluster.plugins.module_utils.node.monitoring.endpoints import respond
from ansible_collections.pgha.cluster.plugins.module_utils.node.state import snapshot
from ansible_collections.pgha.cluster.plugins.module_utils.node.state.snapshot import ServiceView, Snapshot
from ansible_collections.pgha.cluster.plugins.module_utils.node.state.verdict import with_verdict
from ansible_collections.pgha.cluster.plugins.module_utils.patroni.gateway import Gateway
from ansible_collections.pgha.cluster.plugins.module_utils.patroni.report import report_of
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import collect, stack_named
from ansible_collections.pgha.cluster.plugins.module_utils.status.json_report import as_json
from ansible_collections.pgha.cluster.plugins.module_utils.status.report import assess
from ansible_collections.pgha.cluster.tests.support.fakes.agents import some_status
from ansible_collections.pgha.cluster.tests.support.servers.drbd import disk

NODES = ("n1", "n2")
STACKS = ("pacemaker", "keepalived", "vote", "drbd", "patroni")


@dataclass(frozen=True)
class Cluster:
    """n1 is the primary, and n2 its standby."""

    stack: str
    caught_up: bool = True
    paused: bool = False
    vetoed: bool = False
    fence_device: str = "ok"
    obstacles: dict = field(default_factory=dict)


def pacemaker(cluster, name):
    attributes = {one: {"pgha-data": "ready", "pgha-current": "yes", "master-disk": "10000"} for one in NODES}
    if cluster.stack == "pacemaker":
        attributes["n1"] |= {"postgresql-status": "PRI", "postgresql-data-status": "LATEST"}
        attributes["n2"] |= {
            "postgresql-status": "HS:sync" if cluster.caught_up else "HS:async",
            "postgresql-data-status": "STREAMING|SYNC" if cluster.caught_up else "DISCONNECT",
            "master-postgresql": "-INFINITY" if cluster.vetoed else "106",
        }
    elif not cluster.caught_up:
        del attributes["n2"]["master-disk"]
    properties = {"maintenance-mode": str(cluster.paused).lower()}

    def pairs(values):
        return "".join(f'<nvpair name="{key}" value="{value}"/>' for key, value in values.items())

    started = '<lrm_rsc_op id="postgresql_last_0" operation="start" rc-code="0"/>'
    states = "".join(
        f'<node_state id="{one}" uname="{one}" in_ccm="true" crmd="online">{started if one == "n1" else ""}'
        f"<transient_attributes><instance_attributes>{pairs(values)}</instance_attributes></transient_attributes>"
        "</node_state>"
        for one, values in attributes.items()
    )
    cib = ET.fromstring(
        '<cib have-quorum="1"><configuration><crm_config><cluster_property_set id="cib-bootstrap-options">'
        f'{pairs(properties)}</cluster_property_set></crm_config><resources><clone id="disk-clone"/></resources>'
        '<nodes><node id="n1" uname="n1"/><node id="n2" uname="n2"/></nodes></configuration>'
        f"<status>{states}</status></cib>"
    )
    crm = {
        "cluster_running": True,
        "with_quorum": True,
        "nodes": [{"name": one, "online": True} for one in NODES],
        "node_attributes": attributes,
        "promoted": ["n1"],
        "properties": properties,
    }
    return crm, pacemaker_view.view_of(cib, config_of(cluster, name), datetime.datetime.now(datetime.UTC))


def agent(cluster, name):
    common = {"reign": 3, "paused": cluster.paused}
    states = {
        "n1": common | {"role": "primary", "postgres": "primary", "waits": cluster.caught_up},
        "n2": common | {"role": "standby", "postgres": "standby", "eligible": cluster.caught_up},
    }
    (peer,) = set(NODES) - {name}
    status = some_status(
        **states[name],
        name=name,
        peer=peer,
        write=name == "n1",
        redundant=cluster.caught_up and not (cluster.paused or cluster.vetoed),
        fence_device=cluster.fence_device if name == "n2" else "ok",
        peer_state={"fresh": True, "heard": states[peer]},
    )
    return {"report": facts.view_of(status).as_data()}, agent_view.view_of(status)


def patroni(cluster, name):
    roles = {"n1": "leader", "n2": "sync_standby" if cluster.caught_up else "replica"}
    store = {
        "members": [{"name": one, "role": role, "state": "running"} for one, role in roles.items()],
        "configuration": {"pause": cluster.paused},
    }
    gateway = Gateway(name, dict.fromkeys(NODES, ""), 8009, {}, 2281, "", "", "")
    own = {"state": "running", "role": "primary" if name == "n1" else "replica"}
    view = patroni_view.view_of(gateway, own, store, mode="sync", leads=name == "n1", etcd={})
    return {"report": report_of(gateway, own, store, {"n2"}, verified=True).as_data()}, view


MANAGERS = {"pacemaker": pacemaker, "drbd": pacemaker, "keepalived": agent, "vote": agent, "patroni": patroni}


def config_of(cluster, name):
    return NodeConfig("demo", name, cluster.stack, streaming=cluster.stack != "drbd", peers=dict.fromkeys(NODES, ""))


def service_of(cluster, name):
    if cluster.stack == "drbd":
        return ServiceView("primary" if name == "n1" else "stopped")
    if name == "n2":
        return ServiceView("standby", streaming=True, lag_bytes=0)
    sync_state = "sync" if cluster.caught_up else "async"
    replica = {"name": "n2", "state": "streaming", "sync_state": sync_state, "lag_bytes": 0}
    return ServiceView("primary", replicas=[replica], synchronous_replication=cluster.caught_up)


def playbook(cluster):
    """Return the JSON of the status playbook."""
    answers = {}
    for name, peer in (NODES, NODES[::-1]):
        service = service_of(cluster, name)
        works = cluster.fence_device == "ok" or peer == "n2"
        answers[name] = {
            "postgres": {"role": service.state, "streaming": service.streaming, "replicas": service.replicas},
            "crm": MANAGERS[cluster.stack](cluster, name)[0],
            "fencing": {peer: {"verdict": "safe" if works else "unsafe", "reasons": []}},
            "vitals": {"obstacles": cluster.obstacles.get(name, [])},
        }
    if cluster.stack == "drbd":
        passive = "UpToDate" if cluster.caught_up else "Inconsistent"
        answers["n1"]["disk"], answers["n2"]["disk"] = (
            disk("Primary", peer_disk=passive),
            disk("Secondary", disk=passive),
        )
    stack = stack_named(cluster.stack)
    return as_json(assess(stack.read(collect(stack.name, answers), ClusterConfig(fenced=frozenset(NODES)))))


@pytest.fixture(name="interfaces")
def _interfaces(tmp_path, capsys):
    def ask(cluster, name):
        """Return whether each interface of a node calls the cluster redundant, its JSON, and its check's status."""
        config, files = config_of(cluster, name), (tmp_path / "node.json", tmp_path / "state.json")
        view, vitals = MANAGERS[cluster.stack](cluster, name)[1], Vitals(obstacles=cluster.obstacles.get(name, []))
        state = Snapshot("demo", name, cluster.stack, view, service_of(cluster, name), valid_until=2**40, vitals=vitals)
        settings = {"cluster": "demo", "name": name, "stack": cluster.stack, "streaming": config.streaming}
        files[0].write_text(json.dumps(settings))
        files[1].write_text(with_verdict(config, state, cluster.obstacles).as_json())

        def pgha(words):
            return cli.main(words.split(), *files), capsys.readouterr().out

        published = snapshot.read(0, files[1])
        route, (level, check) = json.loads(respond("GET", "/status", published).body), pgha("check")
        assert json.loads(pgha("status --json")[1]) == route
        said = {
            "pgha status": "; redundant\n" in pgha("status")[1],
            "pgha check": " redundant=1;" in check,
            "/status": route["redundant"],
            "/metrics": "\npgha_redundant 1\n" in respond("GET", "/metrics", published).body,
        }
        return said, route, level

    return ask


def codes(report):
    return {finding["code"] for finding in report["findings"]}


def obstacle(operation):
    return [{"operation": operation, "cause": "a typo"}]


@pytest.mark.parametrize("stack", STACKS)
@pytest.mark.parametrize(
    ("changes", "redundant", "state"),
    [
        ({}, True, "ok"),
        ({"caught_up": False}, False, "degraded"),
        ({"paused": True}, False, "degraded"),
        ({"obstacles": {"n2": obstacle("promotion")}}, False, "degraded"),
        ({"obstacles": {"n1": obstacle("rejoin")}}, False, "degraded"),
        ({"obstacles": {"n1": obstacle("reboot")}}, True, "degraded"),
    ],
    ids=["healthy", "behind", "paused", "no promotion", "no rejoin", "no reboot"],
)
def test_all_interfaces_agree(interfaces, stack, changes, redundant, state):
    cluster = replace(Cluster(stack), **changes)
    report = playbook(cluster)
    assert (report["redundant"], report["state"]) == (redundant, state), report["findings"]
    for name in NODES:
        said, route, level = interfaces(cluster, name)
        assert said == dict.fromkeys(said, redundant)
        assert (route["state"], level) == (state, 0 if state == "ok" else 1), route["findings"]
        assert codes(route) <= codes(report)


@pytest.mark.parametrize("stack", ["pacemaker", "vote"])
def test_a_standby_that_the_cluster_manager_would_not_promote_counts_nowhere(interfaces, stack):
    cluster = Cluster(stack, vetoed=True)
    for report in (playbook(cluster), *(interfaces(cluster, name)[1] for name in NODES)):
        assert (report["redundant"], codes(report)) == (False, {"not_redundant"})


def test_a_fence_device_counts_where_it_was_checked_and_is_unknown_elsewhere(interfaces):
    cluster = Cluster("vote", fence_device="failed")
    for report in (playbook(cluster), interfaces(cluster, "n2")[1]):
        assert (report["redundant"], codes(report)) == (False, {"fencing_not_verified"})
    assert codes(interfaces(cluster, "n1")[1]) == set()


def test_a_standby_without_its_cluster_manager_does_not_claim_that_there_is_no_primary():
    cluster = Cluster("pacemaker")
    state = Snapshot("demo", "n2", "pacemaker", service=service_of(cluster, "n2"))
    report = with_verdict(config_of(cluster, "n2"), state, {}).report()
    assert (report["state"], report["redundant"], codes(report)) == ("unknown", False, {"manager_not_running"})
