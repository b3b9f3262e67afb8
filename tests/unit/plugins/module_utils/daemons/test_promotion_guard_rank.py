# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Of copies of the cluster's configuration that differ, that of a server which went on without the others wins."""

from __future__ import annotations

import re
from collections.abc import Sequence
from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.daemons.promotion_guard import Guard

CIB = """<cib epoch="7" admin_epoch="0">
    <configuration><resources><primitive id="postgresql"><instance_attributes id="i">
    <nvpair id="l" name="node_list" value="n1 n2"/></instance_attributes></primitive></resources>
    <nodes><node id="1" uname="n1"><instance_attributes id="a"><nvpair id="r" name="pgha-rank" value=""/>
    </instance_attributes></node><node id="2" uname="n2"/></nodes></configuration>
    <status><node_state id="2" in_ccm="true" crmd="online" join="member"/>
    <node_state id="1" in_ccm="true" crmd="online" join="member"><transient_attributes id="1">
    <instance_attributes id="s"><nvpair id="p" name="postgresql-status" value="PRI"/></instance_attributes>
    </transient_attributes></node_state></status></cib>"""


class Cluster:
    """A CIB that is written to disk at every change except one of admin_epoch alone."""

    def __init__(self, place: Path) -> None:
        self.cib, self.quorum, self.disk, self.ranks = CIB, "Quorate: Yes\n", place / "cib.xml", list[str]()
        self.guard = Guard("postgresql", "n1", place / "mode", command=self)
        self.guard.copy = self.disk

    def __call__(self, argv: Sequence[str]) -> str:
        if argv[0] == "corosync-quorumtool":
            return self.quorum
        if "--modify" in argv:
            self.ranks.append(argv[-1].split('"')[1])
            self.cib = re.sub(r'admin_epoch="\d+"', f'admin_epoch="{self.ranks[-1]}"', self.cib)
        elif argv[0] == "crm_attribute":
            assert argv[1:7] == ["--type", "nodes", "--node", "n1", "--name", "pgha-rank"]
            self.cib = re.sub(r'(name="pgha-rank" value=)"\d*"', rf'\1"{argv[-1]}"', self.cib)
            self.disk.write_text(self.cib)
        return self.cib


def test_a_primary_raises_admin_epoch(tmp_path: Path) -> None:
    """Once at its promotion, even if the guard restarts, and at each permission; the CIB is on disk by then."""
    cluster = Cluster(tmp_path)
    cluster.cib = CIB.replace("PRI", "HS:sync")
    cluster.guard.step()
    assert cluster.ranks == [], "a standby does not raise admin_epoch"
    cluster.cib = CIB
    for guard in (cluster.guard, cluster.guard, Guard("postgresql", "n1", tmp_path / "mode", command=cluster)):
        guard.step()
    assert cluster.ranks == ["1"]
    assert cluster.guard.answer() == "yes"
    assert cluster.ranks == ["1", "2"]
    assert 'admin_epoch="2"' in cluster.disk.read_text()
    cluster.guard.step()
    assert len(cluster.ranks) == 2


def test_a_lost_node_raises_admin_epoch_with_asynchronous_replication(tmp_path: Path) -> None:
    """The primary asks for no permission in that mode."""
    cluster = Cluster(tmp_path)
    cluster.guard.step()
    cluster.cib = cluster.cib.replace('<node_state id="2" in_ccm="true"', '<node_state id="2" in_ccm="false"')
    cluster.guard.step()
    cluster.guard.step()
    assert cluster.ranks == ["1", "2"]


def test_a_denied_primary_does_not_raise_admin_epoch(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    cluster.quorum = "Quorate: No\n"
    cluster.guard.step()
    assert cluster.guard.answer() != "yes"
    assert cluster.ranks == []
