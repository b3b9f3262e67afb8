# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha-recall rewrites lost node attributes and purges removed nodes."""

from collections.abc import Sequence

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.daemons.attrd_resync import (
    MARK,
    main,
    purge_removed_nodes,
    step,
)

STATE = (
    '<node_state id="1" uname="n1"><transient_attributes id="1"><instance_attributes id="status-1">{}'
    "</instance_attributes></transient_attributes></node_state>"
)
PAIR = '<nvpair id="status-1-{0}" name="{0}" value="yes"/>'
WRITTEN = [["attrd_updater", "--name", MARK, "--update", "yes"], ["attrd_updater", "--refresh"]]


@pytest.mark.parametrize(
    ("situation", "state", "written"),
    [
        ("the cluster does not run", "", []),
        ("nothing is lost", STATE.format(PAIR.format("master-postgresql") + PAIR.format(MARK)), []),
        ("pacemaker has just started", '<node_state id="1" uname="n1"/>', WRITTEN),
        ("some attributes were rewritten", STATE.format(PAIR.format("connectivity")), WRITTEN),
    ],
)
def test_lost_attributes_are_rewritten(situation: str, state: str, written: list[list[str]]) -> None:
    called: list[list[str]] = []

    def command(argv: Sequence[str]) -> str:
        called.append(list(argv))
        return ""

    assert step(state, command) is bool(written), situation
    assert called == written


NODES = """<nodes><node id="1" uname="n1"><instance_attributes id="nodes-1"/></node><node id="2" uname="n2"/>
<node id="3" uname="n3"/><node id="4" uname="n4"><instance_attributes id="nodes-4"/></node></nodes>"""
LISTED = "nodelist.local_node_pos (u32) = 0\nnodelist.node.0.name (str) = n1\nnodelist.node.1.name (str) = n2\n"


@pytest.mark.parametrize(
    ("situation", "nodes", "listed", "forgotten"),
    [
        # n2 has just joined. The removal of n4 is in progress, and its attributes record how far it has got.
        ("a removed node reappears", NODES, LISTED, ["n3"]),
        ("the cluster does not run", "", LISTED, []),
        ("corosync does not answer", NODES, "", []),
    ],
)
def test_a_removed_node_is_purged(situation: str, nodes: str, listed: str, forgotten: list[str]) -> None:
    called: list[list[str]] = []

    def command(argv: Sequence[str]) -> str:
        called.append(list(argv))
        return {"cibadmin": nodes, "corosync-cmapctl": listed}.get(argv[0], "")

    assert purge_removed_nodes("n1", command) == forgotten, situation
    assert called[2:] == [["crm_node", "--force", f"--remove={name}"] for name in forgotten]


def test_the_node_name_is_required() -> None:
    assert main([]) == 2
