# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The programs on a node read the instance that the roles write."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.config import config_of
from ansible_collections.pgha.cluster.plugins.module_utils.migrations import instance_files
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.instance import Instance
from ansible_collections.pgha.cluster.tests.support.fakes.agents import INSTANCE, settings
from ansible_collections.pgha.cluster.tests.support.local.rendering import PROJECT, evaluate, show

OF_RELEASE_0_4_0 = {
    "failover_agent_data_directory": "/var/lib/postgresql/15/main",
    "failover_agent_bin_directory": "/usr/lib/postgresql/15/bin",
    "failover_agent_unit": "postgresql@15-main.service",
}


@pytest.fixture(scope="module")
def written(tmp_path_factory):
    roles = [PROJECT / "roles" / role for role in ("postgresql", "failover_agent")]
    play = {
        "vars": {"__postgresql_version": "15", **OF_RELEASE_0_4_0},
        "vars_files": [str(role / kind / "main.yml") for role in roles for kind in ("defaults", "vars")],
        "tasks": [show("[__postgresql_instance, __failover_agent_shared.instance]")],
    }
    [values] = evaluate(tmp_path_factory.mktemp("play"), play)
    return values


def test_the_default_instance_is_the_one_that_earlier_releases_assumed(written):
    earlier = {key: INSTANCE[key] for key in ("data_directory", "config_directory")}
    assert Instance(**written[0]) == Instance.of(instance_files.of_node(earlier))


def test_the_role_of_pgha_agent_needs_no_new_variable(written):
    assert config_of(settings(instance=written[1])).instance == Instance(**INSTANCE)
