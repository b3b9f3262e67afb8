# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The preconditions of failover.yml, as the playbook calls them."""

from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.operations.failover import plan_failover
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import read_cluster
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import reported
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call


def check(target: str, **options: Any) -> dict[str, Any]:
    servers = [
        {
            "name": name,
            "postgres": {"role": "stopped", "timeline": 3, "lsn": "0/5000148"},
            "attributes": {"pgha-current": "yes", "postgresql-data-status": record},
            "member": "online",
            "quorum": True,
        }
        for name, record in (("n1", "LATEST"), ("n2", "DISCONNECT"))
    ]
    return run_call("operations.failover.check", {"target": target, "servers": reported(servers), **options})


def test_the_last_primary_may_be_promoted() -> None:
    result = check("n1")
    assert result["changed"] is False
    assert check("n1", accept_loss="n1")["may_lose_commits"] is False
    assert result["lines"][-1] == "n1 becomes primary."


def test_a_loss_is_refused_until_it_is_accepted_by_name() -> None:
    refused = check("n2")
    assert refused["failed"] is True
    assert "may lack acknowledged commits" in refused["msg"]
    assert "-e pgha_accept_loss=n2" in refused["msg"]
    assert "pgha_accept_loss" not in check("n3")["msg"]
    accepted = check("n2", accept_loss="n2")
    assert (accepted["lines"][-1], accepted["may_lose_commits"]) == ("n2 becomes primary.", True)


def test_only_the_operators_word_replaces_the_proof_that_an_unreachable_peer_is_off():
    attributes = {"pgha-current": "yes", "postgresql-data-status": "LATEST"}
    own = {"name": "n1", "postgres": {"role": "stopped"}, "attributes": attributes, "member": "online", "quorum": True}
    cluster = read_cluster(reported([own, {"name": "n2", "member": "unclean"}]))
    with pytest.raises(PghaError, match="not confirmed to be off") as refused:
        plan_failover(cluster, "n1", "", on_node=True)
    assert refused.value.next_step == "pgha why", "n1 lacks no commit, so a loss is not offered"
    assert "you have verified" in plan_failover(cluster, "n1", "", peer_is_off=True)["lines"][0]
