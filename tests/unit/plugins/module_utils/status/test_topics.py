# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each topic, on the captured facts of a healthy cluster with one thing changed."""

import json
from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.cluster import ClusterState
from ansible_collections.pgha.cluster.plugins.module_utils.model.codes import Code
from ansible_collections.pgha.cluster.plugins.module_utils.model.config import ClusterConfig
from ansible_collections.pgha.cluster.plugins.module_utils.model.manager import Votes
from ansible_collections.pgha.cluster.plugins.module_utils.model.service import Role
from ansible_collections.pgha.cluster.plugins.module_utils.model.settings import Assignment, Origin, Settings
from ansible_collections.pgha.cluster.plugins.module_utils.operations.membership import stable
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import STACKS
from ansible_collections.pgha.cluster.plugins.module_utils.status import (
    fencing,
    manager,
    nodes,
    primary,
    replication,
    settings,
    vitals,
)
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT


@pytest.fixture
def healthy() -> ClusterState:
    captured = json.loads((PROJECT / "tests/fixtures/status/pacemaker.json").read_text())
    config = ClusterConfig(witness="v1", fenced=frozenset(captured["expected"]["fenced"]))
    return STACKS["pacemaker"].read(captured["servers"], config)


def on_primary(cluster: ClusterState, **parts: dict) -> ClusterState:
    """Change fields in parts of the primary's state."""
    node = cluster.primary
    changed = replace(node, **{part: replace(getattr(node, part), **fields) for part, fields in parts.items()})
    return replace(cluster, nodes=(changed, *cluster.others(node.name)))


def in_manager(cluster: ClusterState, **fields: object) -> ClusterState:
    return replace(cluster, manager=replace(cluster.manager, **fields))


UNSAFE = Settings(assignments=(Assignment("fsync", "off", Origin.ALTER_SYSTEM),))
CASES = {
    Code.ARCHIVING_FAILING: (vitals.data_directories, lambda one: on_primary(one, service={"archive_backlog": 3})),
    Code.FENCING_IN_PROGRESS: (fencing.findings, lambda one: in_manager(one, fencing_pending=("n2",))),
    Code.MAINTENANCE_MODE: (manager.findings, lambda one: in_manager(one, maintenance=True)),
    Code.SWITCHOVER_IN_PROGRESS: (manager.findings, lambda one: in_manager(one, maintenance_until="10:00")),
    Code.WITNESS_NOT_VOTING: (manager.quorum, lambda one: in_manager(one, votes=Votes(3, 2))),
    Code.SERVICE_STOPPED: (nodes.findings, lambda one: on_primary(one, service={"role": Role.STOPPED})),
    Code.SETTING_NOT_DURABLE: (
        lambda one: (f for f in settings.findings(one) if f.action),
        lambda one: on_primary(one, settings=vars(UNSAFE)),
    ),
    Code.NO_PRIMARY: (
        lambda one: primary.findings(one, primary.primary_of(one)),
        lambda one: on_primary(one, service={"role": Role.STOPPED}),
    ),
    Code.NOT_REDUNDANT: (
        lambda one: replication.findings(one, one.primary),
        lambda one: on_primary(one, replication={"replicas": (), "synchronous": False}),
    ),
}


@pytest.mark.parametrize("code", CASES, ids=lambda code: code.code)
def test_one_fault_gives_one_finding(healthy: ClusterState, code: Code) -> None:
    topic, fault = CASES[code]
    assert not list(topic(healthy))
    assert [one.code for one in topic(fault(healthy))] == [code]


def test_an_inaccessible_shared_disk_is_left_to_the_storage_findings(healthy: ClusterState) -> None:
    cluster = on_primary(healthy, service={"role": Role.DISK_NOT_SEEN})
    assert not list(nodes.findings(cluster))


def test_a_missing_witness_vote_blocks_membership_changes(healthy: ClusterState) -> None:
    assert not list(stable(healthy))
    assert [reason.code for reason in stable(in_manager(healthy, votes=Votes(3, 2)))] == ["vote_missing"]
