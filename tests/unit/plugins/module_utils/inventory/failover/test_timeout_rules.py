# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validation of the failure tolerance and of explicit timeouts."""

from typing import Any

import pytest
import yaml
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.failover.timeout_rules import (
    timing,
    timing_warnings,
)
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.topology import servers_of
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

PACEMAKER = {"stack": "pacemaker"}


def nodes(count: int = 2, **variables: Any) -> list[dict[str, Any]]:
    names = [f"n{number}" for number in range(count)]
    return servers_of({**dict.fromkeys(names, variables), "v1": {}}, names, ["v1"])


def messages(count: int = 2, **variables: Any) -> list[str]:
    """Return the problems of nodes with these variables."""
    return [str(one) for one in timing(nodes(count, **variables), PACEMAKER)]


def timeout(value: Any) -> dict[str, Any]:
    return {"pgha_postgresql_settings": {"wal_sender_timeout": value}}


@pytest.mark.parametrize(
    ("count", "values"),
    [
        (2, {}),
        (3, {}),
        (2, {"corosync_token_ms": 3700}),
        (2, {"corosync_token_ms": 3000, "corosync_consensus_ms": 1000}),
        (2, {"corosync_token_ms": 10_000, **timeout("12s")}),
        (2, {"corosync_token_ms": 10_000, **timeout(0)}),
        (3, {"corosync_token_ms": 1800}),
        (2, {"corosync_token_ms": 5000}),
        (3, {"corosync_token_ms": "30000"}),
        (2, timeout("2.3s")),
    ],
)
def test_timeouts_with_which_corosync_detects_first_are_accepted(count: int, values: dict[str, Any]) -> None:
    assert messages(count, **values) == []


@pytest.mark.parametrize(
    ("count", "values", "words"),
    [
        (
            2,
            {"corosync_token_ms": 3800, **timeout("5s")},
            "after 4.1 s, and wal_sender_timeout drops the standby after 5 s",
        ),
        (2, {"corosync_token_ms": 3000, "corosync_consensus_ms": 1001, **timeout("5s")}, "at least 5.001s"),
        (3, {"corosync_token_ms": 3800, **timeout("5s")}, "after 4.1 s"),
        (2, {**timeout("2s")}, "at least 2.3s"),
        (2, {**timeout(2000)}, "drops the standby after 2 s"),
        (2, {**timeout("soon")}, "'soon' is not a duration"),
        (2, {**timeout(True)}, "True is not a duration"),
        (2, {"corosync_token_ms": "1s"}, "'1s' is not a number"),
        (2, {"corosync_token_ms": True}, "True is not a number"),
        (2, {"corosync_consensus_ms": -1}, "-1 is not a number"),
        (
            2,
            {"failover_agent_timing": {"fence_delay": "long"}},
            "failover_agent_timing: fence_delay: 'long' is not a number",
        ),
        (2, {"failover_agent_timing": {"silent": 8}}, "unknown key 'silent'; the keys are client_network_timeout"),
    ],
)
def test_unsafe_or_invalid_timeouts_are_refused(count: int, values: dict[str, Any], words: str) -> None:
    (problem,) = messages(count, **values)
    assert words in problem


@pytest.mark.parametrize("name", ["token", "consensus", "token_coefficient"])
def test_corosync_settings_cannot_override_the_validated_timeouts(name: str) -> None:
    (problem,) = messages(corosync_settings={"totem": {name: 6000}, "quorum": {"wait_for_all": 1}})
    assert problem.startswith(f"corosync_settings: totem.{name} ")


def test_an_unsafe_value_on_one_node_is_refused() -> None:
    servers = servers_of({"n1": {}, "n2": {"corosync_token_ms": 6000, **timeout("5s")}}, ["n1", "n2"], [])
    assert len(timing(servers, PACEMAKER)) == 1


@pytest.mark.parametrize("stack", ["pacemaker", "keepalived", "vote", "drbd"])
def test_a_tolerance_out_of_range_is_refused_by_name(stack: str) -> None:
    (problem,) = timing(nodes(), {"stack": stack, "failure_tolerance_seconds": 61})
    assert str(problem) == "pgha_failure_tolerance_seconds: 61 is not a number of seconds from 1 to 60"


def test_an_explicit_value_that_shortens_the_tolerance_gives_one_warning() -> None:
    assert timing_warnings(nodes(), PACEMAKER) == []
    (warning,) = timing_warnings(nodes(**timeout("7s")), PACEMAKER)
    assert "token timeout is lowered to 4700 ms" in warning
    (warning,) = timing_warnings(nodes(failover_agent_timing={"primary_timeout": 3}), {"stack": "vote"})
    assert "standby_timeout is 2.5 s and primary_timeout is 3 s" in warning


@pytest.mark.parametrize("playbook", ["add_standby", "deploy", "reload", "rolling_restart"])
def test_playbooks_that_apply_settings_validate_first(playbook: str) -> None:
    plays = yaml.safe_load((PROJECT / f"playbooks/{playbook}.yml").read_text("utf-8"))
    assert plays[0]["ansible.builtin.import_playbook"] == "validate.yml"
