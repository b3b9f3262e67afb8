# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which nodes restart, in which order, and what blocks that."""

from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.verdict import Value
from ansible_collections.pgha.cluster.plugins.module_utils.operations.rolling_restart import Order, Scope, restart_order
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import UPDATE
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import discover

WAITS: dict[str, Any] = {"restart_pending": ["shared_buffers"]}
COMMON = {"attributes": {"pgha-data": "ready", "pgha-current": "yes"}, "member": "online"}


def primary(*standbys: str, sync_state: str = "sync", **changed: Any) -> dict[str, Any]:
    replicas = [
        {"name": name, "state": "streaming", "sync_state": sync_state, "lag_bytes": 0} for name in standbys or ["n2"]
    ]
    return {"name": "n1", "postgres": {"role": "primary", "timeline": 1, "replicas": replicas} | changed, **COMMON}


def standby(name: str = "n2", **changed: Any) -> dict[str, Any]:
    return {"name": name, "postgres": {"role": "standby", "timeline": 1, "streaming": True} | changed, **COMMON}


def ordered(*found: dict[str, Any], which: str = "pending", accepted: tuple[str, ...] = ()) -> Order:
    return restart_order(discover(found, quorum=True), Scope(which), accepted)


def test_nothing_is_pending() -> None:
    order = ordered(primary(), standby())
    assert (order.needed, order.verdict.value) == (False, Value.SAFE)


@pytest.mark.parametrize(
    ("found", "standbys", "last", "target"),
    [
        ([primary(**WAITS), standby(**WAITS)], ("n2",), "n1", "n2"),
        ([primary(), standby(**WAITS)], ("n2",), "", ""),
        ([primary(**WAITS), standby()], (), "n1", "n2"),
        ([primary("n2", "n3", **WAITS), standby("n2", **WAITS), standby("n3", **WAITS)], ("n2", "n3"), "n1", "n2"),
    ],
)
def test_the_primary_restarts_last(
    found: list[dict[str, Any]], standbys: tuple[str, ...], last: str, target: str
) -> None:
    order = ordered(*found)
    assert (order.standbys, order.primary, order.target) == (standbys, last, target)
    assert order.verdict.value is Value.SAFE


def test_a_standby_broken_by_a_package_update_restarts_first_and_alone() -> None:
    """It cannot stream again otherwise, and until then no node could take over."""
    old: dict[str, Any] = {"restart_pending": [UPDATE]}
    order = ordered(primary(**old), standby(**old, streaming=False))
    assert (order.standbys, order.primary, order.verdict.value) == (("n2",), "", Value.SAFE)
    order = ordered(primary(**old), standby(**WAITS, streaming=False))
    assert order.verdict.blocks, "whatever else it is, a restart does not fix it"


def test_every_node_restarts_on_request() -> None:
    order = ordered(primary(), standby(), which="all")
    assert (order.standbys, order.primary) == (("n2",), "n1")


@pytest.mark.parametrize(("stack", "restarts"), [("pacemaker", True), ("keepalived", False), ("vote", False)])
def test_corosync_restarts_only_on_stacks_that_use_it(stack: str, *, restarts: bool) -> None:
    order = ordered(primary() | {"stack": stack}, standby() | {"stack": stack}, which="corosync")
    assert order.needed is restarts
    assert order.verdict.blocks is not restarts


def test_a_package_update_causes_a_restart_on_request() -> None:
    updated = {**standby(), "updates": True}
    assert not ordered(primary(), updated).needed
    order = ordered(primary(), updated, which="updates")
    assert (order.standbys, order.primary) == (("n2",), "")
    order = ordered({**primary(), "updates": True}, standby(**WAITS), which="updates")
    assert (order.standbys, order.primary, order.target) == (("n2",), "n1", "n2")
    order = ordered(primary(), standby(), which="updates")
    assert "update of PostgreSQL's packages" in next(iter(order.verdict.reasons)).message


def codes(order: Order) -> set[str]:
    return {reason.code for reason in order.verdict.reasons if reason.value is not Value.SAFE}


def test_an_unhealthy_cluster_restarts_nothing() -> None:
    assert codes(ordered(primary(**WAITS), standby(role="stopped"))) == {"not_a_standby"}
    assert codes(ordered(primary(sync_state="async", **WAITS), standby())) == {"not_synchronous"}
    assert "no_primary" in codes(ordered(standby("n1", **WAITS), standby()))


def test_of_three_nodes_the_asynchronous_standby_restarts_too() -> None:
    replicas = [
        {"name": name, "state": "streaming", "sync_state": state, "lag_bytes": 0}
        for name, state in (("n2", "sync"), ("n3", "potential"))
    ]
    order = ordered(primary(replicas=replicas, **WAITS), standby("n2", **WAITS), standby("n3", **WAITS))
    assert (order.standbys, order.target, codes(order)) == (("n2", "n3"), "n2", set())


def test_a_long_transaction_matters_only_if_the_primary_restarts() -> None:
    long: dict[str, Any] = {"longest_transaction_seconds": 99.0}
    assert codes(ordered(primary(**long), standby(**WAITS))) == set()
    assert codes(ordered(primary(**WAITS, **long), standby(**WAITS))) == {"long_transaction"}
    assert codes(ordered(primary(**WAITS, **long), standby(**WAITS), accepted=("long_transaction",))) == set()


def test_a_standby_s_backup_is_interrupted_only_if_accepted() -> None:
    found = primary(backups=1), standby(**WAITS, backups=1)
    assert ordered(*found).verdict.value is Value.UNSAFE
    assert ordered(*found, accepted=("backup_running",)).verdict.value is Value.SAFE
    assert ordered(primary(backups=1), standby(**WAITS)).verdict.value is Value.SAFE, "the primary keeps running"


LOWERS: dict[str, Any] = {
    "restart_pending": ["max_connections"],
    "restart_lowers": ["max_connections"],
    "can_lower": True,
}


def test_a_lower_limit_costs_one_restart_of_the_primary_and_no_switchover() -> None:
    order = ordered(primary(**LOWERS), standby(**LOWERS))
    assert (order.first, order.in_place, order.standbys, order.primary, codes(order)) == ((), "n1", ("n2",), "", set())
    mixed = LOWERS | {"restart_pending": ["max_connections", "max_wal_senders"]}
    assert ordered(primary(**mixed), standby(**mixed)).first == ("n2",)
    assert ordered(primary(**LOWERS), standby(**LOWERS, streaming=False)).verdict.blocks


def test_a_standby_that_cannot_replay_restarts_alone() -> None:
    paused = standby(settings={"max_connections": "200"}, control={"settings": {"max_connections": 400}})
    order = ordered(primary(**WAITS), paused)
    assert (order.standbys, order.primary, order.verdict.blocks) == (("n2",), "", False)


@pytest.mark.parametrize("broken", [0, 1])
def test_a_failed_rehearsal_blocks_even_a_standbys_restart(broken: int) -> None:
    found = [primary(), standby(**WAITS)]
    found[broken]["vitals"] = {"obstacles": [{"operation": "restart", "cause": "a typo"}]}
    assert codes(ordered(*found)) == {"rehearsal_failed"}
    assert not ordered(*found, accepted=("rehearsal_failed",)).verdict.blocks


def test_a_setting_that_an_earlier_release_could_not_start_with_is_refused() -> None:
    lowered: dict[str, Any] = {"restart_pending": ["max_connections"], "restart_lowers": ["max_connections"]}
    assert codes(ordered(primary(**lowered), standby(**lowered))) == {"setting_lowered"}
    # On a disk that moves, PostgreSQL starts as the primary.
    on_disk = [{**one, "stack": "drbd"} for one in (primary(**lowered), standby())]
    order = ordered(*on_disk)
    assert (order.primary, order.target, codes(order)) == ("n1", "n2", set())
