# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which node holds each VIP, and whether PostgreSQL listens on it."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.status.vips import write_vip_reachable
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import Answer, observe, status
from ansible_collections.pgha.cluster.tests.unit.plugins.module_utils.status.test_report import (
    EXPECTED,
    SAFE,
    crm,
    gone,
    mentions,
    primary,
    standby,
)


def test_a_vip_on_two_nodes_is_reported() -> None:
    both = Answer("n2", True, {"role": "standby", "streaming": True}, crm(), {"n1": SAFE}, ("10.0.0.100", "10.0.0.101"))
    assert mentions(status([primary("n1"), both], EXPECTED), "write VIP 10.0.0.100 is on n1 and n2")


@pytest.mark.parametrize(
    ("address", "kind", "state"),
    [("10.0.0.100", "write", "down"), ("10.0.1.100", "replication", "degraded"), ("10.0.0.9", "", "ok")],
)
def test_a_vip_on_which_postgresql_does_not_listen_is_reported(address: str, kind: str, state: str) -> None:
    report = status([primary("n1", unheard=(address,)), standby("n2")], EXPECTED)
    assert (report["state"], report["primary"]) == (state, "n1")
    assert mentions(report, f"PostgreSQL on n1 does not listen on the {kind} VIP {address}") == bool(kind)


def test_the_cluster_is_down_if_no_node_has_the_write_vip() -> None:
    """The VIP failed to start there weeks ago: the primary runs, but no client reaches it."""
    bare = replace(primary("n1"), addresses=())
    assert write_vip_reachable(observe([primary("n1"), standby("n2")], EXPECTED))
    assert not write_vip_reachable(observe([bare, standby("n2")], EXPECTED))
    assert status([bare, standby("n2")], EXPECTED)["state"] == "down"
    assert status([bare, gone("n2")], EXPECTED)["state"] == "degraded", "it may have the address"
