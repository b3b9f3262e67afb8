# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The example inventories need nothing but addresses and passwords."""

import pytest
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, Playbooks
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.examples import DOCUMENTATION_SUBNETS, Example
from ansible_collections.pgha.cluster.tests.support.servers.provision import fill_in_secrets

EXAMPLES = sorted(path.name.removeprefix("example_") for path in (PROJECT / "inventories").glob("example_*"))
DEPLOYED_BY_MAKE_TEST = ("minimal", "vote", "cloud", "keepalived", "patroni")


@pytest.mark.parametrize("name", EXAMPLES)
def test_an_example_is_valid_with_a_lab_s_addresses_and_passwords(name, tmp_path):
    cluster = Cluster(Example(name, "unused", "10.199"), tmp_path)
    fill_in_secrets(cluster, "secret")
    assert not [path for path in cluster.inventory.rglob("*.yml") if DOCUMENTATION_SUBNETS.search(path.read_text())]
    if name not in DEPLOYED_BY_MAKE_TEST:
        cluster.playbooks.must("validate")


@pytest.mark.slow_variants
@pytest.mark.parametrize("name", [name for name in EXAMPLES if name != "patroni"])
def test_a_password_that_was_not_filled_in_is_named(name):
    refused = Playbooks(PROJECT / "inventories" / f"example_{name}", {}).run("validate")
    fencing = "db1: pgha_fence_devices: secrets.password is missing or empty"
    assert refused.rc != 0
    assert ("pgha_users" if name in {"cloud", "three"} else fencing) in refused.output
