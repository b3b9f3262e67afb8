# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A deployed cluster of any stack, as testinfra sees its nodes. The faults are tested in tests/servers."""

import json

import pytest
import testinfra
from ansible_collections.pgha.cluster.tests.support.servers.lab import Lab, wait_until


@pytest.fixture(scope="module")
def nodes():
    lab = Lab("molecule")
    options = f"-o UserKnownHostsFile={lab.directory / 'known_hosts'} -o IdentitiesOnly=yes"
    login = {"ssh_identity_file": str(lab.directory / "ssh" / "id_ed25519"), "ssh_extra_args": options}
    return [testinfra.get_host(f"ssh://root@{lab[name].addresses['management']}", **login) for name in ("n1", "n2")]


def test_there_is_one_primary_and_the_cluster_is_redundant(nodes):
    # On drbd, the deploy does not wait for the first resync.
    wait_until(lambda: all(node.run("pgha check").succeeded for node in nodes), 300, "each node reports OK")
    states = [json.loads(node.check_output("pgha status --json")) for node in nodes]
    assert [state["role"] == "primary" for state in states] == [True, False]
    assert all(state["redundant"] for state in states)


def test_postgresql_demands_tls_and_scram(nodes):
    assert nodes[0].socket("tcp://5432").is_listening
    rules = nodes[0].check_output("grep ^host /etc/postgresql/*/main/pg_hba.conf").splitlines()
    assert {(rule.split()[0], rule.split()[4]) for rule in rules if "reject" not in rule} == {
        ("hostssl", "scram-sha-256")
    }


@pytest.mark.parametrize("name", ["pgha-observer", "pgha-health"])
def test_the_services_run_and_start_at_boot(nodes, name):
    assert all(node.service(name).is_running and node.service(name).is_enabled for node in nodes)


def test_the_distribution_does_not_start_postgresql(nodes):
    for node in nodes:
        assert node.check_output("grep -v '^#' /etc/postgresql/*/main/start.conf").strip() == "manual"
