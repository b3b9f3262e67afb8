# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reading corosync.conf and the running configuration."""

from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import ParseError
from ansible_collections.pgha.cluster.plugins.module_utils.corosync.parse import (
    has_majority_alone,
    node_ids,
    parse_cmap,
    parse_config,
    parse_quorum,
)
from ansible_collections.pgha.cluster.plugins.module_utils.corosync.plan import Effort, plan_config

_FIXTURES = Path(__file__).parents[4] / "fixtures" / "corosync" / "3.1.7"


def test_a_freshly_started_daemon_matches_its_file() -> None:
    running = parse_cmap((_FIXTURES / "cmap.txt").read_text())
    desired = parse_config((_FIXTURES / "corosync.conf").read_text())
    assert plan_config(running, desired).changes == ()
    assert desired["nodelist.node.n2.nodeid"] == "2"
    assert desired["quorum.device.net.algorithm"] == "ffsplit"


def test_a_changed_token_is_seen_in_a_real_configuration() -> None:
    running = parse_cmap((_FIXTURES / "cmap.txt").read_text())
    text = (_FIXTURES / "corosync.conf").read_text().replace("token: 1000", "token: 2000")
    plan = plan_config(running, parse_config(text))
    assert [str(change) for change in plan.changes] == ["totem.token: 1000 -> 2000"]
    assert plan.effort is Effort.RELOAD


def test_interfaces_are_named_by_their_link_and_nodes_by_their_name() -> None:
    text = """
    totem {
        interface {
            linknumber: 1
            knet_link_priority: 5
        }
    }
    nodelist {
        node {
            nodeid: 7
            ring0_addr: fd00::7
        }
    }
    """
    assert parse_config(text) == {
        "totem.interface.1.knet_link_priority": "5",
        "nodelist.node.7.nodeid": "7",
        "nodelist.node.7.ring0_addr": "fd00::7",
    }


@pytest.mark.parametrize(
    ("text", "where"),
    [
        ("}", "line 1"),
        ("totem {", "the end of the text"),
        ("totem {\n  token 1000\n}", "line 2"),
        ("token: 1", "line 1"),
    ],
)
def test_parse_errors_give_the_line(text: str, where: str) -> None:
    with pytest.raises(ParseError) as caught:
        parse_config(text)
    assert caught.value.where == where


def test_node_ids_are_read_from_the_file() -> None:
    text = (_FIXTURES / "corosync.conf").read_text()
    assert node_ids(text) == {"n1": 1, "n2": 2}
    assert node_ids("totem {") == {}
    assert node_ids("") == {}


def test_two_of_two_nodes_are_a_majority_without_the_witness() -> None:
    assert has_majority_alone(parse_quorum((_FIXTURES / "quorum.txt").read_text()))


@pytest.mark.parametrize(
    ("nodes", "quorum", "alone"), [("2", "3", False), ("3", "3", True), ("1", "2", False), ("3", "3 Activity", True)]
)
def test_a_configured_node_that_has_not_joined_is_missing_from_the_majority(
    nodes: str, quorum: str, alone: bool
) -> None:
    assert has_majority_alone({"Nodes": nodes, "Quorum": quorum}) is alone
    assert not has_majority_alone({})
