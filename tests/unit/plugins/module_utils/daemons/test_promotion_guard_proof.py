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
        (TWO, DEVICE, "n2 has not been fenced or shut down cleanly"),
        (TWO, "", "yes"),
        (TWO.replace("2Node ", ""), DEVICE, "yes"),
    ],
    ids=["two nodes that fence each other", "no fence devices", "a witness"],
)
def test_fencing_is_required_when_both_partitions_have_quorum(
    tmp_path: Path, quorum: str, device: str, answer: str
) -> None:
    """A witness can be added or removed while the guard runs; Corosync is reconfigured before the guard is."""
    assert asked(tmp_path, quorum, device) == answer


def asked(
    place: Path, quorum: str, device: str = "", kept: str = '<cib admin_epoch="0" epoch="7" num_updates="0">'
) -> str:
    """Ask whether the primary may drop its synchronous standby."""
    said = {"corosync-quorumtool": quorum, "cibadmin": CIB.format(device)}
    asks = Guard("postgresql", "n1", place / "mode", command=lambda argv: said.get(argv[0], ""))
    asks.copy = place / "cib.xml"
    asks.copy.write_text(f'<?xml version="1.0"?>\n{kept}\n')
    return asks.answer()


def test_permission_requires_that_the_cib_is_written_to_disk(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """After a full disk Pacemaker stops writing the CIB; after a power loss the lost standby would look current."""
    monkeypatch.setattr(promotion_guard, "KEPT_SECONDS", 0.1)
    quorum = TWO.replace("2Node ", "")
    assert "no longer writes" in asked(tmp_path, quorum, kept='<cib admin_epoch="0" epoch="6">')
    assert asked(tmp_path, quorum) == "yes"
