# SPDX-License-Identifier: GPL-3.0-or-later
"""A node's view of a CIB, and the proof that lets a former primary rejoin."""

import datetime
import xml.etree.ElementTree as ET

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.managers import base as manager
from ansible_collections.pgha.cluster.plugins.module_utils.node.managers import pacemaker as pacemaker_manager
from ansible_collections.pgha.cluster.plugins.module_utils.node.managers import pacemaker_view
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin.plan import Situation
from ansible_collections.pgha.cluster.tests.support.fakes.pacemaker import fixture

CIB = fixture("2.1", "cib-rejoining.xml")
N1, N2 = (NodeConfig("demo", name, "pacemaker") for name in ("n1", "n2"))
NOW = datetime.datetime.now(datetime.UTC)


def cib(n2=None, **header):
    """Return the CIB with other attributes of n2 and of its root."""
    root = ET.fromstring(CIB)
    root.attrib |= {name.replace("have_", "have-"): value for name, value in header.items()}
    where = root.find("status/node_state[@id='2']/transient_attributes/instance_attributes")
    for name, value in (n2 or {}).items():
        ET.SubElement(where, "nvpair", name=name, value=value)
    return root


def situation(root, config=N2, *, locked=True, doubt="", resuming=False):
    view = pacemaker_view.view_of(root, config, NOW)
    return pacemaker_view.situation_of(root, view, config, locked=locked, doubt=doubt, resuming=resuming)


READY = {"pgha-data": "ready"}
STREAMS = {"master-postgresql": "106", "postgresql-status": "HS:sync", "postgresql-data-status": "STREAMING|SYNC"}


def test_the_roles():
    views = [pacemaker_view.view_of(cib(STREAMS), one, NOW) for one in (N1, N2)]
    assert [(one.role, one.synchronous) for one in views] == [("primary", False), ("standby", True)]
    assert [(one.primary, one.candidates) for one in views] == [("n1", ["n2"])] * 2


@pytest.mark.parametrize("root", [cib(have_quorum="0"), cib({"postgresql-status": "PRI"})], ids=["no quorum", "two"])
def test_a_doubtful_primary_is_none(root):
    assert pacemaker_view.view_of(root, N1, NOW).role == ""


@pytest.mark.parametrize(
    "change", [{"standby": "on"}, {"postgresql-data-status": "STREAMING|ASYNC"}, {"master-postgresql": "-INFINITY"}]
)
def test_a_standby_that_may_not_be_promoted_is_no_candidate(change):
    assert pacemaker_view.view_of(cib(STREAMS | change), N1, NOW).candidates == []


@pytest.mark.parametrize(
    ("counts", "candidates"),
    [
        ({"fail-count-postgresql#asyncmon_0": "2"}, ["n2"]),
        ({"fail-count-postgresql#asyncmon_0": "2", "fail-count-postgresql#monitor_20000": "1"}, []),
        ({"fail-count-filesystem#start_0": "INFINITY"}, []),
    ],
)
def test_a_passive_node_is_no_candidate_once_it_has_reached_a_migration_threshold(counts, candidates):
    root = cib(counts)
    state = root.find("status/node_state[@id='2']")
    state.remove(state.find("lrm"))
    group = ET.SubElement(root.find("configuration/resources"), "group", id="service")
    ET.SubElement(group, "primitive", id="filesystem")
    meta = ET.SubElement(ET.SubElement(group, "primitive", id="postgresql"), "meta_attributes")
    ET.SubElement(meta, "nvpair", name="migration-threshold", value="3")
    view = pacemaker_view.view_of(root, NodeConfig("demo", "n1", "drbd", streaming=False), NOW)
    assert [name for name in view.candidates if name == "n2"] == candidates


def test_a_locked_former_primary_may_rejoin():
    assert situation(cib(READY)) == situation(cib(), locked=False, resuming=True) == Situation(needed=True)


def test_other_stopped_nodes_are_left_alone():
    assert situation(cib(READY), locked=False) == situation(cib()) == Situation()
    assert situation(cib(READY | {"pgha-leaving": "yes"})) == Situation()


@pytest.mark.parametrize("root", [cib(READY, have_quorum="0"), cib(READY | {"maintenance": "true"})])
def test_it_needs_a_primary_and_no_maintenance(root):
    assert situation(root).obstacle


def test_it_waits_for_the_vip_that_it_connects_to():
    root = cib(READY)
    ET.SubElement(root.find("configuration/resources"), "primitive", id="replication-address")
    primary = root.find("status/node_state[@id='1']")
    for old in primary.iterfind(".//lrm_resource[@id='replication-address']"):
        old.clear()
    assert situation(root).obstacle
    ET.SubElement(primary, "lrm_rsc_op", {"id": "replication-address_last_0", "operation": "start", "rc-code": "0"})
    assert not situation(root).obstacle


def test_the_data_is_declared_ready_last(tmp_path):
    calls = []

    def runner(argv, **_options):
        calls.append(" ".join(argv))
        return Completed(0, CIB, "")

    (tmp_path / "PGSQL.lock").touch()
    assert manager.manager_of(N1, runner).read()[0].role == "primary"
    pacemaker_manager.PacemakerManager(N2, runner, tmp_path).join()
    assert ["pgha-data" in one for one in calls] == [False] * (len(calls) - 1) + [True]
    assert not (tmp_path / "PGSQL.lock").exists()


def test_a_voter_of_a_quorum_is_a_synchronous_candidate():
    view = pacemaker_view.view_of(cib(STREAMS | {"postgresql-data-status": "STREAMING|QUORUM"}), N2, NOW)
    assert (view.synchronous, view.candidates) == (True, ["n2"])


def test_a_doubt_of_the_resource_agent_is_passed_on():
    assert situation(cib(READY), doubt="forced") == Situation(needed=True, doubt="forced")
