# SPDX-License-Identifier: GPL-3.0-or-later
"""A failover cannot wait for a deploy, so this tree promotes a node that has only the files of the first release."""

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.pacemaker import back_alone
from ansible_collections.pgha.cluster.tests.support.operations import upgrades

pytestmark = pytest.mark.on("pacemaker_of_0_1_0")


def test_a_stopped_node_is_recovered_and_promoted(cluster):
    current = cluster.playbooks
    upgrades.must_deploy_the_release(cluster)
    with upgrades.on_the_release(cluster), back_alone(cluster) as (_old, new, _lost):
        assert new.ssh("test -e /etc/pgha/node.json").rc == 1
        new.must(f"crm_attribute --node {new.name} --name pgha-data --delete && crm_resource --wait", timeout=180)
        output = current.must("failover", pgha_target=new.name, pgha_accept_loss=new.name).output
        assert "Completing the crash recovery" in output
        assert cluster.roles()[new.name] == "primary"
