# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each stack collects the packages of all roles of a new node, for one transaction."""

import pytest
from ansible_collections.pgha.cluster.tests.meta import house
from ansible_collections.pgha.cluster.tests.support.local.rendering import evaluate, show
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

FACTS = {"os_family": "Debian", "distribution": "Debian", "distribution_major_version": "12"}
COMMON = {
    "pgha_cluster_name": "shop",
    "pgha_networks": {"public": "127.0.0.0/24"},
    "pgha_virtual_addresses": {"write": "127.0.0.100"},
    "pgha_data_plan": {"actions": {"n1": "initialise"}},
}
PGDG = {"postgresql_packages_from": "pgdg", "pgha_haproxy": True, "pgha_pgbouncer": True}


@pytest.mark.slow_variants
@pytest.mark.parametrize(
    ("stack", "variables", "included", "excluded"),
    [
        ("drbd", {"pgha_monitoring": True}, "drbd-utils pacemaker postgresql-15 prometheus-hacluster-exporter", "sbd"),
        ("keepalived", PGDG, "keepalived haproxy postgresql-common", "pgbouncer postgresql-15"),
        ("patroni", {}, "patroni python3-kazoo libzookeeper-java postgresql-15", "etcd-server"),
        ("patroni", {"pgha_etcd": True}, "patroni python3-etcd etcd-server", "libzookeeper-java"),
    ],
)
def test_the_packages_of_a_new_node(tmp_path, stack, variables, included, excluded):
    role = PROJECT / "roles" / ("common_agent" if stack == "keepalived" else f"stack_{stack}")
    [collect] = [task for task in house.load(role / "tasks/prepare.yml") if "collect_packages" in str(task)]
    hosts = {
        f"n{number}": {**COMMON, **variables, "pgha_stack": stack, "pgha_addresses": {"public": f"127.0.0.{number}"}}
        for number in (1, 2, 3)
    }
    tasks = [
        {"pgha.cluster._resolve": {}, "register": "pgha_config"},
        {"ansible.builtin.set_fact": {"cacheable": True, **FACTS}},
        collect,
        show("__common_host_packages"),
    ]
    files = [str(PROJECT / "playbooks/vars/cluster.yml"), str(role / "vars/main.yml")]
    play = {"hosts": "n1", "vars_files": files, "tasks": tasks}
    [packages] = evaluate(tmp_path, play, "--check", hosts=hosts, group="pgha_database")
    assert set(included.split()) <= set(packages)
    assert not set(excluded.split()) & set(packages)
