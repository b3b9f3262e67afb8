# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes that cannot use the cluster's disk."""

from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.disk_preconditions import check_disks
from ansible_collections.pgha.cluster.plugins.module_utils.storage.shared_disk.model import (
    DiskView,
    FileSystem,
    label_of,
)
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import discover

BARE = {"installed": False, "module": {"loaded": "", "available": "8.4.11"}, "resource": None}
CLOUD = {**BARE, "module": {"loaded": "", "available": ""}}
LOOK = DiskView("/dev/mapper/a", "n1", seen=True, size=100)
SEEN = LOOK.as_result()
OWN = replace(LOOK, filesystem=FileSystem("u1", label_of("orders"), protected=True)).as_result()
OTHER = replace(LOOK, filesystem=FileSystem("u2", label_of("bills"), protected=True)).as_result()
UNSEEN = DiskView("/dev/mapper/a", "n2", seen=False, problem="/dev/mapper/a does not exist").as_result()


def pair(one: dict[str, Any], other: dict[str, Any], *, known: bool = False) -> list[dict[str, Any]]:
    attributes = {"pgha-data": "ready"} if known else {}
    return [{"name": name, "disk": disk, "attributes": attributes} for name, disk in (("n1", one), ("n2", other))]


@pytest.mark.parametrize(
    ("found", "said"),
    [
        (pair({}, {}), ""),
        (pair(BARE, BARE), ""),
        (pair(BARE, CLOUD), "The kernel of n2 has no drbd module"),
        # A replacement machine.
        (pair(BARE, CLOUD, known=True), "The kernel of n2 has no drbd module"),
        (pair(SEEN, SEEN), ""),
        (pair(SEEN, UNSEEN), "n2 cannot access the disk: /dev/mapper/a does not exist"),
        # Status reports that, and a deploy may fix it.
        (pair(OWN, UNSEEN, known=True), ""),
        # Pacemaker would mount whichever disk has that name.
        (pair(OWN, SEEN, known=True), "is not the disk of this cluster (on n2: /dev/mapper/a"),
        (pair(OTHER, OWN, known=True), "is not the disk of this cluster (on n1"),
        (
            [{**one, "postgres": {"role": "primary"}} for one in pair(UNSEEN, OWN, known=True)],
            "n1: /dev/mapper/a does",
        ),
    ],
)
def test_which_nodes_cannot_use_the_disk(found: list[dict[str, Any]], said: str) -> None:
    if not said:
        check_disks(discover(found, stack="drbd"))
        return
    with pytest.raises(PghaError) as refused:
        check_disks(discover(found, stack="drbd"))
    told = refused.value.as_result()["msg"]
    assert said in told
    assert "Nothing was changed" in told
