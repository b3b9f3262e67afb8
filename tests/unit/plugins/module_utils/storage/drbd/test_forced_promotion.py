# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A forced promotion bans the other disk and raises admin_epoch."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import ParseError
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.cib import canonical, read
from ansible_collections.pgha.cluster.plugins.module_utils.storage.drbd.forced_promotion import (
    allowed_node,
    promotion_change,
)
from ansible_collections.pgha.cluster.tests.support.servers.drbd import FIXTURES

# As DRBD's fence-peer handler wrote it for n1.
BAR = (FIXTURES / "bar.xml").read_text()
CIB = '<cib admin_epoch="{rank}" epoch="9"><configuration>{constraints}</configuration><status/></cib>'


def cib(barred: str = "", rank: int = 0) -> str:
    constraints = BAR.replace('value="n1"', f'value="{barred}"') if barred else "<constraints/>"
    return CIB.format(rank=rank, constraints=constraints)


def claimed(text: str, node: str = "n2") -> str:
    return promotion_change(text, "pgha", "disk-clone", node)


@pytest.mark.parametrize("barred", ["", "n1"])
@pytest.mark.parametrize("rank", [0, 7])
def test_one_change_bans_the_peer_and_raises_admin_epoch(barred: str, rank: int) -> None:
    change = read(claimed(cib(barred, rank)))
    assert change.attrib == {"admin_epoch": str(rank + 1000)}
    assert allowed_node(change, "pgha", "disk-clone") == "n2"


def test_the_constraint_matches_that_of_the_handler_exactly() -> None:
    """The handler fails on any difference, and DRBD then promotes nothing."""
    ours, theirs = (read(text).find(".//rsc_location") for text in (claimed(cib()), cib(barred="n2")))
    assert ours is not None and theirs is not None
    assert canonical(ours, keep_ids=True) == canonical(theirs, keep_ids=True)


def test_nothing_changes_if_the_constraint_exists() -> None:
    assert claimed(cib(barred="n2", rank=3)) == ""
    # This one is equivalent for Pacemaker, but makes the handler fail.
    assert claimed(cib(barred="n2", rank=3).replace('"Master"', '"Promoted"'))


def test_a_constraint_of_another_resource_is_ignored() -> None:
    assert allowed_node(read(cib(barred="n1")), "other", "disk-clone") == ""
    assert allowed_node(read(cib(barred="n1")), "pgha", "other-clone") == ""


def test_an_invalid_cib_is_refused() -> None:
    with pytest.raises(ParseError):
        claimed("<cib/>")
