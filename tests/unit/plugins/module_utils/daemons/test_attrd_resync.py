# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When the cluster has lost what it knew of a server, and what is done then."""

from __future__ import annotations

from collections.abc import Sequence

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.daemons.attrd_resync import MARK, Members, forget, main, step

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
        ("all is there", STATE.format(PAIR.format("master-postgresql") + PAIR.format(MARK)), []),
        ("pacemaker has just started", '<node_state id="1" uname="n1"/>', WRITTEN),
        ("some of it has come back by itself", STATE.format(PAIR.format("connectivity")), WRITTEN),
    ],
)
def test_what_is_lost_is_written_again(situation: str, state: str, written: list[list[str]]) -> None:
    called: list[list[str]] = []

    def command(argv: Sequence[str]) -> str:
        called.append(list(argv))
        return state if argv[0] == "cibadmin" else ""

    assert step("n1", command) is bool(written), situation
    assert called[1:] == written
    assert "n1" in called[0][-1]


NODES = """<nodes><node id="1" uname="n1"><instance_attributes id="nodes-1"/></node><node id="2" uname="n2"/>
<node id="3" uname="n3"/><node id="4" uname="n4"><instance_attributes id="nodes-4"/></node></nodes>"""
LISTED = "nodelist.local_node_pos (u32) = 0\nnodelist.node.0.name (str) = n1\nnodelist.node.1.name (str) = n2\n"


@pytest.mark.parametrize(
    ("situation", "nodes", "listed", "forgotten"),
    [
        # n2 has just joined; the removal of n4 is under way, and the cluster still has to know how far it has come.
        ("a controller remembers one", NODES, LISTED, ["n3"]),
        ("the cluster does not run", "", LISTED, []),
        ("corosync does not answer", NODES, "", []),
    ],
)
def test_who_has_left_is_forgotten(situation: str, nodes: str, listed: str, forgotten: list[str]) -> None:
    called: list[list[str]] = []

    def command(argv: Sequence[str]) -> str:
        called.append(list(argv))
        return {"cibadmin": nodes, "corosync-cmapctl": listed}.get(argv[0], "")

    assert forget("n1", command) == forgotten, situation
    assert called[2:] == [["crm_node", "--force", f"--remove={name}"] for name in forgotten]


def test_it_needs_to_know_whose_attributes_they_are() -> None:
    assert main([]) == 2


def test_a_change_of_the_members_is_heard_at_once_and_silence_is_none() -> None:
    members = Members(["sh", "-c", "echo 'runtime.members.2.status (str) = left'; read -r _end"])
    assert members.changed(30)
    assert not members.changed(0.01)


def test_a_corosync_that_ends_is_followed_again() -> None:
    members = Members(["echo", "ended"])
    assert [members.changed(30) for _time in range(3)] == [True, True, True]
