# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A pair of release 0.4.0 grows and shrinks under load, each time by an edit and one playbook. Writes never fail."""

import pytest
import yaml
from ansible_collections.pgha.cluster.tests.support.operations import etcd_steps, steps, upgrades

pytestmark = pytest.mark.on(long=["growth"])


@pytest.fixture(scope="session")
def arrange(cluster):
    """Return the edit that makes some hosts of the lab the nodes and the witness, and omits the others."""
    path, more = cluster.inventory / "hosts.yml", cluster.inventory / "more_0.yml"
    groups = yaml.safe_load(path.read_text())["all"]["children"]
    hosts = groups["pgha_database"]["hosts"] | groups["pgha_vote"]["hosts"]
    for name, variables in yaml.safe_load(more.read_text())["pgha_vote"]["hosts"].items():
        hosts[name] = hosts.get(name, {}) | variables
    more.unlink()

    def edit(nodes, witness=""):
        chosen = {"pgha_database": nodes.split(), "pgha_vote": witness.split()}
        path.write_text(yaml.safe_dump({key: {"hosts": {one: hosts[one] for one in chosen[key]}} for key in chosen}))

    return edit


@pytest.fixture
def change(application, arrange):
    """Return the step from the present hosts to these nodes and this witness."""
    cluster = application.cluster

    def must_change(nodes, witness="", playbook="deploy", target=""):
        removes, before = playbook == "remove_standby", cluster.instances()
        arrange(f"{nodes} {target}" if removes else nodes, witness)
        cluster.watched = tuple(name for name in nodes.split() if name not in cluster.database)
        name = f"{len(before)} to {len(nodes.split())} nodes"
        with application.step(name, answer_seconds=100.0) as run:
            cluster.playbooks.must(playbook, **({"pgha_target": target} if target else {}))
            arrange(nodes, witness)
            cluster.database, cluster.watched = tuple(nodes.split()), ()
            run.must_stay(1)
            run.must_not_have_paused()
        after = cluster.instances()
        assert all(after[name] == before[name] for name in before.keys() & after.keys())
        assert etcd_steps.member_ids(cluster, run.primary).keys() == {*nodes.split(), *witness.split()}
        # A slot that no standby advances would fill the disk.
        for server in cluster.servers():
            slots = set(cluster.must_sql(server, "SELECT slot_name FROM pg_replication_slots").split())
            kept = cluster.database if len(after) > 2 or server.name == run.primary.name else ()
            assert slots <= {f"pgha_{name}" for name in kept}, server.name
        if len(after) > 1:
            application.must_have_status_ok()

    return must_change


def etcd_identity(cluster):
    """A cluster that was formed again would have another ID for this member."""
    return etcd_steps.member_ids(cluster, cluster.lab["db1"])["db1"]


def test_the_release_deploys_a_pair(cluster, application, arrange):
    arrange("db1 db2", "vote1")
    upgrades.must_deploy_the_release(cluster, application, then="status")


def test_the_witness_becomes_the_third_node(cluster, change):
    cluster.declare("etcd", {"pgha_etcd": True})
    change("db1 db2 vote1")
    assert cluster.lab["vote1"].ssh("ls /etc/pgha/relays/* || pgrep -x haproxy").rc != 0


def test_three_nodes_survive_a_power_cut(cluster, application):
    steps.must_survive_power_cut(application)
    with application.step("switchover"):
        cluster.playbooks.must("switchover", pgha_target="db1")


def test_a_node_cannot_just_be_omitted_or_leave_a_pair_without_a_witness(cluster, arrange):
    upgrades.must_refuse(cluster, "two nodes need exactly one witness", "remove_standby", pgha_target="vote1")
    arrange("db1")
    upgrades.must_refuse(cluster, "which the inventory does not list", "deploy")


def test_the_third_node_becomes_the_witness(cluster, change):
    before = etcd_steps.member_ids(cluster, cluster.lab["db1"])
    change("db1 db2", "vote1", "remove_standby", "vote1")
    assert etcd_steps.member_ids(cluster, cluster.lab["db1"]) == before


def test_a_single_node_remains_and_is_not_redundant(cluster, change):
    change("db1", "", "remove_standby", "db2")
    assert not cluster.status()["redundant"]


def test_a_single_node_becomes_a_pair(cluster, change):
    before = etcd_identity(cluster)
    change("db1 db2", "vote1")
    assert etcd_identity(cluster) == before


@pytest.mark.parametrize(
    "step",
    [
        ("db1 db2 vote1", "", "add_standby", "vote1"),
        ("db1 db2 vote1 db4", "db5", "add_standby", "db4"),
        ("db1 db2 vote1 db4 db5",),
        ("db1 db2 vote1 db4", "db5", "remove_standby", "db5"),
        ("db1 db2 vote1", "", "remove_standby", "db4"),
    ],
    ids=["three", "four", "five", "four_again", "three_again"],
)
def test_up_to_five_nodes_and_back(cluster, change, step):
    before = etcd_identity(cluster)
    change(*step)
    assert etcd_identity(cluster) == before


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()
