# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Five nodes in three zones, behind proxies and under load: the loss of a whole zone loses no commit."""

import contextlib

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.operations import steps, upgrades

pytestmark = pytest.mark.on("zones")
NORTH, SOUTH, WEST = ("db1", "db2"), ("db3", "db4"), ("db5",)


def confirming(cluster, primary):
    return {line.split()[0] for line in cluster.standbys(primary) if line.endswith(" streaming quorum")}


def must_serve_each_port(application):
    for entry in steps.ports_of(application.cluster):
        steps.must_serve_driver(application, "psycopg", entry)


def test_two_zones_are_refused(cluster):
    listed = cluster.inventory / "more_0.yml"
    text = listed.read_text()
    listed.write_text(text.replace("west", "north"))
    try:
        upgrades.must_refuse(cluster, "north", "deploy")
    finally:
        listed.write_text(text)


def test_commits_wait_for_another_zone(cluster, application):
    cluster.zones = NORTH, SOUTH, WEST
    must_deploy_and_start(application)
    assert confirming(cluster, cluster.primary()) == {*SOUTH, *WEST}
    survives = cluster.status()["survives"]
    assert (survives["any_one_node"], survives["zones"]) == (True, {"north": True, "south": True, "west": True})
    must_serve_each_port(application)


def test_the_zone_of_the_primary_is_cut_off_and_then_loses_power(cluster, application):
    north, others = [cluster.lab[name] for name in NORTH], [cluster.lab[name] for name in (*SOUTH, *WEST)]
    with application.step("loss of a zone") as run, contextlib.ExitStack() as cut:
        # Clients still reach the primary, and its neighbour gets its WAL. Whatever they were told would be lost.
        for server in others:
            cut.enter_context(faults.partitioned(server, *north))
        run.watch(2)
        with faults.power_cut(*north):
            cut.close()
            run.writes_return(steps.OUTAGE_SECONDS)
            assert cluster.primary().name not in NORTH
            survives = cluster.status()["survives"]
            assert (survives["any_one_node"], survives["zones"]["south"]) == (False, False)
    must_serve_each_port(application)


def test_switchover_within_a_zone(cluster, application):
    for target in ("db1", "db2"):
        with application.step(f"switchover to {target}"):
            cluster.playbooks.must("switchover", pgha_target=target)
            assert cluster.primary().name == target
    assert confirming(cluster, cluster.primary()) == {*SOUTH, *WEST}
    must_serve_each_port(application)


def test_the_loss_of_another_zone_moves_nothing(cluster, application):
    with application.step("loss of another zone") as run, faults.power_cut(*(cluster.lab[name] for name in SOUTH)):
        run.must_stay()
        run.writes_return(steps.OUTAGE_SECONDS)


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()
