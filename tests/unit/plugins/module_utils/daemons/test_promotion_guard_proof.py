# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When quorum is enough for a primary that goes on alone, as the cluster itself says."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.daemons import promotion_guard
from ansible_collections.pgha.cluster.plugins.module_utils.daemons.promotion_guard import Guard

FIXTURES = Path(__file__).parents[4] / "fixtures"
CIB = """<cib epoch="7" admin_epoch="0">
    <configuration><resources><clone id="c"><primitive id="postgresql"><instance_attributes id="i">
    <nvpair id="l" name="node_list" value="n1 n2"/></instance_attributes></primitive></clone>{}</resources>
    <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes></configuration>
    <status><node_state id="1" in_ccm="true" crmd="online" join="member"/></status></cib>"""
TWO = (FIXTURES / "corosync/3.1.7/quorum-two-servers.txt").read_text("utf-8")
DEVICE = '<primitive id="fence-n2" class="stonith" type="fence_ipmilan"/>'


@pytest.mark.parametrize(
    ("quorum", "device", "answer"),
    [
        (TWO, DEVICE, "nobody has proven that n2 is off"),
        (TWO, "", "yes"),
        (TWO.replace("2Node ", ""), DEVICE, "yes"),
    ],
    ids=["two servers that fence each other", "accepted that nobody is fenced", "a vote host"],
)
def test_the_proof_is_asked_for_where_both_sides_have_quorum_now(
    tmp_path: Path, quorum: str, device: str, answer: str
) -> None:
    """A vote host comes and goes while the guard runs, and its file is not changed before corosync's is in force."""
    assert asked(tmp_path, quorum, device) == answer


def asked(
    place: Path, quorum: str, device: str = "", kept: str = '<cib admin_epoch="0" epoch="7" num_updates="0">'
) -> str:
    """Ask whether the primary may go on alone."""
    said = {"corosync-quorumtool": quorum, "cibadmin": CIB.format(device)}
    asks = Guard("postgresql", "n1", place / "mode", command=lambda argv: said.get(argv[0], ""))
    asks.copy = place / "cib.xml"
    asks.copy.write_text(f'<?xml version="1.0"?>\n{kept}\n')
    return asks.answer()


def test_what_is_recorded_has_to_outlive_the_server(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Its disk was full once, and pacemaker writes nothing since: after a power cut the lost standby is complete."""
    monkeypatch.setattr(promotion_guard, "KEPT_SECONDS", 0.1)
    quorum = TWO.replace("2Node ", "")
    assert "does not write" in asked(tmp_path, quorum, kept='<cib admin_epoch="0" epoch="6">')
    assert asked(tmp_path, quorum) == "yes"
