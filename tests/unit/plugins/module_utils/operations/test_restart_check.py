# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The preconditions of rolling_restart.yml, as the playbook calls them."""

from typing import Any

import pytest
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import reported
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call


def check(waiting: bool = True, sync_state: str = "sync", age: float = 0.0, **options: Any) -> dict[str, Any]:
    replica = {"name": "n2", "state": "streaming", "sync_state": sync_state, "lag_bytes": 0}
    pending = {"restart_pending": ["shared_buffers"] if waiting else []}
    primary = {"role": "primary", "timeline": 2, "replicas": [replica], "longest_transaction_seconds": age, **pending}
    both = {
        "attributes": {"pgha-data": "ready", "pgha-current": "yes"},
        "member": "online",
        "quorum": True,
        "window": "",
    }
    servers = [
        {"name": "n1", "postgres": primary, **both},
        {"name": "n2", "postgres": {"role": "standby", "timeline": 2, "streaming": True, **pending}, **both},
    ]
    return run_call("operations.rolling_restart.check", {"servers": reported(servers), **options})


def test_the_order_is_returned() -> None:
    result = check()
    assert (result["changed"], result["needed"]) == (False, True)
    assert (result["standbys"], result["primary"], result["target"]) == (["n2"], "n1", "n2")
    assert result["lines"] == [
        "n2 restarts as a standby.",
        "A standby takes over from n1 (currently n2).",
        "n1 then restarts as a standby.",
    ]


def test_nothing_is_to_be_done_if_nothing_is_pending() -> None:
    result = check(waiting=False)
    assert (result["needed"], result["lines"]) == (False, ["No node has a setting that is pending a restart."])
    assert check(waiting=False, which="all")["needed"] is True


def test_a_single_node_cannot_be_named() -> None:
    """The named node would be restarted as a standby, even if it is the primary."""
    refused = check(target="n1")
    assert refused["failed"] is True
    assert "run it without pgha_target" in refused["msg"]


def test_a_refusal_gives_the_reason_and_the_next_step() -> None:
    refused = check(sync_state="async")
    assert refused["failed"] is True
    assert "n2 is not a synchronous standby" in refused["msg"]
    assert "-e pgha_accept=long_transaction" in check(age=90.0)["msg"]


IDLE, UPDATES = {"updates": 0}, {"updates": 3}


def test_only_hosts_with_updates_reboot_and_the_holder_of_the_proxy_vip_is_the_last():
    hosts = {"n1": IDLE, "n2": {"changed": True}, "p1": {**UPDATES, "holds_vip": True}, "p2": UPDATES, "v1": IDLE}
    result = check(waiting=False, which="os_updates", hosts=hosts, proxies=["p1", "p2"])
    assert (result["standbys"], result["primary"], result["hosts"]) == (["n2"], "", ["p2", "p1"])


@pytest.mark.parametrize(
    ("hosts", "refusal", "accept"),
    [
        ({"v1": {}}, "v1 is unreachable", None),
        ({"b1": {"busy": True}}, "A backup job is running on b1", "backup_running"),
        ({"p1": IDLE}, "p1 is the only proxy host", "proxy_outage"),
    ],
)
def test_a_reboot_that_costs_more_than_a_switchover_is_refused(hosts, refusal, accept):
    given = {"which": "reboot", "hosts": {"n1": IDLE, "n2": IDLE, **hosts}, "proxies": ["p1"]}
    assert refusal in check(**given)["msg"]
    assert check(**given, accept=["backup_running", "proxy_outage"]).get("failed", False) is (accept is None)
