# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The packages of one major version, and the finding about them."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.model.vitals import Vitals
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config import packages
from ansible_collections.pgha.cluster.plugins.module_utils.status import vitals
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import cluster_of, node_state


@pytest.mark.parametrize(
    "name",
    [
        "postgresql-{}-postgis-3",
        "postgresql-plpython3-{}",
        "timescaledb-2-postgresql-{}",
        "postgresql-server-dev-{}",
        "libgdal32",
    ],
)
def test_the_major_version_in_a_name_follows_that_of_postgresql(name):
    assert packages.for_version(name.format(15), "17") == name.format(17)


@pytest.mark.parametrize("name", ["postgresql-15-", "postgresql-*", "./evil.deb", "a=1", "--purge", ""])
def test_what_apt_would_interpret_is_no_name(name):
    assert not packages.NAME.fullmatch(name)


def test_only_installed_packages_of_this_version_or_of_the_inventory_count():
    listed = "installed postgresql-15 15.1\ninstalled postgresql-14-cron 1\n"
    listed += "config-files postgresql-15-cron 1\ninstalled a 2\ninstalled b 3\n"
    assert packages.installed(lambda *_argv, **_options: Completed(0, listed, ""), "15", ["a"]) == {
        "postgresql-15": "15.1",
        "a": "2",
    }


def test_the_status_names_each_difference_but_not_a_node_that_has_not_reported():
    installed = {"n1": {"same": "1", "old": "1", "lacking": "1"}, "n2": {"same": "1", "old": "2"}, "n3": {}}
    nodes = [replace(node_state(name, "standby"), vitals=Vitals(packages=found)) for name, found in installed.items()]
    assert [finding.message for finding in vitals.findings(cluster_of(nodes))] == [
        "the package lacking differs: 1 on n1, not installed on n2",
        "the package old differs: 1 on n1, 2 on n2",
    ]
